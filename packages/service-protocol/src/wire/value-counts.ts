// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the values in an input, to bound its validation cost. The input's length in bytes is a poor measure: one byte
 * can encode an object, for which a schema reports every missing field. Counting stops at the limit, so rejection is
 * cheap.
 */
import { skipPackedValues } from '@aeron/base/internal';
import { decode } from './encoding.ts';
import { indexCapacityAfter } from './frozen-copier.ts';

/** The maximum nesting depth to decode: more than any stored value has, and far less than the stack allows. */
export const MAX_DECODED_DEPTH = 80;
/** The maximum values and property names decoded at once. A stored value has fewer than half this many. */
const MAX_DECODED_COUNT = 131_072;
/** This many array slots count as one value. V8 reserves slots for integer keys: `{ "1000": 0 }` takes 12 KB. */
export const SLOTS_PER_VALUE = 16;
const [FIXED_MAP, FIXED_ARRAY, FIXED_STRING, ARRAY_16, MAP_16] = [0x80, 0x90, 0xa0, 0xdc, 0xde];
const [LETTER_A, LETTER_Z] = [0x41, 0x7a];

/**
 * Counts a value, and all values in its arrays and objects.
 *
 * @param weightPerByte the weight of each byte in a byte array, and of each character in a string or property name.
 * @returns a number above `maxCount` if there are more values than that, or if arrays and objects are nested deeper
 *   than `maxDepth`.
 */
export function valueCountOf(value: unknown, maxCount: number, maxDepth: number, weightPerByte = 0): number {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? 1 + weightPerByte * value.length : 1;
  }
  if (ArrayBuffer.isView(value)) {
    return 1 + weightPerByte * value.byteLength;
  }
  const items: unknown[] = Array.isArray(value) ? value : Object.values(value);
  let count = maxDepth === 0 ? Number.POSITIVE_INFINITY : 1;
  if (weightPerByte > 0 && items !== value) {
    for (const name in value) {
      count += weightPerByte * name.length;
    }
  }
  for (let i = 0; i < items.length && count <= maxCount; i++) {
    count += valueCountOf(items[i], maxCount - count, maxDepth - 1, weightPerByte);
  }
  return count;
}

/**
 * Estimates how many array slots V8 reserves for a copy of an object with these property names. A copy adds the integer
 * names in ascending order, so it can need many slots even if the decoded original needs none.
 */
export function slotCountOf(names: readonly (string | number)[]): number {
  const indexes = names.map(Number).filter((index) => index >= 0);
  return indexes.sort((a, b) => a - b).reduce((capacity, index) => indexCapacityAfter(capacity, String(index)), 0);
}

/** Whether MessagePack data has too many values, or is nested too deeply, to be decoded. It may be malformed. */
export function hasTooManyValues(bytes: Uint8Array, maxCount = MAX_DECODED_COUNT): boolean {
  let position = 0;
  let count = 1;
  /** Skips one value, and returns whether it was an array or a map. */
  const skipValue = (depth: number): boolean => {
    const marker = bytes[position] ?? 0;
    const isFixed = marker >= FIXED_MAP && marker < FIXED_STRING;
    if (!isFixed && marker >> 2 !== ARRAY_16 >> 2) {
      position = skipPackedValues(bytes, position, bytes.length, 1);
      return false;
    }
    let size = isFixed ? marker & 0x0f : 0;
    for (const end = ++position + (isFixed ? 0 : 2 << (marker & 1)); position < end; position++) {
      size = 256 * size + (bytes[position] ?? 0);
    }
    const isMap = marker < FIXED_ARRAY || marker >= MAP_16;
    count += depth === MAX_DECODED_DEPTH ? Number.POSITIVE_INFINITY : isMap ? 2 * size : size;
    skipItems(size, isMap, depth + 1);
    return true;
  };
  const skipItems = (size: number, isMap: boolean, depth: number): void => {
    const names: (string | number)[] = [];
    for (let i = 0; i < size && count <= maxCount && position < bytes.length; i++) {
      const start = position;
      if (isMap && !skipValue(depth) && !isAlphaKey(bytes, start)) {
        const name = decode(bytes.subarray(start, position));
        if (typeof name === 'string' || typeof name === 'number') {
          names.push(name);
        } else {
          position = bytes.length; // decoding fails at this invalid key, so stop counting
        }
      }
      skipValue(depth);
    }
    count += names.length === 0 ? 0 : slotCountOf(names) / SLOTS_PER_VALUE;
  };
  skipValue(0);
  return count > maxCount;
}

/** Whether the value at `position` is a short string that starts with a letter, and so cannot be an integer key. */
function isAlphaKey(bytes: Uint8Array, position: number): boolean {
  const first = bytes[position + 1] ?? 0;
  return (bytes[position] ?? 0) >> 5 === FIXED_STRING >> 5 && first >= LETTER_A && first <= LETTER_Z;
}
