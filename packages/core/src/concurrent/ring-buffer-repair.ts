// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs a ring buffer after a producer has died or written an invalid record. Only the consumer may call these
 * functions. The consumer can always continue afterwards, even if a function throws.
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import {
  PADDING_TYPE_ID,
  RECORD_ALIGNMENT,
  RECORD_HEADER_LENGTH,
  RECORD_TYPE_OFFSET,
} from './ring-buffer-descriptor.ts';

/**
 * Returns how many bytes to drop after a record with an invalid length. The start of the next record is unknown, so all
 * claimed bytes are dropped, up to the tail or the end of the buffer. The producers of the dropped messages get no
 * reply and time out.
 */
export function contiguousClaimedBytes(capacity: number, recordPosition: number, tail: number): number {
  const bytesToBufferEnd = capacity - (recordPosition & (capacity - 1));
  const claimed = tail - recordPosition;
  return claimed > 0 && claimed < bytesToBufferEnd ? claimed : bytesToBufferEnd;
}

export function throwCorruptRecord(offset: number, length: number, typeId: number, tail: number): never {
  throw new AeronError(
    'RING_BUFFER_CORRUPT',
    withFields`dropped an invalid ring buffer record: offset=${offset} length=${length} typeId=${typeId} producerPosition=${tail}`,
  );
}

export function throwCorruptPosition(name: string, position: number): never {
  throw new AeronError('RING_BUFFER_CORRUPT', `invalid ring buffer position: ${name}=${position}`);
}

/**
 * Turns the claim at the head into padding.
 *
 *     head ↓                       ↓ tail
 *          [-length  type  ...    ]          claimed, but not committed: its length is known
 *          [0  0  0  0 ][length ...]         claimed, but its length was not written yet: ends at the next record
 *
 * @returns whether there was a claim.
 * @throws AeronError RING_BUFFER_CORRUPT if the claim's length is invalid. Everything up to the tail is padding then.
 */
export function unblockRing(buffer: AtomicBuffer, capacity: number, head: number, tail: number): boolean {
  if (head === tail) {
    return false;
  }
  if (!(head >= 0 && (head & 7) === 0)) {
    throwCorruptPosition('head', head);
  }
  const mask = capacity - 1;
  const headIndex = head & mask;
  const tailIndex = tail & mask & ~(RECORD_ALIGNMENT - 1);
  const limit = tailIndex > headIndex ? tailIndex : capacity;
  const length = buffer.getInt32Volatile(headIndex);
  if (length > 0) {
    return false;
  }
  if (length === 0) {
    return unblockClaimWithoutLength(buffer, headIndex, limit, tailIndex > 0 && tailIndex <= headIndex);
  }
  const hasValidLength = -length >= RECORD_HEADER_LENGTH && -length <= limit - headIndex;
  writePaddingRecord(buffer, headIndex, hasValidLength ? -length : limit - headIndex);
  if (!hasValidLength) {
    throwCorruptRecord(headIndex, length, PADDING_TYPE_ID, tail);
  }
  return true;
}

/**
 * Turns a claim whose length was never written into padding. The claim ends where the next record starts.
 *
 * @param hasWrapped whether there are also claims at the start of the buffer. Then the claim may extend to the end of
 * the buffer.
 */
function unblockClaimWithoutLength(
  buffer: AtomicBuffer,
  headIndex: number,
  limit: number,
  hasWrapped: boolean,
): boolean {
  let next = headIndex + RECORD_ALIGNMENT;
  while (next < limit && buffer.getInt32Volatile(next) === 0) {
    next += RECORD_ALIGNMENT;
  }
  if (next >= limit && !(hasWrapped && buffer.getInt32Volatile(0) !== 0)) {
    return false; // No record follows the claim yet, so its end is unknown until a producer claims the next record.
  }
  // Check the range again, backwards. If the producer is still alive, it may have written its length during the scan.
  // `next` could then point into the middle of that producer's message.
  for (let i = next - RECORD_ALIGNMENT; i >= headIndex; i -= RECORD_ALIGNMENT) {
    if (buffer.getInt32Volatile(i) !== 0) {
      return false;
    }
  }
  writePaddingRecord(buffer, headIndex, next - headIndex);
  return true;
}

function writePaddingRecord(buffer: AtomicBuffer, index: number, length: number): void {
  buffer.putInt32(index + RECORD_TYPE_OFFSET, PADDING_TYPE_ID);
  buffer.putInt32Release(index, length);
}
