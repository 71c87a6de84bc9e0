// SPDX-License-Identifier: Apache-2.0
/**
 * Sends messages to any number of receivers in other processes. The transmitter does not track the receivers and never
 * waits for them. It overwrites the unread messages of a slow receiver, which then detects the loss. There is one
 * transmitter per buffer.
 *
 * @hot
 */
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { fenceAfterRelease } from '../buffer/memory-order.ts';
import {
  BROADCAST_TAIL_OFFSET,
  BROADCAST_TRAILER_LENGTH,
  LATEST_POSITION_OFFSET,
  TAIL_INTENT_OFFSET,
} from './broadcast-descriptor.ts';
import {
  alignRecord,
  checkMessage,
  PADDING_TYPE_ID,
  RECORD_HEADER_LENGTH,
  RECORD_TYPE_OFFSET,
  recordCapacity,
} from './ring-buffer-descriptor.ts';

/** @source agrona/BroadcastTransmitter */
export class BroadcastTransmitter {
  readonly buffer: AtomicBuffer;
  /** Bytes available for records. */
  readonly capacity: number;
  /** Maximum length of a message body: an eighth of the capacity. */
  readonly maxMessageLength: number;
  private readonly tailIntentOffset: number;
  private readonly tailOffset: number;
  private readonly latestOffset: number;

  /**
   * @param buffer its length is a power of two plus a trailer of 128 bytes.
   * @throws AeronError INVALID_ARGUMENT for another length, or memory that is not aligned to 8 bytes.
   */
  constructor(buffer: AtomicBuffer) {
    const capacity = recordCapacity(buffer, BROADCAST_TRAILER_LENGTH);
    this.buffer = buffer;
    this.capacity = capacity;
    this.maxMessageLength = capacity >> 3;
    this.tailIntentOffset = capacity + TAIL_INTENT_OFFSET;
    this.tailOffset = capacity + BROADCAST_TAIL_OFFSET;
    this.latestOffset = capacity + LATEST_POSITION_OFFSET;
  }

  /** The position after the last message that was transmitted. */
  get position(): number {
    return this.buffer.getRoundedInt64(this.tailOffset);
  }

  /** Broadcasts a message. @throws AeronError INVALID_ARGUMENT for a type id below 1 or a message that is too long. */
  transmit(typeId: number, source: AtomicBuffer, offset: number, length: number): void {
    checkMessage(typeId, length, this.maxMessageLength);
    source.boundsCheck(offset, length);
    const buffer = this.buffer;
    let tail = buffer.getRoundedInt64(this.tailOffset);
    let recordIndex = tail & (this.capacity - 1);
    const requiredBytes = alignRecord(length + RECORD_HEADER_LENGTH);
    const bytesToBufferEnd = this.capacity - recordIndex;
    const padding = requiredBytes > bytesToBufferEnd ? bytesToBufferEnd : 0;

    buffer.putInt64Release(this.tailIntentOffset, tail + padding + requiredBytes);
    fenceAfterRelease(); // receivers must see the tail intent before a record is overwritten
    if (padding > 0) {
      buffer.putInt32(recordIndex, padding);
      buffer.putInt32(recordIndex + RECORD_TYPE_OFFSET, PADDING_TYPE_ID);
      tail += padding;
      recordIndex = 0;
    }
    buffer.putInt32(recordIndex, length + RECORD_HEADER_LENGTH);
    buffer.putInt32(recordIndex + RECORD_TYPE_OFFSET, typeId);
    buffer.putBytes(recordIndex + RECORD_HEADER_LENGTH, source, offset, length);
    buffer.putInt64Release(this.latestOffset, tail);
    buffer.putInt64Release(this.tailOffset, tail + requiredBytes);
  }
}
