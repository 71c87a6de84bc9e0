// SPDX-License-Identifier: Apache-2.0
/**
 * The binary format of topic messages. Producers encode records, members store them unchanged, and consumers decode
 * them. All numbers are little-endian.
 *
 * ```text
 * record:  u32 length of wait and value, + 2^31 for MessagePack, + 2^30 for a delay, + 2^29 for a time |
 *          u16 length of the headers | u8 length of the key | u8 length of the id | key | id | headers | wait | value
 * wait:    u48 delay in ms, or u48 time in ms since 1970, or nothing
 * header:  u8 length of the name | u16 length of the value | name | value
 * ```
 */
import { type Bytes, hashOfKey } from '@aeron/base/internal';
import { allocateBytes } from './byte-pool.ts';
import { BYTES, bufferOf } from './bytes.ts';

const PREFIX_LENGTH = 8;
/** The maximum record length. It leaves space for a dead letter's extra headers within the largest response. */
export const MAX_RECORD_LENGTH = 480 * 1024;
export const MAX_KEY_LENGTH = 255;
export const MAX_HEADERS_LENGTH = 16 * 1024;
/** Only the cluster may set headers whose names have this prefix. */
export const RESERVED_HEADER_PREFIX = 'aeron-';
/**
 * The header with a hash of what the caller passed, before its schema changed it. Only a message that has it may wait
 * outside its topic, because clients before 0.5.0 expect an offset. It is not reserved, so older members accept it.
 */
export const INPUT_HEADER = 'aeron.input';
export const NO_KEY = 0;
export const NO_HEADERS: MessageHeaders = Object.freeze({});

const MESSAGEPACK_FLAG = 2 ** 31;
/** The flags for a delay and for a scheduled time. They are bits in the highest byte of a record's first field. */
const HAS_DELAY = 0x40;
const HAS_SCHEDULED_TIME = 0x20;
/** Only members set both, for a message that has waited. Its wait field is its due time, and it delays no reader. */
const HAS_WAIT = HAS_DELAY | HAS_SCHEDULED_TIME;
const WAIT_LENGTH = 6;
const HEADER_PREFIX_LENGTH = 3;

/** The headers of a message: strings by name. */
export type MessageHeaders = Readonly<Record<string, string>>;

export interface RecordFields {
  readonly key: string | undefined;
  readonly id: string | undefined;
  readonly headers: MessageHeaders;
  readonly value: Uint8Array;
  /** Whether the value is MessagePack. */
  readonly isPacked: boolean;
  /** Readers get the message `delayMs` after it was stored, or at the time `atMs`. A record never has both. */
  readonly delayMs?: number | undefined;
  readonly atMs?: number | undefined;
}

export interface DecodedRecord extends RecordFields {
  readonly value: Bytes;
  readonly wasDueMs?: number | undefined;
}

export function headersLengthOf(headers: MessageHeaders): number {
  let length = 0;
  for (const name in headers) {
    length += HEADER_PREFIX_LENGTH + BYTES.byteLength(name) + BYTES.byteLength(headers[name] as string);
  }
  return length;
}

export function recordLengthOf({ key, id, headers, value, delayMs, atMs }: RecordFields): number {
  const waitLength = (delayMs ?? atMs) === undefined ? 0 : WAIT_LENGTH;
  const textLength = (key === undefined ? 0 : BYTES.byteLength(key)) + (id === undefined ? 0 : BYTES.byteLength(id));
  return PREFIX_LENGTH + textLength + headersLengthOf(headers) + waitLength + value.length;
}

/** Writes a record and returns its end position. The caller must have checked the field lengths and the capacity. */
function writeRecord(target: Bytes, start: number, parts: RecordFields): number {
  const { key, id, headers, value, isPacked, delayMs, atMs } = parts;
  const wait = delayMs ?? atMs;
  const keyLength = key === undefined ? 0 : target.write(key, start + PREFIX_LENGTH);
  const idLength = id === undefined ? 0 : target.write(id, start + PREFIX_LENGTH + keyLength);
  const headersStart = start + PREFIX_LENGTH + keyLength + idLength;
  let position = headersStart;
  for (const name in headers) {
    const nameLength = target.write(name, position + HEADER_PREFIX_LENGTH);
    const textLength = target.write(headers[name] as string, position + HEADER_PREFIX_LENGTH + nameLength);
    target[position] = nameLength;
    target.writeUInt16LE(textLength, position + 1);
    position += HEADER_PREFIX_LENGTH + nameLength + textLength;
  }
  const waitField =
    wait === undefined ? 0 : WAIT_LENGTH + (delayMs === undefined ? HAS_SCHEDULED_TIME : HAS_DELAY) * 2 ** 24;
  target.writeUInt32LE(value.length + waitField + (isPacked ? MESSAGEPACK_FLAG : 0), start);
  target.writeUInt16LE(position - headersStart, start + 4);
  target[start + 6] = keyLength;
  target[start + 7] = idLength;
  position = wait === undefined ? position : target.writeUIntLE(wait, position, WAIT_LENGTH);
  target.set(value, position);
  return position + value.length;
}

/** Encodes a record into a pooled buffer, which may later be passed to `recycleBytes`. */
export function encodeRecord(parts: RecordFields): Bytes {
  const record = allocateBytes(recordLengthOf(parts));
  writeRecord(record, 0, parts);
  return record;
}

const uint16At = (bytes: Uint8Array, at: number): number => (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
const idStartOf = (records: Uint8Array, start: number): number =>
  start + PREFIX_LENGTH + (records[start + 6] as number);
const headersStartOf = (records: Uint8Array, start: number): number =>
  idStartOf(records, start) + (records[start + 7] as number);
const valueStartOf = (records: Uint8Array, start: number): number =>
  headersStartOf(records, start) + uint16At(records, start + 4);

/** The position after the record that begins at `start`. */
export function recordEndOf(records: Uint8Array, start: number): number {
  // This function runs for every message, on members and readers, so it reads the bytes without calling helpers.
  const valueLength =
    (records[start] as number) |
    ((records[start + 1] as number) << 8) |
    ((records[start + 2] as number) << 16) |
    (((records[start + 3] as number) & 0x1f) << 24);
  const headersLength = (records[start + 4] as number) | ((records[start + 5] as number) << 8);
  const textLength = (records[start + 6] as number) + (records[start + 7] as number);
  return start + PREFIX_LENGTH + textLength + headersLength + valueLength;
}

function isReservedHeaderAt(records: Bytes, position: number): boolean {
  const nameStart = position + HEADER_PREFIX_LENGTH;
  return (
    records[nameStart] === RESERVED_HEADER_PREFIX.charCodeAt(0) &&
    records.toString('latin1', nameStart, nameStart + records.readUInt8(position)).startsWith(RESERVED_HEADER_PREFIX)
  );
}

/**
 * Validates and counts the records that a client has sent.
 *
 * @returns the number of records. Undefined if a record is incomplete or invalid, or has a header that only the cluster
 * may set.
 */
export function countRecords(records: Bytes): number | undefined {
  let count = 0;
  for (let start = 0; start < records.length; count++) {
    if (start + PREFIX_LENGTH > records.length) {
      return undefined;
    }
    const end = recordEndOf(records, start);
    const hasHeaders = records[start + 4] !== 0 || records[start + 5] !== 0;
    if (end > records.length || end - start > MAX_RECORD_LENGTH || (hasHeaders && !areHeadersValid(records, start))) {
      return undefined;
    }
    const wait = (records[start + 3] as number) & HAS_WAIT;
    if (wait !== 0 && (wait === HAS_WAIT || valueStartOf(records, start) + WAIT_LENGTH > end)) {
      return undefined;
    }
    start = end;
  }
  return count;
}

function areHeadersValid(records: Bytes, start: number): boolean {
  const valueStart = valueStartOf(records, start);
  let position = headersStartOf(records, start);
  if (valueStart - position > MAX_HEADERS_LENGTH) {
    return false;
  }
  while (position + HEADER_PREFIX_LENGTH <= valueStart && !isReservedHeaderAt(records, position)) {
    position += HEADER_PREFIX_LENGTH + (records[position] as number) + uint16At(records, position + 1);
  }
  return position === valueStart;
}

/** Decodes the record that begins at `start`. The returned value is a view of `records`, not a copy. */
export function decodeRecord(records: Bytes, start: number): DecodedRecord {
  const keyStart = start + PREFIX_LENGTH;
  const idStart = keyStart + (records[start + 6] as number);
  const headersStart = idStart + (records[start + 7] as number);
  const valueStart = headersStart + uint16At(records, start + 4);
  const wait = (records[start + 3] as number) & HAS_WAIT;
  return {
    key: keyStart === idStart ? undefined : records.toString('utf8', keyStart, idStart),
    id: idStart === headersStart ? undefined : records.toString('utf8', idStart, headersStart),
    headers: headersStart === valueStart ? NO_HEADERS : decodeHeaders(records, headersStart, valueStart),
    value: records.subarray(valueStart + (wait === 0 ? 0 : WAIT_LENGTH), recordEndOf(records, start)),
    delayMs: wait === HAS_DELAY ? records.readUIntLE(valueStart, WAIT_LENGTH) : undefined,
    atMs: wait === HAS_SCHEDULED_TIME ? records.readUIntLE(valueStart, WAIT_LENGTH) : undefined,
    wasDueMs: wait === HAS_WAIT ? records.readUIntLE(valueStart, WAIT_LENGTH) : undefined,
    isPacked: (records[start + 3] as number) >= 0x80,
  };
}

/** Returns the due time of a delayed or scheduled message that was stored at `timeMs`, or undefined for others. */
export function dueMsOf({ delayMs, atMs, wasDueMs }: DecodedRecord, timeMs: number): number | undefined {
  return delayMs === undefined ? (atMs ?? wasDueMs) : timeMs + delayMs;
}

/** Copies a delayed record, in the form that its topic stores once it is due. */
export function asDue(record: Bytes, dueMs: number): Uint8Array {
  const copy = new Uint8Array(record);
  copy[3] = record.readUInt8(3) | HAS_WAIT;
  bufferOf(copy).writeUIntLE(dueMs, valueStartOf(record, 0), WAIT_LENGTH);
  return copy;
}

/** A reading of the cluster's clock. */
export interface TopicTime {
  readonly nowMs: number;
  /** How far cluster time is ahead of the members' wall clocks, to which a record's `atMs` refers. */
  readonly aheadMs: number;
}

/** Returns the time until a message that was stored at `timeMs` is due. It is not positive if the message is due. */
export function waitMsOf({ delayMs, atMs }: RecordFields, timeMs: number, { nowMs, aheadMs }: TopicTime): number {
  return delayMs !== undefined ? timeMs + delayMs - nowMs : atMs === undefined ? 0 : atMs + aheadMs - nowMs;
}

export function hasDueTimeAt(records: Uint8Array, start: number): boolean {
  return ((records[start + 3] as number) & HAS_WAIT) !== 0;
}

export function inputHashOf(records: Bytes, start: number): string | undefined {
  return decodeHeaders(records, headersStartOf(records, start), valueStartOf(records, start), '')[INPUT_HEADER];
}

function decodeHeaders(records: Bytes, start: number, end: number, hiddenName = INPUT_HEADER): MessageHeaders {
  const entries: [string, string][] = [];
  for (let position = start; position < end;) {
    const nameStart = position + HEADER_PREFIX_LENGTH;
    const textStart = nameStart + (records[position] as number);
    position = textStart + uint16At(records, position + 1);
    entries.push([records.toString('utf8', nameStart, textStart), records.toString('utf8', textStart, position)]);
  }
  return Object.fromEntries(entries.filter(([name]) => name !== hiddenName));
}

/**
 * Copies a record, replaces the headers that the cluster has set with `headers`, and removes the delay or due time.
 * Everything else stays the same, byte for byte.
 */
export function withReservedHeaders(record: Bytes, headers: MessageHeaders): Bytes {
  const valueStart = valueStartOf(record, 0);
  let position = headersStartOf(record, 0);
  const parts = [record.subarray(0, position)];
  while (position < valueStart) {
    const end = position + HEADER_PREFIX_LENGTH + record.readUInt8(position) + uint16At(record, position + 1);
    if (!isReservedHeaderAt(record, position)) {
      parts.push(record.subarray(position, end));
    }
    position = end;
  }
  const headerRecord = encodeRecord({
    key: undefined,
    id: undefined,
    headers,
    value: new Uint8Array(0),
    isPacked: false,
  });
  const { value, isPacked } = decodeRecord(record, 0);
  const copy = BYTES.concat([...parts, headerRecord.subarray(PREFIX_LENGTH), value]);
  copy.writeUInt32LE(value.length + (isPacked ? MESSAGEPACK_FLAG : 0), 0);
  copy.writeUInt16LE(copy.length - value.length - headersStartOf(record, 0), 4);
  return copy;
}

/** Whether the value of the record is MessagePack. */
export function isPackedAt(records: Uint8Array, start: number): boolean {
  return (records[start + 3] as number) >= 0x80;
}

/** Returns a view of the record's id. Ids are compared as bytes, because different bytes can decode to one string. */
export function rawIdOf(records: Uint8Array, start: number): Uint8Array | undefined {
  const length = records[start + 7] as number;
  return length === 0
    ? undefined
    : new Uint8Array(records.buffer, records.byteOffset + idStartOf(records, start), length);
}

/** Returns views of the record's key and value, which must be the same for each use of its id. */
export function keyAndValueOf(records: Uint8Array, start: number): [key: Uint8Array, value: Uint8Array] {
  const valueStart = valueStartOf(records, start) + (hasDueTimeAt(records, start) ? WAIT_LENGTH : 0);
  return [
    records.subarray(start + PREFIX_LENGTH, idStartOf(records, start)),
    records.subarray(valueStart, recordEndOf(records, start)),
  ];
}

/** Returns a positive hash of the record's key, or NO_KEY. Keys that collide are merely processed in sequence. */
export function keyHashOf(records: Uint8Array, start: number): number {
  const end = idStartOf(records, start);
  return end === start + PREFIX_LENGTH ? NO_KEY : hashOfKey(records, start + PREFIX_LENGTH, end);
}
