// SPDX-License-Identifier: Apache-2.0
/**
 * All shared memory is accessed through this class, with plain, ordered or atomic operations. Its fields are set once,
 * in a fixed order, so that all instances share one V8 hidden class.
 *
 * Integers are little-endian, as on the wire and in shared files. Plain access uses a DataView, which checks bounds and
 * needs no alignment. Ordered and atomic access needs a naturally aligned address, and throws a RangeError for any
 * other address.
 *
 * @hot
 */
import { type CopyViews, copyArray, copyBytes } from './copy.ts';
import { toExactNumber } from './exact-number.ts';
import {
  compareAndSetInt64,
  getAndAddInt64,
  type Int64Views,
  loadInt64,
  loadInt64Into,
  loadInt64Volatile,
  storeInt64,
  storeInt64Release,
  storeInt64Volatile,
} from './int64.ts';
import { IS_STRONGLY_ORDERED, storeInt32Release } from './memory-order.ts';
import { decodeLatin1, decodeUtf8, encodeUtf8, writeAscii } from './text.ts';

const { add, compareExchange, load, store } = Atomics;
const { isSafeInteger } = Number;
const EMPTY_ARRAY_BUFFER = new ArrayBuffer(0);
const EMPTY_VIEWS = {
  bytes: new Uint8Array(EMPTY_ARRAY_BUFFER),
  view: new DataView(EMPTY_ARRAY_BUFFER),
  int32: new Int32Array(EMPTY_ARRAY_BUFFER),
  float64: new Float64Array(EMPTY_ARRAY_BUFFER),
  bigInt64: new BigInt64Array(EMPTY_ARRAY_BUFFER),
} as const;
const ATOMIC_ALIGNMENT = 8;
const MAX_INSPECT_BYTES = 16;
const STRING_HEADER_BYTES = 4;
/** Offsets are int32, as in Java Aeron. Use several buffers for a larger memory region. */
const MAX_CAPACITY = 0x7fffffff;

/** Memory that an `AtomicBuffer` can wrap. */
export type BytesLike = ArrayBufferView | ArrayBufferLike;

// The initial values of the fields tell V8 their types, which saves type checks when they are read.
/**
 * Bytes with plain, ordered and atomic access, little-endian. An offset out of range is a RangeError.
 *
 * The methods do not check types. As with a DataView, `undefined` and `NaN` become 0, a fraction is truncated, and a
 * value that is too large loses its high bits. Offsets are coerced in the same way.
 *
 * A getter that returns an int64 as a number throws a RangeError if it would have to round, which is possible only
 * beyond 2^53. Read such values with `getBigInt64`.
 */
export class AtomicBuffer implements Int64Views, CopyViews {
  /** Length in bytes. */
  readonly capacity: number = 0;
  /** The bytes available for ordered access: `capacity` if the memory is 8-byte aligned, otherwise 0. @internal */
  readonly orderedAccessCapacity: number = 0;
  /** Caches `bytes.buffer`, because reading that property costs a call in V8. @internal */
  readonly memory: ArrayBufferLike = EMPTY_ARRAY_BUFFER;
  /** Same as `bytes.byteOffset`. @internal */
  readonly memoryOffset: number = 0;
  readonly bytes: Uint8Array = EMPTY_VIEWS.bytes;
  readonly view: DataView = EMPTY_VIEWS.view;
  readonly int32: Int32Array = EMPTY_VIEWS.int32;
  readonly float64: Float64Array = EMPTY_VIEWS.float64;
  readonly bigInt64: BigInt64Array = EMPTY_VIEWS.bigInt64;

  /**
   * Wraps memory without copying it.
   *
   * @param offset in `source`, in bytes.
   * @param length in bytes; default: up to the end of `source`.
   * @throws RangeError for a range outside of `source`, or more than 2^31 - 1 bytes.
   */
  constructor(source: BytesLike, offset = 0, length?: number) {
    const isView = ArrayBuffer.isView(source);
    const memory = isView ? source.buffer : source;
    const base = (isView ? source.byteOffset : 0) + offset;
    const available = source.byteLength - offset;
    const capacity = length ?? available;
    if (!(offset >= 0 && capacity >= 0 && capacity <= available && capacity <= MAX_CAPACITY)) {
      throwOutOfRange('wrap', offset, capacity, source.byteLength);
    }
    const isAligned = base % ATOMIC_ALIGNMENT === 0;
    const atomicMemory = isAligned ? memory : EMPTY_ARRAY_BUFFER;
    const atomicBase = isAligned ? base : 0;
    // Force an int32. A file length arrives as a double, and storing a double would make V8 use doubles for this field
    // in all buffers, and for every offset computed from this field.
    this.capacity = capacity | 0;
    this.memory = memory;
    this.memoryOffset = base;
    this.orderedAccessCapacity = isAligned ? this.capacity : 0;
    this.bytes = new Uint8Array(memory, base, capacity);
    this.view = new DataView(memory, base, capacity);
    this.int32 = new Int32Array(atomicMemory, atomicBase, isAligned ? capacity >> 2 : 0);
    this.float64 = new Float64Array(atomicMemory, atomicBase, isAligned ? capacity >> 3 : 0);
    this.bigInt64 = new BigInt64Array(atomicMemory, atomicBase, isAligned ? capacity >> 3 : 0);
  }

  /** Allocates zeroed memory. */
  static allocate(length: number): AtomicBuffer {
    return new AtomicBuffer(new ArrayBuffer(length));
  }

  /**
   * Wraps a part of this buffer, without copying it.
   *
   * @cold
   */
  slice(offset: number, length: number): AtomicBuffer {
    return new AtomicBuffer(this.bytes, offset, length);
  }

  /** @throws RangeError unless the range is inside the buffer. */
  boundsCheck(offset: number, length: number): void {
    if (!(offset >= 0 && length >= 0 && offset + length <= this.capacity)) {
      throwOutOfRange('access', offset, length, this.capacity);
    }
  }

  /** Loads one byte, 0 to 255. */
  getUint8(offset: number): number {
    return this.view.getUint8(offset);
  }

  /** Stores the low 8 bits of `value`. */
  putUint8(offset: number, value: number): void {
    this.view.setUint8(offset, value);
  }

  /** Loads one byte, -128 to 127. */
  getInt8(offset: number): number {
    return this.view.getInt8(offset);
  }

  /** Stores the low 8 bits of `value`. */
  putInt8(offset: number, value: number): void {
    this.view.setInt8(offset, value);
  }

  /** Loads two bytes, 0 to 65535. Any alignment. */
  getUint16(offset: number): number {
    return this.view.getUint16(offset, true);
  }

  /** Stores the low 16 bits of `value`. Any alignment. */
  putUint16(offset: number, value: number): void {
    this.view.setUint16(offset, value, true);
  }

  /** Loads two bytes, -32768 to 32767. Any alignment. */
  getInt16(offset: number): number {
    return this.view.getInt16(offset, true);
  }

  /** Stores the low 16 bits of `value`. Any alignment. */
  putInt16(offset: number, value: number): void {
    this.view.setInt16(offset, value, true);
  }

  /** Plain load. Any alignment. */
  getInt32(offset: number): number {
    return this.view.getInt32(offset, true);
  }

  /** Plain store of the low 32 bits of `value`. Any alignment. */
  putInt32(offset: number, value: number): void {
    this.view.setInt32(offset, value, true);
  }

  /** Loads an unsigned 32-bit integer. Any alignment. */
  getUint32(offset: number): number {
    return this.view.getUint32(offset, true);
  }

  /** Stores an unsigned 32-bit integer. Any alignment. */
  putUint32(offset: number, value: number): void {
    this.view.setUint32(offset, value, true);
  }

  /** Loads a 32-bit floating-point number. Any alignment. */
  getFloat32(offset: number): number {
    return this.view.getFloat32(offset, true);
  }

  /** Stores a 32-bit floating-point number. Any alignment. */
  putFloat32(offset: number, value: number): void {
    this.view.setFloat32(offset, value, true);
  }

  /** Loads a 64-bit floating-point number. Any alignment. */
  getFloat64(offset: number): number {
    return this.view.getFloat64(offset, true);
  }

  /** Stores a 64-bit floating-point number. Any alignment. */
  putFloat64(offset: number, value: number): void {
    this.view.setFloat64(offset, value, true);
  }

  /** Load with acquire order. `offset` must be a multiple of 4. */
  getInt32Volatile(offset: number): number {
    const index = (offset & ~3) === offset ? offset >> 2 : throwUnaligned(offset, 4);
    return (
      (IS_STRONGLY_ORDERED ? this.int32[index] : load(this.int32, index)) ??
      throwOutOfRange('access', offset, 4, this.capacity)
    );
  }

  /** Store with release order. `offset` must be a multiple of 4. */
  putInt32Release(offset: number, value: number): void {
    const index = (offset & ~3) === offset ? offset >> 2 : throwUnaligned(offset, 4);
    if (index < 0 || index >= this.int32.length) {
      throwOutOfRange('access', offset, 4, this.capacity);
    }
    storeInt32Release(this.int32, index, value);
  }

  /** Atomic addition. @returns the previous value. */
  getAndAddInt32(offset: number, delta: number): number {
    return add(this.int32, (offset & ~3) === offset ? offset >> 2 : throwUnaligned(offset, 4), delta);
  }

  /** Atomic compare and set. `offset` must be a multiple of 4. @returns whether `value` was stored. */
  compareAndSetInt32(offset: number, expected: number, value: number): boolean {
    return (
      compareExchange(
        this.int32,
        (offset & ~3) === offset ? offset >> 2 : throwUnaligned(offset, 4),
        expected,
        value,
      ) === expected
    );
  }

  /** Plain load of an int64 as a number. The value is never torn. `offset` must be 8-byte aligned. */
  getInt64(offset: number): number {
    const value = this.getRoundedInt64(offset);
    return isSafeInteger(value) ? value : toExactNumber(this.getBigInt64Volatile(offset), 'getBigInt64');
  }

  /**
   * Like `getInt64`, but rounds. Our own code uses the rounding getters for positions, ids and times. It must not throw
   * on a value that another process wrote, and it reads the largest int64 as 2^63.
   *
   * @internal
   */
  getRoundedInt64(offset: number): number {
    return loadInt64(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8));
  }

  /** Like `getInt64`, but stores the result in `target[0]`, so V8 need not allocate a heap number for it. */
  getInt64Into(offset: number, target: Float64Array): void {
    this.getRoundedInt64Into(offset, target);
    if (!isSafeInteger(target[0])) {
      target[0] = this.getInt64(offset);
    }
  }

  /** @internal */
  getRoundedInt64Into(offset: number, target: Float64Array): void {
    loadInt64Into(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), target);
  }

  /** Plain store of an integer, exact up to 2^53. Does not tear. `offset` must be a multiple of 8. */
  putInt64(offset: number, value: number): void {
    storeInt64(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), value);
  }

  /** Load with acquire order. */
  getInt64Volatile(offset: number): number {
    const value = this.getRoundedInt64Volatile(offset);
    return isSafeInteger(value) ? value : toExactNumber(this.getBigInt64Volatile(offset), 'getBigInt64Volatile');
  }

  /** @internal */
  getRoundedInt64Volatile(offset: number): number {
    return loadInt64Volatile(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8));
  }

  /** Store with release order, for a field with one writer at a time. */
  putInt64Release(offset: number, value: number): void {
    storeInt64Release(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), value);
  }

  /** Store with release order, for a field with several writers. It is slower than `putInt64Release`, and allocates. */
  putInt64Volatile(offset: number, value: number): void {
    storeInt64Volatile(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), value);
  }

  /** Atomic addition. @returns the previous value. */
  getAndAddInt64(offset: number, delta: number): number {
    this.getInt64Volatile(offset); // throws before anything has changed
    return this.getRoundedAndAddInt64(offset, delta);
  }

  /** @internal */
  getRoundedAndAddInt64(offset: number, delta: number): number {
    return getAndAddInt64(this, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), delta);
  }

  /** Atomic compare and set. `offset` must be a multiple of 8. @returns whether `value` was stored. */
  compareAndSetInt64(offset: number, expected: number, value: number): boolean {
    return compareAndSetInt64(
      this,
      (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8),
      expected,
      value,
    );
  }

  /** Loads all 64 bits. Any alignment. Can tear if another thread writes the field. */
  getBigInt64(offset: number): bigint {
    return this.view.getBigInt64(offset, true);
  }

  /** Stores all 64 bits. Any alignment. Another thread can read a torn value. */
  putBigInt64(offset: number, value: bigint): void {
    this.view.setBigInt64(offset, value, true);
  }

  /** Loads all 64 bits with acquire order. Allocates. `offset` must be a multiple of 8. */
  getBigInt64Volatile(offset: number): bigint {
    return load(this.bigInt64, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8));
  }

  /** Stores all 64 bits with release order. `offset` must be a multiple of 8. */
  putBigInt64Release(offset: number, value: bigint): void {
    store(this.bigInt64, (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8), value);
  }

  /** Like `compareAndSetInt64`, but takes bigints, so all 64 bits are exact. Allocates. */
  compareAndSetBigInt64(offset: number, expected: bigint, value: bigint): boolean {
    return (
      compareExchange(
        this.bigInt64,
        (offset & ~7) === offset ? offset >> 3 : throwUnaligned(offset, 8),
        expected,
        value,
      ) === expected
    );
  }

  /** Loads an int64 as a number. Any alignment. Can tear if another thread writes the field. */
  getInt64Unaligned(offset: number): number {
    const value = this.getRoundedInt64Unaligned(offset);
    return isSafeInteger(value) ? value : toExactNumber(this.getBigInt64(offset), 'getBigInt64');
  }

  /** @internal */
  getRoundedInt64Unaligned(offset: number): number {
    return this.view.getInt32(offset + 4, true) * 4294967296 + this.view.getUint32(offset, true);
  }

  /** Stores an integer as an int64, exact up to 2^53. Any alignment. Another thread can read a torn value. */
  putInt64Unaligned(offset: number, value: number): void {
    const high = Math.floor(value / 4294967296);
    this.view.setInt32(offset + 4, high, true);
    this.view.setUint32(offset, value - high * 4294967296, true);
  }

  /** Copies bytes from another buffer. Ranges in the same memory must not overlap. */
  putBytes(offset: number, source: AtomicBuffer, sourceOffset: number, length: number): void {
    if (
      !(
        offset >= 0 &&
        sourceOffset >= 0 &&
        length >= 0 &&
        offset + length <= this.capacity &&
        sourceOffset + length <= source.capacity
      )
    ) {
      this.boundsCheck(offset, length);
      source.boundsCheck(sourceOffset, length);
    }
    copyBytes(this, offset, source, sourceOffset, length);
  }

  /** Copies bytes from a Uint8Array or Buffer. Ranges in the same memory must not overlap. */
  putUint8Array(offset: number, source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): void {
    this.boundsCheck(offset, length);
    if (!(sourceOffset >= 0 && length >= 0 && sourceOffset + length <= source.length)) {
      throwOutOfRange('copy from', sourceOffset, length, source.length);
    }
    copyArray(this.bytes, offset, source, sourceOffset, length);
  }

  /** Copies bytes to a Uint8Array or Buffer. Ranges in the same memory must not overlap. */
  getBytes(offset: number, target: Uint8Array, targetOffset = 0, length = target.length - targetOffset): void {
    this.boundsCheck(offset, length);
    if (!(targetOffset >= 0 && length >= 0 && targetOffset + length <= target.length)) {
      throwOutOfRange('copy to', targetOffset, length, target.length);
    }
    copyArray(target, targetOffset, this.bytes, offset, length);
  }

  /** Sets `length` bytes to `value`. */
  setMemory(offset: number, length: number, value: number): void {
    this.boundsCheck(offset, length);
    this.bytes.fill(value, offset, offset + length);
  }

  /** Returns a view of the bytes, which is valid as long as the memory is mapped. Allocates: not for hot code. */
  subarray(offset: number, length: number): Uint8Array {
    this.boundsCheck(offset, length);
    return this.bytes.subarray(offset, offset + length);
  }

  /** Reads an ASCII string. */
  getAscii(offset: number, length: number): string {
    this.boundsCheck(offset, length);
    return decodeLatin1(this.bytes, offset, length);
  }

  /** Writes a string as ASCII, with `?` for other characters, as Java Aeron does. @returns the bytes written. */
  putAscii(offset: number, value: string): number {
    this.boundsCheck(offset, value.length);
    writeAscii(this.bytes, offset, value);
    return value.length;
  }

  /** Reads a UTF-8 string. */
  getUtf8(offset: number, length: number): string {
    this.boundsCheck(offset, length);
    return decodeUtf8(this.bytes, offset, length);
  }

  /** @cold Writes a string as UTF-8. @returns the number of bytes written. */
  putUtf8(offset: number, value: string): number {
    const bytes = encodeUtf8(value);
    this.putUint8Array(offset, bytes);
    return bytes.length;
  }

  /** Reads an int32 length, and then an ASCII string of that length, as Agrona does. */
  getStringAscii(offset: number): string {
    return this.getAscii(offset + STRING_HEADER_BYTES, this.getInt32(offset));
  }

  /** Writes a string in the format of `getStringAscii`. @returns the number of bytes written, including the length. */
  putStringAscii(offset: number, value: string): number {
    this.putInt32(offset, this.putAscii(offset + STRING_HEADER_BYTES, value));
    return STRING_HEADER_BYTES + value.length;
  }

  /** Reads an int32 length, and then a UTF-8 string of that many bytes, as Agrona does. */
  getStringUtf8(offset: number): string {
    return this.getUtf8(offset + STRING_HEADER_BYTES, this.getInt32(offset));
  }

  /** Writes a string in the format of `getStringUtf8`. @returns the number of bytes written, including the length. */
  putStringUtf8(offset: number, value: string): number {
    const length = this.putUtf8(offset + STRING_HEADER_BYTES, value);
    this.putInt32(offset, length);
    return STRING_HEADER_BYTES + length;
  }

  /** @cold Lets `checkDuplicatePackage` recognise an instance from another copy of this package. @internal */
  get [Symbol.for('aeron.class')](): string {
    return 'AtomicBuffer';
  }

  /** @cold Makes `console.log` show the first bytes of the buffer instead of all its views. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    const hexBytes = Array.from(this.bytes.subarray(0, MAX_INSPECT_BYTES), (byte) =>
      byte.toString(16).padStart(2, '0'),
    );
    const ellipsis = this.capacity > MAX_INSPECT_BYTES ? ' …' : '';
    return `AtomicBuffer{capacity=${this.capacity} ${hexBytes.join(' ')}${ellipsis}}`;
  }
}

// Throws for an unaligned offset. Each method inlines the alignment check, because a function call is slow until V8 has
// optimised the caller. The check also rejects fractions and offsets beyond 31 bits, which `>>` could otherwise turn
// into a valid index.
function throwUnaligned(offset: number, alignment: number): never {
  throw new RangeError(`offset is not aligned: offset=${offset} alignment=${alignment}`);
}

function throwOutOfRange(operation: string, offset: number, length: number, capacity: number): never {
  throw new RangeError(`${operation} out of range: offset=${offset} length=${length} capacity=${capacity}`);
}
