// SPDX-License-Identifier: Apache-2.0
/**
 * The long polls on the leader: reads at the end of a topic, and consumer instances that wait to become active or to
 * get work. None of this is replicated, so after a failover the clients resend their queries.
 */

import type { ClientSession } from '@aeron/cluster';
import {
  type CallInput,
  type Outcome,
  READ_RESULT,
  RESOURCES,
  type Received,
  type RecordBatch,
  type TopicCursor,
  type TopicSettings,
} from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import { CallerQuotas, requireCapacity } from '../../machine/caller-quotas.ts';
import { identityOf } from '../../machine/identity.ts';
import { Multimap } from '../../machine/multimap.ts';
import type { DisconnectedInstance } from '../store/consumer-sessions.ts';
import {
  activeConsumerOf,
  type Consumer,
  consumerOf,
  rejectWrongConsumerKind,
  rootOf,
  sharedConsumerOf,
  type Topic,
} from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import { Guard, type RecordFilter } from './guard.ts';
import { emptyReadAt, readFrom } from './read-messages.ts';
import type { TopicDependencies } from './topic-host.ts';
import { mayHaveResponse, type WorkerWait, workerResponseOf } from './worker-responses.ts';

const MAX_REQUESTS_PER_READER = 8;
/**
 * The maximum bytes sent to one caller's waiting reads per log entry. Above the limit, a read gets an empty response,
 * so the client resends it through admission control.
 */
const MAX_CALLER_BYTES_PER_ENTRY = 4 * 1024 ** 2;
const MIN_READ_COST_BYTES = 16 * 1024;
/** Decoding one event for a filter is charged as this many sent bytes, whether or not the event is sent. */
const FILTER_COST_BYTES = 1024;
/** If a gateway was already sent the same messages and they exceed this many bytes, it gets a reference instead. */
const MAX_RESENT_BYTES = 4096;
const MAX_REFERENCE_COUNT = 32;
const NO_RECORDS = new Uint8Array();
const DONE: Outcome = { code: null, result: undefined };
const RETRY_TAKE: Outcome = {
  code: null,
  result: { leased: null, isUnknown: false, isAtLimit: false } satisfies Received,
};

interface ReadWait extends Pick<CallInput<'aeron.read'>, 'maxBytes' | 'only' | 'consumer' | 'epoch'> {
  readonly call: 'aeron.read';
  /** Where the last response ended. */
  from: TopicCursor;
}

interface ConsumerWait {
  readonly call: 'aeron.await';
  readonly consumer: string;
}

interface LeaseWait extends WorkerWait {
  readonly call: 'aeron.receive';
  readonly consumer: string;
}

/** The query of a session that starts or continues a wait. */
export interface WaitRequest {
  readonly session: ClientSession;
  readonly requestId: number;
  readonly readerId: number;
  readonly topic: Topic;
}

/** A client's long-poll loop: it reads messages, waits to become a consumer's active instance, or waits for work. */
interface Reader {
  readonly id: number;
  readonly session: ClientSession;
  readonly topic: Topic;
  readonly wait: ReadWait | ConsumerWait | LeaseWait;
  /** The ids of the pending requests, oldest first. */
  readonly requestIds: number[];
  /** The approximate cost of the reader's responses so far, in bytes. */
  servedCostBytes: number;
  isWoken: boolean;
}

/** The readers of a topic that wait for the same condition, oldest first. */
interface ReaderGroup {
  /** What the group's first reader waits for. */
  readonly wait: Reader['wait'];
  /** The state of the topic and the consumer when the group was last checked. */
  lastInfo: WaitInfo;
  readonly readers: Set<Reader>;
  /** The consumer that the group waits on. */
  consumer: Consumer | undefined;
}

/** A waiting read is checked again when one of these values changes. */
interface WaitInfo {
  readonly nextOffset: number;
  readonly settings: TopicSettings;
  readonly permissionChangeCount: number;
  /** The epoch of the consumer's active instance. */
  readonly epoch: number | undefined;
}

/** The set of callers that may read a topic. An audience gets a new `id` when a permission-related field changes. */
interface Audience
  extends Pick<WaitInfo, 'permissionChangeCount'>,
    Pick<TopicSettings, 'access'>,
    Pick<Topic, 'owner'> {
  readonly id: number;
  readonly hasSameVisibility: boolean;
  /** References to the recent large responses to gateways. Each is the response's first batch, without its records. */
  references?: readonly RecordBatch[];
}

/** Runs a query with the permissions of its session. @returns undefined if the query must wait. */
export function attemptQuery(
  dependencies: TopicDependencies,
  session: ClientSession,
  runQuery: (guard: Guard) => Outcome | undefined,
): Outcome | undefined {
  let hasResponded = true;
  const execution = dependencies.executor.runBuiltIn(false, () => {
    const outcome = runQuery(new Guard(dependencies, session, false));
    hasResponded = outcome !== undefined;
    return { outcome: outcome ?? DONE, length: 0 };
  });
  return hasResponded ? dependencies.replies.recordUndeclaredError(execution, 'of a permission').outcome : undefined;
}

export class WaitingReaders {
  readonly quotas = new CallerQuotas();
  readonly #dependencies: TopicDependencies;
  readonly #bySession = new Map<number, Map<number, Reader>>();
  readonly #groupsByTopic = new Map<Topic, Map<string, ReaderGroup>>();
  /** The groups that wait on a consumer, by worker id. The key is null for instances that wait to become active. */
  readonly #groupsByConsumer = new WeakMap<Consumer, Multimap<number | null, ReaderGroup>>();
  readonly #audiences = new WeakMap<Topic, Audience>();
  #lastAudienceId = 0;

  constructor(dependencies: TopicDependencies) {
    this.#dependencies = dependencies;
  }

  /** Adds a long poll. For a new reader, `createWait` returns what it waits for. @throws Rejection LIMIT_REACHED. */
  add({ session, requestId, readerId: id, topic }: WaitRequest, createWait: () => Reader['wait']): void {
    const readers = this.#bySession.get(session.id) ?? new Map<number, Reader>();
    let reader = readers.get(id);
    if (reader === undefined) {
      requireCapacity('readers', this.quotas.usageOf(identityOf(session), RESOURCES.readers.limit));
      reader = { id, session, topic, wait: createWait(), requestIds: [], servedCostBytes: 0, isWoken: false };
      this.#bySession.set(session.id, readers.set(id, reader));
      this.quotas.add(identityOf(session), 1);
    }
    if (!reader.requestIds.includes(requestId)) {
      if (reader.requestIds.length === MAX_REQUESTS_PER_READER) {
        reject('LIMIT_REACHED', `too many pending reads for one read loop: limit=${MAX_REQUESTS_PER_READER}`);
      }
      reader.requestIds.push(requestId);
    }
    const groups = this.#groupsByTopic.get(reader.topic) ?? new Map<string, ReaderGroup>();
    const group = groups.get(groupKeyOf(reader)) ?? this.#newGroup(reader);
    group.readers.add(reader);
    this.#groupsByTopic.set(reader.topic, groups.set(groupKeyOf(reader), group));
    this.#serve(reader);
  }

  /**
   * Returns the id of the topic's audience (the callers that may read it). The id changes whenever a caller may have
   * lost read permission, unless the service's code decides that permission.
   */
  audienceOf(guard: Guard, topic: Topic): number {
    const hasSameVisibility = guard.hasSameVisibility(topic);
    const { permissionChangeCount } = this.#dependencies.state.topics;
    const { settings, owner } = rootOf(topic);
    const { access } = settings;
    const audience = this.#audiences.get(topic);
    if (
      audience?.access === access &&
      audience.owner === owner &&
      audience.hasSameVisibility === hasSameVisibility &&
      audience.permissionChangeCount === permissionChangeCount
    ) {
      return audience.id;
    }
    this.#audiences.set(topic, { id: ++this.#lastAudienceId, access, owner, hasSameVisibility, permissionChangeCount });
    return this.#lastAudienceId;
  }

  stop(session: ClientSession, readerId: number): void {
    this.#end(this.#bySession.get(session.id)?.get(readerId), undefined);
  }

  /** Serves the readers of the topics that changed. Call it at the end of each log entry. */
  serveWaiting(): void {
    const { cluster, replies, state } = this.#dependencies;
    const { changed, ownerUsage } = state.topics;
    if (ownerUsage.hasFreedMemory) {
      ownerUsage.hasFreedMemory = false;
      this.#groupsByTopic.forEach((_, topic) => void changed.add(topic));
    }
    if (changed.size > 0 && this.#groupsByTopic.size > 0) {
      cluster.asQuery(() => {
        const sent = new CallerQuotas();
        for (const topic of changed) {
          this.#serveTopic(topic, sent);
        }
        replies.flush();
      });
    }
    if (changed.size > 0) {
      changed.clear(); // `clear` allocates in the old generation, even if the set is empty
    }
  }

  /**
   * Ends the session's readers. Readers in other sessions are served only if they wait for a consumer that this session
   * used. That keeps a close cheap, which matters because admission control can't throttle session closes. The freed
   * memory is offered to workers after the next log entry.
   */
  onSessionClose(sessionId: number, disconnected: readonly DisconnectedInstance[]): void {
    for (const reader of this.#bySession.get(sessionId)?.values() ?? []) {
      this.#end(reader, undefined);
    }
    // A session close resets its workers' credit (how many messages they may receive). A worker that already waits in a
    // new session must be told to renew its credit.
    const { cluster, replies } = this.#dependencies;
    const groups = disconnected.flatMap(({ consumer, instance }) => [
      ...(this.#groupsByConsumer.get(consumer)?.get(instance) ?? []),
    ]);
    if (groups.length > 0) {
      cluster.asQuery(() => {
        const sent = new CallerQuotas();
        for (const group of groups) {
          this.#serveGroup(group, sent);
        }
        replies.flush();
      });
    }
  }

  /** Drops all readers, because the clients send their requests again to each new leader. */
  onNewLeader(): void {
    for (const readers of this.#bySession.values()) {
      for (const reader of readers.values()) {
        this.#end(reader, undefined);
      }
    }
  }

  #newGroup({ topic, wait }: Reader): ReaderGroup {
    const consumer = wait.call === 'aeron.read' ? undefined : topic.consumers.get(wait.consumer);
    const lastInfo = waitInfoOf(this.#dependencies.state.topics, topic, wait.consumer);
    const group: ReaderGroup = { wait, lastInfo, readers: new Set(), consumer: undefined };
    this.#indexByConsumer(group, consumer);
    return group;
  }

  /** Files the group under `consumer` in `#groupsByConsumer`, or removes the group if `consumer` is undefined. */
  #indexByConsumer(group: ReaderGroup, consumer: Consumer | undefined): void {
    const { wait } = group;
    if (wait.call === 'aeron.read' || consumer === group.consumer) {
      return;
    }
    const instance = wait.call === 'aeron.receive' ? wait.instance : null;
    if (group.consumer !== undefined) {
      this.#groupsByConsumer.get(group.consumer)?.delete(instance, group);
    }
    if (consumer !== undefined) {
      const groups = this.#groupsByConsumer.get(consumer) ?? new Multimap();
      groups.add(instance, group);
      this.#groupsByConsumer.set(consumer, groups);
    }
    group.consumer = consumer;
  }

  /** Serves the readers of a changed topic. It checks each group of readers once, so idle readers cost very little. */
  #serveTopic(topic: Topic, sent: CallerQuotas): void {
    const { topics } = this.#dependencies.state;
    const { nowMs } = this.#dependencies.executor.entryContext;
    const isDeleted = topics.all.get(topic.name) !== topic;
    for (const group of this.#groupsByTopic.get(topic)?.values() ?? []) {
      const { lastInfo, wait } = group;
      const consumer = wait.consumer === null ? undefined : topic.consumers.get(wait.consumer);
      const info = waitInfoOf(topics, topic, wait.consumer);
      const hasResponse =
        wait.call === 'aeron.read'
          ? info.nextOffset !== lastInfo.nextOffset || info.epoch !== lastInfo.epoch
          : wait.call === 'aeron.await'
            ? consumer?.kind !== 'exclusive' || consumer.sessionId === null
            : consumer?.kind !== 'shared' || mayHaveResponse(topics, consumer, wait, nowMs);
      const hasPermissionChange =
        info.settings !== lastInfo.settings || info.permissionChangeCount !== lastInfo.permissionChangeCount;
      group.lastInfo = info;
      this.#indexByConsumer(group, consumer); // one log entry can drop a consumer and create another with the same name
      if (isDeleted || hasResponse || hasPermissionChange) {
        this.#serveGroup(group, sent);
      }
    }
  }

  #serveGroup({ readers }: ReaderGroup, sent: CallerQuotas): void {
    for (const reader of readers) {
      const { session, wait, servedCostBytes } = reader;
      const identity = identityOf(session);
      if (sent.isFull(identity, MAX_CALLER_BYTES_PER_ENTRY)) {
        // The caller has used its byte budget for this entry, so end the wait with an empty response. The client
        // retries.
        const wakeOutcome = wait.call === 'aeron.await' ? DONE : RETRY_TAKE;
        this.#end(reader, wait.call === 'aeron.read' ? emptyReadAt(wait.from) : wakeOutcome);
      } else {
        this.#serve(reader);
        sent.add(identity, Math.max(MIN_READ_COST_BYTES, reader.servedCostBytes - servedCostBytes));
      }
    }
  }

  /** Responds to as many of the reader's requests as possible now. */
  #serve(reader: Reader): void {
    const { session, requestIds } = reader;
    for (let requestId = requestIds.at(0); requestId !== undefined; requestId = requestIds.at(0)) {
      const outcome = attemptQuery(this.#dependencies, session, (guard) => this.#responseFor(guard, reader));
      if (outcome === undefined) {
        return;
      }
      if (outcome.code !== null || reader.isWoken) {
        this.#end(reader, outcome);
        return;
      }
      requestIds.shift();
      this.#dependencies.replies.respond(session, requestId, outcome);
    }
    this.#stopWaiting(reader);
  }

  /** Builds the response for a waiting reader. @returns undefined if there is nothing to report yet. */
  #responseFor(guard: Guard, reader: Reader): Outcome | undefined {
    const { topics } = this.#dependencies.state;
    const { topic, wait } = reader;
    if (topics.all.get(topic.name) !== topic) {
      reject('UNKNOWN_TOPIC', `the topic was deleted: topic=${topic.name}`);
    }
    guard.requirePermission(wait.call, { topic: topic.name, consumer: wait.consumer });
    if (wait.call === 'aeron.await') {
      const consumer = consumerOf(topic, wait.consumer);
      reader.isWoken =
        consumer.kind === 'exclusive' ? consumer.sessionId === null : rejectWrongConsumerKind(topic, consumer);
      return reader.isWoken ? DONE : undefined;
    }
    if (wait.call === 'aeron.receive') {
      const filter = guard.filterOf(topic, null, wait.consumer);
      const { nowMs } = this.#dependencies.executor.entryContext;
      const info = { nowMs, session: reader.session, filter: filter && withCostAccounting(filter, reader) };
      const result = workerResponseOf(topics, sharedConsumerOf(topic, wait.consumer), wait, info);
      reader.isWoken = result !== undefined;
      reader.servedCostBytes += result?.leased?.records.length ?? 0;
      return result && { code: null, result };
    }
    if (wait.consumer !== null) {
      activeConsumerOf(topic, wait.consumer, wait.epoch);
    } else if (wait.epoch !== 0 && wait.epoch !== this.audienceOf(guard, topic)) {
      reject(
        'FENCED',
        `the read was cancelled, because the permissions on the topic may have changed: topic=${topic.name} audience=${wait.epoch}`,
      );
    }
    if (wait.from.offset === topic.log.nextOffset) {
      return undefined;
    }
    return this.#read(guard, reader, wait);
  }

  /**
   * Reads for a waiting reader. With per-caller permissions, a gateway reads once per caller. Only the first of those
   * reads gets large messages in full. The others get a reference, which is a batch without records. It allows the
   * gateway to serve its cached copy up to `next`. See docs/internals/typed-services.md#the-gateway.
   */
  #read(guard: Guard, reader: Reader, wait: ReadWait): Outcome {
    const { topic, session } = reader;
    const audience = wait.consumer === null && wait.epoch !== 0 ? this.#audiences.get(topic) : undefined;
    const start = wait.from;
    const reference = audience?.references?.find(({ offset }) => offset === start.offset);
    if (reference !== undefined && start.offset >= topic.log.firstOffset) {
      // only the gateway knows where its cached messages end, so the next request starts a new reader
      reader.isWoken = true;
      return { code: null, result: READ_RESULT.pack({ batches: [reference], start, next: topic.log.end }) };
    }
    if (audience !== undefined && session.isCongested) {
      // Send an empty response, because overflowing the gateway's congested session would disconnect all its clients.
      return emptyReadAt(start);
    }
    const { topics } = this.#dependencies.state;
    const filter = guard.filterOf(topic, wait.only, wait.consumer);
    const result = readFrom(topics.readerOf(topic), wait, session, filter && withCostAccounting(filter, reader));
    const length = result.batches.reduce((sum, { records }) => sum + records.length, 0);
    wait.from = result.next;
    reader.servedCostBytes += Math.max(MIN_READ_COST_BYTES, length);
    if (audience?.hasSameVisibility === false && rootOf(topic).kind === 'messages' && length > MAX_RESENT_BYTES) {
      const sent = { ...(result.batches[0] as RecordBatch), records: NO_RECORDS };
      audience.references = [sent, ...(audience.references ?? [])].slice(0, MAX_REFERENCE_COUNT);
    }
    return { code: null, result: READ_RESULT.pack(result) };
  }

  #end(reader: Reader | undefined, outcome: Outcome | undefined): void {
    if (reader === undefined) {
      return;
    }
    const { session } = reader;
    const readers = this.#bySession.get(session.id);
    for (const id of reader.requestIds.splice(0)) {
      this.#dependencies.replies.respond(session, id, outcome);
    }
    this.#stopWaiting(reader);
    this.quotas.add(identityOf(session), -1);
    if (readers?.delete(reader.id) && readers.size === 0) {
      this.#bySession.delete(session.id);
    }
  }

  #stopWaiting(reader: Reader): void {
    const groups = this.#groupsByTopic.get(reader.topic);
    const group = groups?.get(groupKeyOf(reader));
    if (group?.readers.delete(reader) && group.readers.size === 0) {
      this.#indexByConsumer(group, undefined);
      if (groups?.delete(groupKeyOf(reader)) && groups.size === 0) {
        this.#groupsByTopic.delete(reader.topic);
      }
    }
  }
}

function withCostAccounting(filter: RecordFilter, reader: Reader): RecordFilter {
  return (record) => {
    reader.servedCostBytes += FILTER_COST_BYTES + record.length;
    return filter(record);
  };
}

function groupKeyOf({ wait }: Reader): string {
  const worker =
    wait.call === 'aeron.receive' ? ` ${wait.instance} ${wait.received} ${wait.isLimitKnown} ${wait.caller}` : '';
  return `${wait.call} ${wait.consumer ?? ''}${worker}`;
}

function waitInfoOf({ permissionChangeCount }: Topics, topic: Topic, name: string | null): WaitInfo {
  const consumer = name === null ? undefined : topic.consumers.get(name);
  const epoch = consumer?.kind === 'exclusive' && !consumer.isReset ? consumer.epoch : undefined;
  return { nextOffset: topic.log.nextOffset, settings: rootOf(topic).settings, permissionChangeCount, epoch };
}
