// SPDX-License-Identifier: Apache-2.0
/**
 * Converts MessagePack to JSON text in short steps. A large value is never decoded in one step: that can block the
 * thread for a second, and use fifty times the value's length in heap.
 */
import { skipPackedValues } from '@aeron/base/internal';
import { decode } from '@aeron/service-protocol/internal';
import { checkNestingDepth, isTag, toJson } from './json.ts';

/** One step decodes about this many bytes. A longer string is still decoded in a single step. */
const STEP_LENGTH = 1024;
/** Field strings are joined in groups of this size, because each separate string has a large memory overhead. */
const JOIN_GROUP_SIZE = 64;
const [FIXED_MAP, FIXED_ARRAY, ARRAY_16, MAP_16] = [0x80, 0x90, 0xdc, 0xde];
const [STRING_16, STRING_32] = [0xda, 0xdb];
const NIL = 0xc0;
const MALFORMED_REASON = 'the stored value is not valid MessagePack';

/** The approximate maximum ratio of JSON length to record length, for large records. */
export const MAX_JSON_EXPANSION_RATIO = 8;

/** Work that can be interrupted at each `yield`. */
export type Steps<Result> = Generator<void, Result, void>;

/** @throws if the value is malformed, or `toJson` rejects it. */
export function* packedToJson(bytes: Uint8Array, depth = 0): Steps<string> {
  const marker = bytes[0] ?? NIL;
  const isArray = (marker & 0xf0) === FIXED_ARRAY || (marker & 0xfe) === ARRAY_16;
  const isMap = (marker & 0xf0) === FIXED_MAP || (marker & 0xfe) === MAP_16;
  if (bytes.length <= STEP_LENGTH || !(isArray || isMap)) {
    return JSON.stringify(toJson(decodeOrThrow(bytes), depth));
  }
  checkNestingDepth(depth);
  if (depth === 0 && endOf(bytes, 0) !== bytes.length) {
    throw new Error(MALFORMED_REASON);
  }
  yield;
  const items = bytes.subarray(marker < ARRAY_16 ? 1 : marker % 2 === 0 ? 3 : 5);
  return yield* isArray ? arrayToJson(items, depth) : mapToJson(items, depth);
}

function* arrayToJson(items: Uint8Array, depth: number): Steps<string> {
  const parts: string[] = [];
  for (let start = 0, end = 0; start < items.length; start = end) {
    const window = items.subarray(0, start + STEP_LENGTH);
    let count = 0;
    for (let next = endOf(window, end); next <= window.length; next = endOf(window, end)) {
      end = next;
      count++;
    }
    if (count === 0) {
      end = endOf(items, start);
      parts.push(yield* packedToJson(items.subarray(start, end), depth + 1));
    } else {
      const part = Buffer.concat([Uint8Array.of(ARRAY_16, count >> 8, count), items.subarray(start, end)]);
      parts.push(JSON.stringify(toJson(decodeOrThrow(part), depth)).slice(1, -1));
    }
    yield;
  }
  return `[${parts.join()}]`;
}

function* mapToJson(items: Uint8Array, depth: number): Steps<string> {
  const parts: string[] = [];
  const fields: string[] = [];
  /** The key of the fields seen so far, if they all have the same key; otherwise the empty string. */
  let commonKey: string | undefined;
  for (let start = 0, end = 0; start < items.length; start = end) {
    const keyEnd = endOf(items, start);
    const name = decodeMapKey(items.subarray(start, keyEnd));
    end = endOf(items, keyEnd);
    commonKey = (commonKey ?? name) === name ? name : '';
    if (fields.length === JOIN_GROUP_SIZE) {
      parts.push(fields.splice(0).join());
    }
    fields.push(`${JSON.stringify(name)}:${yield* packedToJson(items.subarray(keyEnd, end), depth + 1)}`);
    yield;
  }
  return isTag(commonKey ?? '') ? `{"$${fields.at(-1)?.slice(1)}}` : `{${[...parts, ...fields].join()}}`;
}

/** Decodes a map key. Accepts the same keys as `decode`, but rejects a long non-string key without reading it. */
function decodeMapKey(key: Uint8Array): string {
  const isLongString = key[0] === STRING_16 || key[0] === STRING_32;
  const name = key.length <= STEP_LENGTH || isLongString ? decode(key) : undefined;
  if ((typeof name !== 'string' && typeof name !== 'number') || name === '__proto__') {
    throw new Error(MALFORMED_REASON);
  }
  return String(name);
}

function endOf(bytes: Uint8Array, start: number): number {
  return skipPackedValues(bytes, start, bytes.length, 1);
}

function decodeOrThrow(bytes: Uint8Array): unknown {
  const value = decode(bytes);
  if (value === undefined) {
    throw new Error(MALFORMED_REASON);
  }
  return value;
}
