// SPDX-License-Identifier: Apache-2.0
/**
 * A copy of a batch in which all datagrams but the last have the same length. The zeros exist only in this copy, and
 * never in a term. Runs in the sender.
 *
 * @hot
 */
import { AtomicBuffer } from '@aeron/core/internal';
import { PADDED_HEADER_LENGTH, putPaddedHeader } from '../shared/padded-datagram.ts';

const MAX_COUNT = 64;
const CAPACITY = 256 * 1024;
/** Offload gains little for a shorter batch. */
const MIN_COUNT = 4;
/** A batch whose length changes less often than once in this many datagrams already gains from offload. */
const DATAGRAMS_PER_CHANGE = 4;

export class PaddedBatch {
  readonly buffer = AtomicBuffer.allocate(CAPACITY);
  readonly lengths = new Int32Array(MAX_COUNT);

  /** Copies the consecutive datagrams at `offset`. @returns false if padding them is not worth the copy. */
  tryFill(term: AtomicBuffer, offset: number, lengths: Int32Array, count: number): boolean {
    let totalLength = 0;
    let maxLength = 0;
    let changeCount = 0;
    for (let i = 0; i < count; i++) {
      const length = lengths[i] as number;
      totalLength += length;
      maxLength = Math.max(maxLength, length);
      changeCount += i > 0 && i < count - 1 && length !== lengths[i - 1] ? 1 : 0;
    }
    const paddedLength = PADDED_HEADER_LENGTH + maxLength;
    const fits = count >= MIN_COUNT && count <= MAX_COUNT && count * paddedLength <= CAPACITY;
    if (!fits || changeCount * DATAGRAMS_PER_CHANGE < count) {
      return false;
    }
    // Each copy from shared memory has a high fixed cost. So copy once, and spread the datagrams out from the back.
    const { bytes, view } = this.buffer;
    this.buffer.putBytes(0, term, offset, totalLength);
    for (let i = count - 1, end = totalLength; i >= 0; i--) {
      const length = lengths[i] as number;
      const start = i * paddedLength;
      bytes.copyWithin(start + PADDED_HEADER_LENGTH, end - length, end);
      if (length < maxLength) {
        bytes.fill(0, start + PADDED_HEADER_LENGTH + length, start + paddedLength);
      }
      putPaddedHeader(view, start, length);
      this.lengths[i] = i === count - 1 ? PADDED_HEADER_LENGTH + length : paddedLength;
      end -= length;
    }
    return true;
  }
}
