// SPDX-License-Identifier: Apache-2.0
/** The values that the built-in calls about topics take and return, and the names of topics. */

import { fail } from '@aeron/base/internal';
import { matching } from './fields.ts';
import type { InstanceOrigin } from './work-values.ts';

export const RESERVED_PREFIX = 'aeron.';
/** The topic with the events of a typed service. No client can create a topic with this name. */
export const EVENTS_TOPIC = '$events';
export const TOPIC_NAME_RULE =
  '1 to 100 letters, digits, dots, hyphens and underscores, beginning with a letter or digit';
export const MIN_TOPIC_LENGTH = 1024 ** 2;
export const MIN_AGE_MS = 1000;
/** 100 years. A deadline must fit 64 bits of nanoseconds. */
export const MAX_DURATION_MS = 100 * 365 * 86_400_000;
export const MAX_ACCESS_COUNT = 32;
export const MAX_FILTER_COUNT = 64;
/** In an ACL or a grant, this stands for every caller that has a name. */
export const EVERY_CALLER = '*';

/** What a caller can do with a topic that exists. */
export const TOPIC_ACTIONS = ['publish', 'read', 'consume', 'share', 'manage'] as const;
export const TOPIC_RIGHTS = ['create', ...TOPIC_ACTIONS] as const;

/**
 * `consume` covers the caller's own named consumers, and needs `read` too. `share` extends that to the consumers of
 * other callers. `manage` changes and deletes the topic.
 */
export type TopicAction = (typeof TOPIC_ACTIONS)[number];

/** What an operator can grant. */
export type TopicRight = TopicAction | 'create';

/**
 * The callers whom the owner of a topic lets in, by the names of their keys. `'*'` stands for all of them. The owner,
 * the members and the callers that have a grant need no entry.
 */
export type TopicAccess = { readonly [Action in TopicAction]?: readonly string[] | null | undefined };

/** Rights that an operator has given. */
export interface Grant {
  /** The name of a key or a principal, or `*` for all of them. */
  readonly caller: string;
  /** The name of a topic, the start of names followed by `*`, or `*` alone for all topics. */
  readonly topics: string;
  readonly rights: readonly TopicRight[];
}

/** What one caller holds. */
export interface CallerInfo {
  readonly name: string;
  /** Its topics, including one for the dead letters of each of its shared consumers. */
  readonly topicCount: number;
  readonly consumerCount: number;
  /** What it has published to any topic, and is still stored. That counts for its quota of `topicDiskBytes`. */
  readonly topicBytes: number;
  /** What counts for its quota of `deadLetterDiskBytes`. */
  readonly deadLetterBytes: number;
  /** What counts for its quota of the memory for messages that its workers have not done. */
  readonly heldBytes: number;
}

/** What `removeCaller` has deleted, or has passed on to the heir. */
export interface Removed {
  /** It does not count the topics for dead letters. */
  readonly topicCount: number;
  readonly consumerCount: number;
  /** Grants are always deleted. */
  readonly grantCount: number;
}

export const TOPIC_ENCODINGS = ['values', 'bytes', 'any'] as const;

/** What a topic takes: the values of programs that have a schema, the bytes of those that have none, or both. */
export type TopicEncoding = (typeof TOPIC_ENCODINGS)[number];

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
  /** Null until it is set, or the first message decides it. */
  readonly encoding: TopicEncoding | null;
  readonly access: TopicAccess;
}

/**
 * Who has chosen each setting, by the names of `settingEntriesOf`: a program when it opened the topic, or an operator
 * with `configure`. The others have their defaults.
 */
export type SettingOrigins = Readonly<Partial<Record<string, 'program' | 'operator'>>>;

/** Each ACL counts as a setting of its own, with a name such as `access.read`. */
export function settingEntriesOf({ access = {}, ...others }: Partial<TopicSettings>): [name: string, value: unknown][] {
  const lists = Object.entries(access).map(([action, callers]): [string, unknown] => [`access.${action}`, callers]);
  return [...Object.entries(others), ...lists];
}

/** A topic as it is now. */
export interface TopicInfo extends TopicSettings {
  readonly name: string;
  /** The caller that has created it, or has inherited it. */
  readonly owner: string;
  /** The offset of the oldest message that is retained. */
  readonly firstOffset: number;
  /** The offset that the next message gets. */
  readonly nextOffset: number;
  /** What its files take on each member. */
  readonly bytes: number;
  /** The messages between those two offsets that were damaged, and that an operator has given up. */
  readonly lostCount: number;
  /** Only for dead letters: those before this offset have been sent back to their consumer. */
  readonly sentBackOffset?: number;
}

/** A topic, and how its owner stands to the caller that opens it. */
export interface OpenedTopic {
  readonly info: TopicInfo;
  /**
   * - `trusted`: the caller or a member owns it.
   * - `contested`: the caller may create this name, but another client has, and only that client's lists let it in.
   * - `foreign`: any other topic of another client.
   */
  readonly ownership: 'trusted' | 'contested' | 'foreign';
  /** Only for a caller that may manage the topic, and has not just created it. */
  readonly setBy?: SettingOrigins;
}

/** A named consumer as it is now. */
export interface ConsumerInfo {
  readonly topic: string;
  readonly name: string;
  /** The caller that has first used this name. */
  readonly owner: string;
  /** `consume` makes a consumer with one active instance, and `work` a shared one. */
  readonly kind: 'single' | 'shared';
  /** All messages before this offset are done. */
  readonly offset: number;
  /** The messages that are not done. */
  readonly lagMessages: number;
  /** The age of the oldest of them. */
  readonly lagMs: number;
  /** For how long a message has been due. The wait for a retry, or for the time of a message, does not count. */
  readonly overdueMs: number;
  /** The messages that wait for a retry. */
  readonly retryingCount: number;
  /** The messages that wait for their time, as far as the workers have come. */
  readonly delayedCount: number;
  /** Its workers that are connected. For a single consumer, it is 1 while a loop has the name. */
  readonly instanceCount: number;
  /** Whether an instance has the name, or a worker has a message. */
  readonly isActive: boolean;
  /** Whether retention has deleted messages that it lacks. Then it must be reset. */
  readonly hasLostMessages: boolean;
  /** Its dead letters that have not been sent back. */
  readonly deadLetterCount: number;
  /** The messages that retention has deleted while they waited for a retry, for their time or for their key. */
  readonly expiredCount: number;
  /** Whether it looks at no newer messages, because its waiting messages use up `heldMemoryBytes`. */
  readonly isAtLimit: boolean;
}

/** The part of a `ConsumerInfo` that needs no clock. */
export type ConsumerPlace = Omit<ConsumerInfo, 'lagMs' | 'overdueMs' | 'retryingCount' | 'delayedCount'>;

/**
 * A place between two messages. The fingerprint stands for all messages before it. A restored cluster uses offsets
 * again, but for other messages, so its fingerprints differ. Without a fingerprint, the offset is taken on trust.
 */
export interface Place {
  readonly offset: number;
  readonly fingerprint?: number | undefined;
}

export type Start = 'start' | 'now' | Place | { readonly timeMs: number };

/** A start that the members can find without reading a file. `aeron.locate` makes one of any other. */
export type KnownStart = 'start' | 'now' | { readonly offset: number };

/** Records with consecutive offsets that were published together. */
export interface Run {
  readonly offset: number;
  readonly timeMs: number;
  /** The fingerprint of the place behind each of them. */
  readonly fingerprint: number;
  readonly records: Uint8Array;
}

/** The new messages of a batch have consecutive offsets. */
export interface PublishResult {
  /** The offset of the first new message. */
  readonly offset: number;
  /** For each duplicate, its index in the batch and the offset of its first copy. */
  readonly duplicates: readonly { readonly index: number; readonly offset: number }[];
}

/** An instance has got the name of a single consumer. */
export interface Acquired {
  readonly epoch: number;
  readonly offset: number;
  readonly initialOffset: number;
  readonly isNew: boolean;
  /** The instance before it, if that has not given the name back, and has left messages that it may have handled. */
  readonly lost: InstanceOrigin | null;
}

/** The wanted messages between two places. */
export interface ReadResult {
  readonly runs: readonly Run[];
  readonly start: Place;
  readonly next: Place;
}

/** What the name of a topic says. */
export interface TopicName {
  /** The topic itself, or for dead letters, the topic from which they have come. */
  readonly rootName: string;
  /** The consumer whose dead letters it names; undefined for any other topic. */
  readonly deadLettersOf: string | undefined;
}

const PLAIN = String.raw`[A-Za-z\d][\w.-]{0,99}`;
const ANY_NAME = new RegExp(String.raw`^(\$events|${PLAIN})(?:/(${PLAIN})/dead)?$`);

export const PLAIN_NAME = matching(`a name of ${TOPIC_NAME_RULE}`, new RegExp(`^${PLAIN}$`));
export const TOPIC_NAME = matching('the name of a topic, "$events", or "TOPIC/CONSUMER/dead"', ANY_NAME);
export const TOPIC_PATTERN = matching(
  'the name of a topic, the start of a name followed by "*", or "*"',
  new RegExp(String.raw`^(\*|${PLAIN}\*?)$`),
);

/** @param text one that `TOPIC_NAME` accepts. */
export function parseTopicName(text: string): TopicName {
  const [, rootName, deadLettersOf] = ANY_NAME.exec(text) ?? [];
  return { rootName: rootName ?? fail(`the name of a topic was not checked: name=${text}`), deadLettersOf };
}

/** The list of grants is in the order of these texts. */
export function grantKeyOf({ caller, topics }: Grant): string {
  return `${caller} ${topics}`;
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
