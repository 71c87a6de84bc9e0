// SPDX-License-Identifier: Apache-2.0
/**
 * A queue of messages from many producers, in any process, to one consumer: the client-to-driver ring of the CnC file.
 * A producer claims space by moving the tail, writes, and commits by making the record's length positive. The consumer
 * delivers committed records in order, zeroes them, and only then moves the head, so that claimed memory is always
 * zeroed. Nothing in the memory is trusted: an invalid record is dropped and reported, and the ring continues.
 *
 * @hot
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { fenceAfterRelease } from '../buffer/memory-order.ts';
import type { MessageHandler } from './ring-buffer-descriptor.ts';
import {
  alignRecord,
  CONSUMER_HEARTBEAT_OFFSET,
  CORRELATION_COUNTER_OFFSET,
  checkMessage,
  HEAD_CACHE_POSITION_OFFSET,
  HEAD_POSITION_OFFSET,
  INSUFFICIENT_CAPACITY,
  maxMessageLengthOf,
  PADDING_TYPE_ID,
  RECORD_HEADER_LENGTH,
  RECORD_TYPE_OFFSET,
  RING_BUFFER_TRAILER_LENGTH,
  recordCapacity,
  TAIL_POSITION_OFFSET,
} from './ring-buffer-descriptor.ts';
import { contiguousClaimedBytes, throwCorruptPosition, throwCorruptRecord, unblockRing } from './ring-buffer-repair.ts';

/** @source agrona/ManyToOneRingBuffer */
export class ManyToOneRingBuffer {
  readonly buffer: AtomicBuffer;
  /** Bytes available for records. */
  readonly capacity: number;
  /** Maximum length of a message body: an eighth of the capacity. */
  readonly maxMessageLength: number;
  private readonly mask: number;
  private readonly tailOffset: number;
  private readonly headCacheOffset: number;
  private readonly headOffset: number;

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
    this.headCacheOffset = capacity + HEAD_CACHE_POSITION_OFFSET;
    this.headOffset = capacity + HEAD_POSITION_OFFSET;
  }

  /**
   * Copies a message into the ring.
   *
   * @returns false if the ring is full.
   * @throws AeronError INVALID_ARGUMENT for a type id below 1 or a message that is too long; AERON if the consumer
   *   skipped the record with `unblock` while it was being written.
   */
  write(typeId: number, source: AtomicBuffer, offset: number, length: number): boolean {
    source.boundsCheck(offset, length); // check before claiming, because an error after the claim would block the ring
    const bodyOffset = this.tryClaim(typeId, length);
    if (bodyOffset < 0) {
      return false;
    }
    this.buffer.putBytes(bodyOffset, source, offset, length);
    this.commit(bodyOffset);
    return true;
  }

  /**
   * Claims space to write a message in place. Commit or abort every claim soon, because the consumer can't read past an
   * open claim.
   *
   * @returns the offset of the zeroed body in `buffer`, or INSUFFICIENT_CAPACITY.
   * @throws AeronError INVALID_ARGUMENT for a type id below 1 or a message that is too long.
   */
  tryClaim(typeId: number, length: number): number {
    checkMessage(typeId, length, this.maxMessageLength);
    const recordLength = length + RECORD_HEADER_LENGTH;
    const recordOffset = this.claim(alignRecord(recordLength));
    if (recordOffset < 0) {
      return INSUFFICIENT_CAPACITY;
    }
    // The negative length is written first. If the producer dies, that length tells the consumer the size of the claim.
    this.buffer.putInt32Release(recordOffset, -recordLength);
    fenceAfterRelease();
    this.buffer.putInt32(recordOffset + RECORD_TYPE_OFFSET, typeId);
    return recordOffset + RECORD_HEADER_LENGTH;
  }

  /** Passes a claim to the consumer. @throws AeronError AERON if there is no such claim, or `unblock` skipped it. */
  commit(bodyOffset: number): void {
    const recordOffset = this.recordOffsetOf(bodyOffset);
    this.release(recordOffset, this.claimedLength(recordOffset));
  }

  /** Makes the consumer skip a claim. @throws AeronError AERON if there is no such claim, or `unblock` skipped it. */
  abort(bodyOffset: number): void {
    const recordOffset = this.recordOffsetOf(bodyOffset);
    const length = this.claimedLength(recordOffset);
    this.buffer.putInt32(recordOffset + RECORD_TYPE_OFFSET, PADDING_TYPE_ID);
    this.release(recordOffset, length);
  }

  /**
   * Delivers at most `limit` messages, and never continues past the end of the buffer. If the handler throws, the
   * message still counts as consumed.
   *
   * @returns number of messages delivered.
   * @throws AeronError RING_BUFFER_CORRUPT if a record is invalid. The messages before that record were delivered.
   */
  read(handler: MessageHandler, limit: number): number {
    const buffer = this.buffer;
    const capacity = this.capacity;
    const head = buffer.getRoundedInt64(this.headOffset);
    if (!(head >= 0 && (head & 7) === 0)) {
      throwCorruptPosition('head', head);
    }
    const headIndex = head & this.mask;
    let tail = 0;
    let consumedBytes = 0;
    let messageCount = 0;
    let corruptIndex = -1;
    let length = 0;
    let typeId = 0;
    try {
      while (messageCount < limit && headIndex + consumedBytes < capacity) {
        const recordIndex = headIndex + consumedBytes;
        length = buffer.getInt32Volatile(recordIndex);
        if (length <= 0) {
          break;
        }
        typeId = buffer.getInt32(recordIndex + RECORD_TYPE_OFFSET);
        const recordEnd = head + consumedBytes + length;
        if (recordEnd > tail) {
          tail = buffer.getRoundedInt64Volatile(this.tailOffset);
        }
        const hasValidLength = length >= RECORD_HEADER_LENGTH && length <= capacity - recordIndex && recordEnd <= tail;
        if (!hasValidLength || (typeId < 1 && typeId !== PADDING_TYPE_ID)) {
          corruptIndex = recordIndex;
          consumedBytes += hasValidLength
            ? alignRecord(length)
            : contiguousClaimedBytes(capacity, head + consumedBytes, tail);
          break;
        }
        consumedBytes += alignRecord(length);
        if (typeId === PADDING_TYPE_ID) {
          continue;
        }
        handler(typeId, buffer, recordIndex + RECORD_HEADER_LENGTH, length - RECORD_HEADER_LENGTH);
        messageCount++;
      }
    } finally {
      if (consumedBytes > 0) {
        buffer.setMemory(headIndex, consumedBytes, 0);
        buffer.putInt64Release(this.headOffset, head + consumedBytes);
      }
    }
    if (corruptIndex >= 0) {
      throwCorruptRecord(corruptIndex, length, typeId, tail);
    }
    return messageCount;
  }

  /** Returns a new id that is unique among all users of this ring. */
  nextCorrelationId(): number {
    return this.buffer.getRoundedAndAddInt64(this.capacity + CORRELATION_COUNTER_OFFSET, 1);
  }

  /** Time of the consumer's last heartbeat, epoch ms; 0 before the first one, -1 after the consumer has closed. */
  get consumerHeartbeatTimeMs(): number {
    return this.buffer.getRoundedInt64Volatile(this.capacity + CONSUMER_HEARTBEAT_OFFSET);
  }

  putConsumerHeartbeatTimeMs(timeMs: number): void {
    this.buffer.putInt64Release(this.capacity + CONSUMER_HEARTBEAT_OFFSET, timeMs);
  }

  /** Total number of bytes claimed so far. */
  get producerPosition(): number {
    return this.buffer.getRoundedInt64Volatile(this.tailOffset);
  }

  /** Total number of bytes consumed so far. */
  get consumerPosition(): number {
    return this.buffer.getRoundedInt64Volatile(this.headOffset);
  }

  /** The number of bytes claimed but not yet consumed. Other threads may change it at any time. */
  get size(): number {
    let head = this.consumerPosition;
    for (;;) {
      const tail = this.producerPosition;
      const headAfter = this.consumerPosition;
      if (headAfter === head) {
        return Math.min(Math.max(tail - head, 0), this.capacity);
      }
      head = headAfter;
    }
  }

  /**
   * Skips a claim whose producer has died. The consumer calls this method when the head has been stuck for longer than
   * a live producer would take to commit.
   *
   * @returns whether a claim was skipped.
   * @throws AeronError RING_BUFFER_CORRUPT if the claim is invalid. The claim is skipped even then.
   */
  unblock(): boolean {
    return unblockRing(this.buffer, this.capacity, this.consumerPosition, this.producerPosition);
  }

  /** Claims the bytes by moving the tail. If they do not fit before the buffer's end, that space becomes padding. */
  private claim(requiredBytes: number): number {
    const buffer = this.buffer;
    const capacity = this.capacity;
    let head = buffer.getRoundedInt64Volatile(this.headCacheOffset);
    for (;;) {
      const tail = buffer.getRoundedInt64Volatile(this.tailOffset);
      const tailIndex = tail & this.mask;
      const bytesToBufferEnd = capacity - tailIndex;
      const padding = requiredBytes > bytesToBufferEnd ? bytesToBufferEnd : 0;
      // The claim, including any padding for wrapping around, must not overwrite unconsumed records.
      if (tail + padding + requiredBytes - head > capacity) {
        head = buffer.getRoundedInt64Volatile(this.headOffset);
        if (tail + padding + requiredBytes - head > capacity) {
          return INSUFFICIENT_CAPACITY;
        }
        buffer.putInt64Volatile(this.headCacheOffset, head); // other producers may write the cached head concurrently
      }
      if (!(tail >= 0 && (tail & 7) === 0)) {
        throwCorruptPosition('tail', tail);
      }
      // Other threads may have moved the head past the tail that was read above. The ring is corrupt only if the head
      // is also past the current tail.
      if (head > tail && buffer.getRoundedInt64Volatile(this.tailOffset) === tail) {
        throwCorruptPosition('head', head);
      }
      if (buffer.compareAndSetInt64(this.tailOffset, tail, tail + padding + requiredBytes)) {
        if (padding === 0) {
          return tailIndex;
        }
        buffer.putInt32Release(tailIndex, -padding);
        fenceAfterRelease();
        buffer.putInt32(tailIndex + RECORD_TYPE_OFFSET, PADDING_TYPE_ID);
        buffer.putInt32Release(tailIndex, padding);
        return 0;
      }
    }
  }

  private recordOffsetOf(bodyOffset: number): number {
    const recordOffset = bodyOffset - RECORD_HEADER_LENGTH;
    if (!(recordOffset >= 0 && recordOffset <= this.capacity - RECORD_HEADER_LENGTH)) {
      throwNoClaim(bodyOffset, 0);
    }
    return recordOffset;
  }

  private claimedLength(recordOffset: number): number {
    const length = this.buffer.getInt32(recordOffset);
    if (length >= 0) {
      throwNoClaim(recordOffset + RECORD_HEADER_LENGTH, length);
    }
    return -length;
  }

  // Releases a claimed record to the consumer. This uses a compare-and-set instead of a store, so that a slow producer
  // notices if `unblock` has skipped its claim in the meantime.
  private release(recordOffset: number, length: number): void {
    if (!this.buffer.compareAndSetInt32(recordOffset, -length, length)) {
      throwNoClaim(recordOffset + RECORD_HEADER_LENGTH, this.buffer.getInt32(recordOffset));
    }
  }
}

function throwNoClaim(bodyOffset: number, length: number): never {
  throw new AeronError(
    'AERON',
    withFields`ring buffer claim not found, because it was already committed, aborted or skipped by unblock(): offset=${bodyOffset} recordLength=${length}`,
  );
}
