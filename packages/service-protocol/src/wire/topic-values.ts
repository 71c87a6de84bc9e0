// SPDX-License-Identifier: Apache-2.0
/** The values that the built-in calls about topics take and return, and the names of topics. */

import { fail } from '@aeron/base/internal';
import { matching } from './fields.ts';
import type { InstanceOrigin } from './work-values.ts';

export const RESERVED_PREFIX = 'aeron.';
/** The topic with the events of a typed service. No client can create a topic with this name. */
export const EVENTS_TOPIC = '$events';
export const TOPIC_NAME_RULE =
  '1 to 100 letters, digits, dots, hyphens and underscores, starting with a letter or digit';
export const MIN_TOPIC_LENGTH = 1024 ** 2;
export const MIN_AGE_MS = 1000;
/** The maximum duration, which is 100 years. With this limit, a deadline still fits into 64 bits of nanoseconds. */
export const MAX_DURATION_MS = 100 * 365 * 86_400_000;
export const MAX_ACCESS_COUNT = 32;
export const MAX_FILTER_COUNT = 64;
/** In an ACL or a grant, this stands for every caller that has a name. */
export const EVERY_CALLER = '*';

/** What a caller can do with a topic that exists. */
export const TOPIC_ACTIONS = ['publish', 'read', 'consume', 'share', 'manage'] as const;
export const TOPIC_PERMISSIONS = ['create', ...TOPIC_ACTIONS] as const;

/**
 * `consume` covers the caller's own named consumers, and needs `read` too. `share` extends that to the consumers of
 * other callers. `manage` changes and deletes the topic.
 */
export type TopicAction = (typeof TOPIC_ACTIONS)[number];

/** What an operator can grant. */
export type TopicPermission = TopicAction | 'create';

/**
 * The ACLs of a topic. For each action, they list the callers that the owner allows, by the names of their keys. `'*'`
 * stands for all callers. The owner, the members and the callers that have a grant need no entry.
 */
export type TopicAccess = { readonly [Action in TopicAction]?: readonly string[] | null | undefined };

/** Permissions that an operator granted. */
export interface Grant {
  /** The name of a key or a principal, or `*` for all of them. */
  readonly caller: string;
  /** A topic name, a name prefix followed by `*`, or `*` alone for all topics. */
  readonly topics: string;
  readonly permissions: readonly TopicPermission[];
}

/** The topics, consumers and storage that belong to one caller. */
export interface CallerInfo {
  readonly name: string;
  /**
   * The number of topics that the caller owns. This includes one dead-letter topic for each of its shared consumers.
   */
  readonly topicCount: number;
  readonly consumerCount: number;
  /**
   * The bytes that the caller has published to any topic, and that are still stored. They count towards its quota of
   * `topicDiskBytes`.
   */
  readonly topicBytes: number;
  /** The bytes that count towards the caller's quota of `deadLetterDiskBytes`. */
  readonly deadLetterBytes: number;
  /**
   * The memory for messages that the caller's workers have not finished, in bytes. It counts towards the caller's quota
   * of that memory.
   */
  readonly inFlightBytes: number;
}

/** What `removeCaller` deleted, or transferred to the new owner. */
export interface Removed {
  /** The number of topics, not counting those for dead letters. */
  readonly topicCount: number;
  readonly consumerCount: number;
  /** The number of deleted grants. Grants are always deleted, even if there is a new owner. */
  readonly grantCount: number;
}

export const TOPIC_ENCODINGS = ['values', 'bytes', 'any'] as const;

/** What a topic accepts: values from clients with a schema, bytes from clients without one, or both. */
export type TopicEncoding = (typeof TOPIC_ENCODINGS)[number];

/** The settings of a topic, as stored in the cluster. */
export interface TopicSettings {
  /** Messages are deleted at this age, or up to a sixteenth later. Null: they never expire. */
  readonly maxAgeMs: number | null;
  /** Beyond this many bytes, the oldest eighth of the topic is deleted. Null: there is no limit. */
  readonly maxBytes: number | null;
  /** Whether messages are kept until every named consumer has handled them. Publishing then fails at `maxBytes`. */
  readonly keepUnread: boolean;
  /** The minimum time for which the topic remembers a message's id, to drop duplicates. */
  readonly duplicateWindowMs: number;
  /** Null until it is set, or the first message decides it. */
  readonly encoding: TopicEncoding | null;
  readonly access: TopicAccess;
}

/**
 * Records who chose each setting: an application when it opened the topic, or an operator with `configure`. The keys
 * are the names from `settingEntriesOf`. A setting that is not listed has its default.
 */
export type SettingOrigins = Readonly<Partial<Record<string, 'application' | 'operator'>>>;

/**
 * Lists the settings as pairs of name and value. Each ACL counts as a separate setting, with a name such as
 * `access.read`.
 */
export function settingEntriesOf({ access = {}, ...others }: Partial<TopicSettings>): [name: string, value: unknown][] {
  const lists = Object.entries(access).map(([action, callers]): [string, unknown] => [`access.${action}`, callers]);
  return [...Object.entries(others), ...lists];
}

/** The current state of a topic. */
export interface TopicInfo extends TopicSettings {
  readonly name: string;
  /** The caller that created or inherited the topic. */
  readonly owner: string;
  /** The offset of the oldest message that is retained. */
  readonly firstOffset: number;
  /** The offset that the next message gets. */
  readonly nextOffset: number;
  /** The size of the topic's files on each member. */
  readonly bytes: number;
  /** The number of corrupt messages between `firstOffset` and `nextOffset` whose loss an operator accepted. */
  readonly lostCount: number;
  /** Only for dead letters: those before this offset have been redriven to their consumer. */
  readonly redriveOffset?: number;
}

/** A topic, and the relation between its owner and the caller that opens it. */
export interface OpenedTopic {
  readonly info: TopicInfo;
  /**
   * - `trusted`: the caller or a member owns the topic.
   * - `contested`: the caller has permission to create this name, but another client created it first. The caller has
   *   access only through that client's ACLs.
   * - `foreign`: any other topic of another client.
   */
  readonly ownership: 'trusted' | 'contested' | 'foreign';
  /** Who chose each setting. It is present only if the caller may manage the topic, and has not just created it. */
  readonly setBy?: SettingOrigins;
}

/** The current state of a named consumer. */
export interface ConsumerInfo {
  readonly topic: string;
  readonly name: string;
  /** The caller that first used this name. */
  readonly owner: string;
  /** `consume` makes a consumer with one active instance, and `work` a shared one. */
  readonly kind: 'single' | 'shared';
  /** All messages before this offset are done. */
  readonly offset: number;
  /** The number of messages that are not done. */
  readonly lagMessages: number;
  /** The age of the oldest message that is not done. */
  readonly lagMs: number;
  /**
   * How long the most overdue message has been due. Time spent waiting for a retry, or for a message's scheduled time,
   * does not count.
   */
  readonly overdueMs: number;
  /** The number of messages that wait for a retry. */
  readonly retryingCount: number;
  /**
   * The number of messages that wait for their scheduled time. It covers only the part of the topic that the workers
   * have reached.
   */
  readonly delayedCount: number;
  /** The number of connected workers. For a single consumer, it is 1 while a loop holds the consumer's name. */
  readonly instanceCount: number;
  /**
   * For a single consumer, whether an instance holds the consumer's name. For a shared consumer, whether a worker holds
   * a message.
   */
  readonly isActive: boolean;
  /** Whether retention has deleted messages that the consumer has not handled. The consumer must then be reset. */
  readonly hasLostMessages: boolean;
  /** The number of the consumer's dead letters that have not been redriven. */
  readonly deadLetterCount: number;
  /** The number of messages that retention deleted while they waited for a retry, for their time or for their key. */
  readonly expiredCount: number;
  /**
   * Whether the consumer has stopped taking newer messages, because its waiting messages use up `inFlightMemoryBytes`.
   */
  readonly isAtLimit: boolean;
}

/** The part of a `ConsumerInfo` that needs no clock. */
export type ConsumerProgress = Omit<ConsumerInfo, 'lagMs' | 'overdueMs' | 'retryingCount' | 'delayedCount'>;

/**
 * A position between two messages. The fingerprint identifies all messages before the position. A restored cluster uses
 * the same offsets for other messages, so its fingerprints differ. A cursor without a fingerprint is accepted without
 * that check.
 */
export interface TopicCursor {
  readonly offset: number;
  readonly fingerprint?: number | undefined;
}

export type Start = 'start' | 'now' | TopicCursor | { readonly timeMs: number };

/** A start as a user gives it. Only the query `aeron.locate` takes an age, which it measures by the cluster's clock. */
export type StartOrAge = Start | { readonly ageMs: number };

/**
 * A start that the members can resolve without reading a file. The query `aeron.locate` converts any other start into
 * this form.
 */
export type KnownStart = 'start' | 'now' | { readonly offset: number };

/** Records with consecutive offsets that were published together. */
export interface RecordBatch {
  readonly offset: number;
  readonly timeMs: number;
  /** The fingerprint for the checkpoint that follows a record. All records of the batch share this fingerprint. */
  readonly fingerprint: number;
  readonly records: Uint8Array;
}

/** The result of publishing a batch. The new messages of the batch have consecutive offsets. */
export interface PublishResult {
  /** The offset of the first new message. */
  readonly offset: number;
  /** For each duplicate, its index in the batch and the offset of its first copy. */
  readonly duplicates: readonly { readonly index: number; readonly offset: number }[];
}

/** The result when an instance has acquired the name of a single consumer. */
export interface Acquired {
  readonly epoch: number;
  readonly offset: number;
  readonly initialOffset: number;
  readonly isNew: boolean;
  /**
   * The previous instance, if it ended without releasing the name, and may have handled messages that are not marked as
   * done. Otherwise null.
   */
  readonly lost: InstanceOrigin | null;
  /** The latest offsets that an operator has skipped. A checkpoint that the application stores may lie before them. */
  readonly skipped: readonly (readonly [firstOffset: number, nextOffset: number])[];
}

/** The messages between two cursors that pass the reader's filter. */
export interface ReadResult {
  readonly batches: readonly RecordBatch[];
  readonly start: TopicCursor;
  readonly next: TopicCursor;
}

/** The parts of a topic's name. */
export interface TopicName {
  /** The name of the topic. For a topic of dead letters, this is the name of the topic that they came from. */
  readonly rootName: string;
  /** For a topic of dead letters, the consumer that they belong to. Undefined for any other topic. */
  readonly deadLettersOf: string | undefined;
}

const PLAIN = String.raw`[A-Za-z\d][\w.-]{0,99}`;
const ANY_NAME = new RegExp(String.raw`^(\$events|${PLAIN})(?:/(${PLAIN})/dead)?$`);

export const PLAIN_NAME = matching(`a name of ${TOPIC_NAME_RULE}`, new RegExp(`^${PLAIN}$`));
export const TOPIC_NAME = matching('a topic name, "$events", or "TOPIC/CONSUMER/dead"', ANY_NAME);
export const TOPIC_PATTERN = matching(
  'a topic name, a name prefix followed by "*", or "*"',
  new RegExp(String.raw`^(\*|${PLAIN}\*?)$`),
);

/** Splits a topic's name into its parts. @param text a name that `TOPIC_NAME` accepts. */
export function parseTopicName(text: string): TopicName {
  const [, rootName, deadLettersOf] = ANY_NAME.exec(text) ?? [];
  return { rootName: rootName ?? fail(`topic name was not validated: name=${text}`), deadLettersOf };
}

/** Returns the string by which the list of grants is sorted. */
export function grantKeyOf({ caller, topics }: Grant): string {
  return `${caller} ${topics}`;
}

/** Returns the name of the topic with a consumer's dead letters. No client can create a topic with such a name. */
export function deadLetterTopicOf(topic: string, consumer: string): string {
  return `${topic}/${consumer}/dead`;
}

/** Formats a cursor as a checkpoint, which is the string that applications store. */
export function formatCheckpoint({ offset, fingerprint = 0 }: TopicCursor): string {
  return `${offset}-${fingerprint.toString(16)}`;
}

/** @returns undefined for anything but the result of `formatCheckpoint`. */
export function parseCheckpoint(text: unknown): TopicCursor | undefined {
  const [, offset, fingerprint] = (typeof text === 'string' && /^(\d{1,15})-([\da-f]{1,8})$/.exec(text)) || [];
  return fingerprint === undefined
    ? undefined
    : { offset: Number(offset), fingerprint: Number.parseInt(fingerprint, 16) };
}

/** The last moment at which a deleted topic existed. `restore --to` takes either value. */
export interface Deletion {
  /** The last full millisecond before the deletion, in the cluster's time. */
  readonly existedAtMs: number;
  /** A restore to this log position has every entry before the deletion. */
  readonly logPosition: number;
}
