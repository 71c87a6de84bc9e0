// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of one topic and its named consumers, and the functions that derive information from it. See
 * docs/internals/typed-services.md#topics.
 */
import type {
  Acquired,
  ConsumerProgress,
  InstanceOrigin,
  ResolvedStart,
  RetryPolicy,
  SettingOrigins,
  TopicInfo,
  TopicSettings,
} from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import type { CallerQuotas } from '../../machine/caller-quotas.ts';
import type { DelayedMessages } from './delayed-messages.ts';
import type { Deliveries } from './deliveries.ts';
import type { MessageIndex } from './message-index.ts';
import type { TopicLog } from './topic-log.ts';

export const DEFAULT_SETTINGS: TopicSettings = {
  maxAgeMs: null,
  maxBytes: null,
  keepUnread: false,
  duplicateWindowMs: 120_000,
  encoding: null,
  access: {},
};

interface ConsumerBase {
  readonly name: string;
  /** The caller that owns the consumer. The consumer's dead letters always have the same owner. */
  owner: string;
  /** Whether the consumer has ever been run by a caller other than its owner. */
  hasOtherUsers: boolean;
  /** The ids of the most recently evicted instances. The array is replaced, never changed in place. */
  evicted: readonly number[];
  /** The offset of the next message that no instance has received. */
  offset: number;
}

/** A consumer of which only one instance is active at a time. */
export interface ExclusiveConsumer extends ConsumerBase {
  readonly kind: 'exclusive';
  /** The offset at which the consumer started, or was last reset to. */
  initialOffset: number;
  /** The fencing token, which increases whenever an instance becomes active. Only its holder can move the offset. */
  epoch: number;
  /** The lowest valid epoch. Lower ones predate the last reset, or belong to an earlier consumer with this name. */
  firstEpoch: number;
  /** The offset that an instance committed after it was fenced. The next active instance starts at or after it. */
  lateOffset: number;
  instance: number;
  /** The host and process of the last active instance; null once that instance has stopped cleanly. */
  origin: InstanceOrigin | null;
  /** The session of the active instance, or null if there is none. `ConsumerSessions` sets it. */
  readonly sessionId: number | null;
  /** True after a reset. The active instance is then fenced, but no other can take over until it has stopped. */
  isReset: boolean;
  /** Whether the last instance started at a checkpoint that its application stores, instead of at `offset`. */
  hasOwnCheckpoint: boolean;
  skipped: Acquired['skipped'];
  /** The error that stopped an instance at `offset`, or null. */
  lastError: string | null;
}

/** A consumer whose instances, the workers, share the messages among themselves. */
export interface SharedConsumer extends ConsumerBase {
  readonly kind: 'shared';
  readonly dead: DeadLetters;
  policy: RetryPolicy;
  readonly deliveries: Deliveries;
  /** The indexes of the upcoming messages (from `offset`) and of the redriven dead letters (from `deadOffset`). */
  readonly messageIndex: MessageIndex;
  readonly deadLetterIndex: MessageIndex;
  /** The parts received so far of a pending dead letter that is too large for one leader entry. */
  deadLetter: { readonly id: number; readonly parts: readonly Uint8Array[] } | null;
  /**
   * When the timer must next check this consumer. This is the earliest lease expiry or, if a worker has capacity, the
   * earliest time at which a delayed message can be delivered.
   */
  dueMs: number | null;
  /** The offset of the next redriven dead letter to deliver. The redriven range ends at `dead.redriveOffset`. */
  deadOffset: number;
  /** Whether the last attempt to dispatch a message to this consumer's workers hit the memory limit. */
  isAtLimit: boolean;
}

export type Consumer = ExclusiveConsumer | SharedConsumer;

interface TopicBase {
  readonly name: string;
  owner: string;
  settings: TopicSettings;
  /** For each setting, whether an operator or an application set it. The object is replaced, never changed in place. */
  setBy: SettingOrigins;
  /** The time of the next age-based retention check for this topic, or of its next delayed message. */
  dueMs: number | null;
  /** Whether `keepUnread` prevents the deletion of an expired message until a consumer advances. */
  isRetentionBlocked: boolean;
  readonly log: TopicLog;
  readonly delayed: DelayedMessages;
  readonly consumers: Map<string, Consumer>;
  /** The number of this topic's consumers that each caller owns. */
  readonly consumerQuotas: CallerQuotas;
}

/** The caller whose quota a message counts against; null for anonymous callers and for removed callers. */
export type Publisher = string | null;

/** A topic that is not a dead-letter topic. It holds messages that clients publish, or the service's events. */
export interface RootTopic extends TopicBase {
  readonly kind: 'messages' | 'events';
  isOwnerMember: boolean;
  /** Whether a caller other than its owner has ever published to it. */
  hasOtherPublishers: boolean;
  /** The disk bytes charged to each publisher. If `kind` is 'messages', their sum is the log's `diskBytes`. */
  readonly published: Map<Publisher, number>;
  /** The topic's dead letters, by the name of their consumer. They can outlive that consumer. */
  readonly deadLetters: Map<string, DeadLetters>;
}

/** The messages that one shared consumer failed to process. */
export interface DeadLetters extends TopicBase {
  readonly kind: 'deadLetters';
  readonly root: RootTopic;
  readonly consumerName: string;
  /** The offset after the last redriven dead letter. */
  redriveOffset: number;
  /** The dead letters before this offset have been redriven and completed. */
  doneOffset: number;
}

export type Topic = RootTopic | DeadLetters;

export function rootOf(topic: Topic): RootTopic {
  return topic.kind === 'deadLetters' ? topic.root : topic;
}

export function deadLettersOf(topic: Topic, consumer: string): DeadLetters | undefined {
  return topic.kind === 'deadLetters' ? undefined : topic.deadLetters.get(consumer);
}

/** The owner of a consumer name, or undefined if it is unused. A dropped consumer's dead letters reserve its name. */
export function consumerOwnerOf(topic: Topic, consumer: string): string | undefined {
  return (topic.consumers.get(consumer) ?? deadLettersOf(topic, consumer))?.owner;
}

/** @throws Rejection UNKNOWN_CONSUMER. */
export function consumerOf(topic: Topic, name: string): Consumer {
  return (
    topic.consumers.get(name) ??
    reject('UNKNOWN_CONSUMER', `consumer not found, or dropped: topic=${topic.name} consumer=${name}`)
  );
}

/** @throws Rejection FENCED or UNKNOWN_CONSUMER. */
export function activeConsumerOf(topic: Topic, name: string, epoch: number): ExclusiveConsumer {
  const consumer = consumerOf(topic, name);
  if (consumer.kind !== 'exclusive' || consumer.epoch !== epoch || consumer.isReset) {
    const details = `topic=${topic.name} consumer=${name}`;
    reject('FENCED', `another instance took over, or the consumer was reset: ${details}`);
  }
  return consumer;
}

/** @throws Rejection UNKNOWN_CONSUMER or INVALID_INPUT. */
export function sharedConsumerOf(topic: Topic, name: string): SharedConsumer {
  const consumer = consumerOf(topic, name);
  return consumer.kind === 'shared' ? consumer : rejectWrongConsumerKind(topic, consumer);
}

/** @throws Rejection FENCED. */
export function rejectIfEvicted(topic: Topic, name: string, instance: number): void {
  if (topic.consumers.get(name)?.evicted.includes(instance)) {
    reject('FENCED', `an operator evicted this instance: topic=${topic.name} consumer=${name} instance=${instance}`);
  }
}

export function rejectWrongConsumerKind(topic: Topic, { kind, name }: Consumer): never {
  const origin = kind === 'exclusive' ? 'consume(), so it has no workers or dead letters' : 'work()';
  const details = `topic=${topic.name} consumer=${name}`;
  return reject(
    'INVALID_INPUT',
    `this consumer was created by ${origin}: ${details}. Use another name, or drop the consumer first`,
  );
}

/** The offset of the oldest message that the consumer may still need. */
export function oldestNeededOffsetOf(consumer: Consumer): number {
  return consumer.kind === 'exclusive' || consumer.deliveries.scalars.isReset
    ? consumer.offset
    : Math.min(consumer.offset, consumer.deliveries.lowestOffset);
}

/**
 * The `maxAgeMs` that a dead-letter topic inherits from its source topic. Null if the source topic has `keepUnread`, or
 * if `topic` is not a dead-letter topic.
 */
export function inheritedMaxAgeMsOf(topic: Topic): number | null {
  return topic.kind === 'deadLetters' && !topic.root.settings.keepUnread ? topic.root.settings.maxAgeMs : null;
}

/** The settings of the topic. For a dead-letter topic, `maxAgeMs` is capped at the inherited value. */
export function effectiveSettings(topic: Topic): TopicSettings {
  const { settings } = topic;
  const ageMs = inheritedMaxAgeMsOf(topic);
  return ageMs === null ? settings : { ...settings, maxAgeMs: Math.min(ageMs, settings.maxAgeMs ?? ageMs) };
}

/** The number of a consumer's dead letters that have not been redriven. */
export function deadLetterCountOf(topic: Topic, consumer: string): number {
  const dead = deadLettersOf(topic, consumer);
  return dead === undefined ? 0 : messageCountFrom(dead.log, Math.max(dead.log.firstOffset, dead.redriveOffset));
}

function messageCountFrom(log: TopicLog, offset: number): number {
  return log.nextOffset - offset - log.lostCountFrom(offset);
}

/** The number of messages that a consumer has not completed. */
export function lagOf({ log }: Topic, consumer: Consumer): number {
  const undeliveredCount = messageCountFrom(log, consumer.offset);
  return consumer.kind === 'exclusive'
    ? undeliveredCount
    : undeliveredCount + consumer.dead.redriveOffset - consumer.deadOffset + consumer.deliveries.table.count;
}

export function topicInfo(topic: Topic): TopicInfo {
  const { firstOffset, nextOffset, length: bytes } = topic.log;
  const lostCount = topic.log.lostCountFrom(firstOffset);
  const info = {
    name: topic.name,
    owner: topic.owner,
    ...effectiveSettings(topic),
    firstOffset,
    nextOffset,
    bytes,
    lostCount,
    ...(topic.delayed.heap.length > 0 && { delayedCount: topic.delayed.heap.length }),
  };
  return topic.kind === 'deadLetters' ? { ...info, redriveOffset: topic.redriveOffset } : info;
}

/** Describes a consumer, except for its time lag, which needs a disk read. */
export function consumerInfo(topic: Topic, consumer: Consumer): ConsumerProgress {
  const { log } = topic;
  const { name, owner, kind } = consumer;
  const offset = oldestNeededOffsetOf(consumer);
  return {
    topic: topic.name,
    name,
    owner,
    kind,
    offset,
    lagMessages: lagOf(topic, consumer),
    isActive: kind === 'exclusive' ? consumer.sessionId !== null : consumer.deliveries.workers.inFlightCount > 0,
    instanceCount:
      kind === 'exclusive' ? Number(consumer.sessionId !== null) : consumer.deliveries.workers.runningCount,
    hasLostMessages: consumer.offset < log.firstOffset,
    deadLetterCount: deadLetterCountOf(topic, name),
    expiredCount: kind === 'exclusive' ? 0 : consumer.deliveries.scalars.expiredCount,
    isAtLimit: kind === 'shared' && consumer.isAtLimit,
  };
}

/** Resolves a start position to an offset. @throws Rejection MESSAGES_DELETED or INVALID_INPUT. */
export function offsetOf(topic: Topic, from: ResolvedStart, consumer: string | null = null): number {
  const { log, name } = topic;
  if (typeof from === 'string') {
    return from === 'start' ? log.firstOffset : log.nextOffset;
  }
  const { offset } = from;
  if (offset > log.nextOffset) {
    reject(
      'INVALID_INPUT',
      `the offset is past the end of the topic: topic=${name} offset=${offset} nextOffset=${log.nextOffset}`,
    );
  }
  return offset >= log.firstOffset ? offset : rejectDeleted(topic, `offset=${offset}`, consumer);
}

export function rejectDeleted({ name, log }: Topic, requestedText: string, consumer: string | null): never {
  const details = `topic=${name}${consumer === null ? '' : ` consumer=${consumer}`} ${requestedText} firstOffset=${log.firstOffset}`;
  const advice =
    consumer === null
      ? 'read from "start"'
      : 'delete your checkpoint if you store one, and reset the consumer to "start" with resetConsumer or aeron-topics reset';
  return reject(
    'MESSAGES_DELETED',
    `retention deleted unread messages: ${details}. To skip the deleted messages and continue, ${advice}`,
  );
}
