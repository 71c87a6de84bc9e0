// SPDX-License-Identifier: Apache-2.0
/**
 * Claimed space for one message in a term buffer. The application writes the message in place, which saves a copy.
 *
 * One claim object can be used for any number of messages, one after the other. Commit or abort each claim soon: until
 * then no subscriber can read past it.
 *
 * @hot
 */
import { AeronError, AtomicBuffer } from '@aeron/core';
import { NO_WAIT_QUEUE, storeInt32Release, type WaitQueue } from '@aeron/core/internal';

const HEADER_LENGTH = 32;
const FLAGS_OFFSET = 5;
const TYPE_OFFSET = 6;
const RESERVED_VALUE_OFFSET = 24;
const PADDING_TYPE = 0;

const NO_CLAIM = AtomicBuffer.allocate(0);

/**
 * The space for one message that `Publication.tryClaim` has reserved.
 *
 * `buffer` is the whole term, so that claiming allocates nothing. Write only the `length` bytes from `offset` on.
 * `putBytes` checks the range; direct writes to `buffer` are not checked against it.
 *
 * @source aeron-client/BufferClaim
 */
export class BufferClaim {
  /** The term buffer. An empty buffer when nothing is claimed. */
  buffer: AtomicBuffer = NO_CLAIM;
  /** Start of the payload in `buffer`, in bytes. */
  offset = 0;
  /** Length of the payload in bytes. */
  length = 0;
  /** @internal Wakes the consumers of the publication. */
  waitQueue: WaitQueue = NO_WAIT_QUEUE;

  /** Points the claim to a frame. Called by publications. @internal */
  wrap(buffer: AtomicBuffer, frameOffset: number, frameLength: number): void {
    this.buffer = buffer;
    this.offset = frameOffset + HEADER_LENGTH;
    this.length = frameLength - HEADER_LENGTH;
  }

  /** Whether space is claimed, and neither committed nor aborted yet. */
  get isActive(): boolean {
    return this.buffer !== NO_CLAIM;
  }

  /** Fragment flags: 0x80 begins a message, 0x40 ends it. A message in one frame has both. */
  get flags(): number {
    return this.buffer.getUint8(this.offset - HEADER_LENGTH + FLAGS_OFFSET);
  }

  /** Replaces the initial flags, 0xC0. */
  set flags(value: number) {
    this.buffer.putUint8(this.offset - HEADER_LENGTH + FLAGS_OFFSET, value);
  }

  /** Frame type; 1 for data. */
  get headerType(): number {
    return this.buffer.getUint16(this.offset - HEADER_LENGTH + TYPE_OFFSET);
  }

  /** Replaces the frame type. 0 makes the frame padding, which subscribers skip. */
  set headerType(value: number) {
    this.buffer.putUint16(this.offset - HEADER_LENGTH + TYPE_OFFSET, value);
  }

  /** A 64-bit value that subscribers find in the frame's header. 0 unless set. */
  get reservedValue(): bigint {
    return this.buffer.getBigInt64(this.offset - HEADER_LENGTH + RESERVED_VALUE_OFFSET);
  }

  /** Sets the reserved value. */
  set reservedValue(value: bigint) {
    this.buffer.putBigInt64(this.offset - HEADER_LENGTH + RESERVED_VALUE_OFFSET, value);
  }

  /** Copies bytes to the start of the payload. @throws RangeError when `length` exceeds the claim. */
  putBytes(source: AtomicBuffer | Uint8Array, sourceOffset: number, length: number): this {
    if (!(length <= this.length)) {
      throwTooLong(length, this.length);
    }
    if (source instanceof AtomicBuffer) {
      source.boundsCheck(sourceOffset, length);
      this.buffer.putBytes(this.offset, source, sourceOffset, length);
    } else {
      this.buffer.putUint8Array(this.offset, source, sourceOffset, length);
    }
    return this;
  }

  /** Publishes the message and ends the claim. */
  commit(): void {
    this.#finish();
  }

  /** Drops the message and ends the claim. Subscribers skip its space in the stream. */
  abort(): void {
    if (this.isActive) {
      this.headerType = PADDING_TYPE;
    }
    this.#finish();
  }

  /** Text for logs, without the payload. @cold */
  toString(): string {
    return `BufferClaim{isActive=${this.isActive} offset=${this.offset} length=${this.length}}`;
  }

  /** Text for `console.log`. @cold */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  #finish(): void {
    if (!this.isActive) {
      throwNotActive();
    }
    storeInt32Release(this.buffer.int32, (this.offset - HEADER_LENGTH) >> 2, this.length + HEADER_LENGTH);
    this.buffer = NO_CLAIM;
    this.offset = 0;
    this.length = 0;
    this.waitQueue.signal();
  }
}

function throwTooLong(length: number, claimed: number): never {
  throw new RangeError(`message is longer than its claim: length=${length} claimed=${claimed}`);
}

function throwNotActive(): never {
  throw new AeronError('INVALID_ARGUMENT', 'no active claim: it was committed or aborted already, or tryClaim failed');
}
