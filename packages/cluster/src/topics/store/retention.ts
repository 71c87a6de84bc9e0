// SPDX-License-Identifier: Apache-2.0
/** Which messages a topic deletes by itself, and when. */
import { inheritedAgeOf, neededOffsetOf, settingsInForce, type Topic } from './topic.ts';

/** Each deletion by age is an entry of the log, so it waits until this share of the age has passed as well. */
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

function isBeyondSize({ log, settings }: Topic): boolean {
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

export function deleteByAge(topic: Topic, nowMs: number): void {
  const { log } = topic;
  const { maxAgeMs } = topic.settings;
  const inheritedMs = inheritedAgeOf(topic);
  if (inheritedMs !== null) {
    log.deleteBefore(log.offsetAt(nowMs - inheritedMs));
  }
  if (maxAgeMs !== null) {
    log.deleteBefore(Math.min(log.offsetAt(nowMs - maxAgeMs), keptOffsetOf(topic)));
  }
  topic.isHeldBack = maxAgeMs !== null && !log.isEmpty && log.scalars.firstTimeMs < nowMs - maxAgeMs;
}

/** @returns when `deleteByAge` has something to do; null if time alone frees nothing. */
export function nextExpiryOf(topic: Topic, nowMs: number): number | null {
  const { log } = topic;
  const ageMs = topic.isHeldBack ? inheritedAgeOf(topic) : settingsInForce(topic).maxAgeMs;
  return ageMs === null || log.isEmpty
    ? null
    : Math.max(log.scalars.firstTimeMs + ageMs, nowMs) + Math.ceil(AGE_SLACK * ageMs);
}
