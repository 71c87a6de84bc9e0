// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a broadcast buffer in place. The transmitter can overwrite the current record at any moment, so use what was
 * read only after `validate` has returned true. CopyBroadcastReceiver does that for you.
 *
 * @hot
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { fullFence } from '../buffer/memory-order.ts';
import {
  BROADCAST_TAIL_OFFSET,
  BROADCAST_TRAILER_LENGTH,
  LATEST_POSITION_OFFSET,
  TAIL_INTENT_OFFSET,
} from './broadcast-descriptor.ts';
import {
  alignRecord,
  PADDING_TYPE_ID,
  RECORD_HEADER_LENGTH,
  RECORD_TYPE_OFFSET,
  recordCapacity,
} from './ring-buffer-descriptor.ts';

/** @source agrona/BroadcastReceiver */
export class BroadcastReceiver {
  readonly buffer: AtomicBuffer;
  /** Bytes available for records. */
  readonly capacity: number;
  /** Type of the current message, valid after `receiveNext` has returned true. */
  typeId = 0;
  /** Offset of the message body in `buffer`. */
  offset = 0;
  /** Length of the message body in bytes. */
  length = 0;
  /** How many times the transmitter has lapped this receiver, by overwriting messages that it had not read yet. */
  lappedCount = 0;
  private readonly tailIntentOffset: number;
  private readonly tailOffset: number;
  private readonly latestOffset: number;
  private cursor: number;
  private nextRecord: number;

  /**
   * Starts at the latest record, which may have been sent long before.
   *
   * @throws AeronError INVALID_ARGUMENT unless the length is a power of two plus a trailer of 128 bytes, and the memory
   * is aligned to 8 bytes.
   */
  constructor(buffer: AtomicBuffer) {
    const capacity = recordCapacity(buffer, BROADCAST_TRAILER_LENGTH);
    this.buffer = buffer;
    this.capacity = capacity;
    this.tailIntentOffset = capacity + TAIL_INTENT_OFFSET;
    this.tailOffset = capacity + BROADCAST_TAIL_OFFSET;
    this.latestOffset = capacity + LATEST_POSITION_OFFSET;
    this.cursor = this.nextRecord = buffer.getRoundedInt64Volatile(this.latestOffset);
  }

  /** The position after the last message that was received. */
  get position(): number {
    return this.nextRecord;
  }

  /** Whether `receiveNext` would find a message. */
  get hasNext(): boolean {
    return this.buffer.getRoundedInt64Volatile(this.tailOffset) > this.nextRecord;
  }

  /**
   * Moves to the next message.
   *
   * @returns whether there is one.
   * @throws AeronError BROADCAST_CORRUPT if a record is invalid although the transmitter has not overwritten it. The
   *   next call continues after the latest record.
   */
  receiveNext(): boolean {
    const tail = this.buffer.getRoundedInt64Volatile(this.tailOffset);
    let position = this.nextRecord;
    if (!(tail > position)) {
      return false;
    }
    if (!this.isNotOverwritten(position)) {
      this.lappedCount++;
      position = this.buffer.getRoundedInt64Volatile(this.latestOffset);
    }
    let recordLength = this.readRecordHeader(position);
    if (recordLength > 0 && this.typeId === PADDING_TYPE_ID) {
      position += alignRecord(recordLength);
      recordLength = position < tail ? this.readRecordHeader(position) : 0;
    }
    this.cursor = position;
    if (recordLength === 0) {
      return this.onInvalidRecord(tail);
    }
    this.nextRecord = position + alignRecord(recordLength);
    return true;
  }

  /** Returns whether the current message has not been overwritten since `receiveNext`. */
  validate(): boolean {
    fullFence(); // the message must be read before the tail intent is read
    return this.isNotOverwritten(this.cursor);
  }

  /** Reads the header into `typeId`, `offset` and `length`. @returns the record length, or 0 if it is invalid. */
  private readRecordHeader(position: number): number {
    const index = position & (this.capacity - 1) & ~7;
    const recordLength = this.buffer.getInt32Volatile(index);
    this.typeId = this.buffer.getInt32(index + RECORD_TYPE_OFFSET);
    this.offset = index + RECORD_HEADER_LENGTH;
    this.length = recordLength - RECORD_HEADER_LENGTH;
    const isValid =
      (position & 7) === 0 &&
      recordLength >= RECORD_HEADER_LENGTH &&
      recordLength <= this.capacity - index &&
      (this.typeId >= 1 || (this.typeId === PADDING_TYPE_ID && recordLength === this.capacity - index));
    return isValid ? recordLength : 0;
  }

  // Handles a record that looks corrupt. If the cause is that the transmitter has overwritten the record, the message
  // is presented as empty, and `validate` returns false. Otherwise the record really is corrupt, and this method
  // throws.
  private onInvalidRecord(tail: number): boolean {
    const recordLength = this.length + RECORD_HEADER_LENGTH;
    this.nextRecord = tail;
    this.length = 0;
    if (this.validate()) {
      throwCorrupt(this.offset - RECORD_HEADER_LENGTH, recordLength, this.typeId);
    }
    return true;
  }

  private isNotOverwritten(position: number): boolean {
    return position + this.capacity > this.buffer.getRoundedInt64Volatile(this.tailIntentOffset);
  }
}

function throwCorrupt(offset: number, length: number, typeId: number): never {
  throw new AeronError(
    'BROADCAST_CORRUPT',
    withFields`invalid broadcast record: offset=${offset} length=${length} typeId=${typeId}`,
  );
}
