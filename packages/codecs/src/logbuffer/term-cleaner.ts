// SPDX-License-Identifier: Apache-2.0
/**
 * Clears the part of a term that all subscribers have consumed, before the term is reused. For drivers.
 *
 * The order depends on who reads the memory at the same time. In a publication, writers reach the start of the cleared
 * range first, so the range's first word is cleared last. In an image, the gap scan runs towards the end of the range,
 * so the last word is cleared last.
 *
 * ```
 *   publication:  [ 2 ][ 1 ················· ]        image:  [ 1 ················· ][ 2 ]
 * ```
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { FRAME_ALIGNMENT } from './frame-descriptor.ts';
import { indexByTermCount } from './position.ts';

const WORD_LENGTH = 8;
/** Zero as a bigint, because a number would be converted to a new BigInt for each store. */
const BIGINT_ZERO = 0n;

/** @source aeron-driver/IpcPublication, aeron-driver/NetworkPublication, aeron-driver/PublicationImage */
export class TermCleaner {
  /** The stream position up to which the log has been zeroed. */
  position = 0;
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #kind: 'publication' | 'image';

  constructor(kind: 'publication' | 'image', terms: readonly AtomicBuffer[], position: number) {
    this.position = position;
    this.#terms = terms;
    this.#termLength = (terms[0] as AtomicBuffer).capacity;
    this.#kind = kind;
  }

  /** Advances `position` over a range that is known to hold only zeros. */
  skip(start: number, end: number): void {
    if (start <= this.position && this.position < end) {
      this.position = end;
    }
  }

  /**
   * Clears up to `dirtyLength` bytes from `position` on, in multiples of the frame alignment. It stops at the end of
   * the term.
   *
   * @param dirtyLength may be negative or unaligned, because the value comes from counters that other processes write.
   */
  clean(dirtyLength: number): void {
    const termLength = this.#termLength;
    const term = this.#terms[indexByTermCount(Math.floor(this.position / termLength))] as AtomicBuffer;
    const offset = this.position & (termLength - 1);
    const length = Math.min(Math.max(dirtyLength, 0), termLength - offset) & ~(FRAME_ALIGNMENT - 1);
    if (length === 0) {
      return;
    }
    if (this.#kind === 'publication') {
      term.setMemory(offset + WORD_LENGTH, length - WORD_LENGTH, 0);
      term.putBigInt64Release(offset, BIGINT_ZERO);
    } else {
      term.setMemory(offset, length - WORD_LENGTH, 0);
      term.putBigInt64Release(offset + length - WORD_LENGTH, BIGINT_ZERO);
    }
    this.position += length;
  }
}
