// SPDX-License-Identifier: Apache-2.0
/**
 * The layout of ring buffers: a power-of-two block of records, followed by a trailer with positions.
 *
 *     record  +0  i32 length including this header; negative while claimed, 0 while empty, positive once committed
 *             +4  i32 message type id, at least 1; -1 for padding
 *             +8  message body; the next record starts at a multiple of 8
 *
 * @source agrona/RingBufferDescriptor, agrona/RecordDescriptor
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';

export const RECORD_HEADER_LENGTH = 8;
export const RECORD_ALIGNMENT = 8;
export const RECORD_TYPE_OFFSET = 4;
export const PADDING_TYPE_ID = -1;

/** Byte offsets within the trailer. The fields are two cache lines apart, to avoid false sharing. */
export const TAIL_POSITION_OFFSET = 128;
export const HEAD_CACHE_POSITION_OFFSET = 256;
export const HEAD_POSITION_OFFSET = 384;
export const CORRELATION_COUNTER_OFFSET = 512;
export const CONSUMER_HEARTBEAT_OFFSET = 640;
export const RING_BUFFER_TRAILER_LENGTH = 768;

/** Result of a claim if the ring has too little free space. */
export const INSUFFICIENT_CAPACITY = -2;

export function alignRecord(length: number): number {
  return (length + 7) & ~7;
}

/**
 * Returns the number of bytes available for records.
 *
 * @throws AeronError INVALID_ARGUMENT unless that is a power of two and the memory is aligned to 8 bytes.
 */
export function recordCapacity(buffer: AtomicBuffer, trailerLength: number): number {
  const capacity = buffer.capacity - trailerLength;
  if (capacity < RECORD_HEADER_LENGTH || (capacity & (capacity - 1)) !== 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`buffer length must be a power of two plus the trailer length: length=${buffer.capacity} trailerLength=${trailerLength}`,
    );
  }
  if (buffer.int32.length === 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`the memory of the buffer must be aligned to 8 bytes: length=${buffer.capacity}`,
    );
  }
  return capacity;
}

/** Returns the maximum length of a message body for a ring buffer of this capacity. */
export function maxMessageLengthOf(capacity: number): number {
  return capacity === RECORD_HEADER_LENGTH ? 0 : Math.max(RECORD_HEADER_LENGTH, capacity >> 3);
}

/** @throws AeronError INVALID_ARGUMENT if the type id or the length is out of range. */
export function checkMessage(typeId: number, length: number, maxMessageLength: number): void {
  if (!(typeId >= 1)) {
    throw new AeronError('INVALID_ARGUMENT', withFields`message type id must be positive: typeId=${typeId}`);
  }
  if (!(length >= 0 && length <= maxMessageLength)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`message is too large: length=${length} maxMessageLength=${maxMessageLength}`,
    );
  }
}

/**
 * Handles one message.
 *
 * @param offset of the message body in `buffer`, valid during the call only.
 * @param length of the message body in bytes.
 * @source agrona/MessageHandler
 */
export type MessageHandler = (typeId: number, buffer: AtomicBuffer, offset: number, length: number) => void;
