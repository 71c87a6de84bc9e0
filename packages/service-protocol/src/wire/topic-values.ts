// SPDX-License-Identifier: Apache-2.0
/** The input and result types of the built-in topic calls, and the rules for topic names. */

import { fail } from '@aeron/base/internal';
import { matching } from './fields.ts';
import type { TopicTime } from './records.ts';
import type { InstanceOrigin } from './work-values.ts';

export const RESERVED_PREFIX = 'aeron.';
/** The topic with the events of a typed service. No client can create a topic with this name. */
export const EVENTS_TOPIC = '$events';
export const TOPIC_NAME_RULE =
  '1 to 100 letters, digits, dots, hyphens and underscores, starting with a letter or digit';
export const MIN_TOPIC_LENGTH = 1024 ** 2;
export const MIN_AGE_MS = 1000;
/** The maximum duration: 100 years, so that a deadline in nanoseconds fits into 64 bits. */
export const MAX_DURATION_MS = 100 * 365 * 86_400_000;
export const MAX_ACCESS_COUNT = 32;
export const MAX_FILTER_COUNT = 64;
/** The wildcard in an ACL or a grant. It matches every caller that is not anonymous. */
export const EVERY_CALLER = '*';

/** The actions that a caller can perform on an existing topic. */
export const TOPIC_ACTIONS = ['publish', 'read', 'consume', 'share', 'manage'] as const;
export const TOPIC_PERMISSIONS = ['create', ...TOPIC_ACTIONS] as const;

/**
 * An action on a topic. `consume` allows using the caller's own named consumers, and also requires `read`. `share`
 * allows using other callers' consumers. `manage` allows configuring and deleting the topic.
 */
export type TopicAction = (typeof TOPIC_ACTIONS)[number];

/** A permission that an operator can grant. */
export type TopicPermission = TopicAction | 'create';

/**
 * The ACLs of a topic. For each action, they list the callers that the owner allows, by the names of their keys. `'*'`
 * represents all callers. The owner, the members and the callers that have a grant need no entry.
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
  /** The number of topics that the caller owns, including one dead-letter topic for each of its shared consumers. */
  readonly topicCount: number;
  readonly consumerCount: number;
  /** The stored bytes that the caller published, across all topics. They count towards its `topicDiskBytes` quota. */
  readonly topicBytes: number;
  /** The bytes that count towards the caller's quota of `deadLetterDiskBytes`. */
  readonly deadLetterBytes: number;
  /** The memory for the unacknowledged messages of the caller's workers, in bytes. It counts towards a quota. */
  readonly inFlightBytes: number;
}

/** The resources that `removeCaller` deleted, or transferred to the new owner. */
export interface Removed {
  /** The number of topics, not counting those for dead letters. */
  readonly topicCount: number;
  readonly consumerCount: number;
  /** The number of deleted grants. Grants are always deleted, even if there is a new owner. */
  readonly grantCount: number;
}

export const TOPIC_ENCODINGS = ['values', 'bytes', 'any'] as const;

/** The payloads that a topic accepts: values from clients with a schema, bytes from clients without one, or both. */
export type TopicEncoding = (typeof TOPIC_ENCODINGS)[number];

/** The settings of a topic, as stored in the cluster. */
export interface TopicSettings {
  /** The retention time. Deletion may be late by up to 1/16 of this time. Null means that messages never expire. */
  readonly maxAgeMs: number | null;
  /** The size limit. When it is exceeded, the oldest 1/8 of the topic is deleted. Null means no limit. */
  readonly maxBytes: number | null;
  /** Whether messages are kept until every named consumer has handled them. Publishing then fails at `maxBytes`. */
  readonly keepUnread: boolean;
  /** The minimum time for which the topic remembers a message's id, to drop duplicates. */
  readonly duplicateWindowMs: number;
  /** Null until it is configured, or inferred from the first message. */
  readonly encoding: TopicEncoding | null;
  readonly access: TopicAccess;
}

/**
 * Whether an application (on opening the topic) or an operator (with `configure`) set each setting. The keys come from
 * `settingEntriesOf`, and unlisted settings have their defaults.
 */
export type SettingOrigins = Readonly<Partial<Record<string, 'application' | 'operator'>>>;

/** Flattens the settings into name-value pairs. Each ACL is a separate setting, such as `access.read`. */
export function settingEntriesOf({ access = {}, ...others }: Partial<TopicSettings>): [name: string, value: unknown][] {
  const lists = Object.entries(access).map(([action, callers]): [string, unknown] => [`access.${action}`, callers]);
  return [...Object.entries(others), ...lists];
}

/** The current state of a topic. */
export interface TopicInfo extends TopicSettings {
  readonly name: string;
  /** The caller that created the topic, or to which it was transferred. */
  readonly owner: string;
  /** The offset of the oldest message that is retained. */
  readonly firstOffset: number;
  /** The offset that the next message gets. */
  readonly nextOffset: number;
  /** The size of the topic's files on each member. */
  readonly bytes: number;
  /** The number of corrupt messages between `firstOffset` and `nextOffset` whose loss an operator accepted. */
  readonly lostCount: number;
  /** The number of delayed messages that are not due, and so have no offset yet. Absent if there are none. */
  readonly delayedCount?: number;
  /** For a dead-letter topic, the offset up to which messages were redriven (sent back to their consumer). */
  readonly redriveOffset?: number;
}

/** A topic, and the relation between its owner and the caller that opens it. */
export interface OpenedTopic {
  readonly info: TopicInfo;
  /**
   * - `trusted`: the caller or a member owns the topic.
   * - `contested`: the caller may create a topic with this name, but another client created it first. The caller has
   *   access only through that client's ACLs.
   * - `foreign`: any other topic of another client.
   */
  readonly ownership: 'trusted' | 'contested' | 'foreign';
  /** Who set each setting. Present only if the caller may manage the topic, and this call did not create it. */
  readonly setBy?: SettingOrigins;
  /** The cluster's time. Only the query `aeron.topic` returns it. */
  readonly time?: TopicTime;
}

/** The current state of a named consumer. */
export interface ConsumerInfo {
  readonly topic: string;
  readonly name: string;
  /** The caller that first used this name. */
  readonly owner: string;
  /** `consume` creates an `exclusive` consumer, with one active instance. `work` creates a `shared` consumer. */
  readonly kind: 'exclusive' | 'shared';
  /** The committed offset: all earlier messages are acknowledged. */
  readonly offset: number;
  /** The number of unacknowledged messages. */
  readonly lagMessages: number;
  /** The age of the oldest unacknowledged message. */
  readonly lagMs: number;
  /** How long the most overdue message has been waiting, excluding retry delays and scheduled delays. */
  readonly overdueMs: number;
  /** The number of messages scheduled for a retry. */
  readonly retryingCount: number;
  /** The loaded messages that are not due, from publishers or clusters before 0.5.0. See the topic's count too. */
  readonly delayedCount: number;
  /** The number of connected workers. For an exclusive consumer, 1 while it has an active instance, and otherwise 0. */
  readonly instanceCount: number;
  /** Whether an exclusive consumer has an active instance, or a shared consumer has a message in flight. */
  readonly isActive: boolean;
  /** Whether retention has deleted messages that the consumer has not handled. The consumer must then be reset. */
  readonly hasLostMessages: boolean;
  /** The number of the consumer's dead letters that have not been redriven. */
  readonly deadLetterCount: number;
  /** The number of messages that retention deleted while they were delayed, retrying or blocked by their key. */
  readonly expiredCount: number;
  /** Whether the consumer stopped loading new messages, because its pending messages reached `inFlightMemoryBytes`. */
  readonly isAtLimit: boolean;
}

/** The fields of `ConsumerInfo` that do not depend on the current time. */
export type ConsumerProgress = Omit<ConsumerInfo, 'lagMs' | 'overdueMs' | 'retryingCount' | 'delayedCount'>;

/**
 * A position between two messages. The fingerprint is a hash of all messages before the position. It detects a restored
 * cluster, which may reuse the same offsets for other messages. If a cursor has no fingerprint, that check is skipped.
 */
export interface TopicCursor {
  readonly offset: number;
  readonly fingerprint?: number | undefined;
}

export type Start = 'start' | 'now' | TopicCursor | { readonly timeMs: number };

/** A start position as the user specifies it. Only `aeron.locate` accepts an age, measured in cluster time. */
export type StartOrAge = Start | { readonly ageMs: number };

/** A start position that members can resolve without disk I/O. `aeron.locate` converts other positions to this form. */
export type ResolvedStart = 'start' | 'now' | { readonly offset: number };

/** Records with consecutive offsets that were published together. */
export interface RecordBatch {
  readonly offset: number;
  readonly timeMs: number;
  /** The fingerprint to use in the checkpoint after any record of this batch. */
  readonly fingerprint: number;
  readonly records: Uint8Array;
}

/** The result of publishing a batch. The new messages of the batch have consecutive offsets. */
export interface PublishResult {
  /** The offset of the first new message. */
  readonly offset: number;
  /** For each duplicate, its index in the batch and the offset of the original message. */
  readonly duplicates: readonly Duplicate[];
}

/** A message that was not appended, because its id was known or it is not due. A delayed one has the offset -1. */
export interface Duplicate {
  readonly index: number;
  readonly offset: number;
  /** True if the original has another key or value, which is an error. False if this is a new, delayed message. */
  readonly differs?: boolean | undefined;
}

/** The result of acquiring an exclusive consumer. */
export interface Acquired {
  readonly epoch: number;
  readonly offset: number;
  readonly initialOffset: number;
  readonly isNew: boolean;
  /**
   * The consumer's previous instance, if that instance ended without releasing the consumer. It may then have processed
   * messages without committing them.
   */
  readonly lost: InstanceOrigin | null;
  /** Offsets that an operator skipped recently. If you resume from your own earlier checkpoint, skip them too. */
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
  /** The topic name, or for a dead-letter topic, the name of its source topic. */
  readonly rootName: string;
  /** For a topic of dead letters, the consumer that they belong to. Undefined for any other topic. */
  readonly deadLettersOf: string | undefined;
}

const NAME_PATTERN = String.raw`[A-Za-z\d][\w.-]{0,99}`;
const TOPIC_NAME_REGEX = new RegExp(String.raw`^(\$events|${NAME_PATTERN})(?:/(${NAME_PATTERN})/dead)?$`);

export const SIMPLE_NAME = matching(`a name of ${TOPIC_NAME_RULE}`, new RegExp(`^${NAME_PATTERN}$`));
export const TOPIC_NAME = matching('a topic name, "$events", or "TOPIC/CONSUMER/dead"', TOPIC_NAME_REGEX);
export const TOPIC_PATTERN = matching(
  'a topic name, a name prefix followed by "*", "*", or "$events"',
  new RegExp(String.raw`^(\*|\$events|${NAME_PATTERN}\*?)$`),
);

/** Splits a topic name into its parts. `text` must be valid according to `TOPIC_NAME`. */
export function parseTopicName(text: string): TopicName {
  const [, rootName, deadLettersOf] = TOPIC_NAME_REGEX.exec(text) ?? [];
  return { rootName: rootName ?? fail(`topic name was not validated: name=${text}`), deadLettersOf };
}

/** Returns a grant's sort key. */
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

/** Parses a string from `formatCheckpoint`. Returns undefined for any other value. */
export function parseCheckpoint(text: unknown): TopicCursor | undefined {
  const [, offset, fingerprint] = (typeof text === 'string' && /^(\d{1,15})-([\da-f]{1,8})$/.exec(text)) || [];
  return fingerprint === undefined
    ? undefined
    : { offset: Number(offset), fingerprint: Number.parseInt(fingerprint, 16) };
}

/** The last moment at which a deleted topic existed. `restore --to` takes either value. */
export interface Deletion {
  /** The last full millisecond before the deletion, in cluster time. */
  readonly existedAtMs: number;
  /** Restoring to this log position includes every entry before the deletion. */
  readonly logPosition: number;
}
