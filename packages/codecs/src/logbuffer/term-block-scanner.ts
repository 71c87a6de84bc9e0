// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the end of a block of committed frames, for block polls. The result never exceeds the limit, even for invalid frame lengths.
 *
 * @hot
 * @source aeron-client/TermBlockScanner
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { alignFrame, FRAME_ALIGNMENT, isPaddingFrame } from './frame-descriptor.ts';

/**
 * A block ends before padding. If the first frame is padding, it is a block of its own, and may exceed the limit.
 *
 * @param limitOffset at most the term length.
 * @returns the end of the block; `termOffset` when there is no committed frame or it exceeds the limit.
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
    // A branch, so that the processor need not wait for the length of each frame while they are all alike.
    if (frameLength > step || frameLength <= step - FRAME_ALIGNMENT) {
      step = alignFrame(frameLength);
    }
    const end = offset + step;
    if (isPaddingFrame(termBuffer, offset)) {
      return offset === termOffset ? end : offset;
    }
    if (end > limit) {
      break;
    }
    offset = end;
  }
  return offset;
}
