// SPDX-License-Identifier: Apache-2.0
/**
 * The hashes that the members of a cluster store, or compare with each other. They detect accidental errors, and are no
 * defence against an attacker.
 *
 * The output of these functions must never change. Otherwise members with different builds would disagree, and a member
 * would reject its own log. The test beside this file has test vectors for each function.
 */

const MULTIPLIER = 0x9e3779b1;
const INCREMENT = 0x7f4a7c15;
const FNV_PRIME = 0x01000193;
const TWO_POW_32 = 2 ** 32;

/** The usual start value of `fnv1a`. */
export const FNV_OFFSET_BASIS = 0x811c9dc5;

/** Continues the 32-bit FNV-1a hash with the bytes from `start` to `end`. */
export function fnv1a(hash: number, bytes: Uint8Array, start = 0, end = bytes.length): number {
  let result = hash;
  for (let i = start; i < end; i++) {
    result = Math.imul(result ^ (bytes[i] as number), FNV_PRIME);
  }
  return result;
}

// Typed services and topics use the following hashes for results, schema hashes, fingerprints and the keys of messages.

/** Adds a 32-bit word to a hash. */
export function mixHashWord(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, MULTIPLIER);
  return ((mixed ^ (mixed >>> 15)) + INCREMENT) | 0;
}

/** Adds the length of a string and its UTF-16 code units to a hash. */
export function mixHashString(hash: number, text: string): number {
  let result = hash;
  for (let i = -1; i < text.length; i++) {
    // This is `mixHashWord`, without a call for each character.
    const mixed = Math.imul(result ^ (i < 0 ? text.length : text.charCodeAt(i)), MULTIPLIER);
    result = ((mixed ^ (mixed >>> 15)) + INCREMENT) | 0;
  }
  return result;
}

/** Hashes the bytes from `start` to `end`. The result is between 1 and 2^52. */
export function hashOfKey(bytes: Uint8Array, start: number, end: number): number {
  let low = 1;
  let high = 2;
  for (let i = start; i < end; i++) {
    low = mixHashWord(low, bytes[i] as number);
    high = mixHashWord(high, low);
  }
  return 1 + (high >>> 12) * TWO_POW_32 + (low >>> 0);
}

// The divergence check uses the following hashes for the log entries and outputs of all services.

/** Adds a 32-bit word to a digest. The step is reversible, so different digests still differ after the same word. */
export function digestWord(hash: number, word: number): number {
  const product = Math.imul((hash ^ word) + 1, MULTIPLIER);
  return product ^ (product >>> 15);
}

export function digestLong(hash: number, value: number | bigint): number {
  if (typeof value === 'bigint') {
    return digestWord(digestWord(hash, Number(BigInt.asIntN(32, value))), Number(value >> 32n));
  }
  // Equivalent to calling `digestWord` on the low 32 bits and then the high 32 bits, but inlined.
  const low = Math.imul((hash ^ value) + 1, MULTIPLIER);
  const high = Math.imul((low ^ (low >>> 15) ^ Math.floor(value / TWO_POW_32)) + 1, MULTIPLIER);
  return high ^ (high >>> 15);
}

/** The largest range that `digestBytes` takes. Larger ranges are hashed by native code instead. */
export const MAX_DIGEST_BYTES = 255;

/** Adds a byte range to a digest: first its length, then its little-endian words, then the remaining bytes. */
export function digestView(hash: number, view: DataView, offset: number, length: number): number {
  const end = (offset + length) | 0;
  let result = digestWord(hash, length);
  let position = offset | 0;
  for (const wordsEnd = end - (length & 3); position < wordsEnd; position += 4) {
    result = digestWord(result, view.getInt32(position, true));
  }
  for (; position < end; position++) {
    result = digestWord(result, view.getUint8(position));
  }
  return result;
}

/** Scratch memory for `digestBytes`. Copying a range here is cheaper than creating a DataView or assembling words. */
const scratchBytes = new Uint8Array(MAX_DIGEST_BYTES);
const scratchView = new DataView(scratchBytes.buffer);

/** Like `digestView`, for a range of at most `MAX_DIGEST_BYTES` in an array. */
export function digestBytes(hash: number, bytes: Uint8Array, offset: number, length: number): number {
  scratchBytes.set(length === bytes.length ? bytes : bytes.subarray(offset, offset + length));
  return digestView(hash, scratchView, 0, length);
}
