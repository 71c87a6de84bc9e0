// SPDX-License-Identifier: Apache-2.0
/**
 * Caches the flow-control window of a publication: the active term, and the term offset up to which flow control allows
 * messages to start. The slow path opens the window by caching these values. As long as nothing has changed, the fast
 * path only compares a few values.
 *
 * The publisher limit is kept as the two int32 words of its counter. Comparing the two words is much cheaper than
 * building a 64-bit value for each message. A change of the limit, in either direction, closes the window, so the next
 * message takes the slow path.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET } from './generated/log-metadata.ts';
import type { PublicationLog } from './publication-log.ts';

const FIRST_TAIL_WORD_INDEX = LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET >> 2;
const TWO_POW_32 = 4294967296;
const WINDOW_CLOSED = -1;

/** Tells the log where its publisher limit is stored among the counter values. Called once. @cold */
export function bindPublisherLimit(log: PublicationLog, counterValues: AtomicBuffer, offset: number): void {
  log.limitWords = counterValues.int32;
  log.limitWord = offset >> 2;
  closeWindow(log);
}

/** Closes the window, so that the next message uses the slow path. */
export function closeWindow(log: PublicationLog): void {
  log.windowOffset = WINDOW_CLOSED;
}

/**
 * Caches the flow-control window for the current term (`log.termId`), which enables the fast path.
 *
 * @param limit an array whose element 0 holds the publisher limit. The limit must be greater than the tail.
 * @param end an array whose element 0 holds a position at which the fast path must stop, if that is before the limit.
 */
export function openWindow(log: PublicationLog, limit: Float64Array, end = limit): void {
  const position = limit[0] as number;
  const high = Math.floor(position / TWO_POW_32);
  const termCount = (log.termId - log.initialTermId) | 0;
  log.limitHigh = high | 0;
  log.limitLow = (position - high * TWO_POW_32) | 0;
  log.windowTermId = log.termId;
  log.tailWord = FIRST_TAIL_WORD_INDEX + (log.partitionIndex << 1);
  log.windowOffset = Math.min(Math.min(position, end[0] as number) - termCount * log.termLength, log.termLength) | 0;
}

/** Whether the publisher limit is still the same as when `openWindow` was last called. */
export function isLimitUnchanged(log: PublicationLog): boolean {
  const { limitWords, limitWord } = log;
  return limitWords[limitWord] === log.limitLow && limitWords[limitWord + 1] === log.limitHigh;
}
