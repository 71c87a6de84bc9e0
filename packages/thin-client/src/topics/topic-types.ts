// SPDX-License-Identifier: Apache-2.0
/** The public types for topics. */
import type { Bytes, Duration, Size } from '@aeron/base/internal';
import type {
  ConsumerInfo,
  ConsumerProgress,
  Deletion,
  InputOf,
  OutputOf,
  Schema,
  TopicAccess,
  TopicEncoding,
  TopicInfo,
} from '@aeron/service-protocol/internal';
import type { CallOptions } from '../session/calls.ts';
import type { Delivered, FailedDelivery } from './delivery.ts';
import type { Contents, MessageInfo, MessageOptions, Stored } from './messages.ts';
import type { Published } from './producer.ts';
import type { SinkOptions } from './sink.ts';
import type { TopicPosition } from './topic-link.ts';

/** The settings of a topic. Null removes a limit. */
export interface TopicSettingsOptions {
  /** The retention time, at least 1 s. Deletion may be late by up to 1/16 of this time. Default: unlimited. */
  readonly maxAge?: Duration | null | undefined;
  /** The size limit, at least 1 MiB. When it is exceeded, the oldest 1/8 of the topic is deleted. Default: none. */
  readonly maxBytes?: Size | null | undefined;
  /**
   * Keeps messages, however old they are, until every named consumer has handled them. If the kept messages fill the
   * topic to `maxBytes`, publishing fails.
   */
  readonly keepUnread?: boolean | undefined;
  /** The minimum time for which messages are deduplicated by `id`; default 2 minutes. */
  readonly duplicateWindow?: Duration | undefined;
  /**
   * The encoding that messages must have. The topic rejects other encodings, because its readers could not decode them.
   * Default: the encoding of the first message.
   */
  readonly encoding?: TopicEncoding | undefined;
  /** For each permission, the callers that have it (an ACL). An omitted ACL is unchanged, and null removes an ACL. */
  readonly access?: TopicAccess | undefined;
}

/** The options of `client.topic`. */
export interface TopicOptions<S extends Schema | undefined = undefined>
  extends Omit<TopicSettingsOptions, 'encoding'>,
    CallOptions {
  /**
   * Checks the values that this client publishes and reads, and gives them their type. Without it, values are bytes.
   * The topic stores the output of the schema.
   */
  readonly schema?: S;
  /** As for `configure`. With a schema, the default is `values`. With null, this client does not set the encoding. */
  readonly encoding?: TopicEncoding | null | undefined;
  /** Whether to create the topic if it does not exist. Default: true, unless `owner` is given. */
  readonly create?: boolean | undefined;
  /**
   * The caller that must own the topic. This matters because an owner can read all messages and change the ACLs.
   *
   * Without this option, opening another client's topic fails in only two cases: you pass `access`, or this call could
   * have created the topic but the other client created it first.
   */
  readonly owner?: string | undefined;
}

/** The options of `publish`. */
export interface PublishOptions extends MessageOptions, CallOptions {}

/** The options common to all `read` and `consume` loops. */
export interface LoopOptions<Name = never> {
  /** Filters a service's events by name, on the server. At most 64 names. */
  readonly only?: readonly Name[] | undefined;
  /** Stops the loop, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `read`. */
export interface ReadOptions<Name = never> extends LoopOptions<Name> {
  /** The position at which the loop starts. Default: `start`. */
  readonly from?: TopicPosition | undefined;
  /** The exclusive end position. By default, the loop keeps waiting for new messages. */
  readonly end?: TopicPosition | undefined;
  /** Whether to get a delayed message that a release before 0.5.0 stored at once. By default, the loop waits. */
  readonly ignoreDelays?: boolean | undefined;
}

/** The options of `consume`. */
export interface ConsumeOptions<Name = never> extends LoopOptions<Name> {
  /** Where a new consumer starts; default `start`. An existing consumer continues from its stored position. */
  readonly from?: Exclude<TopicPosition, string> | 'start' | 'now' | undefined;
  /**
   * Returns the checkpoint that you stored together with the result of processing the last message, or undefined if
   * there is none. The function is called each time that this instance acquires the consumer, and its result replaces
   * the position stored in the cluster.
   *
   * A later instance gets a higher `epoch`. To fence earlier instances, store the epoch in this function, and check it
   * in each transaction.
   */
  readonly checkpoint?:
    | ((acquired: { readonly epoch: number }) => Promise<string | null | undefined> | string | null | undefined)
    | undefined;
}

/** The options of `work`. */
export interface WorkOptions {
  /** Where a new consumer starts; default `start`. */
  readonly from?: ConsumeOptions['from'];
  /** The number of handlers that this instance runs at the same time; default 10. */
  readonly concurrency?: number | undefined;
  /** A handler that runs longer than this counts as failed, and no longer counts for `concurrency`; default 30 s. */
  readonly deadline?: Duration | undefined;
  /**
   * A message that has failed this many times becomes a dead letter; default 5. This option, `backoff` and `maxBackoff`
   * apply to all workers of the consumer. If workers set different values, the last one wins.
   */
  readonly maxDeliveries?: number | undefined;
  /** The retry delay after the first failure; default 1 s. It doubles with each further failure, and has jitter. */
  readonly backoff?: Duration | undefined;
  /** The maximum retry delay. Default: the greater of 5 minutes and 16 times `backoff`. */
  readonly maxBackoff?: Duration | undefined;
  /** Called for each failed delivery. By default, the client's `errorHandler` gets the error. */
  readonly onError?: ((error: unknown, delivery: FailedDelivery) => void) | undefined;
  /** Stops the worker. It takes no more messages, and `work` resolves when the running handlers have finished. */
  readonly signal?: AbortSignal | undefined;
}

/** The union of the event names in `Body`. */
export type NameOf<Body> = Body extends { readonly name: infer Name } ? Name : never;

/** Narrows `Body` to the events with these names. An ordinary topic's messages have no name, and are not narrowed. */
export type Only<Body, Name> = Body extends { readonly name: unknown } ? Extract<Body, { readonly name: Name }> : Body;

/** Handles a message of a shared consumer. Returning acknowledges the message, and throwing fails the delivery. */
export type WorkHandler<Body> = (message: MessageInfo & Body & Delivered) => unknown;

/**
 * The methods that read a topic. They fail with a `CallError`. Read loops continue across failovers, and end when the
 * client is closed. They throw MESSAGES_DELETED if retention has deleted their next message, and INCARNATION_CHANGED
 * after a restore.
 */
export interface ReadableTopic<Body> {
  readonly name: string;
  /**
   * Yields the messages in order, without gaps. The cluster does not store the loop's position.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, MESSAGES_DELETED, MESSAGES_CORRUPT, INVALID_VALUE, INCARNATION_CHANGED.
   */
  read<Name extends NameOf<Body> = NameOf<Body>>(
    options?: ReadOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>, void>;
  /** Like `read`, but yields non-empty arrays of the messages that arrived together. @throws the errors of `read`. */
  readBatches<Name extends NameOf<Body> = NameOf<Body>>(
    options?: ReadOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>[], void>;
  /**
   * Returns the newest message, or undefined if the topic is empty.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  last(options?: CallOptions): Promise<Stored<Body> | undefined>;
  /**
   * Returns the topic's settings, offsets and size.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  info(options?: CallOptions): Promise<TopicInfo>;
  /**
   * Lists the topic's named consumers, with their lag.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  consumers(options?: CallOptions): Promise<ConsumerInfo[]>;
}

/** The methods for named consumers, whose offsets the cluster stores. */
export interface ConsumableTopic<Body> extends ReadableTopic<Body> {
  /**
   * Yields the messages in order, to the consumer's one active instance. Other instances wait, and one of them takes
   * over when the active instance stops. A message is acknowledged when the loop requests the next one. After a crash,
   * the last messages can be redelivered.
   *
   * @throws CallError FENCED, UNKNOWN_CONSUMER; otherwise as `read`.
   */
  consume<Name extends NameOf<Body> = NameOf<Body>>(
    consumer: string,
    options?: ConsumeOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>, void>;
  /** Like `consume`, but yields non-empty arrays of the messages that arrived together. @throws as `consume` does. */
  consumeBatches<Name extends NameOf<Body> = NameOf<Body>>(
    consumer: string,
    options?: ConsumeOptions<Name>,
  ): AsyncGenerator<Stored<Only<Body, Name>>[], void>;
  /**
   * Shares the messages among all instances that use this consumer name. Messages with the same key are handled in
   * order, and one at a time. The promise resolves when the signal has fired or the client is closed.
   *
   * @throws CallError UNKNOWN_TOPIC, UNKNOWN_CONSUMER, FORBIDDEN, FENCED. An error of the handler fails only its
   * message.
   */
  work(consumer: string, handle: WorkHandler<Body>): Promise<void>;
  /** Like `work(consumer, handle)`, with options for concurrency, deadlines and retries. @throws as that overload. */
  work(consumer: string, options: WorkOptions, handle: WorkHandler<Body>): Promise<void>;
  /**
   * Moves a consumer to another position in the topic. Its running instances continue from there.
   *
   * @throws CallError INVALID_INPUT if the consuming application stores its own checkpoint, which would override the
   *   reset. Stop that application, delete the checkpoint, and then pass `force`.
   */
  resetConsumer(
    consumer: string,
    to: TopicPosition,
    options?: CallOptions & { readonly force?: boolean | undefined },
  ): Promise<ConsumerProgress>;
  /**
   * Deletes a consumer, but keeps its dead letters. Its running `consume` loops fail.
   *
   * @returns whether the consumer existed.
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  dropConsumer(consumer: string, options?: CallOptions): Promise<boolean>;
  /**
   * The topic with the dead letters of a shared consumer. Each dead letter has the headers `aeron-offset`,
   * `aeron-time-ms`, `aeron-deliveries`, `aeron-reason` and `aeron-error`.
   */
  deadLetters(consumer: string): DeadLetterTopic<Body extends Contents<Bytes> ? Body : DeadLetter<Body>>;
  /**
   * Redelivers a shared consumer's dead letters to that consumer. No other consumer gets them.
   *
   * @returns the number of redriven dead letters.
   * @throws CallError UNKNOWN_TOPIC, UNKNOWN_CONSUMER, FORBIDDEN, or a code that any call can have, such as TIMEOUT or
   * CLOSED.
   */
  redrive(consumer: string, options?: CallOptions): Promise<number>;
}

/** The calls that need the permission to manage a topic. */
export interface ManagedTopic {
  /**
   * Changes the given settings. A lower limit deletes messages immediately.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, INVALID_INPUT, or a code that any call can have, such as TIMEOUT or
   * CLOSED.
   */
  configure(settings: TopicSettingsOptions, options?: CallOptions): Promise<TopicInfo>;
  /**
   * Deletes the topic with its messages, its consumers and its dead letters.
   *
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  delete(options?: CallOptions): Promise<Deletion>;
}

/** The contents of a dead letter. If it does not match the schema, it has `invalid` instead of a value. */
export type DeadLetter<Body> =
  Body extends Contents<unknown>
    ?
        | (Body & { readonly invalid?: undefined })
        | (Contents<undefined> & { readonly invalid: { readonly problem: string; readonly value: unknown } })
    : Body;

/** The dead letters of one consumer. */
export type DeadLetterTopic<Body> = Omit<ConsumableTopic<Body>, 'work' | 'deadLetters' | 'redrive'> & ManagedTopic;

/** A named log of messages, which many applications can write and read. */
export interface Topic<Output = Bytes, Input = Uint8Array | string>
  extends ConsumableTopic<Contents<Output>>,
    ManagedTopic {
  /**
   * Appends a message. When the call resolves, the message is durable on a majority of members. It is stored exactly
   * once, and after the earlier messages of this client. Concurrent calls are batched.
   *
   * @throws CallError. If its `outcome` is `unknown`, publish the message again with the same `id`.
   */
  publish(value: Input, options?: PublishOptions): Promise<Published>;
  /**
   * Calls a command of this client's service with the value of each message, in order, and exactly once:
   * `orders.sink('intake', client.place)`. One instance is active, and the others wait. The sink continues across
   * failovers and restores. The promise resolves when the signal has fired or the client is closed.
   *
   * @throws CallError if the command can't run for a message, whose offset is then in `data`. The consumer does not
   *   advance past that message.
   */
  sink(consumer: string, command: (input: Output) => Promise<unknown>, options?: SinkOptions<Output>): Promise<void>;
}

/** A topic message, as `read` and `consume` yield it. */
export type Message<Value = Bytes> = Stored<Contents<Value>>;

/** A topic message, as a worker's handler receives it. */
export type WorkMessage<Value = Bytes> = MessageInfo & Contents<Value> & Delivered;

/** The calls for topics. A client has them if its service supports topics. */
export interface TopicCalls {
  /**
   * Opens a topic, and creates it if it does not exist. Each setting in the options is applied, unless an operator has
   * configured that setting, or another application has requested more retention. If a setting is not applied, the
   * client's `errorHandler` gets a warning.
   *
   * @throws CallError UNKNOWN_TOPIC; FORBIDDEN.
   */
  topic<S extends Schema | undefined = undefined>(
    name: string,
    options?: TopicOptions<S>,
  ): Promise<S extends Schema ? Topic<OutputOf<S>, InputOf<S>> : Topic>;
  /** Lists the topics that this client may use, sorted by name. @throws a general CallError, like TIMEOUT or CLOSED. */
  topics(options?: CallOptions): Promise<TopicInfo[]>;
}

/** The topic calls of a client that is connected to a standby. */
export interface StandbyTopicCalls extends Pick<TopicCalls, 'topics'> {
  /** Opens a topic for reading. @throws CallError UNKNOWN_TOPIC; FORBIDDEN. */
  topic<S extends Schema | undefined = undefined>(
    name: string,
    options?: Pick<TopicOptions<S>, 'schema' | 'owner' | keyof CallOptions>,
  ): Promise<ReadableTopic<Contents<S extends Schema ? OutputOf<S> : Bytes>>>;
}
