// SPDX-License-Identifier: Apache-2.0
/**
 * Finds gaps in a term while the receiver may be writing to it. Runs in the conductor.
 *
 * The receiver writes the payload of a packet first, and the length of its first frame last. So non-zero bytes at an
 * offset do not prove that a frame starts there. This scanner continues after the end of a gap, so it must not mistake
 * such bytes for a frame. So a gap ends only at a frame header whose term id and term offset match its location. Java
 * Aeron needs no such check, because its scan stops at the first gap, and is repeated in the next pass.
 *
 * @hot
 */
import {
  contiguousEnd,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  FRAME_ALIGNMENT,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';

export class FrameGapScanner {
  /** The length in bytes of the gap that the last `scan` found: a multiple of 32, or 0 if there was none. */
  gapLength = 0;

  /**
   * Finds the first gap, and stores its length in `gapLength`.
   *
   * @param termOffset the offset at which the scan starts. A frame starts there, or should start there.
   * @returns the offset at which the gap starts. If there is no gap, the result is `limitOffset` or more.
   */
  scan(term: AtomicBuffer, termId: number, termOffset: number, limitOffset: number): number {
    const gapOffset = contiguousEnd(term, termOffset, limitOffset);
    let offset = gapOffset;
    if (offset < limitOffset) {
      do {
        offset += FRAME_ALIGNMENT;
      } while (offset < limitOffset && !isFrameHeaderAt(term, termId, offset));
    }
    this.gapLength = offset - gapOffset;
    return gapOffset;
  }
}

function isFrameHeaderAt(term: AtomicBuffer, termId: number, offset: number): boolean {
  return (
    term.getInt32Volatile(offset) > 0 &&
    term.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === offset &&
    term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) === termId
  );
}
