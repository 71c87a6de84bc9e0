// SPDX-License-Identifier: Apache-2.0
/** Which messages a topic deletes automatically, and when. */
import { type Consumer, effectiveSettings, inheritedMaxAgeMsOf, oldestNeededOffsetOf, type Topic } from './topic.ts';
import type { Trim } from './topic-log.ts';

/** The fraction of the age limit by which deletion is delayed, so that one log entry deletes many messages. */
const DELETION_DELAY_FRACTION = 1 / 16;

/** The first offset that is still needed. The topic's own retention settings delete nothing from that offset on. */
export function retainedOffsetOf(topic: Topic): number {
  const { consumers, settings } = topic;
  const keepsDeadLetters =
    topic.kind === 'deadLetters' && (settings.keepUnread || topic.redriveOffset > topic.doneOffset);
  let offset = keepsDeadLetters ? topic.doneOffset : Number.POSITIVE_INFINITY;
  for (const consumer of settings.keepUnread ? consumers.values() : []) {
    offset = Math.min(offset, oldestNeededOffsetOf(consumer));
  }
  return offset;
}

/** The consumer that keeps the oldest messages of a topic with `keepUnread`. */
export function slowestConsumerOf(topic: Topic): Consumer | undefined {
  const offset = retainedOffsetOf(topic);
  return [...topic.consumers.values()].find((consumer) => oldestNeededOffsetOf(consumer) === offset);
}

export function exceedsMaxBytes({ log, settings }: Topic): boolean {
  return log.length > (settings.maxBytes ?? log.length);
}

/** Whether the topic exceeds `maxBytes`, and can't delete its oldest segment because a consumer still needs it. */
export function isTopicFull(topic: Topic): boolean {
  return exceedsMaxBytes(topic) && retainedOffsetOf(topic) < topic.log.oldestSegmentEnd;
}

/** Deletes the oldest segments while the topic exceeds `maxBytes`. It never deletes the newest segment. */
export function deleteBySize(topic: Topic): void {
  const { log } = topic;
  while (exceedsMaxBytes(topic) && log.oldestSegmentEnd < log.nextOffset && !isTopicFull(topic)) {
    log.deleteBefore(log.oldestSegmentEnd);
  }
}

/** One rule of retention by age. It deletes messages that are older than `timeMs` and before `retainedOffset`. */
export interface AgeLimit {
  readonly timeMs: number;
  readonly retainedOffset: number;
}

/** The age limits that the topic's oldest message has exceeded. */
export function reachedAgeLimitsOf(topic: Topic, nowMs: number): AgeLimit[] {
  const { log, settings } = topic;
  const inheritedMs = inheritedMaxAgeMsOf(topic);
  return [
    ...(inheritedMs === null ? [] : [{ timeMs: nowMs - inheritedMs, retainedOffset: Number.POSITIVE_INFINITY }]),
    ...(settings.maxAgeMs === null
      ? []
      : [{ timeMs: nowMs - settings.maxAgeMs, retainedOffset: retainedOffsetOf(topic) }]),
  ].filter(({ timeMs }) => !log.isEmpty && log.scalars.firstTimeMs < timeMs);
}

/** Deletes the segments whose messages have all expired. Trimming a partly expired segment needs a file read. */
export function deleteByAge(topic: Topic, nowMs: number): void {
  const { log } = topic;
  for (const { timeMs, retainedOffset } of reachedAgeLimitsOf(topic, nowMs)) {
    log.deleteBefore(Math.min(log.endOfSegmentsBefore(timeMs), retainedOffset));
  }
}

/** Records whether a consumer blocks deletion by age. @returns whether the oldest message may be deleted. */
export function checkAge(topic: Topic, nowMs: number): boolean {
  const limits = reachedAgeLimitsOf(topic, nowMs);
  topic.isRetentionBlocked = limits.some(({ retainedOffset }) => retainedOffset <= topic.log.firstOffset);
  return limits.some(({ retainedOffset }) => retainedOffset > topic.log.firstOffset);
}

/**
 * Whether the trim that the leader proposed for the oldest segment is still valid. Consumers may have been reset, or
 * settings changed, in the meantime.
 */
export function mayTrim(topic: Topic, { firstOffset, deletedTimeMs }: Trim, nowMs: number): boolean {
  const isAllowed = ({ timeMs, retainedOffset }: AgeLimit): boolean =>
    deletedTimeMs < timeMs && firstOffset <= retainedOffset;
  const isInOldestSegment = firstOffset > topic.log.firstOffset && firstOffset < topic.log.oldestSegmentEnd;
  return isInOldestSegment && reachedAgeLimitsOf(topic, nowMs).some(isAllowed);
}

/** Returns when retention by age should next run; null if no message will expire. */
export function nextExpiryOf(topic: Topic, nowMs: number): number | null {
  const { log } = topic;
  const ageMs = topic.isRetentionBlocked ? inheritedMaxAgeMsOf(topic) : effectiveSettings(topic).maxAgeMs;
  return ageMs === null || log.isEmpty
    ? null
    : Math.max(log.scalars.firstTimeMs + ageMs, nowMs) + Math.ceil(DELETION_DELAY_FRACTION * ageMs);
}
