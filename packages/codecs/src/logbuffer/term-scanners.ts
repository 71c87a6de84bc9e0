// SPDX-License-Identifier: Apache-2.0
/**
 * Three ways to scan a term: for the frames of the next datagram, for a block of frames, and for a gap of lost data.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { alignFrame, FRAME_ALIGNMENT, PADDING_FRAME_TYPE } from './frame-descriptor.ts';

/** A frame's type is the upper half of its second word. The scans shift it out directly, to avoid a call per frame. */
const FRAME_TYPE_SHIFT = 16;

/**
 * Finds the whole committed frames that can be sent in one datagram. The result never exceeds the term, even for
 * invalid frame lengths.
 *
 * @source aeron-client/TermScanner
 */
export class TermScanner {
  /**
   * The bytes of padding that follow the bytes that the last `scan` found. They are not sent, but the stream position
   * includes them. Of a padding frame, only the header is sent. The scan stops at a padding frame.
   */
  padding = 0;

  /**
   * Scans for committed frames to send.
   *
   * @param offset the offset of the first frame to send, in bytes.
   * @param maxLength the maximum number of bytes to send. It must be at least one header's length.
   * @returns the number of bytes to send; 0 if no frame is committed; the first frame's length, negated, if that frame
   *   exceeds `maxLength`.
   */
  scan(termBuffer: AtomicBuffer, offset: number, maxLength: number): number {
    const capacity = termBuffer.capacity;
    const limit = Math.min(maxLength, capacity - offset);
    if (limit <= 0 || termBuffer.view.getInt32(offset, true) <= 0) {
      this.padding = 0;
      // Usually no frame is ready. A plain load of the length is enough to find that out. An ordered load is needed
      // only before a frame is read.
      return 0;
    }
    let available = 0;
    let padding = 0;
    while (padding === 0 && available < limit) {
      const frameOffset = offset + available;
      const frameLength = termBuffer.getInt32Volatile(frameOffset);
      if (frameLength <= 0 || frameLength > capacity - frameOffset) {
        break; // no frame, or an invalid length
      }
      let length = (frameLength + FRAME_ALIGNMENT - 1) & -FRAME_ALIGNMENT;
      if ((termBuffer.int32[(frameOffset >> 2) + 1] as number) >>> FRAME_TYPE_SHIFT === PADDING_FRAME_TYPE) {
        padding = Math.max(length, DATA_HEADER_LENGTH) - DATA_HEADER_LENGTH;
        length = DATA_HEADER_LENGTH;
      }
      if (available + length > limit) {
        padding = 0;
        available = available === 0 ? -length : available;
        break;
      }
      available += length;
    }
    this.padding = padding;
    return available;
  }
}

// Finds the end of a block of committed frames, for block polls. The result never exceeds the limit, even for invalid
// frame lengths.
//
// @source aeron-client/TermBlockScanner

/**
 * Finds the end of a block. A block ends before a padding frame. If the first frame is padding, that frame is a
 * separate block, and may exceed the limit.
 *
 * @param limitOffset at most the term length.
 * @returns the end of the block; `termOffset` when there is no committed frame, or the first frame exceeds the limit.
 */
export function scanTermBlock(termBuffer: AtomicBuffer, termOffset: number, limitOffset: number): number {
  const capacity = termBuffer.capacity;
  const limit = Math.min(limitOffset, capacity);
  let offset = termOffset;
  let step = 0;
  while (offset < limit) {
    const frameLength = termBuffer.getInt32Volatile(offset);
    if (frameLength <= 0 || frameLength > capacity - offset) {
      break;
    }
    // For speed, `step` is assigned only when the frame length changes. While all frames have the same length, the CPU
    // predicts the branch, and need not wait for the load of each length.
    if (frameLength > step || frameLength <= step - FRAME_ALIGNMENT) {
      step = alignFrame(frameLength);
    }
    const end = offset + step;
    if ((termBuffer.int32[(offset >> 2) + 1] as number) >>> FRAME_TYPE_SHIFT === PADDING_FRAME_TYPE) {
      return offset === termOffset ? end : offset;
    }
    if (end > limit) {
      break;
    }
    offset = end;
  }
  return offset;
}

/**
 * Finds the first gap in a received term, between the contiguous part and the highest received byte. The result never
 * exceeds the term, even for invalid frame lengths.
 *
 * @source aeron-client/TermGapScanner
 */
export class TermGapScanner {
  /** Length of the gap that the last `scan` found, in bytes, a multiple of 32. 0 if there is none. */
  gapLength = 0;

  /**
   * Finds the first gap, and stores its length in `gapLength`.
   *
   * @param termOffset known end of the contiguous part.
   * @param limitOffset offset of the highest received byte, at most the term length.
   * @returns the offset of the gap, or at least `limitOffset` if there is none.
   */
  scan(termBuffer: AtomicBuffer, termOffset: number, limitOffset: number): number {
    const limit = Math.min(limitOffset, termBuffer.capacity);
    const gapOffset = contiguousEnd(termBuffer, termOffset, limit);
    let offset = gapOffset;
    if (offset < limit) {
      do {
        offset += FRAME_ALIGNMENT;
      } while (offset < limit && termBuffer.getInt32Volatile(offset) === 0);
      this.gapLength = offset - gapOffset;
    } else {
      this.gapLength = 0;
    }
    return gapOffset;
  }
}

/**
 * Finds the end of the contiguous frames from `termOffset` on.
 *
 * @param termOffset the start of a frame, or of a gap.
 * @param limitOffset at most the term length.
 * @returns the offset of the first missing frame, or at least `limitOffset` if no frame is missing.
 */
export function contiguousEnd(termBuffer: AtomicBuffer, termOffset: number, limitOffset: number): number {
  const { capacity } = termBuffer;
  let offset = termOffset;
  while (offset < limitOffset) {
    const frameLength = termBuffer.getInt32Volatile(offset);
    if (frameLength <= 0) {
      return offset;
    }
    offset = frameLength > capacity - offset ? capacity : offset + alignFrame(frameLength);
  }
  return offset;
}
