// SPDX-License-Identifier: Apache-2.0
/**
 * Records which parts of an image have not been written yet, so that each byte is written at most once. The term does
 * not reveal this: a payload may contain zeros, and padding consists of zeros. See
 * docs/internals/transport.md#immutable-frames. Runs in the receiver.
 *
 *     ████████░░░░░██████░░░████░░░░░░░░░░░░▶ position
 *             └gap┘      └gap┘  └ end
 *
 * @hot
 */
import type { Int64Cell } from '@aeron/core/internal';

/**
 * The maximum number of gaps. It bounds the memory and the time that one image can cost. At the limit, a packet that
 * would add a gap is dropped and requested again later. A retransmission starts at the start of a gap, so it never adds
 * a gap.
 */
export const MAX_GAP_COUNT = 4096;
const INITIAL_GAP_CAPACITY = 8;
const NO_GAPS = new Float64Array(0);

/** Positions are passed in `Int64Cell` objects, because V8 may allocate when an argument is a large number. */
export class MissingRanges {
  /** The length of the present gaps. */
  #missingLength = 0;
  readonly #joinPosition: number;
  /** Everything from this position on is missing. */
  #writtenEndPosition = 0;
  /** The start and end of each gap below `#writtenEndPosition`, in stream order. Gaps are never empty or adjacent. */
  #gapBounds = NO_GAPS;
  #gapCount = 0;

  constructor(joinPosition: number) {
    this.#joinPosition = joinPosition;
    this.#writtenEndPosition = joinPosition;
  }

  /** The number of bytes since the join position that are not missing, modulo 2^32. */
  get arrivedLength(): number {
    return (this.#writtenEndPosition - this.#joinPosition - this.#missingLength) | 0;
  }

  /** Like `tryFill`, but succeeds only if the range starts exactly at the end of the written data. */
  tryAppend(position: Int64Cell, length: number): boolean {
    if (position.value !== this.#writtenEndPosition) {
      return false;
    }
    this.#writtenEndPosition += length;
    return true;
  }

  /** Marks a range as written if all of it is missing. @returns whether the caller may write the range. */
  tryFill(position: Int64Cell, length: number): boolean {
    const start = position.value;
    const end = start + length;
    if (start >= this.#writtenEndPosition) {
      if (start > this.#writtenEndPosition) {
        if (!this.#tryInsertGap(this.#gapCount)) {
          return false;
        }
        this.#gapBounds[2 * this.#gapCount - 2] = this.#writtenEndPosition;
        this.#gapBounds[2 * this.#gapCount - 1] = start;
        this.#missingLength += start - this.#writtenEndPosition;
      }
      this.#writtenEndPosition = end;
      return true;
    }
    const index = this.#firstGapEndingAfter(position);
    if (index === this.#gapCount) {
      return false;
    }
    const gapStart = this.#gapBounds[2 * index] as number;
    const gapEnd = this.#gapBounds[2 * index + 1] as number;
    if (start < gapStart || end > gapEnd) {
      return false;
    }
    if (start === gapStart && end === gapEnd) {
      this.#removeGaps(index, 1);
    } else if (start === gapStart) {
      this.#gapBounds[2 * index] = end;
    } else if (end === gapEnd) {
      this.#gapBounds[2 * index + 1] = start;
    } else if (this.#tryInsertGap(index)) {
      this.#gapBounds[2 * index + 1] = start;
      this.#gapBounds[2 * index + 2] = end;
    } else {
      return false;
    }
    this.#missingLength -= length;
    return true;
  }

  /** Whether any byte of a range is missing. */
  overlaps(position: Int64Cell, length: number): boolean {
    const end = position.value + length;
    const index = this.#firstGapEndingAfter(position);
    return end > this.#writtenEndPosition || (index < this.#gapCount && (this.#gapBounds[2 * index] as number) < end);
  }

  /** Drops the gaps below `position`, which the subscribers skipped. They are never filled, and would accumulate. */
  discardBelow(position: Int64Cell): void {
    this.#writtenEndPosition = Math.max(this.#writtenEndPosition, position.value);
    if (this.#gapCount > 0 && (this.#gapBounds[0] as number) < position.value) {
      this.#removeGaps(0, this.#firstGapEndingAfter(position));
      this.#gapBounds[0] = Math.max(this.#gapBounds[0] as number, position.value);
      this.#missingLength = 0;
      for (let i = 0; i < this.#gapCount; i++) {
        this.#missingLength += (this.#gapBounds[2 * i + 1] as number) - (this.#gapBounds[2 * i] as number);
      }
    }
  }

  #firstGapEndingAfter(position: Int64Cell): number {
    let low = 0;
    let high = this.#gapCount;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#gapBounds[2 * middle + 1] as number) > position.value) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Makes room for a gap: shifts the gaps from `index` on by one slot. The slot at `index` keeps its values. */
  #tryInsertGap(index: number): boolean {
    if (this.#gapCount === MAX_GAP_COUNT) {
      return false;
    }
    if (2 * this.#gapCount === this.#gapBounds.length) {
      this.#grow();
    }
    this.#gapBounds.copyWithin(2 * index + 2, 2 * index, 2 * this.#gapCount);
    this.#gapCount++;
    return true;
  }

  #removeGaps(index: number, count: number): void {
    this.#gapBounds.copyWithin(2 * index, 2 * (index + count), 2 * this.#gapCount);
    this.#gapCount -= count;
  }

  /** @cold */
  #grow(): void {
    const bounds = new Float64Array(2 * Math.max(2 * this.#gapCount, INITIAL_GAP_CAPACITY));
    bounds.set(this.#gapBounds);
    this.#gapBounds = bounds;
  }
}
