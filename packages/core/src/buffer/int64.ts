// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between 64-bit fields of shared memory and JavaScript values. Only this module does this (ADR 0001).
 *
 * Positions, ids and times are numbers, exact up to 2^53. They are read with one aligned 8-byte access, through a
 * Float64Array, so that they can't tear. The bits are then split into two words without any arithmetic on the double.
 * Small negative values and the largest int64 have the bit pattern of a NaN, which a double may not preserve. So the
 * largest int64 and all negative values are read as BigInts. That is slower, but rare.
 *
 * A value below 2^52 has the bit pattern of a denormal double. A native library that was built with `-ffast-math` makes
 * the CPU treat those as zero, and V8 may then copy them as 0. So a double that appears to be 0 is never trusted.
 *
 * `loadInt64Volatile` acquires and `storeInt64Release` releases on every CPU, because both include an ordered access to
 * the low word.
 *
 * @hot
 */

import { IS_STRONGLY_ORDERED, storeInt32Release } from './memory-order.ts';

// Cached in constants, because looking up a global takes microseconds in the VM contexts in which tests run.
const { add, compareExchange, load, store } = Atomics;
const { floor } = Math;

const TWO_POW_32 = 4294967296;
const MAX_EXACT = Number.MAX_SAFE_INTEGER;
const NAN_EXPONENT_MASK = 0x7ff00000;

const scratchFloat = new Float64Array(1);
const scratchWords = new Int32Array(scratchFloat.buffer);

/** Several typed arrays over the same memory. The address of that memory must be a multiple of 8. */
export interface Int64Views {
  readonly float64: Float64Array;
  readonly int32: Int32Array;
  readonly bigInt64: BigInt64Array;
}

function isZero({ int32 }: Int64Views, index: number): boolean {
  return ((int32[index << 1] as number) | (int32[(index << 1) + 1] as number)) === 0;
}

/**
 * Plain load. Does not tear.
 *
 * @param index in units of 8 bytes.
 * @returns the value, rounded beyond ±2^53.
 */
export function loadInt64(views: Int64Views, index: number): number {
  // An index out of range gives undefined, which is stored as NaN. The check below detects that.
  scratchFloat[0] = views.float64[index] as number;
  const high = scratchWords[1] as number;
  if (high >>> 0 >= NAN_EXPONENT_MASK || ((high | (scratchWords[0] as number)) === 0 && !isZero(views, index))) {
    return Number(load(views.bigInt64, index));
  }
  return high * TWO_POW_32 + ((scratchWords[0] as number) >>> 0);
}

/**
 * Like `loadInt64`, but stores the result in `target[0]`. This avoids an allocation: V8 allocates a heap number for a
 * large return value, unless the call is inlined.
 */
export function loadInt64Into(views: Int64Views, index: number, target: Float64Array): void {
  scratchFloat[0] = views.float64[index] as number;
  const high = scratchWords[1] as number;
  if (high >>> 0 >= NAN_EXPONENT_MASK || ((high | (scratchWords[0] as number)) === 0 && !isZero(views, index))) {
    target[0] = Number(load(views.bigInt64, index));
  } else {
    target[0] = high * TWO_POW_32 + ((scratchWords[0] as number) >>> 0);
  }
}

/**
 * Load with acquire order.
 *
 * The value comes from one 8-byte load, and then its low word is loaded again atomically. If the two low words differ,
 * the field has changed, and is read again. If they are equal, the atomic load has seen the store that wrote the value.
 * Everything that the writer stored earlier is then visible after this call. (The atomic load may instead have seen a
 * later store, but only if the field has changed by a multiple of 2^32 in between.)
 */
export function loadInt64Volatile(views: Int64Views, index: number): number {
  const lowIndex = index << 1;
  for (;;) {
    scratchFloat[0] = views.float64[index] as number;
    const high = scratchWords[1] as number;
    if (high >>> 0 >= NAN_EXPONENT_MASK || ((high | (scratchWords[0] as number)) === 0 && !isZero(views, index))) {
      return Number(load(views.bigInt64, index));
    }
    const low = scratchWords[0] as number;
    if ((IS_STRONGLY_ORDERED ? views.int32[lowIndex] : load(views.int32, lowIndex)) === low) {
      return high * TWO_POW_32 + (low >>> 0);
    }
  }
}

/** Plain store. Does not tear. */
export function storeInt64(views: Int64Views, index: number, value: number): void {
  // The negated condition also catches NaN and an index out of range, which a typed array would silently ignore. The
  // BigInt store throws in both cases.
  if (!(value >= 0 && value <= MAX_EXACT && index >= 0 && index < views.float64.length)) {
    store(views.bigInt64, index, toBigInt(value));
    return;
  }
  const high = (value / TWO_POW_32) | 0;
  scratchWords[1] = high;
  scratchWords[0] = (value - high * TWO_POW_32) | 0;
  const bits = scratchFloat[0] as number;
  if (bits === 0 && value >= 1) {
    store(views.bigInt64, index, toBigInt(floor(value)));
  } else {
    views.float64[index] = bits;
  }
}

/**
 * Store with release order, for a field that has one writer at a time.
 *
 * If the high word does not change, a release store of the low word changes the whole value without tearing. For a
 * position, the high word changes only once per 4 GiB. In that case, the value is written with one 64-bit atomic store.
 */
export function storeInt64Release(views: Int64Views, index: number, value: number): void {
  const high = (value / TWO_POW_32) | 0;
  if (value >= 0 && value <= MAX_EXACT && views.int32[(index << 1) + 1] === high) {
    storeInt32Release(views.int32, index << 1, (value - high * TWO_POW_32) | 0);
    return;
  }
  store(views.bigInt64, index, toBigInt(value));
}

/**
 * Holds a position or a count, so that the value can be passed to and from functions without allocation. V8 allocates a
 * heap number for an argument or a result above 2^31, unless the call is inlined. In contrast, V8 updates a field in
 * place if that field has only ever held numbers.
 */
export class Int64Cell {
  /** The number, exact up to 2^53. */
  value = 0;
}

/** Like `loadInt64Volatile`, but stores the result in `cell`. */
export function loadInt64VolatileCell(views: Int64Views, index: number, cell: Int64Cell): void {
  scratchFloat[0] = views.float64[index] as number;
  const low = scratchWords[0] as number;
  const high = scratchWords[1] as number;
  if (
    high >= 0 &&
    high < NAN_EXPONENT_MASK &&
    ((high | low) !== 0 || isZero(views, index)) &&
    (IS_STRONGLY_ORDERED ? views.int32[index << 1] : load(views.int32, index << 1)) === low
  ) {
    cell.value = high * TWO_POW_32 + (low >>> 0);
  } else {
    cell.value = loadInt64Volatile(views, index);
  }
}

/** Like `storeInt64Release`, but takes the value from a cell. */
export function storeInt64ReleaseCell(views: Int64Views, index: number, { value }: Int64Cell): void {
  if (value >= 0 && value <= MAX_EXACT && views.int32[(index << 1) + 1] === ((value / TWO_POW_32) | 0)) {
    storeInt32Release(views.int32, index << 1, value | 0);
  } else {
    storeInt64Release(views, index, value);
  }
}

/** Store with release order, for a field with several writers: always one 64-bit store. */
export function storeInt64Volatile(views: Int64Views, index: number, value: number): void {
  store(views.bigInt64, index, toBigInt(value));
}

/**
 * Atomic addition.
 *
 * If the addition does not carry into the high word, a compare-and-exchange of the low word is enough. The exchange
 * succeeds only if the low word has not changed, and the high word does not matter. Otherwise, and for negative values
 * and values beyond 2^53, one 64-bit addition is used.
 *
 * @returns the previous value.
 */
export function getAndAddInt64(views: Int64Views, index: number, delta: number): number {
  for (;;) {
    const before = loadInt64(views, index);
    const high = floor(before / TWO_POW_32);
    const low = before - high * TWO_POW_32;
    const sum = low + delta;
    if (!(before >= 0 && before <= MAX_EXACT && sum >= 0 && sum < TWO_POW_32)) {
      return Number(add(views.bigInt64, index, toBigInt(delta)));
    }
    if (compareExchange(views.int32, index << 1, low | 0, sum | 0) === (low | 0)) {
      return before;
    }
  }
}

/** Atomic compare and set. @returns whether `value` was stored. */
export function compareAndSetInt64(views: Int64Views, index: number, expected: number, value: number): boolean {
  const before = toBigInt(expected);
  return compareExchange(views.bigInt64, index, before, toBigInt(value)) === before;
}

/** The largest int64, rounded up to the nearest JavaScript number. Writing this number stores the largest int64. */
export const INT64_MAX_AS_NUMBER = 2 ** 63;

const INT64_MAX = 0x7fffffffffffffffn;

/** @cold */
function toBigInt(value: number): bigint {
  return value >= INT64_MAX_AS_NUMBER ? INT64_MAX : BigInt(value);
}
