// SPDX-License-Identifier: Apache-2.0
/**
 * Opens topics. The handle of an open topic checks the options of each call, and then passes the call to a producer, a
 * reading loop or a worker.
 */

import {
  activeTrace,
  CallError,
  type ConsumerInfo,
  type ConsumerProgress,
  type Deletion,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  isSchema,
  MAX_CONCURRENCY,
  MAX_FILTER_COUNT,
  type OpenedTopic,
  parseTopicName,
  type Schema,
  SIMPLE_NAME,
  TOPIC_NAME,
  TOPIC_NAME_RULE,
  type TopicInfo,
} from '@aeron/service-protocol/internal';
import { CALL_OPTION_NAMES, type CallOptions, invalid, rejectUnknownOptions } from '../session/calls.ts';
import type { OutputOptions } from './delivery.ts';
import { decodeBatches, type ReadParams, type TopicSource } from './fetcher.ts';
import { deadLetterDecoder, decodeEvent, encodeMessage, type MessageInfo, valueDecoder } from './messages.ts';
import { Producer, type Published } from './producer.ts';
import { type ConsumeParams, consume, read } from './reading.ts';
import { declare, parseTopicSettings, SETTING_NAMES } from './settings.ts';
import { type SinkOptions, sink } from './sink.ts';
import {
  checkedCount,
  hasCode,
  parseBoundedDurationMs,
  parseStart,
  requireName,
  type TopicLink,
  type TopicPosition,
} from './topic-link.ts';
import type {
  ConsumeOptions,
  PublishOptions,
  ReadOptions,
  TopicOptions,
  TopicSettingsOptions,
  WorkHandler,
  WorkOptions,
} from './topic-types.ts';
import { Worker } from './worker.ts';

const HANDLER_PUBLISH_OPTIONS = ['key', 'headers', 'delay', 'at'];
const PUBLISH_OPTION_NAMES = ['id', ...HANDLER_PUBLISH_OPTIONS, ...CALL_OPTION_NAMES];
const WORK_OPTION_NAMES = [
  'from',
  'concurrency',
  'deadline',
  'maxDeliveries',
  'backoff',
  'maxBackoff',
  'onError',
  'signal',
];
const NO_OPTIONS = {};

const oneByOne = (messages: MessageInfo[]): MessageInfo[] => messages;
const asOneBatch = (messages: MessageInfo[]): MessageInfo[][] => (messages.length === 0 ? [] : [messages]);

/**
 * Implements the methods of all kinds of topics. The public types expose only the methods that apply to each kind, and
 * the service rejects the others.
 */
class TopicHandle {
  readonly name: string;
  readonly #source: TopicSource;
  readonly #link: TopicLink;
  readonly #schemaOrEvents: Schema | undefined | Map<string, unknown>;
  readonly #producerOf: (topic: string) => Producer;

  /** @param schemaOrEvents the schema of the topic's values or, for the events topic, the service's declared events. */
  constructor(
    link: TopicLink,
    name: string,
    schemaOrEvents: Schema | undefined | Map<string, unknown>,
    producerOf: (topic: string) => Producer,
  ) {
    this.name = name;
    this.#link = link;
    this.#schemaOrEvents = schemaOrEvents;
    this.#producerOf = producerOf;
    const decode = schemaOrEvents instanceof Map ? decodeEvent : valueDecoder(name, schemaOrEvents);
    const isDeadLetterTopic = parseTopicName(name).deadLettersOf !== undefined;
    this.#source = { link, topic: name, decode: isDeadLetterTopic ? deadLetterDecoder(decode) : decode };
  }

  publish(value: unknown, options: PublishOptions = NO_OPTIONS): Promise<Published> {
    try {
      if (options !== NO_OPTIONS) {
        rejectUnknownOptions('publish', options, PUBLISH_OPTION_NAMES);
      }
      this.#link.requireLeader('publish');
      return this.#producerOf(this.name).publish(this.#encode(value, options), options);
    } catch (error) {
      return this.#link.host.yielder.settleFairly(Promise.reject(error));
    }
  }

  read(options: ReadOptions<string> = {}) {
    return read(this.#source, this.#readParams(options), oneByOne);
  }

  readBatches(options: ReadOptions<string> = {}) {
    return read(this.#source, this.#readParams(options), asOneBatch);
  }

  consume(consumer: string, options: ConsumeOptions<string> = {}) {
    return consume(this.#source, consumer, this.#consumeParams(consumer, options), oneByOne);
  }

  consumeBatches(consumer: string, options: ConsumeOptions<string> = {}) {
    return consume(this.#source, consumer, this.#consumeParams(consumer, options), asOneBatch);
  }

  async work(
    consumer: string,
    optionsOrHandler: WorkOptions | WorkHandler<never>,
    handler?: WorkHandler<never>,
  ): Promise<void> {
    const [options, handle] =
      typeof optionsOrHandler === 'function' ? [{}, optionsOrHandler] : [optionsOrHandler, handler];
    if (typeof handle !== 'function') {
      throw invalid(`work() requires a message handler function: type=${typeof handle}`);
    }
    rejectUnknownOptions('work', options, WORK_OPTION_NAMES);
    requireName('consumer', consumer);
    const { concurrency = 10, deadline = '30s', maxDeliveries, backoff, maxBackoff, onError } = options;
    const policy = {
      maxDeliveries: maxDeliveries === undefined ? null : checkedCount('maxDeliveries', maxDeliveries),
      backoffMs: backoff === undefined ? null : parseBoundedDurationMs('backoff', backoff, 0),
      maxBackoffMs: maxBackoff === undefined ? null : parseBoundedDurationMs('maxBackoff', maxBackoff, 0),
    };
    if ((policy.backoffMs ?? 0) > (policy.maxBackoffMs ?? Number.POSITIVE_INFINITY)) {
      throw invalid(`backoff must not exceed maxBackoff: backoff=${backoff} maxBackoff=${maxBackoff}`);
    }
    if (onError !== undefined && typeof onError !== 'function') {
      throw invalid(`onError must be a function: type=${typeof onError}`);
    }
    const worker = new Worker(this.#source, {
      consumer,
      from: parseConsumerStart(this.#link, options.from),
      concurrency: checkedCount('concurrency', concurrency, MAX_CONCURRENCY),
      deadlineMs: parseBoundedDurationMs('deadline', deadline, 100),
      policy,
      onError,
      signal: options.signal,
      handle,
      outputOf: (topic, value, allOptions) => this.#encodeHandlerOutput(topic, value, allOptions),
    });
    await worker.run();
  }

  async sink(consumer: string, command: unknown, options: SinkOptions<unknown> = {}): Promise<void> {
    rejectUnknownOptions('sink', options, ['from', 'onRejected', 'signal']);
    requireName('consumer', consumer);
    await sink(this.#source, command, { ...options, consumer, from: parseConsumerStart(this.#link, options.from) });
  }

  async last(options?: CallOptions): Promise<MessageInfo | undefined> {
    rejectUnknownOptions('last', options, CALL_OPTION_NAMES);
    const input = {
      topic: this.name,
      from: 'last',
      maxBytes: 0,
      only: null,
      reader: null,
      consumer: null,
      epoch: 0,
    } as const;
    const messages: MessageInfo[] = [];
    const result = await this.#link.query('aeron.read', input, options);
    decodeBatches(this.#source, result, result.next.offset, messages);
    return messages[0];
  }

  async info(options?: CallOptions): Promise<TopicInfo> {
    rejectUnknownOptions('info', options, CALL_OPTION_NAMES);
    return (await this.#link.query('aeron.topic', { topic: this.name }, options)).info;
  }

  async consumers(options?: CallOptions): Promise<ConsumerInfo[]> {
    rejectUnknownOptions('consumers', options, CALL_OPTION_NAMES);
    return this.#link.pages(
      (cursor) => this.#link.query('aeron.consumers', { topic: this.name, ...cursor }, options),
      ({ name }) => name,
    );
  }

  async resetConsumer(
    consumer: string,
    to: TopicPosition,
    allOptions: CallOptions & { readonly force?: boolean | undefined } = {},
  ): Promise<ConsumerProgress> {
    rejectUnknownOptions('resetConsumer', allOptions, ['force', ...CALL_OPTION_NAMES]);
    const { force = false, ...options } = allOptions;
    const consumerRef = this.#consumerRef(consumer);
    const from = await this.#link.locate(consumerRef.topic, parseStart(this.#link, 'to', to), options);
    return this.#link.command('aeron.reset', { ...consumerRef, from, isForced: force }, options);
  }

  async dropConsumer(consumer: string, options?: CallOptions): Promise<boolean> {
    rejectUnknownOptions('dropConsumer', options, CALL_OPTION_NAMES);
    return this.#link.command('aeron.dropConsumer', this.#consumerRef(consumer), options);
  }

  async redrive(consumer: string, options?: CallOptions): Promise<number> {
    rejectUnknownOptions('redrive', options, CALL_OPTION_NAMES);
    return this.#link.command('aeron.redrive', this.#consumerRef(consumer), options);
  }

  deadLetters(consumer: string): TopicHandle {
    const name = deadLetterTopicOf(this.name, this.#consumerRef(consumer).consumer);
    return new TopicHandle(this.#link, name, this.#schemaOrEvents, this.#producerOf);
  }

  async configure(settings: TopicSettingsOptions, options?: CallOptions): Promise<TopicInfo> {
    rejectUnknownOptions('configure', settings, SETTING_NAMES);
    rejectUnknownOptions('configure', options, CALL_OPTION_NAMES);
    return this.#link.command('aeron.configure', { topic: this.name, settings: parseTopicSettings(settings) }, options);
  }

  async delete(options?: CallOptions): Promise<Deletion> {
    rejectUnknownOptions('delete', options, CALL_OPTION_NAMES);
    return this.#link.command('aeron.delete', { topic: this.name }, options);
  }

  #encodeHandlerOutput(topic: object, value: unknown, options: OutputOptions) {
    if (!(topic instanceof TopicHandle && topic.#link === this.#link && SIMPLE_NAME.accepts(topic.name))) {
      throw invalid(`a handler can publish only to a topic that was opened by the same client: topic=${this.name}`);
    }
    rejectUnknownOptions('publish in a handler', options, HANDLER_PUBLISH_OPTIONS);
    return { topic: topic.name, record: topic.#encode(value, options) };
  }

  #encode(value: unknown, options: PublishOptions) {
    const schema = isSchema(this.#schemaOrEvents) ? this.#schemaOrEvents : undefined;
    return encodeMessage(schema, value, options, activeTrace());
  }

  #consumerRef(consumer: string): { readonly topic: string; readonly consumer: string } {
    requireName('consumer', consumer);
    return { topic: this.name, consumer };
  }

  #readParams(options: ReadOptions<string>): ReadParams {
    rejectUnknownOptions('read', options, ['from', 'end', 'only', 'ignoreDelays', 'signal']);
    const { from = 'start', end, only, ignoreDelays = false, signal } = options;
    if (typeof ignoreDelays !== 'boolean') {
      throw invalid(`ignoreDelays must be a boolean: ignoreDelays=${ignoreDelays}`);
    }
    return {
      ignoreDelays,
      from: parseStart(this.#link, 'from', from),
      end: end === undefined ? undefined : parseStart(this.#link, 'end', end),
      only: this.#parseEventFilter(only),
      signal,
    };
  }

  #consumeParams(consumer: string, options: ConsumeOptions<string>): ConsumeParams {
    rejectUnknownOptions('consume', options, ['from', 'checkpoint', 'only', 'signal']);
    requireName('consumer', consumer);
    const { from, checkpoint, only, signal } = options;
    if (checkpoint !== undefined && typeof checkpoint !== 'function') {
      throw invalid(
        `checkpoint must be a function, because it is called again each time this instance acquires the consumer: type=${typeof checkpoint}`,
      );
    }
    return { from: parseConsumerStart(this.#link, from), checkpoint, only: this.#parseEventFilter(only), signal };
  }

  #parseEventFilter(only: readonly string[] | undefined): readonly string[] | null {
    const events = this.#schemaOrEvents instanceof Map ? this.#schemaOrEvents : new Map();
    if (only === undefined) {
      return null;
    }
    if (!Array.isArray(only) || only.length > MAX_FILTER_COUNT || !only.every((name) => events.has(name))) {
      const eventNames = [...events.keys()].join();
      throw invalid(`expected a list of at most ${MAX_FILTER_COUNT} event names: only=${only} known=${eventNames}`);
    }
    return only;
  }
}

/** Parses a consumer's `from` option. It rejects a checkpoint, which could be stale when this instance takes over. */
function parseConsumerStart(link: TopicLink, from: TopicPosition = 'start') {
  const start = parseStart(link, 'from', from);
  if (typeof start === 'object' && 'fingerprint' in start) {
    const advice =
      'To resume from a checkpoint that you store, call consume() with the option checkpoint: () => yourCheckpoint';
    throw invalid(
      `the from option only sets where a new consumer starts, so it does not accept a checkpoint: from=${from}. ${advice}`,
    );
  }
  return start;
}

/** Throws FORBIDDEN if the topic has an unexpected owner, who may have created it first to read its messages. */
export function requireOwner({ info, ownership }: OpenedTopic, { owner, create, access }: TopicOptions): void {
  const mustOwn = access !== undefined || (create && ownership === 'contested');
  if (owner === undefined ? mustOwn && ownership !== 'trusted' : owner !== info.owner) {
    const details = `topic=${info.name} owner=${info.owner}${owner === undefined ? '' : ` expectedOwner=${owner}`}`;
    const advice =
      "A topic's owner can read all of its messages. If you trust the owner, pass its name as the owner option";
    throw new CallError('FORBIDDEN', `another caller owns the topic: ${details}. ${advice}`, {
      outcome: 'not-applied',
    });
  }
}

/** Creates the properties of a client that give access to topics and events. */
export function topicProperties(link: TopicLink, events: ReadonlyMap<string, unknown>) {
  // All handles of a topic share one producer, so that messages keep the order of the client's calls.
  const producers = new Map<string, Producer>();
  const producerOf = (name: string): Producer => {
    const producer = producers.get(name) ?? new Producer(link, name);
    producers.set(name, producer);
    return producer;
  };
  const topic = async (name: string, options: TopicOptions<Schema | undefined> = {}): Promise<TopicHandle> => {
    rejectUnknownOptions('topic', options, ['schema', 'create', 'owner', ...SETTING_NAMES, ...CALL_OPTION_NAMES]);
    const { schema, owner, create = !link.isStandby && owner === undefined, signal, timeoutMs } = options;
    if (!TOPIC_NAME.accepts(name)) {
      throw invalid(`a topic name must have ${TOPIC_NAME_RULE}: name=${name}`);
    }
    if (schema !== undefined && !isSchema(schema)) {
      throw invalid(`expected a Standard Schema, such as one of Valibot or Zod: topic=${name} type=${typeof schema}`);
    }
    const { encoding = schema !== undefined && SIMPLE_NAME.accepts(name) ? 'values' : null } = options;
    const settings = parseTopicSettings({ ...options, encoding: encoding ?? undefined });
    const opened = await link.query('aeron.topic', { topic: name }, { signal, timeoutMs }).catch((error) => {
      // Clients can create only ordinary topics. The cluster creates the topics for events and dead letters.
      if (!(create && SIMPLE_NAME.accepts(name) && hasCode(error, 'UNKNOWN_TOPIC'))) {
        throw error;
      }
      return link.command('aeron.create', { topic: name, settings }, { signal, timeoutMs });
    });
    requireOwner(opened, { owner, create, access: options.access });
    await declare(link, opened, settings, { signal, timeoutMs });
    return new TopicHandle(link, name, schema, producerOf);
  };
  return {
    events: new TopicHandle(link, EVENTS_TOPIC, new Map(events), producerOf),
    topic,
    async topics(options?: CallOptions) {
      rejectUnknownOptions('topics', options, CALL_OPTION_NAMES);
      return link.pages(
        (cursor) => link.query('aeron.topics', cursor, options),
        ({ name }) => name,
      );
    },
  };
}
