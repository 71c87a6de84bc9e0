// SPDX-License-Identifier: Apache-2.0
/**
 * A queue of messages from one agent to another agent of the same process, over a SharedArrayBuffer if they run in
 * different threads. There is exactly one producer and one consumer; each has its own instance of this class, unless
 * they run in the same thread and share one. Records have the format of the many-to-one ring. Unlike in that ring, the
 * producer commits a record by moving the tail after writing it, so the consumer need not zero the memory.
 *
 * @hot
 */
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import type { MessageHandler } from './ring-buffer-descriptor.ts';
import {
  alignRecord,
  checkMessage,
  HEAD_POSITION_OFFSET,
  maxMessageLengthOf,
  PADDING_TYPE_ID,
  RECORD_HEADER_LENGTH,
  RECORD_TYPE_OFFSET,
  RING_BUFFER_TRAILER_LENGTH,
  recordCapacity,
  TAIL_POSITION_OFFSET,
} from './ring-buffer-descriptor.ts';
import { contiguousClaimedBytes, throwCorruptRecord } from './ring-buffer-repair.ts';

/** @source agrona/OneToOneRingBuffer */
export class OneToOneRingBuffer {
  readonly buffer: AtomicBuffer;
  /** Bytes available for records. */
  readonly capacity: number;
  /** Maximum length of a message body: an eighth of the capacity. */
  readonly maxMessageLength: number;
  private readonly mask: number;
  private readonly tailOffset: number;
  private readonly headOffset: number;
  /** Used by the producer: its tail, and the last head that it has read. */
  private tail: number;
  private cachedHead: number;
  /** Used by the consumer: its head, and the last tail that it has read. */
  private head: number;
  private cachedTail: number;

  /**
   * @param buffer zeroed, or a ring in use. Its length is a power of two plus a trailer of 768 bytes.
   * @throws AeronError INVALID_ARGUMENT for another length, or memory that is not aligned to 8 bytes.
   */
  constructor(buffer: AtomicBuffer) {
    const capacity = recordCapacity(buffer, RING_BUFFER_TRAILER_LENGTH);
    this.buffer = buffer;
    this.capacity = capacity;
    this.maxMessageLength = maxMessageLengthOf(capacity);
    this.mask = capacity - 1;
    this.tailOffset = capacity + TAIL_POSITION_OFFSET;
    this.headOffset = capacity + HEAD_POSITION_OFFSET;
    this.head = this.cachedHead = buffer.getRoundedInt64Volatile(this.headOffset);
    this.tail = this.cachedTail = buffer.getRoundedInt64Volatile(this.tailOffset);
  }

  /**
   * Copies a message into the ring. Only the producer may call this.
   *
   * @returns false if the ring is full.
   * @throws AeronError INVALID_ARGUMENT for a type id below 1 or a message that is too long.
   */
  offer(typeId: number, source: AtomicBuffer, offset: number, length: number): boolean {
    checkMessage(typeId, length, this.maxMessageLength);
    if (!this.hasCapacityFor(length)) {
      return false;
    }
    const buffer = this.buffer;
    const requiredBytes = alignRecord(length + RECORD_HEADER_LENGTH);
    const padding = this.wrapPaddingFor(requiredBytes);
    let tail = this.tail;
    if (padding > 0) {
      buffer.putInt32(tail & this.mask, padding);
      buffer.putInt32((tail & this.mask) + RECORD_TYPE_OFFSET, PADDING_TYPE_ID);
      tail += padding;
    }
    const recordIndex = tail & this.mask;
    buffer.putBytes(recordIndex + RECORD_HEADER_LENGTH, source, offset, length);
    buffer.putInt32(recordIndex, length + RECORD_HEADER_LENGTH);
    buffer.putInt32(recordIndex + RECORD_TYPE_OFFSET, typeId);
    this.tail = tail + requiredBytes;
    buffer.putInt64Release(this.tailOffset, this.tail);
    return true;
  }

  /** Returns whether the ring has capacity for a message of this length. Only the producer may call this. */
  hasCapacityFor(length: number): boolean {
    const requiredBytes = alignRecord(length + RECORD_HEADER_LENGTH);
    const newTail = this.tail + this.wrapPaddingFor(requiredBytes) + requiredBytes;
    if (newTail - this.cachedHead > this.capacity) {
      this.cachedHead = this.buffer.getRoundedInt64Volatile(this.headOffset);
    }
    return newTail - this.cachedHead <= this.capacity;
  }

  /**
   * Delivers at most `limit` messages. If the handler throws, the message still counts as consumed. Only the consumer
   * may call this.
   *
   * @returns number of messages delivered.
   * @throws AeronError RING_BUFFER_CORRUPT if a record is invalid.
   */
  drain(handler: MessageHandler, limit: number): number {
    const buffer = this.buffer;
    let messageCount = 0;
    let corruptIndex = -1;
    let length = 0;
    let typeId = 0;
    const headBefore = this.head;
    try {
      while (messageCount < limit) {
        const head = this.head;
        if (head >= this.cachedTail) {
          this.cachedTail = buffer.getRoundedInt64Volatile(this.tailOffset);
          if (head >= this.cachedTail) {
            break;
          }
        }
        const recordIndex = head & this.mask;
        length = buffer.getInt32(recordIndex);
        typeId = buffer.getInt32(recordIndex + RECORD_TYPE_OFFSET);
        const hasValidLength =
          length >= RECORD_HEADER_LENGTH && length <= contiguousClaimedBytes(this.capacity, head, this.cachedTail);
        if (!hasValidLength || (typeId < 1 && typeId !== PADDING_TYPE_ID)) {
          corruptIndex = recordIndex;
          this.head =
            head +
            (hasValidLength ? alignRecord(length) : contiguousClaimedBytes(this.capacity, head, this.cachedTail));
          break;
        }
        this.head = head + alignRecord(length);
        if (typeId !== PADDING_TYPE_ID) {
          messageCount++;
          handler(typeId, buffer, recordIndex + RECORD_HEADER_LENGTH, length - RECORD_HEADER_LENGTH);
        }
      }
    } finally {
      if (this.head !== headBefore) {
        buffer.putInt64Release(this.headOffset, this.head);
      }
    }
    if (corruptIndex >= 0) {
      throwCorruptRecord(corruptIndex, length, typeId, this.cachedTail);
    }
    return messageCount;
  }

  /** The number of bytes offered but not yet drained. Another thread may change it at any time. */
  get size(): number {
    const head = this.buffer.getRoundedInt64Volatile(this.headOffset);
    return Math.min(Math.max(this.buffer.getRoundedInt64Volatile(this.tailOffset) - head, 0), this.capacity);
  }

  private wrapPaddingFor(requiredBytes: number): number {
    const bytesToBufferEnd = this.capacity - (this.tail & this.mask);
    return requiredBytes > bytesToBufferEnd ? bytesToBufferEnd : 0;
  }
}
