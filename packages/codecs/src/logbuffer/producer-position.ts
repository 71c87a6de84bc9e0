// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the position up to which the writers of a log have claimed space. It is optimised for frequent calls that find
 * no change, which need only two plain loads. The full tail is read only after a change.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET } from './generated/log-metadata.ts';
import { activeTermCount } from './metadata.ts';
import { indexByTermCount } from './position.ts';
import { producerPosition, RawTail, tailOffset } from './tail.ts';

export class ProducerPosition {
  /** The position, as of the last call of `sample`. */
  value = 0;
  private readonly metadata: AtomicBuffer;
  private readonly termLength: number;
  private readonly initialTermId: number;
  private readonly tail = new RawTail();
  private termCount: number;
  /** The lower 32 bits of the tail counter, which grow with each claim. */
  private tailLow: number;

  constructor(metadata: AtomicBuffer, termLength: number, initialTermId: number) {
    this.metadata = metadata;
    this.termLength = termLength;
    this.initialTermId = initialTermId;
    this.termCount = activeTermCount(metadata);
    this.tailLow = metadata.getInt32(tailOffset(indexByTermCount(this.termCount)));
    this.value = producerPosition(metadata, termLength, initialTermId);
  }

  /** Updates `value`. @returns whether the position has changed. */
  sample(): boolean {
    const metadata = this.metadata;
    const termCount = metadata.getInt32(LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET);
    const tailLow = metadata.getInt32(tailOffset(indexByTermCount(termCount)));
    if (tailLow === this.tailLow && termCount === this.termCount) {
      return false;
    }
    // Save the values read above, not those reread below, so that the next call detects a claim made in between.
    this.termCount = termCount;
    this.tailLow = tailLow;
    // `producerPosition` is inlined here, because V8 may heap-allocate a large number that a call returns.
    const tail = this.tail.readActive(metadata);
    const position = ((tail.termId - this.initialTermId) | 0) * this.termLength + tail.termOffset(this.termLength);
    const hasMoved = position !== this.value;
    this.value = position;
    return hasMoved;
  }
}
