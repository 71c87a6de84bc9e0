// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between stream positions, term ids, term offsets and partitions. Pure functions.
 *
 * Positions are numbers. They are multiples of 32, so they are exact up to 2^58. Term ids wrap around like int32
 * values, so the number of terms since the first one is always an int32 difference.
 *
 * @hot
 */
import { PARTITION_COUNT } from './log-buffer-descriptor.ts';

const TWO_POW_31 = 2147483648;

/** log2 of a term length. */
export function positionBitsToShift(termLength: number): number {
  return 31 - Math.clz32(termLength);
}

/** Number of terms between the initial term and `termId`, even after term ids have wrapped around. */
export function computeTermCount(termId: number, initialTermId: number): number {
  return (termId - initialTermId) | 0;
}

/** Stream position of `termOffset` in the term `termId`. */
export function computePosition(termId: number, termOffset: number, termLength: number, initialTermId: number): number {
  return ((termId - initialTermId) | 0) * termLength + termOffset;
}

/** Stream position at which the term `termId` begins. */
export function computeTermBeginPosition(termId: number, termLength: number, initialTermId: number): number {
  return ((termId - initialTermId) | 0) * termLength;
}

/** Id of the term that holds `position`, wrapping around as int32. */
export function computeTermIdFromPosition(position: number, termLength: number, initialTermId: number): number {
  return (Math.floor(position / termLength) + initialTermId) | 0;
}

/** Offset of `position` within its term. */
export function computeTermOffsetFromPosition(position: number, termLength: number): number {
  return position & (termLength - 1); // `&` works modulo 2^32, which is enough for any term length
}

/** The highest stream position that is possible with this term length. Beyond it, term ids would repeat. */
export function computeMaxPossiblePosition(termLength: number): number {
  return termLength * TWO_POW_31;
}

/** Index (0 to 2) of the partition that holds the term. */
export function indexByTerm(initialTermId: number, termId: number): number {
  return ((termId - initialTermId) | 0) % PARTITION_COUNT;
}

export function indexByTermCount(termCount: number): number {
  return termCount % PARTITION_COUNT;
}

export function indexByPosition(position: number, termLength: number): number {
  return (Math.floor(position / termLength) | 0) % PARTITION_COUNT;
}

/** Index of the next partition. */
export function nextPartitionIndex(index: number): number {
  return index === PARTITION_COUNT - 1 ? 0 : index + 1;
}
