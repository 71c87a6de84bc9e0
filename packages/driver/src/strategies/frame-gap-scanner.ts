// SPDX-License-Identifier: Apache-2.0
/**
 * Finds gaps in a term while the receiver may be writing to it. The receiver writes the payload of a packet first and
 * the length of its first frame last, so bytes other than zero do not yet prove that a frame is there. Java Aeron
 * scans the same gap again in the next pass and corrects such a mistake. This scanner continues behind the gap, so it
 * must be right the first time: a gap ends only where a valid frame header contains its own term offset. Runs in the
 * conductor.
 *
 * @hot
 */
import {
  completeOffset,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  FRAME_ALIGNMENT,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';

export class FrameGapScanner {
  /** Second result of a scan: the length of the gap in bytes, a multiple of 32; 0 if there is none. */
  gapLength = 0;

  /**
   * @param termOffset where a frame starts, or is missing.
   * @returns where the gap starts, or at or beyond `limitOffset` when there is none.
   */
  scan(term: AtomicBuffer, termId: number, termOffset: number, limitOffset: number): number {
    const gapOffset = completeOffset(term, termOffset, limitOffset);
    let offset = gapOffset;
    if (offset < limitOffset) {
      do {
        offset += FRAME_ALIGNMENT;
      } while (offset < limitOffset && !isFrame(term, termId, offset));
    }
    this.gapLength = offset - gapOffset;
    return gapOffset;
  }
}

function isFrame(term: AtomicBuffer, termId: number, offset: number): boolean {
  return (
    term.getInt32Volatile(offset) > 0 &&
    term.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === offset &&
    term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) === termId
  );
}
