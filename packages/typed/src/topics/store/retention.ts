// SPDX-License-Identifier: Apache-2.0
/** Which messages a topic deletes by itself, and when. */
import { inheritedAgeOf, neededOffsetOf, settingsInForce, type Topic } from './topic.ts';
import type { Cut } from './topic-log.ts';

/** Each deletion by age is an entry of the log, so it waits until this fraction of the age has passed as well. */
const AGE_SLACK = 1 / 16;

/** The topic's own limits delete nothing from this offset on. */
export function keptOffsetOf(topic: Topic): number {
  const { consumers, settings } = topic;
  const keepsLetters = topic.kind === 'deadLetters' && (settings.keepUnread || topic.sentBackOffset > topic.doneOffset);
  let offset = keepsLetters ? topic.doneOffset : Number.POSITIVE_INFINITY;
  for (const consumer of settings.keepUnread ? consumers.values() : []) {
    offset = Math.min(offset, neededOffsetOf(consumer));
  }
  return offset;
}

export function isBeyondSize({ log, settings }: Topic): boolean {
  return log.length > (settings.maxBytes ?? log.length);
}

/** Whether the topic is beyond its size, and a consumer lacks its oldest segment. */
export function isTopicFull(topic: Topic): boolean {
  return isBeyondSize(topic) && keptOffsetOf(topic) < topic.log.oldestSegmentEnd;
}

/** It never deletes the newest segment. */
export function deleteBySize(topic: Topic): void {
  const { log } = topic;
  while (isBeyondSize(topic) && log.oldestSegmentEnd < log.nextOffset && !isTopicFull(topic)) {
    log.deleteBefore(log.oldestSegmentEnd);
  }
}

/** One rule of retention by age. It deletes the messages that are before both the time and the offset. */
export interface AgeLimit {
  readonly timeMs: number;
  readonly keptOffset: number;
}

/** The rules by which the oldest message of the topic may be due. */
export function reachedAgeLimitsOf(topic: Topic, nowMs: number): AgeLimit[] {
  const { log, settings } = topic;
  const inheritedMs = inheritedAgeOf(topic);
  return [
    ...(inheritedMs === null ? [] : [{ timeMs: nowMs - inheritedMs, keptOffset: Number.POSITIVE_INFINITY }]),
    ...(settings.maxAgeMs === null ? [] : [{ timeMs: nowMs - settings.maxAgeMs, keptOffset: keptOffsetOf(topic) }]),
  ].filter(({ timeMs }) => !log.isEmpty && log.scalars.firstTimeMs < timeMs);
}

/** Deletes whole segments. @returns whether a part of the oldest one may be due too, which only its file can tell. */
export function deleteByAge(topic: Topic, nowMs: number): boolean {
  const { log } = topic;
  for (const { timeMs, keptOffset } of reachedAgeLimitsOf(topic, nowMs)) {
    log.deleteBefore(Math.min(log.endOfSegmentsBefore(timeMs), keptOffset));
  }
  const limits = reachedAgeLimitsOf(topic, nowMs);
  topic.isHeldBack = limits.some(({ keptOffset }) => keptOffset <= log.firstOffset);
  return limits.some(({ keptOffset }) => keptOffset > log.firstOffset);
}

/**
 * Whether the cut is still right. The settings may have changed, or a consumer was reset, since the leader found it.
 */
export function mayCut(topic: Topic, { firstOffset, deletedTimeMs }: Cut, nowMs: number): boolean {
  const isAllowed = ({ timeMs, keptOffset }: AgeLimit): boolean => deletedTimeMs < timeMs && firstOffset <= keptOffset;
  const isInOldest = firstOffset > topic.log.firstOffset && firstOffset < topic.log.oldestSegmentEnd;
  return isInOldest && reachedAgeLimitsOf(topic, nowMs).some(isAllowed);
}

/** @returns when `deleteByAge` has something to do; null if time alone frees nothing. */
export function nextExpiryOf(topic: Topic, nowMs: number): number | null {
  const { log } = topic;
  const ageMs = topic.isHeldBack ? inheritedAgeOf(topic) : settingsInForce(topic).maxAgeMs;
  return ageMs === null || log.isEmpty
    ? null
    : Math.max(log.scalars.firstTimeMs + ageMs, nowMs) + Math.ceil(AGE_SLACK * ageMs);
}
