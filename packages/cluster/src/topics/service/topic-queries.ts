// SPDX-License-Identifier: Apache-2.0
/**
 * Answers the queries about topics, on the leader or a standby. It changes no replicated state, and adds nothing to the log.
 * A read at the end of a topic waits here. After a failover, its client sends it to the next leader.
 */

import {
  encode,
  invalidFieldOf,
  MAX_VALUE_LENGTH,
  type Outcome,
  type Place,
  type ReadResult,
  type Run,
  type TopicQueries as Signatures,
  type TopicInput,
} from '@aeron/services/internal';
import { reject, Shares } from '../../machine/budgets.ts';
import { identityOf } from '../../machine/replies.ts';
import type { ClientSession } from '../../service/client-session.ts';
import type { StandbyQuery } from '../../service/clustered-service.ts';
import type { RequestDependencies } from '../../typed/service/executor.ts';
import type { Batch } from '../store/topic-log.ts';
import { type Consumer, locate, rootNameOf, type Topic, type Topics, topicInfo } from '../store/topics.ts';
import { hasWork } from './shared-work.ts';
import { activeConsumerOf, consumerOf, requireValid } from './topic-commands.ts';
import { type RecordFilter, TopicGuard } from './topic-guard.ts';

/** Each caller has a share of this many loops. */
const MAX_READERS = 50_000;
const MAX_REQUESTS_PER_READER = 8;
/** Upper bound for the fields of a run, besides its records. */
const RUN_LENGTH = 32;
/** The longest message at the shortest term length. It applies while a new leader opens its stream to a client. */
const SHORTEST_MESSAGE_LIMIT = 8 * 1024;
/** The most that one read passes over because of its filter. */
const MAX_SKIPPED_COUNT = 2000;
const MAX_SKIPPED_LENGTH = 1024 ** 2;
/** What one entry sends to the waiting reads of one caller. The other reads end empty, and come again through admission. */
const SERVED_LENGTH = 4 * 1024 ** 2;
const SERVED_READ_LENGTH = 16 * 1024;
/** The most rows of a list. The lag of each consumer may need a read from the disk. */
const MAX_PAGE_COUNT = 100;
const DONE: Outcome = { code: null, result: undefined };

type Read = TopicInput<'aeron.read'>;

/** One loop of a client. */
interface Reader {
  readonly id: number;
  readonly session: ClientSession;
  readonly topic: Topic;
  /** The ids of the requests that wait, oldest first. */
  readonly requestIds: number[];
  /** Its `from` is where the last answer has ended. Undefined for a loop that waits for a name or for work. */
  read: Read | undefined;
  readonly consumer: string | null;
  isWoken: boolean;
}

/** The readers of a topic that wait for the same thing, the longest waiting first. */
interface Group {
  readonly isReading: boolean;
  readonly consumer: string | null;
  /** The result of `stampOf` when the group was last looked at. */
  stamp: readonly unknown[];
  readonly readers: Set<Reader>;
}

export class TopicQueries {
  readonly #dependencies: RequestDependencies;
  readonly #bySession = new Map<number, Map<number, Reader>>();
  readonly #waiting = new Map<Topic, Map<string, Group>>();
  readonly #shares = new Shares();

  constructor(dependencies: RequestDependencies) {
    this.#dependencies = dependencies;
  }

  /** @returns undefined if the request waits, and is answered later. */
  onQuery(session: ClientSession, id: number, name: keyof Signatures, input: unknown): Outcome | undefined {
    return this.#attempt(session, (guard) => {
      requireValid(name, input);
      const { reader } = input as Read;
      if (name === 'aeron.stop') {
        this.#end(this.#bySession.get(session.id)?.get(reader as number), undefined);
        return DONE;
      }
      if (name === 'aeron.await' || (name === 'aeron.read' && reader !== null)) {
        this.#serve(this.#enqueue(guard, session, id, name, input as Read));
        return undefined;
      }
      return { code: null, result: this.#answer(guard, session, name, input) };
    });
  }

  /** The container keeps a read that waits. @returns undefined while it waits. */
  onStandbyQuery(
    session: ClientSession,
    name: keyof Signatures,
    input: unknown,
    query: StandbyQuery,
  ): Outcome | undefined {
    const outcome = this.#attempt(session, (guard) => {
      requireValid(name, input);
      if (name === 'aeron.await' || (name === 'aeron.read' && (input as Read).consumer !== null)) {
        reject('READ_ONLY', 'a standby serves no named consumers');
      }
      return { code: null, result: name === 'aeron.stop' ? undefined : this.#answer(guard, session, name, input) };
    }) as Outcome;
    const isValid = (name === 'aeron.read' || name === 'aeron.locate') && invalidFieldOf(name, input) === undefined;
    const { from, reader, topic } = (isValid ? input : {}) as Partial<Read>;
    const nextOffset = this.#dependencies.state.topics.all.get(topic as string)?.log.nextOffset;
    const offset = typeof from === 'object' && 'offset' in from ? from.offset : -1;
    // A topic or a checkpoint can come from the leader. Only a state that is newer than the request proves it wrong.
    const isAhead = query.ageMs > 0 && (outcome.code === 'UNKNOWN_TOPIC' || offset > (nextOffset ?? offset));
    const isAtEnd = outcome.code === null && name === 'aeron.read' && reader !== null && offset === nextOffset;
    if (query.mayWait && (isAhead || isAtEnd)) {
      return undefined;
    }
    return isAhead && offset >= 0 && name === 'aeron.read' ? nothingAt(from as Place) : outcome;
  }

  /** Call it at the end of each entry. */
  serveWaiting(): void {
    const { cluster, replies, state } = this.#dependencies;
    const { changed } = state.topics;
    if (changed.size > 0 && this.#waiting.size > 0) {
      cluster.asQuery(() => {
        const sent = new Shares();
        for (const topic of changed) {
          this.#serveTopic(topic, sent);
        }
        replies.flush();
      });
    }
    changed.clear();
  }

  onSessionClose(sessionId: number): void {
    for (const reader of this.#bySession.get(sessionId)?.values() ?? []) {
      this.#end(reader, undefined);
    }
    // The session may have been woken for work that it never took.
    for (const topic of this.#waiting.keys()) {
      this.#dependencies.state.topics.changed.add(topic);
    }
  }

  /** The clients send their requests again to each new leader. */
  onNewLeader(): void {
    for (const readers of this.#bySession.values()) {
      for (const reader of readers.values()) {
        this.#end(reader, undefined);
      }
    }
  }

  #attempt(session: ClientSession, run: (guard: TopicGuard) => Outcome | undefined): Outcome | undefined {
    const { executor, replies, state } = this.#dependencies;
    let isAnswered = true;
    const execution = executor.runBuiltIn(false, () => {
      const outcome = run(new TopicGuard(executor, state.topics, session, false));
      isAnswered = outcome !== undefined;
      return { outcome: outcome ?? DONE, length: 0 };
    });
    return isAnswered ? replies.track(execution, 'of a permission').outcome : undefined;
  }

  #answer(guard: TopicGuard, session: ClientSession, name: keyof Signatures, input: unknown): unknown {
    const { cluster, state } = this.#dependencies;
    const { topics } = state;
    const { topic: topicName, after, maxLength } = input as TopicInput<'aeron.consumers'>;
    if (name === 'aeron.topics') {
      const isListed = (topic: Topic): boolean => topic.log.nextOffset > 0 || !/[$/]/.test(topic.name);
      return pageOf(topics.all, after, maxLength, (each) => isListed(each) && guard.maySee(each) && topicInfo(each));
    }
    const found = topics.get(topicName);
    if (name === 'aeron.topic' && guard.maySee(found)) {
      return topicInfo(found);
    }
    const topic = guard.require('read', topicName);
    if (name === 'aeron.consumers') {
      const nowMs = Math.max(this.#dependencies.executor.nowMs, cluster.aeron.platform.clock.epochMs());
      return pageOf(topic.consumers, after, maxLength, (each) => topics.consumerInfo(topic, each, nowMs));
    }
    if (name === 'aeron.locate') {
      return topic.log.placeAt(locate(topic, (input as TopicInput<'aeron.locate'>).from));
    }
    const read = input as Read;
    return readFrom(topic, read, session, guard.filterOf(topic, read.only, read.consumer));
  }

  #enqueue(guard: TopicGuard, session: ClientSession, requestId: number, name: keyof Signatures, input: Read): Reader {
    const { executor } = this.#dependencies;
    const { consumer, from, maxLength, epoch } = input;
    const id = input.reader as number;
    const topic = guard.require('read', input.topic);
    const readers = this.#bySession.get(session.id) ?? new Map<number, Reader>();
    let reader = readers.get(id);
    if (reader === undefined) {
      if (this.#shares.isFull(identityOf(session), MAX_READERS)) {
        reject('LIMIT_REACHED', `this caller has too many loops over topics: limit=${MAX_READERS}`);
      }
      // Only known fields and the service's own names are kept, so that a reader takes little memory.
      const only = name === 'aeron.read' && input.only;
      const read = {
        topic: topic.name,
        from: name === 'aeron.read' && from !== 'last' ? topic.log.placeAt(locate(topic, from, consumer)) : 'now',
        maxLength,
        only: only ? [...executor.rules.events.keys()].filter((each) => only.includes(each)) : null,
        reader: id,
        consumer,
        epoch,
      } as const;
      reader = {
        id,
        session,
        topic,
        requestIds: [],
        read: name === 'aeron.read' ? read : undefined,
        consumer,
        isWoken: false,
      };
      this.#bySession.set(session.id, readers.set(id, reader));
      this.#shares.add(identityOf(session), 1);
    }
    if (!reader.requestIds.includes(requestId)) {
      if (reader.requestIds.length === MAX_REQUESTS_PER_READER) {
        reject('LIMIT_REACHED', `too many reads of one loop wait: limit=${MAX_REQUESTS_PER_READER}`);
      }
      reader.requestIds.push(requestId);
    }
    const groups = this.#waiting.get(reader.topic) ?? new Map<string, Group>();
    const isReading = reader.read !== undefined;
    const group = groups.get(groupKeyOf(reader)) ?? {
      isReading,
      consumer: reader.consumer,
      stamp: [],
      readers: new Set(),
    };
    group.readers.add(reader);
    this.#waiting.set(reader.topic, groups.set(groupKeyOf(reader), group));
    return reader;
  }

  /** Each group is looked at once, so that many waits cost nothing while there is no news for them. */
  #serveTopic(topic: Topic, sent: Shares): void {
    const { topics } = this.#dependencies.state;
    const isDeleted = topics.all.get(topic.name) !== topic;
    for (const group of this.#waiting.get(topic)?.values() ?? []) {
      const consumer = group.consumer === null ? undefined : topic.consumers.get(group.consumer);
      const stamp = stampOf(topics, topic, consumer);
      const hasChanged = isDeleted || stamp.some((each, index) => each !== group.stamp[index]);
      group.stamp = stamp;
      if (group.isReading ? hasChanged : consumer === undefined || isAvailable(topics, topic, consumer)) {
        this.#serveGroup(group, !group.isReading && consumer?.kind === 'shared', sent);
      }
    }
  }

  /** @param wakesOne what a worker does next is another change, which wakes the next one. */
  #serveGroup({ readers }: Group, wakesOne: boolean, sent: Shares): void {
    for (const reader of readers) {
      const identity = identityOf(reader.session);
      if (reader.read !== undefined && sent.isFull(identity, SERVED_LENGTH)) {
        this.#end(reader, nothingAt(reader.read.from as Place));
      } else {
        sent.add(identity, this.#serve(reader));
      }
      if (wakesOne && reader.isWoken) {
        return;
      }
    }
  }

  /** Answers as many requests of the reader as it has news for. @returns about the bytes that this has cost. */
  #serve(reader: Reader): number {
    const { replies } = this.#dependencies;
    const { session, requestIds } = reader;
    let length = 0;
    while (requestIds.length > 0) {
      const outcome = this.#attempt(session, (guard) => this.#newsFor(guard, reader));
      if (outcome === undefined) {
        return length;
      }
      if (outcome.code !== null || reader.read === undefined) {
        this.#end(reader, outcome);
        return length + SERVED_READ_LENGTH;
      }
      const { runs } = outcome.result as ReadResult;
      length += Math.max(
        SERVED_READ_LENGTH,
        runs.reduce((sum, [, , , records]) => sum + records.length, 0),
      );
      replies.answer(session, requestIds.shift() as number, outcome);
    }
    this.#stopWaiting(reader);
    return length;
  }

  /** @returns undefined if there is nothing to tell. */
  #newsFor(guard: TopicGuard, reader: Reader): Outcome | undefined {
    const { topics } = this.#dependencies.state;
    const { topic, read } = reader;
    if (guard.require('read', topic.name) !== topic) {
      reject('UNKNOWN_TOPIC', `the topic was deleted: topic=${topic.name}`);
    }
    if (read === undefined) {
      const consumer = consumerOf(
        guard.requireConsumer(topic.name, reader.consumer as string),
        reader.consumer as string,
      );
      reader.isWoken = isAvailable(topics, topic, consumer);
      return reader.isWoken ? DONE : undefined;
    }
    if (read.consumer !== null) {
      activeConsumerOf(topic, read.consumer, read.epoch);
    }
    if ((read.from as Place).offset === topic.log.nextOffset) {
      return undefined;
    }
    const result = readFrom(topic, read, reader.session, guard.filterOf(topic, read.only, read.consumer));
    reader.read = { ...read, from: result.next };
    return { code: null, result };
  }

  #end(reader: Reader | undefined, outcome: Outcome | undefined): void {
    if (reader === undefined) {
      return;
    }
    const { session } = reader;
    const readers = this.#bySession.get(session.id);
    for (const id of reader.requestIds.splice(0)) {
      this.#dependencies.replies.answer(session, id, outcome);
    }
    this.#stopWaiting(reader);
    this.#shares.add(identityOf(session), -1);
    if (readers?.delete(reader.id) && readers.size === 0) {
      this.#bySession.delete(session.id);
    }
  }

  #stopWaiting(reader: Reader): void {
    const groups = this.#waiting.get(reader.topic);
    const { readers } = groups?.get(groupKeyOf(reader)) ?? {};
    if (readers?.delete(reader) && readers.size === 0 && groups?.delete(groupKeyOf(reader)) && groups.size === 0) {
      this.#waiting.delete(reader.topic);
    }
  }
}

function groupKeyOf({ read, consumer }: Reader): string {
  return `${read === undefined ? 'await' : 'read'} ${consumer ?? ''}`;
}

/** All that can end the wait of a read. */
function stampOf(topics: Topics, topic: Topic, consumer: Consumer | undefined): unknown[] {
  const holder = consumer?.kind === 'single' && !consumer.isReset && consumer.epoch;
  return [topic.log.nextOffset, topics.all.get(rootNameOf(topic.name))?.settings, holder];
}

/** Whether the name of a single consumer is free, or a shared one has work. */
function isAvailable(topics: Topics, topic: Topic, consumer: Consumer): boolean {
  return consumer.kind === 'single' ? consumer.sessionId === null : hasWork(topics, topic, consumer);
}

function nothingAt(place: Place): Outcome<ReadResult> {
  return { code: null, result: { runs: [], start: place, next: place } };
}

/** The rows that follow a name, in the order of their names. @param describe returns false to leave an item out. */
function pageOf<Item>(
  items: ReadonlyMap<string, Item>,
  after: string,
  maxLength: number,
  describe: (item: Item) => object | false,
): object[] {
  const rows: object[] = [];
  let room = Math.min(maxLength, MAX_VALUE_LENGTH);
  for (const name of [...items.keys()].filter((each) => each > after).sort()) {
    const row = describe(items.get(name) as Item);
    room -= row ? encode(row).length : 0;
    if (rows.length === MAX_PAGE_COUNT || (room < 0 && rows.length > 0)) {
      break;
    }
    if (row) {
      rows.push(row);
    }
  }
  return rows;
}

/**
 * About `maxLength` bytes of messages, but at least one. The result has no runs at the end of the topic, or if the filter
 * has refused all that it has seen.
 */
function readFrom(
  topic: Topic,
  { from, maxLength, consumer }: Read,
  session: ClientSession,
  filter: RecordFilter | undefined,
): ReadResult {
  const { log } = topic;
  if (from === 'last') {
    return lastOf(topic, filter);
  }
  const start = log.placeAt(locate(topic, from, consumer));
  const runs: Run[] = [];
  let next: Place = start;
  // Half of a message is left for the fields of the answer.
  let room = Math.min(maxLength, MAX_VALUE_LENGTH, (session.maxMessageLength ?? SHORTEST_MESSAGE_LIMIT) / 2);
  let skippedCount = 0;
  let skippedLength = 0;
  for (const batch of log.batchesFrom(start.offset)) {
    // Without a filter, a run is as long as there is room. With one, it is a single record.
    for (let first = next.offset; first < batch.nextOffset; first = next.offset) {
      const end = filter === undefined ? endWithin(batch, first, room - RUN_LENGTH) : first + 1;
      const records = batch.records.subarray(batch.startOf(first), batch.startOf(end));
      const isLong = RUN_LENGTH + records.length > room && runs.length > 0;
      if (isLong || skippedCount === MAX_SKIPPED_COUNT || skippedLength > MAX_SKIPPED_LENGTH) {
        return { runs, start, next };
      }
      if (filter?.(records) === false) {
        skippedCount++;
        skippedLength += records.length;
      } else {
        room -= RUN_LENGTH + records.length;
        runs.push([first, batch.timeMs, batch.fingerprint, records]);
      }
      next = { offset: end, fingerprint: batch.fingerprint };
    }
  }
  return { runs, start, next };
}

/** The end of the records from `first` on that fit the room, but at least of one. */
function endWithin(batch: Batch, first: number, room: number): number {
  const limit = batch.startOf(first) + room;
  let end = batch.records.length <= limit ? batch.nextOffset : first + 1;
  while (end < batch.nextOffset && batch.startOf(end + 1) <= limit) {
    end++;
  }
  return end;
}

/** The newest message that the filter lets through. @throws Rejection LIMIT_REACHED if it refuses too many. */
function lastOf({ log, name }: Topic, filter: RecordFilter | undefined): ReadResult {
  const next = log.placeAt(log.nextOffset);
  let skippedLength = 0;
  for (let offset = log.nextOffset - 1; offset >= log.firstOffset; offset--) {
    const batch = log.batchAt(offset);
    const record = batch.recordAt(offset);
    if (filter?.(record) !== false) {
      return { runs: [[offset, batch.timeMs, batch.fingerprint, record]], start: log.placeAt(offset), next };
    }
    skippedLength += record.length;
    if (log.nextOffset - offset === MAX_SKIPPED_COUNT || skippedLength > MAX_SKIPPED_LENGTH) {
      reject('LIMIT_REACHED', `the caller sees none of the newest ${log.nextOffset - offset} events: topic=${name}`);
    }
  }
  return { runs: [], start: next, next };
}
