// SPDX-License-Identifier: Apache-2.0
/** Applies the commands about topics, and their timer. Everything here is the same on all members. See ADR 239. */

import {
  bufferOf,
  countRecords,
  deadLetterTopicOf,
  decode,
  EVENTS_TOPIC,
  encode,
  invalidFieldOf,
  rawIdOf,
  recordEndOf,
  type TopicCommands as Signatures,
  type Start,
  type TopicCalls,
  type TopicInput,
  type TopicResult,
  type TopicSettings,
} from '@aeron/services/internal';
import { type Execution, reject, workOfBytes } from '../../machine/budgets.ts';
import type { ClientSession } from '../../service/client-session.ts';
import { deadlineOf, type RequestDependencies } from '../../typed/service/executor.ts';
import { identityOfIds } from '../../typed/state/service-state.ts';
import { Deliveries } from '../store/deliveries.ts';
import {
  type Consumer,
  DEFAULT_SETTINGS,
  deadLetterCountOf,
  locate,
  MAX_CONSUMERS,
  MAX_CONSUMERS_PER_TOPIC,
  MAX_TOPICS,
  type Moment,
  type SharedConsumer,
  type SingleConsumer,
  type Topic,
  topicInfo,
} from '../store/topics.ts';
import { SharedWork, TAKEN_LENGTH } from './shared-work.ts';
import { TopicGuard } from './topic-guard.ts';

/** The timers of handlers have ids from 1 on. */
export const TOPICS_TIMER_ID = 0;
/** Deadlines that are closer than this share an entry of the log. */
const TIMER_INTERVAL_MS = 10;
/** Each may have to read from the disk. */
const EXPIRED_TOPICS_PER_ENTRY = 32;
/** The answer has an entry for each duplicate, and must fit a message. */
const MAX_PUBLISH_COUNT = 10_000;
const NUMBER_LENGTH = 9;
const MAX_ACCESS_LENGTH = 4096;
/** For the dead letters of a topic that has no `maxBytes`. */
const DEAD_LETTERS_LENGTH = 1024 ** 3;
/** What a command costs at least, for the consumers and deliveries that it may look at. The others may look at all topics. */
const LEAST_WORK: Readonly<Partial<Record<keyof Signatures, number>>> = {
  'aeron.publish': 0,
  'aeron.commit': 2000,
  'aeron.take': 30_000,
};
const RARE_COMMAND_WORK = 200_000;

interface Request {
  readonly guard: TopicGuard;
  readonly session: ClientSession;
}

type Handlers = {
  readonly [Name in keyof Signatures]: (request: Request, input: TopicInput<Name>) => TopicResult<Name>;
};

/** @throws Rejection INVALID_INPUT. */
export function requireValid(name: keyof TopicCalls, input: unknown): void {
  const field = invalidFieldOf(name, input);
  if (field !== undefined) {
    reject('INVALID_INPUT', `a field of the input is missing or invalid: field=${field}`);
  }
}

/** @throws Rejection UNKNOWN_CONSUMER. */
export function consumerOf(topic: Topic, name: string): Consumer {
  const text = `there is no such consumer, or it was dropped: topic=${topic.name} consumer=${name}`;
  return topic.consumers.get(name) ?? reject('UNKNOWN_CONSUMER', text);
}

/** @throws Rejection FENCED or UNKNOWN_CONSUMER. */
export function activeConsumerOf(topic: Topic, name: string, epoch: number): SingleConsumer {
  const consumer = consumerOf(topic, name);
  return consumer.kind === 'single' && consumer.epoch === epoch && !consumer.isReset
    ? consumer
    : reject(
        'FENCED',
        `another instance has taken over, or the consumer was reset: topic=${topic.name} consumer=${name}`,
      );
}

export class TopicCommands {
  readonly #dependencies: RequestDependencies;

  readonly #handlers: Handlers = {
    'aeron.create': ({ guard }, { topic: name, settings }) => {
      const { topics } = this.#dependencies.state;
      guard.requireCreate(name);
      const existing = topics.all.get(name);
      if (existing !== undefined) {
        return topicInfo(guard.maySee(existing) ? existing : guard.require('read', name));
      }
      return topicInfo(this.#create(name, guard.caller, merged(DEFAULT_SETTINGS, settings)));
    },
    'aeron.configure': ({ guard }, { topic: name, settings }) => {
      const topic = guard.require('manage', name);
      if (name.includes('/') && settings.access !== undefined) {
        reject('INVALID_INPUT', `dead letters have the access of their topic: topic=${name}`);
      }
      this.#dependencies.state.topics.configure(topic, merged(topic.settings, settings), this.#moment.nowMs);
      return topicInfo(topic);
    },
    'aeron.delete': ({ guard }, { topic: name }) => {
      const { topics } = this.#dependencies.state;
      const topic = guard.require('manage', name);
      const [parent, consumer] = name.split('/');
      if (consumer !== undefined && topics.get(parent as string).consumers.get(consumer)?.kind === 'shared') {
        topic.log.deleteBefore(topic.log.nextOffset); // its consumer goes on using it
        topics.changed.add(topic);
      } else {
        this.#dependencies.state.keys.delete(identityOfIds(topic));
        topics.delete(topic);
      }
      return undefined;
    },
    'aeron.publish': ({ guard }, { topic, records }) => this.#publish(guard.require('publish', topic), records),
    'aeron.acquire': ({ guard, session }, { topic: topicName, consumer: name, from, instance }) => {
      const { topics } = this.#dependencies.state;
      const topic = guard.requireConsumer(topicName, name);
      const isNew = !topic.consumers.has(name);
      const consumer = this.#existing(topic, name, 'single') ?? this.#addSingle(topic, name, guard.caller, from);
      if (consumer.sessionId !== null && consumer.instance !== instance) {
        return null;
      }
      Object.assign(consumer, {
        epoch: topics.nextToken(this.#moment.nowMs),
        instance,
        sessionId: session.id,
        isReset: false,
      });
      topics.changed.add(topic);
      return { epoch: consumer.epoch, offset: consumer.offset, initialOffset: consumer.initialOffset, isNew };
    },
    'aeron.commit': ({ guard, session }, { topic: topicName, consumer: name, epoch, offset, isLast }) => {
      const { topics } = this.#dependencies.state;
      const topic = guard.requireConsumer(topicName, name);
      const fenced = consumerOf(topic, name);
      if (isLast && fenced.kind === 'single' && fenced.isReset && fenced.epoch === epoch) {
        fenced.sessionId = null;
        topics.changed.add(topic);
        return undefined;
      }
      const consumer = activeConsumerOf(topic, name, epoch);
      if (offset > topic.log.nextOffset) {
        reject('INVALID_INPUT', `the offset is beyond the end: offset=${offset} nextOffset=${topic.log.nextOffset}`);
      }
      consumer.offset = offset;
      // An instance that has a new session keeps the name, if no other has taken it meanwhile.
      consumer.sessionId = isLast ? null : session.id;
      topics.changed.add(topic);
      topics.trim(topic);
      return undefined;
    },
    'aeron.join': ({ guard }, { topic: topicName, consumer: name, from, maxDeliveries, backoffMs, maxBackoffMs }) => {
      const topic = guard.requireConsumer(topicName, name);
      const policy = { maxDeliveries, backoffMs, maxBackoffMs };
      const consumer = this.#existing(topic, name, 'shared');
      if (consumer === undefined) {
        this.#addShared(topic, { name, owner: guard.caller, policy }, from);
      } else {
        consumer.policy = policy;
      }
      return undefined;
    },
    'aeron.take': ({ guard }, input) => {
      const topic = guard.requireConsumer(input.topic, input.consumer);
      const consumer = this.#shared(topic, input.consumer);
      const work = new SharedWork(this.#dependencies.state, { topic, consumer }, this.#moment);
      return work.take(input, guard.filterOf(topic, null, consumer.name));
    },
    'aeron.reset': ({ guard }, { topic: topicName, consumer: name, from }) => {
      const { topics } = this.#dependencies.state;
      const { nowMs } = this.#moment;
      const topic = guard.requireConsumer(topicName, name);
      const consumer = consumerOf(topic, name);
      consumer.offset = locate(topic, from);
      if (consumer.kind === 'single') {
        Object.assign(consumer, { initialOffset: consumer.offset, isReset: true });
      } else {
        const held = consumer.deliveries.held();
        topics.deliveryMemoryLength += held.memoryLength - consumer.deliveries.memoryLength;
        this.#keepSentBack(topic, consumer);
        Object.assign(consumer, { deliveries: held, isReset: held.count > 0 });
      }
      topics.changed.add(topic);
      topics.trim(topic);
      return topics.consumerInfo(topic, consumer, nowMs);
    },
    'aeron.dropConsumer': ({ guard }, { topic: topicName, consumer: name }) => {
      const { topics } = this.#dependencies.state;
      const topic = guard.requireConsumer(topicName, name);
      const consumer = topic.consumers.get(name);
      const dead = topics.deadLettersOf(topic, name);
      if (consumer?.kind === 'shared') {
        this.#keepSentBack(topic, consumer);
      }
      if (consumer !== undefined) {
        topics.dropConsumer(topic, consumer);
        topics.trim(topic);
      }
      if (dead?.log.isEmpty === true && dead.consumers.size === 0) {
        topics.delete(dead);
      }
      return consumer !== undefined;
    },
    'aeron.redeliver': ({ guard }, { topic: topicName, consumer: name }) => {
      const { topics } = this.#dependencies.state;
      const topic = guard.requireConsumer(topicName, name);
      const dead = topics.deadLettersOf(topic, this.#shared(topic, name).name) as Topic;
      const count = deadLetterCountOf(dead);
      dead.sentBackOffset = dead.log.nextOffset;
      topics.changed.add(topic);
      return count;
    },
  };

  constructor(dependencies: RequestDependencies) {
    this.#dependencies = dependencies;
  }

  apply(session: ClientSession, name: keyof Signatures, input: unknown): Execution {
    const { executor, state } = this.#dependencies;
    return executor.runBuiltIn(true, () => {
      requireValid(name, input);
      state.work.total += LEAST_WORK[name] ?? RARE_COMMAND_WORK;
      const guard = new TopicGuard(executor, state.topics, session, true);
      const result = this.#handlers[name]({ guard, session }, input as never);
      return { outcome: { code: null, result }, length: lengthOf(name, result) };
    });
  }

  /** For screening on the leader: the refusal of a command that is malformed, or that its caller may not send. */
  check(session: ClientSession, name: keyof Signatures, input: unknown): Execution {
    const { executor, state } = this.#dependencies;
    return executor.runBuiltIn(false, () => {
      requireValid(name, input);
      const guard = new TopicGuard(executor, state.topics, session, false);
      const { topic, consumer } = input as TopicInput<'aeron.reset'>;
      if (name === 'aeron.create') {
        guard.requireCreate(topic);
      } else if (name === 'aeron.publish' || name === 'aeron.configure' || name === 'aeron.delete') {
        guard.require(name === 'aeron.publish' ? 'publish' : 'manage', topic);
      } else {
        guard.requireConsumer(topic, consumer);
      }
      return { outcome: { code: null, result: undefined }, length: 0 };
    });
  }

  /** A version begins. */
  onRules(): void {
    const { executor, state } = this.#dependencies;
    const { eventDiskLength, eventMaxAgeMs, whenEventsFull } = executor.rules.limits;
    const settings = {
      ...DEFAULT_SETTINGS,
      maxAgeMs: eventMaxAgeMs === Number.MAX_SAFE_INTEGER ? null : eventMaxAgeMs,
      maxBytes: eventDiskLength,
      keepUnread: whenEventsFull === 'refuse',
    };
    const events = state.topics.all.get(EVENTS_TOPIC) ?? state.topics.create(EVENTS_TOPIC, '', settings, this.#moment);
    state.topics.configure(events, settings, executor.nowMs);
  }

  onTimer(): void {
    const { state } = this.#dependencies;
    const { topics } = state;
    const moment = this.#moment;
    const workStart = state.work.total;
    const isDue = (dueMs: number | null): boolean => dueMs !== null && dueMs <= moment.nowMs;
    let expiredCount = 0;
    state.scalars.topicTimerMs = null;
    for (const topic of topics.all.values()) {
      if (isDue(topic.dueMs) && expiredCount++ < EXPIRED_TOPICS_PER_ENTRY) {
        topics.expire(topic, moment.nowMs);
      }
      topics.wakeAtMs = Math.min(topics.wakeAtMs, topic.dueMs ?? topics.wakeAtMs);
      for (const consumer of topic.consumers.values()) {
        if (consumer.kind === 'shared' && isDue(consumer.dueMs)) {
          new SharedWork(state, { topic, consumer }, moment, workStart).expire();
        } else if (consumer.kind === 'shared') {
          topics.wakeAtMs = Math.min(topics.wakeAtMs, consumer.dueMs ?? topics.wakeAtMs);
        }
      }
    }
  }

  /** Call it at the end of each entry. One timer serves all topics, and is set for the earliest of their times. */
  setTimer(): void {
    const { cluster, executor, replies, state } = this.#dependencies;
    const { scalars, topics } = state;
    if (topics.wakeAtMs === Number.POSITIVE_INFINITY) {
      return;
    }
    const dueMs = Math.max(topics.wakeAtMs, executor.nowMs + TIMER_INTERVAL_MS);
    topics.wakeAtMs = Number.POSITIVE_INFINITY;
    if (scalars.topicTimerMs === null || dueMs < scalars.topicTimerMs) {
      scalars.topicTimerMs = dueMs;
      replies.request(() => cluster.scheduleTimer(TOPICS_TIMER_ID, deadlineOf(cluster, dueMs)));
    }
  }

  get #moment(): Moment {
    return this.#dependencies.executor.moment;
  }

  #publish(topic: Topic, bytes: Uint8Array): TopicResult<'aeron.publish'> {
    const { topics, work } = this.#dependencies.state;
    const { nextOffset } = topic.log;
    const count = countRecords(bytes);
    if (count === undefined || count === 0 || count > MAX_PUBLISH_COUNT) {
      reject(
        'INVALID_INPUT',
        `expected 1 to ${MAX_PUBLISH_COUNT} valid records: length=${bytes.length} count=${count}`,
      );
    }
    if (topics.isFull(topic)) {
      const advice = 'Start the consumer that is behind, drop it, or raise maxBytes';
      const facts = `topic=${topic.name} maxBytes=${topic.settings.maxBytes}`;
      reject('LIMIT_REACHED', `the topic is full of messages that a consumer lacks: ${facts}. ${advice}`);
    }
    work.total += workOfBytes(bytes.length);
    const { records, duplicates } = this.#withoutDuplicates(topic, bufferOf(bytes));
    if (records.length > 0) {
      topics.append(topic, records, count - duplicates.length, this.#moment);
    }
    return [nextOffset, ...duplicates];
  }

  /** Remembers the new ids, as idempotency keys. */
  #withoutDuplicates(topic: Topic, given: Buffer): { records: Buffer; duplicates: [number, number][] } {
    const { executor, state } = this.#dependencies;
    const { nowMs, rules } = executor;
    const { duplicateWindowMs } = topic.settings;
    const owner = identityOfIds(topic);
    // A key is sure to hold for keyTtlMs from its time on.
    const timeMs = nowMs + duplicateWindowMs - rules.limits.keyTtlMs;
    const duplicates: [number, number][] = [];
    const parts: Buffer[] = [];
    let partStart = 0;
    let hasRoom = false;
    for (let start = 0, index = 0; start < given.length; start = recordEndOf(given, start), index++) {
      const id = rawIdOf(given, start);
      if (id === undefined) {
        continue;
      }
      hasRoom ||= state.keys.makeRoom(owner, nowMs, rules.limits);
      if (!hasRoom) {
        const facts = `topic=${topic.name} keyMemoryLength=${rules.limits.keyMemoryLength} duplicateWindowMs=${duplicateWindowMs}`;
        const advice = 'Shorten the window, or raise the limit with cluster-tool set-limit';
        reject('LIMIT_REACHED', `the ids of the messages use all their memory: ${facts}. ${advice}`);
      }
      const first = state.keys.get(owner, id)?.outcome;
      if (first !== undefined) {
        duplicates.push([index, decode(first) as number]);
        parts.push(given.subarray(partStart, start));
        partStart = recordEndOf(given, start);
      } else {
        const offset = topic.log.nextOffset + index - duplicates.length;
        state.keys.add(owner, id, { outcome: encode(offset), callHash: 0, timeMs });
      }
    }
    return { records: partStart === 0 ? given : Buffer.concat([...parts, given.subarray(partStart)]), duplicates };
  }

  #create(name: string, owner: string, settings: TopicSettings): Topic {
    const { topics } = this.#dependencies.state;
    if (topics.topicShares.isFull(owner, MAX_TOPICS)) {
      reject('LIMIT_REACHED', `this caller has too many topics: topic=${name}. Delete those that are no longer used`);
    }
    return topics.create(name, owner, settings, this.#moment);
  }

  #existing<Kind extends Consumer['kind']>(topic: Topic, name: string, kind: Kind) {
    const consumer = topic.consumers.get(name);
    if (consumer !== undefined && consumer.kind !== kind) {
      const call = consumer.kind === 'single' ? 'consume' : 'work';
      const facts = `topic=${topic.name} consumer=${name}`;
      reject('INVALID_INPUT', `this consumer was made by ${call}(): ${facts}. Use another name, or drop it first`);
    }
    return consumer as Extract<Consumer, { kind: Kind }> | undefined;
  }

  #shared(topic: Topic, name: string): SharedConsumer {
    const consumer = consumerOf(topic, name);
    if (consumer.kind !== 'shared') {
      const facts = `topic=${topic.name} consumer=${name}`;
      reject('INVALID_INPUT', `this consumer was made by consume(), so it has no workers or dead letters: ${facts}`);
    }
    return consumer as SharedConsumer;
  }

  #newOffset(topic: Topic, name: string, owner: string, from: Start): number {
    if (this.#dependencies.state.topics.consumerShares.isFull(owner, MAX_CONSUMERS)) {
      const advice = 'Remove those that are no longer used with dropConsumer';
      reject('LIMIT_REACHED', `this caller has too many consumers: consumer=${name}. ${advice}`);
    }
    if (topic.consumers.size === MAX_CONSUMERS_PER_TOPIC) {
      reject('LIMIT_REACHED', `the topic has too many consumers: topic=${topic.name} limit=${MAX_CONSUMERS_PER_TOPIC}`);
    }
    return locate(topic, from);
  }

  #addSingle(topic: Topic, name: string, owner: string, from: Start): SingleConsumer {
    const offset = this.#newOffset(topic, name, owner, from);
    const consumer = {
      name,
      owner,
      offset,
      initialOffset: offset,
      epoch: 0,
      instance: 0,
      sessionId: null,
      isReset: false,
    };
    this.#dependencies.state.topics.addConsumer(topic, { kind: 'single', ...consumer });
    return topic.consumers.get(name) as SingleConsumer;
  }

  #addShared(topic: Topic, given: Pick<SharedConsumer, 'name' | 'owner' | 'policy'>, from: Start): void {
    const { topics } = this.#dependencies.state;
    const { name, owner } = given;
    if (topic.name.includes('/')) {
      reject('INVALID_INPUT', `dead letters can be read, consumed or sent back, but not shared: topic=${topic.name}`);
    }
    const offset = this.#newOffset(topic, name, owner, from);
    const dead =
      topics.deadLettersOf(topic, name) ??
      this.#create(deadLetterTopicOf(topic.name, name), owner, {
        ...DEFAULT_SETTINGS,
        maxBytes: topic.settings.maxBytes ?? DEAD_LETTERS_LENGTH,
        keepUnread: true,
      });
    const deliveries = new Deliveries();
    topics.addConsumer(topic, {
      kind: 'shared',
      ...given,
      offset,
      deliveries,
      dueMs: null,
      isReset: false,
      deadOffset: dead.sentBackOffset,
    });
  }

  /** Dead letters that were sent back, and are not done, count as dead again when their consumer forgets its messages. */
  #keepSentBack(topic: Topic, consumer: SharedConsumer): void {
    const dead = this.#dependencies.state.topics.deadLettersOf(topic, consumer.name) as Topic;
    consumer.deadOffset = dead.doneOffset;
    dead.sentBackOffset = dead.doneOffset;
  }
}

/** @throws Rejection INVALID_INPUT. */
function merged(settings: TopicSettings, changes: Partial<TopicSettings>): TopicSettings {
  const lists = Object.entries({ ...settings.access, ...changes.access }).filter(([, callers]) => callers !== null);
  const { length } = encode(lists);
  if (length > MAX_ACCESS_LENGTH) {
    reject(
      'INVALID_INPUT',
      `the access lists of a topic are too long: length=${length} maxLength=${MAX_ACCESS_LENGTH}`,
    );
  }
  return { ...settings, ...changes, access: Object.fromEntries(lists) };
}

/** An upper bound of the encoded length. The long results are not encoded for it. */
function lengthOf(name: keyof Signatures, result: unknown): number {
  if (name === 'aeron.publish') {
    return 3 * NUMBER_LENGTH * (result as unknown[]).length;
  }
  if (name !== 'aeron.take') {
    return encode(result).length;
  }
  const { messages, lost } = result as TopicResult<'aeron.take'>;
  const fieldsLength = 2 * TAKEN_LENGTH + NUMBER_LENGTH * lost.length;
  return messages.reduce((sum, [, , , record]) => sum + TAKEN_LENGTH + record.length, fieldsLength);
}
