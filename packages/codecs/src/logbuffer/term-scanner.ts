// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the whole committed frames that can be sent in one datagram. For the sender. The result never exceeds the term, even for
 * invalid frame lengths.
 *
 * @hot
 * @source aeron-client/TermScanner
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { alignFrame, isPaddingFrame } from './frame-descriptor.ts';

export class TermScanner {
  /**
   * Bytes of padding after the available bytes, from the last `scan`. They are not sent, but the stream position includes them. Only the
   * header of a padding frame counts as available. Padding ends the scan.
   */
  padding = 0;

  /**
   * @param offset of the first frame to send, in bytes.
   * @param maxLength maximum number of bytes to send, at least one header.
   * @returns the number of available bytes; 0 when no frame is committed. If the first frame exceeds `maxLength`: its negative length.
   */
  scan(termBuffer: AtomicBuffer, offset: number, maxLength: number): number {
    const capacity = termBuffer.capacity;
    const limit = Math.min(maxLength, capacity - offset);
    if (limit <= 0 || termBuffer.view.getInt32(offset, true) <= 0) {
      this.padding = 0;
      return 0; // the usual result; an ordered load is only needed to read the frame
    }
    let available = 0;
    let padding = 0;
    while (padding === 0 && available < limit) {
      const frameOffset = offset + available;
      const frameLength = termBuffer.getInt32Volatile(frameOffset);
      if (frameLength <= 0 || frameLength > capacity - frameOffset) {
        break; // no frame, or an invalid length
      }
      let length = alignFrame(frameLength);
      if (isPaddingFrame(termBuffer, frameOffset)) {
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
