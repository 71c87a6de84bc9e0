// SPDX-License-Identifier: Apache-2.0
/**
 * The commands and queries about topics. They are ordinary calls of the envelope with reserved names, so they run once,
 * take turns and are traced as all others are. `docs/reference/SERVICES.md` describes them for other languages.
 */
import { isCount, isName, MAX_FILTER_COUNT } from './envelope.ts';

export const RESERVED_PREFIX = 'aeron.';
/** The topic with the events of a typed service. No client can create a topic with this name. */
export const EVENTS_TOPIC = '$events';
export const TOPIC_NAME_RULE =
  '1 to 100 letters, digits, dots, hyphens and underscores, beginning with a letter or digit';
/** The most messages that one `aeron.take` hands out, or settles in each way. */
export const MAX_TAKE_COUNT = 1000;
/** Each can make the members write a dead letter. */
export const MAX_FAILED_COUNT = 32;
export const MAX_ERROR_LENGTH = 200;
export const MIN_TOPIC_LENGTH = 1024 ** 2;
export const MIN_AGE_MS = 1000;
/** 100 years. A deadline must fit 64 bits of nanoseconds. */
export const MAX_DURATION_MS = 100 * 365 * 86_400_000;
export const MAX_ACCESS_COUNT = 32;

/** What a caller can do with a topic. */
export const TOPIC_ACTIONS = ['publish', 'read', 'consume', 'manage'] as const;

/** `consume` covers all that is done with named consumers, and needs `read` too. `manage` changes and deletes the topic. */
export type TopicAction = (typeof TOPIC_ACTIONS)[number];

/**
 * The callers that may do something with a topic, by the names of their keys. Its creator and the members may always.
 * Without a list, all clients may publish, read and consume, and no further one may manage.
 */
export type TopicAccess = { readonly [Action in TopicAction]?: readonly string[] | null | undefined };

/** The settings of a topic, as the cluster has them. */
export interface TopicSettings {
  /** Messages are deleted at this age, or up to a sixteenth later. Null: they never get too old. */
  readonly maxAgeMs: number | null;
  /** Beyond this many bytes, the oldest eighth of the topic is deleted. Null: there is no limit. */
  readonly maxBytes: number | null;
  /** Whether messages stay while a named consumer lacks them. Then publishing fails at `maxBytes`. */
  readonly keepUnread: boolean;
  /** How long the id of a message is sure to remove duplicates. */
  readonly duplicateWindowMs: number;
  readonly access: TopicAccess;
}

/** A topic as it is now. */
export interface TopicInfo extends TopicSettings {
  readonly name: string;
  /** The caller that has created it. */
  readonly owner: string;
  /** The offset of the oldest message that is retained. */
  readonly firstOffset: number;
  /** The offset that the next message gets. */
  readonly nextOffset: number;
  /** What its files take on each member. */
  readonly bytes: number;
  /** Only for dead letters: those before this offset have been sent back to their consumer. */
  readonly sentBackOffset?: number;
}

/** A named consumer as it is now. */
export interface ConsumerInfo {
  readonly topic: string;
  readonly name: string;
  /** `consume` makes a consumer with one active instance, and `work` a shared one. */
  readonly kind: 'single' | 'shared';
  /** All messages before this offset are done. */
  readonly offset: number;
  /** The messages that are not done. */
  readonly lagMessages: number;
  /** The age of the oldest of them. */
  readonly lagMs: number;
  /** Whether an instance has the name, or a worker has a message. */
  readonly isActive: boolean;
  /** Whether retention has deleted messages that it lacks. Then it must be reset. */
  readonly hasLostMessages: boolean;
  /** Its dead letters that have not been sent back. */
  readonly deadLetterCount: number;
}

/**
 * A place between two messages. The fingerprint stands for all messages before it. A restored cluster uses offsets
 * again, but for other messages, so its fingerprints differ. Without a fingerprint, the offset is taken on trust.
 */
export interface Place {
  readonly offset: number;
  readonly fingerprint?: number | undefined;
}

export type Start = 'start' | 'now' | Place | { readonly timeMs: number };

/** Records with consecutive offsets that were published together, and the fingerprint of the place behind each. */
export type Run = readonly [offset: number, timeMs: number, fingerprint: number, records: Uint8Array];

/** The wanted messages between two places. */
export interface ReadResult {
  readonly runs: readonly Run[];
  readonly start: Place;
  readonly next: Place;
}

/** A message for a worker. A negative item is a dead letter that was sent back. */
export type Taken = readonly [item: number, deliveryCount: number, timeMs: number, record: Uint8Array];

/** When a message of a shared consumer comes again, and how often. */
export interface RetryPolicy {
  readonly maxDeliveries: number;
  /** The wait before the second delivery. It doubles for each further one. */
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
}

export type Held = readonly [item: number, lease: number];

/** What a worker reports about the messages that it holds. */
export interface Settlement {
  readonly done: readonly Held[];
  readonly failed: readonly (readonly [...Held, error: string])[];
  /** No handler has seen these, so they do not count as deliveries. */
  readonly returned: readonly Held[];
  readonly extended: readonly (readonly [...Held, deadlineMs: number])[];
}

type OfTopic<Fields = unknown> = { readonly topic: string } & Fields;
type OfConsumer<Fields = unknown> = OfTopic<{ readonly consumer: string }> & Fields;
/** A list that may be too long for one answer. It goes on behind a name, and ends with an empty answer. */
type Paged = { readonly after: string; readonly maxLength: number };

/** The input and the result of each command. */
export interface TopicCommands {
  'aeron.create': [OfTopic<{ readonly settings: Partial<TopicSettings> }>, TopicInfo];
  'aeron.configure': [OfTopic<{ readonly settings: Partial<TopicSettings> }>, TopicInfo];
  'aeron.delete': [OfTopic, undefined];
  /** The new messages get consecutive offsets. A duplicate has the offset of its first copy. */
  'aeron.publish': [
    OfTopic<{ readonly records: Uint8Array }>,
    readonly [offset: number, ...duplicates: (readonly [index: number, offset: number])[]],
  ];
  /** The result is null while another instance has the name. */
  'aeron.acquire': [
    OfConsumer<{ readonly from: Start; readonly instance: number }>,
    { readonly epoch: number; readonly offset: number; readonly initialOffset: number; readonly isNew: boolean } | null,
  ];
  'aeron.commit': [
    OfConsumer<{ readonly epoch: number; readonly offset: number; readonly isLast: boolean }>,
    undefined,
  ];
  'aeron.join': [OfConsumer<{ readonly from: Start } & RetryPolicy>, undefined];
  'aeron.take': [
    OfConsumer<Settlement & { readonly count: number; readonly maxLength: number; readonly deadlineMs: number }>,
    {
      readonly lease: number;
      readonly messages: readonly Taken[];
      readonly hasMore: boolean;
      /** The items of `extended` that the worker no longer holds. */
      readonly lost: readonly number[];
    },
  ];
  'aeron.reset': [OfConsumer<{ readonly from: Start }>, ConsumerInfo];
  'aeron.dropConsumer': [OfConsumer, boolean];
  'aeron.redeliver': [OfConsumer, number];
}

/** The input and the result of each query. */
export interface TopicQueries {
  'aeron.topics': [Paged, readonly TopicInfo[]];
  'aeron.topic': [OfTopic, TopicInfo];
  'aeron.consumers': [OfTopic<Paged>, readonly ConsumerInfo[]];
  'aeron.locate': [OfTopic<{ readonly from: Start }>, Place];
  /**
   * With `reader`, it waits for messages, and goes on where the last answer to that reader has ended. So a loop can have
   * several reads on their way. With `consumer`, it fails when `epoch` is over.
   */
  'aeron.read': [
    OfTopic<{
      readonly from: Start | 'last';
      readonly maxLength: number;
      readonly only: readonly string[] | null;
      readonly reader: number | null;
      readonly consumer: string | null;
      readonly epoch: number;
    }>,
    ReadResult,
  ];
  /** Waits until the name of a single consumer is free, or a shared one has work. */
  'aeron.await': [OfConsumer<{ readonly reader: number }>, undefined];
  /** Ends the waits of a reader. */
  'aeron.stop': [{ readonly reader: number }, undefined];
}

export type TopicCalls = TopicCommands & TopicQueries;
export type TopicInput<Name extends keyof TopicCalls> = TopicCalls[Name][0];
export type TopicResult<Name extends keyof TopicCalls> = TopicCalls[Name][1];

type Check = (field: unknown) => boolean;
type Checks = Readonly<Record<string, Check>>;

export const isPlainName: Check = (field) => typeof field === 'string' && /^[a-z\d][\w.-]{0,99}$/i.test(field);
const isText: Check = (field) => typeof field === 'string' && field.length <= 255;
const isBoolean: Check = (field) => typeof field === 'boolean';
const isRecord = (field: unknown): field is Record<string, unknown> =>
  typeof field === 'object' && field !== null && !Array.isArray(field) && !(field instanceof Uint8Array);
const orNull =
  (check: Check): Check =>
  (field) =>
    field === null || check(field);
const between =
  (min: number, max: number): Check =>
  (field) =>
    isCount(field) && (field as number) >= min && (field as number) <= max;
const listOf =
  (maxCount: number, check: Check): Check =>
  (field) =>
    Array.isArray(field) && field.length <= maxCount && field.every(check);
const someOf =
  (checks: Checks): Check =>
  (field) =>
    isRecord(field) && Object.keys(field).every((name) => Object.hasOwn(checks, name) && checks[name]?.(field[name]));
const heldWith = (check: Check, maxCount = MAX_TAKE_COUNT): Check =>
  listOf(
    maxCount,
    (each) => Array.isArray(each) && Number.isSafeInteger(each[0]) && isCount(each[1]) && check(each[2]),
  );

const isDuration = between(1, MAX_DURATION_MS);
const isPlace = someOf({ offset: isCount, fingerprint: isCount });
const isStart: Check = (field) =>
  field === 'start' ||
  field === 'now' ||
  (isRecord(field) && ('timeMs' in field ? isCount(field.timeMs) : 'offset' in field && isPlace(field)));
const isCallers = orNull(listOf(MAX_ACCESS_COUNT, isName));
const isSettings = someOf({
  maxAgeMs: orNull(between(MIN_AGE_MS, MAX_DURATION_MS)),
  maxBytes: orNull(between(MIN_TOPIC_LENGTH, Number.MAX_SAFE_INTEGER)),
  keepUnread: isBoolean,
  duplicateWindowMs: isDuration,
  access: someOf(Object.fromEntries(TOPIC_ACTIONS.map((action) => [action, isCallers]))),
});

const OF_TOPIC = { topic: isText };
const OF_CONSUMER = { topic: isText, consumer: isPlainName };
const PAGED = { after: isText, maxLength: isCount };

const COMMAND_CHECKS: Readonly<Record<keyof TopicCommands, Checks>> = {
  'aeron.create': { topic: isPlainName, settings: isSettings },
  'aeron.configure': { ...OF_TOPIC, settings: isSettings },
  'aeron.delete': OF_TOPIC,
  'aeron.publish': { ...OF_TOPIC, records: (field) => field instanceof Uint8Array },
  'aeron.acquire': { ...OF_CONSUMER, from: isStart, instance: isCount },
  'aeron.commit': { ...OF_CONSUMER, epoch: isCount, offset: isCount, isLast: isBoolean },
  'aeron.join': {
    ...OF_CONSUMER,
    from: isStart,
    maxDeliveries: between(1, Number.MAX_SAFE_INTEGER),
    backoffMs: between(0, MAX_DURATION_MS),
    maxBackoffMs: between(0, MAX_DURATION_MS),
  },
  'aeron.take': {
    ...OF_CONSUMER,
    count: between(0, MAX_TAKE_COUNT),
    maxLength: isCount,
    deadlineMs: isDuration,
    done: heldWith(() => true),
    failed: heldWith((error) => typeof error === 'string' && error.length <= MAX_ERROR_LENGTH, MAX_FAILED_COUNT),
    returned: heldWith(() => true),
    extended: heldWith(isDuration),
  },
  'aeron.reset': { ...OF_CONSUMER, from: isStart },
  'aeron.dropConsumer': OF_CONSUMER,
  'aeron.redeliver': OF_CONSUMER,
};

const QUERY_CHECKS: Readonly<Record<keyof TopicQueries, Checks>> = {
  'aeron.topics': PAGED,
  'aeron.topic': OF_TOPIC,
  'aeron.consumers': { ...OF_TOPIC, ...PAGED },
  'aeron.locate': { ...OF_TOPIC, from: isStart },
  'aeron.read': {
    ...OF_TOPIC,
    from: (field) => field === 'last' || isStart(field),
    maxLength: isCount,
    only: orNull(listOf(MAX_FILTER_COUNT, isName)),
    reader: orNull(isCount),
    consumer: orNull(isPlainName),
    epoch: isCount,
  },
  'aeron.await': { ...OF_CONSUMER, reader: isCount },
  'aeron.stop': { reader: isCount },
};

export const CHECKS = { ...COMMAND_CHECKS, ...QUERY_CHECKS };

export function isTopicCommand(name: string): name is keyof TopicCommands {
  return Object.hasOwn(COMMAND_CHECKS, name);
}

export function isTopicQuery(name: string): name is keyof TopicQueries {
  return Object.hasOwn(QUERY_CHECKS, name);
}

/** @returns the name of the first field that is missing or invalid; undefined if the input is valid. */
export function invalidFieldOf(name: keyof TopicCalls, input: unknown): string | undefined {
  const checks = CHECKS[name];
  for (const field in checks) {
    if (!(isRecord(input) && checks[field]?.(input[field]))) {
      return field;
    }
  }
  return undefined;
}

/** No client can create a topic with such a name. */
export function deadLetterTopicOf(topic: string, consumer: string): string {
  return `${topic}/${consumer}/dead`;
}

/** The text that applications store. */
export function checkpointText({ offset, fingerprint = 0 }: Place): string {
  return `${offset}-${fingerprint.toString(16)}`;
}

/** @returns undefined for anything but the result of `checkpointText`. */
export function parseCheckpoint(text: unknown): Place | undefined {
  const [, offset, fingerprint] = (typeof text === 'string' && /^(\d{1,15})-([\da-f]{1,8})$/.exec(text)) || [];
  return fingerprint === undefined
    ? undefined
    : { offset: Number(offset), fingerprint: Number.parseInt(fingerprint, 16) };
}
