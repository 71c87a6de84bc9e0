// SPDX-License-Identifier: Apache-2.0
/** The hash of the divergence check. Members of all versions must use the same functions. */

const MULTIPLIER = 0x9e3779b1;
const TWO_POW_32 = 2 ** 32;
/** From this length on, a DataView saves more than it costs to create. */
const VIEW_LENGTH = 256;

/** A bijection of `hash`, so two hashes that differ never meet again on equal input. */
export function mix(hash: number, word: number): number {
  const product = Math.imul((hash ^ word) + 1, MULTIPLIER);
  return product ^ (product >>> 15);
}

export function mix64(hash: number, value: number | bigint): number {
  if (typeof value === 'bigint') {
    return mix(mix(hash, Number(BigInt.asIntN(32, value))), Number(value >> 32n));
  }
  // `mix` twice, without the calls.
  const low = Math.imul((hash ^ value) + 1, MULTIPLIER);
  const high = Math.imul((low ^ (low >>> 15) ^ Math.floor(value / TWO_POW_32)) + 1, MULTIPLIER);
  return high ^ (high >>> 15);
}

export function mixBytes(hash: number, bytes: Uint8Array, offset: number, length: number): number {
  const end = offset + length;
  let result = mix(hash, length);
  let i = offset;
  if (length >= VIEW_LENGTH) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, end);
    // Two chains, which the processor computes side by side.
    let second = 0;
    for (; i + 8 <= end; i += 8) {
      result = mix(result, view.getInt32(i, true));
      second = mix(second, view.getInt32(i + 4, true));
    }
    result = mix(mix(result, 0), second);
  }
  for (; i + 4 <= end; i += 4) {
    const word =
      (bytes[i] as number) |
      ((bytes[i + 1] as number) << 8) |
      ((bytes[i + 2] as number) << 16) |
      ((bytes[i + 3] as number) << 24);
    const product = Math.imul((result ^ word) + 1, MULTIPLIER); // `mix`, without a call for each word
    result = product ^ (product >>> 15);
  }
  for (; i < end; i++) {
    result = mix(result, bytes[i] as number);
  }
  return result;
}
