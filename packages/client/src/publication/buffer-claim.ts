// SPDX-License-Identifier: Apache-2.0
/**
 * Claimed space for one message in a term buffer. The application writes the message in place, which saves a copy.
 *
 * One claim object can be used for any number of messages, one after the other. Commit or abort each claim soon: until
 * then no subscriber can read past it.
 *
 * @hot
 */

import { checkMessageRange } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer } from '@aeron/core';
import {
  checkArgument,
  Expect,
  NO_WAIT_QUEUE,
  storeInt32Release,
  throwInvalidArgument,
  type WaitQueue,
} from '@aeron/core/internal';

const HEADER_LENGTH = 32;
const FLAGS_OFFSET = 5;
const TYPE_OFFSET = 6;
const RESERVED_VALUE_OFFSET = 24;
const FLAGS_RANGE = Expect.integer(0, 0xff);
const HEADER_TYPE_RANGE = Expect.integer(0, 0xffff);
const PADDING_TYPE = 0;

const EMPTY_BUFFER = AtomicBuffer.allocate(0);

/**
 * The space for one message that `Publication.tryClaim` has reserved.
 *
 * Write the message with the `put` methods. Offsets count from the start of the message, and need no alignment. Numbers
 * are little-endian. A write outside the claimed `length` bytes throws a RangeError and changes nothing. The claim then
 * stays active, so abort it. Numbers are converted as in a DataView: for example, writing `NaN` as an integer stores 0.
 *
 * @source aeron-client/BufferClaim
 */
export class BufferClaim {
  /** @internal Signalled after the commit or the abort, to wake the consumers of the publication. */
  waitQueue: Pick<WaitQueue, 'signal'> = NO_WAIT_QUEUE;
  // The entire term buffer. A slice of it would do the bounds checks, but would cost an allocation per claim.
  #buffer: AtomicBuffer = EMPTY_BUFFER;
  #frameOffset = 0;
  #messageOffset = 0;
  #length = 0;

  /** Points the claim to a frame. Called by publications. @internal */
  wrap(buffer: AtomicBuffer, frameOffset: number, frameLength: number): void {
    this.#buffer = buffer;
    this.#frameOffset = frameOffset;
    this.#messageOffset = frameOffset + HEADER_LENGTH;
    this.#length = frameLength - HEADER_LENGTH;
  }

  /** Writes the header of a higher-level protocol, and shrinks the claim to the bytes after that header. @internal */
  putPrefix(prefix: AtomicBuffer): void {
    this.putBytes(prefix, 0, prefix.capacity);
    this.#messageOffset += prefix.capacity;
    this.#length -= prefix.capacity;
  }

  /** Length of the message in bytes. 0 when nothing is claimed. */
  get length(): number {
    return this.#length;
  }

  /**
   * The entire term buffer that contains the claim, for an encoder that writes to a buffer. An empty buffer when
   * nothing is claimed.
   *
   * **Nothing checks that a write stays within the claim, and a write outside it can block the stream permanently.**
   * Write only the `length` bytes starting at `uncheckedOffset`. `uncheckedBuffer.slice(uncheckedOffset, length)`
   * returns a buffer with those bounds, but allocates.
   */
  get uncheckedBuffer(): AtomicBuffer {
    return this.#buffer;
  }

  /** Start of the message in `uncheckedBuffer`, in bytes. */
  get uncheckedOffset(): number {
    return this.#messageOffset;
  }

  /** Whether space is claimed, and neither committed nor aborted yet. */
  get isActive(): boolean {
    return this.#buffer !== EMPTY_BUFFER;
  }

  /** Fragment flags: 0x80 begins a message, 0x40 ends it. A message in one frame has both. */
  get flags(): number {
    return this.#buffer.getUint8(this.#frameOffset + FLAGS_OFFSET);
  }

  /** Sets the fragment flags. They are initially 0xC0, which marks an unfragmented message. */
  set flags(value: number) {
    checkArgument('flags', value, FLAGS_RANGE);
    this.#buffer.putUint8(this.#frameOffset + FLAGS_OFFSET, value);
  }

  /** Frame type; 1 for data. */
  get headerType(): number {
    return this.#buffer.getUint16(this.#frameOffset + TYPE_OFFSET);
  }

  /** Replaces the frame type. 0 makes the frame padding, which subscribers skip. */
  set headerType(value: number) {
    checkArgument('headerType', value, HEADER_TYPE_RANGE);
    this.#buffer.putUint16(this.#frameOffset + TYPE_OFFSET, value);
  }

  /** A 64-bit value that subscribers can read from the frame's header. 0 unless set. */
  get reservedValue(): bigint {
    return this.#buffer.getBigInt64(this.#frameOffset + RESERVED_VALUE_OFFSET);
  }

  /** Sets the reserved value. */
  set reservedValue(value: bigint) {
    checkArgument('reservedValue', value, Expect.bigint64);
    this.#buffer.putBigInt64(this.#frameOffset + RESERVED_VALUE_OFFSET, value);
  }

  /** Writes the low 8 bits of `value`. */
  putUint8(offset: number, value: number): void {
    this.#buffer.view.setUint8(this.#checkedTermOffset(offset, 1), value);
  }

  /** Writes the low 8 bits of `value`. */
  putInt8(offset: number, value: number): void {
    this.#buffer.view.setInt8(this.#checkedTermOffset(offset, 1), value);
  }

  /** Writes the low 16 bits of `value`. */
  putUint16(offset: number, value: number): void {
    this.#buffer.view.setUint16(this.#checkedTermOffset(offset, 2), value, true);
  }

  /** Writes the low 16 bits of `value`. */
  putInt16(offset: number, value: number): void {
    this.#buffer.view.setInt16(this.#checkedTermOffset(offset, 2), value, true);
  }

  /** Writes the low 32 bits of `value`. */
  putUint32(offset: number, value: number): void {
    this.#buffer.view.setUint32(this.#checkedTermOffset(offset, 4), value, true);
  }

  /** Writes the low 32 bits of `value`. */
  putInt32(offset: number, value: number): void {
    this.#buffer.view.setInt32(this.#checkedTermOffset(offset, 4), value, true);
  }

  /** Writes a 32-bit floating-point number. */
  putFloat32(offset: number, value: number): void {
    this.#buffer.view.setFloat32(this.#checkedTermOffset(offset, 4), value, true);
  }

  /** Writes a 64-bit floating-point number. */
  putFloat64(offset: number, value: number): void {
    this.#buffer.view.setFloat64(this.#checkedTermOffset(offset, 8), value, true);
  }

  /** Writes an integer as an int64, exact up to 2^53. */
  putInt64(offset: number, value: number): void {
    this.#buffer.putInt64Unaligned(this.#checkedTermOffset(offset, 8), value);
  }

  /** Writes all 64 bits of an integer. */
  putBigInt64(offset: number, value: bigint): void {
    this.#buffer.putBigInt64(this.#checkedTermOffset(offset, 8), value);
  }

  /** Writes a string as ASCII, with `?` for other characters. @returns the number of bytes written. */
  putAscii(offset: number, value: string): number {
    checkArgument('value', value, Expect.text);
    return this.#buffer.putAscii(this.#checkedTermOffset(offset, value.length), value);
  }

  /**
   * Writes a string as UTF-8, which takes `Buffer.byteLength(value)` bytes. It allocates.
   *
   * @returns the number of bytes written.
   * @cold
   */
  putUtf8(offset: number, value: string): number {
    checkArgument('value', value, Expect.text);
    const bytes = new TextEncoder().encode(value);
    this.putUint8Array(offset, bytes);
    return bytes.length;
  }

  /** Copies bytes from a Uint8Array or Buffer. */
  putUint8Array(offset: number, source: Uint8Array, sourceOffset = 0, length?: number): void {
    checkArgument('source', source, Expect.bytes);
    const count = length === undefined ? source.length - sourceOffset : length;
    checkMessageRange(source, sourceOffset, count);
    this.#buffer.putUint8Array(this.#checkedTermOffset(offset, count), source, sourceOffset, count);
  }

  /** Copies bytes to the start of the message. */
  putBytes(source: AtomicBuffer | Uint8Array, sourceOffset: number, length: number): this {
    const offset = this.#checkedTermOffset(0, length);
    checkMessageRange(source, sourceOffset, length);
    if (source instanceof AtomicBuffer) {
      this.#buffer.putBytes(offset, source, sourceOffset, length);
    } else {
      this.#buffer.putUint8Array(offset, source, sourceOffset, length);
    }
    return this;
  }

  /** Publishes the message and ends the claim. @throws AeronError INVALID_ARGUMENT if the claim is not active. */
  commit(): void {
    this.#commitFrame();
  }

  /** Drops the message and ends the claim. Subscribers skip its space in the stream. @throws the errors of `commit`. */
  abort(): void {
    if (this.isActive) {
      this.headerType = PADDING_TYPE;
    }
    this.#commitFrame();
  }

  /** A description for logs, without the payload. @cold */
  toString(): string {
    return `BufferClaim{isActive=${this.isActive} length=${this.#length}}`;
  }

  /** Text for `console.log`. @cold */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  /** Checks that a range is within the claim, and returns the range's offset in the term buffer. */
  #checkedTermOffset(offset: number, length: number): number {
    if (
      !((offset | 0) === offset && (length | 0) === length && (offset | length) >= 0 && offset + length <= this.#length)
    ) {
      throwOutsideClaim(offset, length, this.#length);
    }
    return this.#messageOffset + offset;
  }

  #commitFrame(): void {
    if (!this.isActive) {
      throwNotActive();
    }
    storeInt32Release(
      this.#buffer.int32,
      this.#frameOffset >> 2,
      this.#messageOffset + this.#length - this.#frameOffset,
    );
    this.#buffer = EMPTY_BUFFER;
    this.#messageOffset = 0;
    this.#length = 0;
    this.waitQueue.signal();
  }
}

function throwOutsideClaim(offset: number, length: number, claimed: number): never {
  throw new RangeError(`write exceeds the claimed range: offset=${offset} length=${length} claimed=${claimed}`);
}

function throwNotActive(): never {
  throw new AeronError(
    'INVALID_ARGUMENT',
    'no active buffer claim: it was already committed or aborted, or tryClaim failed',
  );
}

/** Validates the claim object before any space is claimed, because an uncommitted frame would block its stream. */
export function checkClaim(claim: BufferClaim): void {
  if (!(claim instanceof BufferClaim)) {
    throwInvalidClaim(claim);
  }
}

function throwInvalidClaim(claim: unknown): never {
  throwInvalidArgument('claim', claim, { expected: 'a BufferClaim' });
}
