// SPDX-License-Identifier: Apache-2.0
/** A topic as an application uses it. It checks the options, and leaves the work to producer, loops and workers. */

import type { Duration, Size } from '@aeron/core/portable';
import { type InputOf, isSchema, type OutputOf, type Schema } from '../definition/shape.ts';
import { type CallOptions, invalid } from '../session/calls.ts';
import { isName, MAX_FILTER_COUNT } from '../wire/envelope.ts';
import {
  type ConsumerInfo,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  MAX_ACCESS_COUNT,
  MIN_AGE_MS,
  MIN_TOPIC_LENGTH,
  TOPIC_ACTIONS,
  type TopicAccess,
  type TopicInfo,
  type TopicSettings,
} from '../wire/topic-calls.ts';
import {
  type Contents,
  decodeEvent,
  type MessageFacts,
  type MessageOptions,
  recordOf,
  type Stored,
  valueDecoder,
} from './messages.ts';
import { Producer, type Published } from './producer.ts';
import { type ConsumePlan, consume, decodeRuns, type ReadPlan, read, type Source } from './reading.ts';
import {
  boundedBytes,
  boundedMs,
  countOf,
  hasCode,
  type Position,
  refuseUnknown,
  requireName,
  startOf,
  type TopicLink,
} from './topic-link.ts';
import { type Delivered, type FailedDelivery, Worker } from './worker.ts';

const MAX_CONCURRENCY = 10_000;
const SETTING_NAMES = ['maxAge', 'maxBytes', 'keepUnread', 'duplicateWindow', 'access'];
const CALL_NAMES = ['signal', 'timeoutMs'];
const PUBLISH_NAMES = ['key', 'id', 'headers', ...CALL_NAMES];
const WORK_NAMES = ['from', 'concurrency', 'deadline', 'maxDeliveries', 'backoff', 'maxBackoff', 'onError', 'signal'];
const NO_OPTIONS = {};

/** The settings of a topic. Null removes a limit. */
export interface TopicSettingsOptions {
  /** Messages are deleted at this age, or up to a sixteenth later. At least 1 s. Default: never. */
  readonly maxAge?: Duration | null | undefined;
  /** Beyond this size, the oldest eighth of the topic is deleted. At least 1 MiB. Default: no limit. */
  readonly maxBytes?: Size | null | undefined;
  /** Keeps the messages that a named consumer lacks, whatever their age. At `maxBytes`, publishing then fails. */
  readonly keepUnread?: boolean | undefined;
  /** How long an id is sure to remove duplicates; default 2 minutes. */
  readonly duplicateWindow?: Duration | undefined;
  /** Who may do what. A list that is left out stays as it is, and null removes one. */
  readonly access?: TopicAccess | undefined;
}

/** The options of `client.topic`. */
export interface TopicOptions<S extends Schema | undefined = undefined> extends TopicSettingsOptions, CallOptions {
  /** Checks the values that this client publishes and reads, and gives them their type. Without it, values are bytes. */
  readonly schema?: S;
  /** With false, a topic that does not exist is an error. */
  readonly create?: boolean | undefined;
}

/** The options of `publish`. */
export interface PublishOptions extends MessageOptions, CallOptions {}

/** The options that all loops have. */
export interface LoopOptions<Name = never> {
  /** For the events of a service: only those with these names, at most 64. The others are not sent. */
  readonly only?: readonly Name[] | undefined;
  /** The loop rejects with its reason when it fires. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `read`. */
export interface ReadOptions<Name = never> extends LoopOptions<Name> {
  /** Default: `start`. */
  readonly from?: Position | undefined;
  /** The loop ends before this place. Default: it goes on with new messages. */
  readonly end?: Position | undefined;
}

/** The options of `consume`. */
export interface ConsumeOptions<Name = never> extends LoopOptions<Name> {
  /** Where a new consumer begins; default `start`. One that exists goes on where it was. */
  readonly from?: Exclude<Position, string> | 'start' | 'now' | undefined;
  /**
   * Returns the checkpoint that you have stored with the effect of the last message, or undefined if there is none. It is
   * called each time that this instance gets the name, and takes the place of the cluster's position.
   * A later instance has a higher `epoch`. Store it here, and check it in each transaction, to shut out the one before.
   */
  readonly checkpoint?:
    | ((acquired: { readonly epoch: number }) => Promise<string | null | undefined> | string | null | undefined)
    | undefined;
}

/** The options of `work`. */
export interface WorkOptions {
  /** Where a new consumer begins; default `start`. */
  readonly from?: ConsumeOptions['from'];
  /** The handlers that this instance runs at the same time; default 10. */
  readonly concurrency?: number | undefined;
  /** A message that is not done after this time counts as failed; default 30 s. */
  readonly deadline?: Duration | undefined;
  /** A message that has failed this often becomes a dead letter; default 5. The instance that has started last decides. */
  readonly maxDeliveries?: number | undefined;
  /** The wait after the first failure; default 1 s. It doubles with each further one. */
  readonly backoff?: Duration | undefined;
  /** The longest wait; default 5 minutes. */
  readonly maxBackoff?: Duration | undefined;
  /** Called for each failure. By default, the client's `errorHandler` gets it. */
  readonly onError?: ((error: unknown, delivery: FailedDelivery) => void) | undefined;
  /** Stops the worker. It takes no more messages, and resolves when its handlers have ended. */
  readonly signal?: AbortSignal | undefined;
}

/** The names of the events among these contents. */
export type NameOf<Body> = Body extends { readonly name: infer Name } ? Name : never;

/** The contents with one of these names. Those of a topic have none. */
export type Only<Body, Name> = Body extends { readonly name: unknown } ? Extract<Body, { readonly name: Name }> : Body;

/** Handles a message of a shared consumer. The message is done when it returns, and has failed when it throws. */
export type WorkHandler<Body> = (message: MessageFacts & Body & Delivered) => unknown;

/**
 * The calls that read a topic. Each rejects with a `CallError`. Loops wait through failovers, and end when the client is
 * closed. They throw MESSAGES_GONE if retention has deleted their next message, and HISTORY_CHANGED after a restore.
 */
export interface ReadableTopic<Body> {
  readonly name: string;
  /** The messages in their order, without a gap. The cluster stores nothing about this loop. */
  read<Name extends NameOf<Body> = NameOf<Body>>(
    options?: ReadOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>, void>;
  /** Like `read`, but each step has all messages that have arrived together, and at least one. */
  readBatches<Name extends NameOf<Body> = NameOf<Body>>(
    options?: ReadOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>[], void>;
  /** The newest message; undefined if there is none. */
  last(options?: CallOptions): Promise<Stored<Body> | undefined>;
  /** Its settings, its offsets and its size. */
  info(options?: CallOptions): Promise<TopicInfo>;
  /** Its named consumers, with their lag. */
  consumers(options?: CallOptions): Promise<ConsumerInfo[]>;
}

/** The calls for named consumers. */
export interface ConsumableTopic<Body> extends ReadableTopic<Body> {
  /**
   * The messages in their order, for the one instance that has the name. Other instances wait, and one of them takes over
   * when it ends. A message is done when the loop asks for the next one. After a crash, the last ones can come again.
   */
  consume<Name extends NameOf<Body> = NameOf<Body>>(
    consumer: string,
    options?: ConsumeOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>, void>;
  /** Like `consume`, but each step has all messages that have arrived together, and at least one. */
  consumeBatches<Name extends NameOf<Body> = NameOf<Body>>(
    consumer: string,
    options?: ConsumeOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>[], void>;
  /**
   * Shares the messages among all instances with this name. Those with one key are handled in their order, and one at a
   * time. It resolves when the signal has fired or the client is closed.
   */
  work(consumer: string, handle: WorkHandler<Body>): Promise<void>;
  /** As without options. */
  work(consumer: string, options: WorkOptions, handle: WorkHandler<Body>): Promise<void>;
  /** Moves a consumer. Its instances go on there. */
  resetConsumer(consumer: string, to: Position, options?: CallOptions): Promise<ConsumerInfo>;
  /** Forgets a consumer, but keeps its dead letters. Its loops fail. @returns whether there was one. */
  dropConsumer(consumer: string, options?: CallOptions): Promise<boolean>;
  /**
   * The topic with the dead letters of a shared consumer. Each has the headers `aeron-offset`, `aeron-time-ms`,
   * `aeron-deliveries` and `aeron-error`.
   */
  deadLetters(consumer: string): DeadLetterTopic<Body>;
  /** Gives a shared consumer its dead letters again. No other consumer gets them. @returns their number. */
  redeliver(consumer: string, options?: CallOptions): Promise<number>;
}

/** The calls that need the right to manage a topic. */
export interface ManagedTopic {
  /** Changes the settings that are given. A lower limit deletes messages at once. */
  configure(settings: TopicSettingsOptions, options?: CallOptions): Promise<TopicInfo>;
  /** Deletes the topic with its messages, its consumers and its dead letters. */
  delete(options?: CallOptions): Promise<void>;
}

/** The dead letters of one consumer. */
export type DeadLetterTopic<Body> = Omit<ConsumableTopic<Body>, 'work' | 'deadLetters' | 'redeliver'> & ManagedTopic;

/** A named log of messages, which many programs write and many read. */
export interface Topic<Output = Buffer, Input = Uint8Array | string>
  extends ConsumableTopic<Contents<Output>>,
    ManagedTopic {
  /**
   * Appends a message. When the call resolves, the message is on the disks of a majority, once, and behind the earlier
   * ones of this client. Calls that are made together share a batch.
   *
   * @throws CallError. If its `outcome` is `unknown`, publish the message again with the same `id`.
   */
  publish(value: Input, options?: PublishOptions): Promise<Published>;
}

/** A message of a topic, as a loop gets it. */
export type Message<Value = Buffer> = Stored<Contents<Value>>;

/** The calls of a client for the topics of a service that has them. */
export interface TopicCalls {
  /**
   * Opens a topic, and creates it if it does not exist.
   *
   * @throws CallError INVALID_INPUT if it exists with other settings than those that are given; UNKNOWN_TOPIC; FORBIDDEN.
   */
  topic<S extends Schema | undefined = undefined>(
    name: string,
    options?: TopicOptions<S>,
  ): Promise<S extends Schema ? Topic<OutputOf<S>, InputOf<S>> : Topic>;
  /** The topics that this client may use, in the order of their names. */
  topics(options?: CallOptions): Promise<TopicInfo[]>;
}

/** The calls of a client at a standby for the topics of a service that has them. */
export interface StandbyTopicCalls extends Pick<TopicCalls, 'topics'> {
  /** Opens a topic for reading. @throws CallError UNKNOWN_TOPIC; FORBIDDEN. */
  topic<S extends Schema | undefined = undefined>(
    name: string,
    options?: Pick<TopicOptions<S>, 'schema' | keyof CallOptions>,
  ): Promise<ReadableTopic<Contents<S extends Schema ? OutputOf<S> : Buffer>>>;
}

const each = (messages: MessageFacts[]): MessageFacts[] => messages;
const together = (messages: MessageFacts[]): MessageFacts[][] => (messages.length === 0 ? [] : [messages]);

/** All that can be done with any topic. The types above say which part a user gets, and the service refuses the rest. */
class TopicHandle {
  readonly name: string;
  readonly #source: Source;
  readonly #link: TopicLink;
  readonly #contents: Schema | undefined | ReadonlyMap<string, unknown>;
  readonly #producerOf: (topic: string) => Producer;

  /** @param contents the schema of the values, or the declared events. */
  constructor(
    link: TopicLink,
    name: string,
    contents: Schema | undefined | Map<string, unknown>,
    producerOf: (topic: string) => Producer,
  ) {
    this.name = name;
    this.#link = link;
    this.#contents = contents;
    this.#producerOf = producerOf;
    this.#source = { link, topic: name, decode: contents instanceof Map ? decodeEvent : valueDecoder(name, contents) };
  }

  publish(value: unknown, options: PublishOptions = NO_OPTIONS): Promise<Published> {
    try {
      if (options !== NO_OPTIONS) {
        refuseUnknown('publish', options, PUBLISH_NAMES);
      }
      this.#link.requireLeader('publish');
      const record = recordOf(isSchema(this.#contents) ? this.#contents : undefined, value, options);
      return this.#producerOf(this.name).publish(record, options);
    } catch (error) {
      return this.#link.host.turns.pass(Promise.reject(error));
    }
  }

  read(options: ReadOptions<string> = {}) {
    return read(this.#source, this.#readPlan(options), each);
  }

  readBatches(options: ReadOptions<string> = {}) {
    return read(this.#source, this.#readPlan(options), together);
  }

  consume(consumer: string, options: ConsumeOptions<string> = {}) {
    return consume(this.#source, consumer, this.#consumePlan(consumer, options), each);
  }

  consumeBatches(consumer: string, options: ConsumeOptions<string> = {}) {
    return consume(this.#source, consumer, this.#consumePlan(consumer, options), together);
  }

  async work(consumer: string, first: WorkOptions | WorkHandler<never>, second?: WorkHandler<never>): Promise<void> {
    const [options, handle] = typeof first === 'function' ? [{}, first] : [first, second];
    if (typeof handle !== 'function') {
      throw invalid(`work needs a function that handles a message: type=${typeof handle}`);
    }
    refuseUnknown('work', options, WORK_NAMES);
    requireName('consumer', consumer);
    const { concurrency = 10, deadline = '30s', maxDeliveries = 5, backoff = '1s', maxBackoff = '5m' } = options;
    const worker = new Worker(this.#source, {
      consumer,
      from: newConsumerStart(this.#link, options.from),
      concurrency: countOf('concurrency', concurrency, MAX_CONCURRENCY),
      deadlineMs: boundedMs('deadline', deadline, 100),
      maxDeliveries: countOf('maxDeliveries', maxDeliveries),
      backoffMs: boundedMs('backoff', backoff, 0),
      maxBackoffMs: boundedMs('maxBackoff', maxBackoff, 0),
      onError: options.onError,
      signal: options.signal,
      handle,
    });
    await worker.run();
  }

  async last(options?: CallOptions): Promise<MessageFacts | undefined> {
    const input = {
      topic: this.name,
      from: 'last',
      maxLength: 0,
      only: null,
      reader: null,
      consumer: null,
      epoch: 0,
    } as const;
    const messages: MessageFacts[] = [];
    const result = await this.#link.query('aeron.read', input, options);
    decodeRuns(this.#source, result, result.next.offset, messages);
    return messages[0];
  }

  info(options?: CallOptions): Promise<TopicInfo> {
    return this.#link.query('aeron.topic', { topic: this.name }, options);
  }

  consumers(options?: CallOptions): Promise<ConsumerInfo[]> {
    const { batchLength: maxLength } = this.#link;
    return this.#link.pages((after) =>
      this.#link.query('aeron.consumers', { topic: this.name, after, maxLength }, options),
    );
  }

  async resetConsumer(consumer: string, to: Position, options?: CallOptions): Promise<ConsumerInfo> {
    return this.#link.command(
      'aeron.reset',
      { ...this.#named(consumer), from: startOf(this.#link, 'to', to) },
      options,
    );
  }

  async dropConsumer(consumer: string, options?: CallOptions): Promise<boolean> {
    return this.#link.command('aeron.dropConsumer', this.#named(consumer), options);
  }

  async redeliver(consumer: string, options?: CallOptions): Promise<number> {
    return this.#link.command('aeron.redeliver', this.#named(consumer), options);
  }

  deadLetters(consumer: string): TopicHandle {
    const name = deadLetterTopicOf(this.name, this.#named(consumer).consumer);
    return new TopicHandle(this.#link, name, this.#contents as Schema | undefined, this.#producerOf);
  }

  async configure(settings: TopicSettingsOptions, options?: CallOptions): Promise<TopicInfo> {
    refuseUnknown('configure', settings, SETTING_NAMES);
    return this.#link.command('aeron.configure', { topic: this.name, settings: settingsOf(settings) }, options);
  }

  delete(options?: CallOptions): Promise<void> {
    return this.#link.command('aeron.delete', { topic: this.name }, options);
  }

  #named(consumer: string): { readonly topic: string; readonly consumer: string } {
    requireName('consumer', consumer);
    return { topic: this.name, consumer };
  }

  #readPlan(options: ReadOptions<string>): ReadPlan {
    refuseUnknown('read', options, ['from', 'end', 'only', 'signal']);
    const { from = 'start', end, only, signal } = options;
    return {
      from: startOf(this.#link, 'from', from),
      end: end === undefined ? undefined : startOf(this.#link, 'end', end),
      only: this.#filterOf(only),
      signal,
    };
  }

  #consumePlan(consumer: string, options: ConsumeOptions<string>): ConsumePlan {
    refuseUnknown('consume', options, ['from', 'checkpoint', 'only', 'signal']);
    requireName('consumer', consumer);
    const { from, checkpoint, only, signal } = options;
    if (checkpoint !== undefined && typeof checkpoint !== 'function') {
      throw invalid(
        `checkpoint must be a function, because it is read anew at each takeover: type=${typeof checkpoint}`,
      );
    }
    return { from: newConsumerStart(this.#link, from), checkpoint, only: this.#filterOf(only), signal };
  }

  #filterOf(only: readonly string[] | undefined): readonly string[] | null {
    const events = this.#contents instanceof Map ? this.#contents : new Map();
    if (only === undefined) {
      return null;
    }
    if (!Array.isArray(only) || only.length > MAX_FILTER_COUNT || !only.every((name) => events.has(name))) {
      const known = [...events.keys()].join();
      throw invalid(`expected a list of at most ${MAX_FILTER_COUNT} names of events: only=${only} known=${known}`);
    }
    return only;
  }
}

/** A checkpoint that was read at the start of a program is out of date when its instance takes over. */
function newConsumerStart(link: TopicLink, from: Position = 'start') {
  const start = startOf(link, 'from', from);
  if (typeof start === 'object' && 'fingerprint' in start) {
    const advice = 'To go on at a checkpoint that you store, pass consume the option checkpoint: () => yourCheckpoint';
    throw invalid(`from says only where a new consumer begins: from=${from}. ${advice}`);
  }
  return start;
}

function settingsOf({
  maxAge,
  maxBytes,
  keepUnread,
  duplicateWindow,
  access,
}: TopicSettingsOptions): Partial<TopicSettings> {
  if (keepUnread !== undefined && typeof keepUnread !== 'boolean') {
    throw invalid(`expected true or false: keepUnread=${keepUnread}`);
  }
  return {
    ...(maxAge !== undefined && { maxAgeMs: maxAge === null ? null : boundedMs('maxAge', maxAge, MIN_AGE_MS) }),
    ...(maxBytes !== undefined && {
      maxBytes: maxBytes === null ? null : boundedBytes('maxBytes', maxBytes, MIN_TOPIC_LENGTH),
    }),
    ...(keepUnread !== undefined && { keepUnread }),
    ...(duplicateWindow !== undefined && { duplicateWindowMs: boundedMs('duplicateWindow', duplicateWindow, 1) }),
    ...(access !== undefined && { access: accessOf(access) }),
  };
}

function accessOf(access: TopicAccess): TopicAccess {
  refuseUnknown('access', access, TOPIC_ACTIONS);
  const lists = Object.entries(access).filter(([, callers]) => callers !== undefined);
  for (const [action, callers] of lists) {
    if (callers !== null && !(Array.isArray(callers) && callers.length <= MAX_ACCESS_COUNT && callers.every(isName))) {
      throw invalid(
        `expected a list of at most ${MAX_ACCESS_COUNT} names of keys, or null: access.${action}=${callers}`,
      );
    }
  }
  return Object.fromEntries(lists.map(([action, callers]) => [action, callers ? [...callers].sort() : null]));
}

/** A program that only uses a topic must not change what is deleted, or who gets in, by a typing error. */
function requireSameSettings(info: TopicInfo, { access = {}, ...wanted }: Partial<TopicSettings>): void {
  const pairs = [
    ...Object.entries(wanted).map(([name, value]) => [name, value, info[name as keyof TopicInfo]]),
    ...Object.entries(access).map(([action, callers]) => [
      `access.${action}`,
      callers,
      info.access[action as keyof TopicAccess] ?? null,
    ]),
  ];
  const [name, given, found] = pairs.find(([, a, b]) => JSON.stringify(a) !== JSON.stringify(b)) ?? [];
  if (name !== undefined) {
    const facts = `topic=${info.name} ${name}=${JSON.stringify(found)} given=${JSON.stringify(given)}`;
    const advice = 'Leave the setting out, or change it with configure() or aeron-topics configure';
    throw invalid(`the topic exists with other settings: ${facts}. ${advice}`);
  }
}

/** The members of a client that have to do with topics. */
export function topicMembers(link: TopicLink, events: ReadonlyMap<string, unknown>) {
  // All handles of a topic share a producer, because the order is that of the client's calls.
  const producers = new Map<string, Producer>();
  const producerOf = (name: string): Producer =>
    producers.get(name) ?? (producers.set(name, new Producer(link, name)).get(name) as Producer);
  const topic = async (name: string, options: TopicOptions<Schema | undefined> = {}): Promise<TopicHandle> => {
    refuseUnknown('topic', options, ['schema', 'create', ...SETTING_NAMES, ...CALL_NAMES]);
    const { schema, create = !link.isStandby, signal, timeoutMs } = options;
    const isOwn = typeof name === 'string' && /[$/]/.test(name) && name.length < 255;
    if (!isOwn) {
      requireName('topic', name);
    }
    if (schema !== undefined && !isSchema(schema)) {
      throw invalid(`expected a Standard Schema, such as one of Valibot or Zod: topic=${name} type=${typeof schema}`);
    }
    const settings = settingsOf(options);
    const handle = new TopicHandle(link, name, schema, producerOf);
    const info = await handle.info({ signal, timeoutMs }).catch((error) => {
      if (!(create && !isOwn && hasCode(error, 'UNKNOWN_TOPIC'))) {
        throw error;
      }
      return link.command('aeron.create', { topic: name, settings }, { signal, timeoutMs });
    });
    requireSameSettings(info, settings);
    return handle;
  };
  return {
    events: new TopicHandle(link, EVENTS_TOPIC, new Map(events), producerOf),
    topic,
    topics: (options?: CallOptions) =>
      link.pages((after) => link.query('aeron.topics', { after, maxLength: link.batchLength }, options)),
  };
}
