// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the start and the name of each call in a batch, without decoding the MessagePack messages of typed services.
 * The leader needs them for admission control. The format is defined in `envelope.ts` of `@aeron/service-protocol`, and
 * the consensus module knows nothing else about it. The bytes come from clients, so they are untrusted.
 */
import { fnv1a } from './replicated-hashes.ts';

/** The type codes of a command and a query. `envelope.ts` defines the same numbers, and a test compares them. */
const COMMAND_TYPE = 1;
const QUERY_TYPE = 2;
/** The maximum number of calls in a batch. A larger batch is invalid. */
const MAX_CALLS_PER_BATCH = 1000;
/** The maximum number of bytes that `putBatchHeader` writes. */
export const MAX_LIST_HEADER_LENGTH = 3;
/** The result of `callKind` for a message whose call name can't be read. */
const UNNAMED_CALL_KIND = -1;
/** The number of fields between the type field and the name field, in a command and in a query. */
const COMMAND_FIELDS_BEFORE_NAME = 5;
const QUERY_FIELDS_BEFORE_NAME = 1;
/** Messages up to this length are appended to the log without schema validation. A valid batch is never longer. */
const MAX_UNVALIDATED_LENGTH = 8192;
/** The names of built-in calls start with these bytes, and no service may use such a name. */
const BUILT_IN_PREFIX = Array.from('aeron.', (letter) => letter.charCodeAt(0));

/** For each MessagePack marker from 0xc0 to 0xdf, the fixed number of bytes that follow the marker. */
const FIXED_BYTES_BY_MARKER = [
  0, 0, 0, 0, 1, 2, 4, 2, 3, 5, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 1, 2, 4, 2, 4, 2, 4,
];
/** For each marker from 0xc0 to 0xdf, the size in bytes of the length or count field that follows it. */
const SIZE_FIELD_BYTES_BY_MARKER = [
  0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4,
];

/**
 * Skips MessagePack values without decoding them.
 *
 * @returns the offset just after `count` values. It is greater than `end` if the values are truncated.
 */
export function skipPackedValues(bytes: Uint8Array, offset: number, end: number, count: number): number {
  let position = offset;
  let remainingValueCount = count;
  for (; remainingValueCount > 0 && position < end; remainingValueCount--) {
    const marker = bytes[position++] as number;
    if (marker >= 0xc0 && marker < 0xe0) {
      let size = 0;
      for (let i = 0; i < (SIZE_FIELD_BYTES_BY_MARKER[marker - 0xc0] as number); i++) {
        size = 256 * size + (bytes[position + i] ?? 0);
      }
      position += (FIXED_BYTES_BY_MARKER[marker - 0xc0] as number) + (marker < 0xdc ? size : 0);
      remainingValueCount += marker < 0xdc ? 0 : marker < 0xde ? size : 2 * size;
    } else if (marker >= 0xa0 && marker < 0xc0) {
      position += marker & 0x1f;
    } else if (marker >= 0x80 && marker < 0xa0) {
      remainingValueCount += (marker < 0x90 ? 2 : 1) * (marker & 0x0f);
    }
  }
  return remainingValueCount === 0 ? position : end + 1;
}

/** @returns the length of the array header that starts with this marker; 0 if the marker does not start an array. */
function arrayHeaderLength(marker = 0): number {
  return marker >= 0x90 && marker < 0xa0 ? 1 : marker === 0xdc ? 3 : marker === 0xdd ? 5 : 0;
}

/** @returns the number of calls in a batch; 0 for any other message. */
export function batchCallCount(bytes: Uint8Array, offset: number, end: number): number {
  const length = arrayHeaderLength(bytes[offset]);
  if (length === 0 || offset + length >= end || arrayHeaderLength(bytes[offset + length]) === 0) {
    return 0;
  }
  let count = length === 1 ? (bytes[offset] as number) & 0x0f : 0;
  for (let i = 1; i < length; i++) {
    count = 256 * count + (bytes[offset + i] as number);
  }
  return count <= MAX_CALLS_PER_BATCH ? count : 0;
}

/** @returns the number of bytes before the first call of the batch at this offset. */
export function batchHeaderLength(bytes: Uint8Array, offset: number): number {
  return arrayHeaderLength(bytes[offset]);
}

/** @returns the offset after the call that starts at `offset`; `end` if the call is malformed. */
export function callEnd(bytes: Uint8Array, offset: number, end: number): number {
  return Math.min(skipPackedValues(bytes, offset, end, 1), end);
}

/**
 * Writes the header of a batch of `count` calls. It uses the shortest encoding, so that splitting a batch never
 * produces a longer batch.
 * @returns the length of the header.
 */
export function putBatchHeader(bytes: Uint8Array, count: number): number {
  if (count < 16) {
    bytes[0] = 0x90 + count;
    return 1;
  }
  bytes[0] = 0xdc;
  bytes[1] = count >> 8;
  bytes[2] = count;
  return MAX_LIST_HEADER_LENGTH;
}

/**
 * Returns the kind of the call at this offset: a hash of the call's name. A service reports the cost of its calls under
 * these hashes.
 *
 * @returns the kind; undefined if the call runs no handler, such as a read of events.
 */
export function callKind(bytes: Uint8Array, offset: number, end: number): number | undefined {
  const typeOffset = offset + arrayHeaderLength(bytes[offset]);
  const type = bytes[typeOffset] as number;
  if (typeOffset === offset || typeOffset >= end || type >= 0x80) {
    return UNNAMED_CALL_KIND;
  }
  if (type !== COMMAND_TYPE && type !== QUERY_TYPE) {
    return undefined;
  }
  const position = nameOffsetOf(bytes, typeOffset, end);
  const headerLength = stringHeaderLength(bytes[position]);
  const nameEnd = skipPackedValues(bytes, position, end, 1);
  return headerLength === 0 || nameEnd > end
    ? UNNAMED_CALL_KIND
    : hashCallName(bytes, position + headerLength, nameEnd);
}

/**
 * Whether the leader must validate a message before appending it to the log. Without that, a large invalid input would
 * make all members run the service's schema check. Two large messages are exempt if they have the usual encoding: a
 * single query, which only one member runs, and a single built-in command, which has no service schema.
 */
export function needsSchemaValidation(bytes: Uint8Array, offset: number, end: number): boolean {
  if (end - offset <= MAX_UNVALIDATED_LENGTH) {
    return false;
  }
  const callOffset = offset + (batchCallCount(bytes, offset, end) === 1 ? batchHeaderLength(bytes, offset) : 0);
  const typeOffset = callOffset + arrayHeaderLength(bytes[callOffset]);
  if (bytes[typeOffset] !== COMMAND_TYPE) {
    return bytes[typeOffset] !== QUERY_TYPE;
  }
  const position = nameOffsetOf(bytes, typeOffset, end);
  const nameStart = position + stringHeaderLength(bytes[position]);
  const nameEnd = Math.min(skipPackedValues(bytes, position, end, 1), end);
  const isBuiltIn =
    nameStart > position &&
    nameStart + BUILT_IN_PREFIX.length <= nameEnd &&
    BUILT_IN_PREFIX.every((byte, index) => bytes[nameStart + index] === byte);
  return !isBuiltIn;
}

/** Returns the offset of a call's name. @param typeOffset the offset of the type field of the command or query. */
function nameOffsetOf(bytes: Uint8Array, typeOffset: number, end: number): number {
  const fieldCount = bytes[typeOffset] === COMMAND_TYPE ? COMMAND_FIELDS_BEFORE_NAME : QUERY_FIELDS_BEFORE_NAME;
  const position = skipPackedValues(bytes, typeOffset + 1, end, fieldCount);
  return position + arrayHeaderLength(bytes[position]); // The name may be in an array, together with a traceparent.
}

/** @returns the length of the string header that starts with this marker; 0 if the marker does not start a string. */
function stringHeaderLength(marker = 0): number {
  return marker >= 0xd9 && marker <= 0xdb ? 1 + 2 ** (marker - 0xd9) : marker >> 5 === 0b101 ? 1 : 0;
}

/** Returns a positive hash of a call's UTF-8 name. This hash is the call's kind; see `callKind`. */
export function hashCallName(bytes: Uint8Array, offset = 0, end = bytes.length): number {
  return (fnv1a(0, bytes, offset, end) >>> 2) + 1;
}
