// SPDX-License-Identifier: Apache-2.0
/**
 * Clears the part of a term that all subscribers have consumed, before the term is reused. For drivers.
 *
 * The order depends on who reads the memory at the same time. In a publication, writers reach the start of the cleared range first, so
 * its first word is cleared last. An image is scanned for gaps towards its end, so the last word is cleared last.
 *
 * ```
 *   publication:  [ 2 ][ 1 ················· ]        image:  [ 1 ················· ][ 2 ]
 * ```
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { FRAME_ALIGNMENT } from './frame-descriptor.ts';
import { computeTermOffsetFromPosition, indexByPosition } from './position.ts';

const WORD_LENGTH = 8;
/** A number would be converted to a new BigInt for each store. */
const ZERO = 0n;

/**
 * Clears the range from `cleanPosition` to `position`, up to the end of the term.
 *
 * @returns the `cleanPosition` for the next call.
 * @source aeron-driver/IpcPublication, aeron-driver/NetworkPublication
 */
export function cleanPublication(
  terms: readonly AtomicBuffer[],
  termLength: number,
  cleanPosition: number,
  position: number,
): number {
  const length = cleanableLength(termLength, cleanPosition, position);
  if (length > 0) {
    const term = terms[indexByPosition(cleanPosition, termLength)] as AtomicBuffer;
    const offset = computeTermOffsetFromPosition(cleanPosition, termLength);
    term.setMemory(offset + WORD_LENGTH, length - WORD_LENGTH, 0);
    term.putBigInt64Release(offset, ZERO);
  }
  return cleanPosition + length;
}

/** As `cleanPublication`, for an image. @source aeron-driver/PublicationImage */
export function cleanImage(
  terms: readonly AtomicBuffer[],
  termLength: number,
  cleanPosition: number,
  position: number,
): number {
  const length = cleanableLength(termLength, cleanPosition, position);
  if (length > 0) {
    const term = terms[indexByPosition(cleanPosition, termLength)] as AtomicBuffer;
    const offset = computeTermOffsetFromPosition(cleanPosition, termLength);
    term.setMemory(offset, length - WORD_LENGTH, 0);
    term.putBigInt64Release(offset + length - WORD_LENGTH, ZERO);
  }
  return cleanPosition + length;
}

// Positions come from counters that other processes write, so they may be invalid. Only whole frame slots are cleared, never backwards.
function cleanableLength(termLength: number, cleanPosition: number, position: number): number {
  const offset = computeTermOffsetFromPosition(cleanPosition, termLength);
  const length = Math.min(position - cleanPosition, termLength - offset);
  return length > 0 ? length & ~(FRAME_ALIGNMENT - 1) : 0;
}
