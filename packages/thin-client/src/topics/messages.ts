// SPDX-License-Identifier: Apache-2.0
/** Messages as applications see them, and the conversion between their values and records. */

import { type Bytes, type Duration, hashOfKey, isValidName } from '@aeron/base/internal';
import {
  BYTES,
  CallError,
  type DecodedRecord,
  decode,
  dueMsOf,
  encode,
  encodeRecord,
  errorMessageOf,
  headersLengthOf,
  INPUT_HEADER,
  isSame,
  MAX_HEADERS_LENGTH,
  MAX_KEY_LENGTH,
  MAX_RECORD_LENGTH,
  type MessageHeaders,
  NO_HEADERS,
  RESERVED_HEADER_PREFIX,
  recyclableCopyOf,
  type Schema,
  storedInputOf,
  storedValueOf,
  type TraceContext,
  validate,
  withTrace,
} from '@aeron/service-protocol/internal';
import { invalid } from '../session/calls.ts';
import { parseBoundedDurationMs, parseTimeMs } from './topic-link.ts';

const LONE_SURROGATE = /\p{Cs}/u;
const RAW_VALUE_LABEL = 'value, which was published as bytes';

/** The metadata of every message. */
export interface MessageInfo {
  /** The number of the message in its topic. Offsets start at 0 and have no gaps. */
  readonly offset: number;
  /** When the leader received the message, in ms since the Unix epoch. This time never decreases within a topic. */
  readonly timeMs: number;
  readonly key: string | undefined;
  readonly headers: MessageHeaders;
}

/** The contents of a message of a topic. */
export interface Contents<Value> {
  readonly value: Value;
  /** The id that the producer assigned. */
  readonly id: string | undefined;
  /** The earliest time at which readers get the message, in Unix ms. Set only if published with `delay` or `at`. */
  readonly dueMs: number | undefined;
}

/** A message as `read` and `consume` yield it. */
export type Stored<Body> = MessageInfo &
  Body & {
    /** The position after this message. To resume from here, store it atomically with the message's result. */
    readonly checkpoint: string;
  };

/** The options for publishing one message. */
export interface MessageOptions {
  /** The ordering key, up to 255 bytes. Workers get the messages of one key in order, and one at a time. */
  readonly key?: string | undefined;
  /**
   * The deduplication id, up to 255 bytes. For at least `duplicateWindow`, a repeated message with this id is dropped,
   * and one with another key or value fails with KEY_REUSED.
   */
  readonly id?: string | undefined;
  /** The message headers, up to 16 KiB. Names that start with `aeron-` are reserved. */
  readonly headers?: MessageHeaders | undefined;
  /** Delays the message by this duration. It gets its offset when it is due, so it holds up no other message. */
  readonly delay?: Duration | undefined;
  /** Like `delay`, but specifies an absolute time on the cluster's clock. */
  readonly at?: Date | undefined;
}

/**
 * Decodes a record into a message. A message for a worker has no checkpoint.
 *
 * @throws CallError INVALID_VALUE.
 */
export type MessageDecoder = (
  record: DecodedRecord,
  offset: number,
  timeMs: number,
  checkpoint: string | undefined,
) => MessageInfo;

/**
 * A special schema for the tool that copies topics. When reading, a message's value is the entire `DecodedRecord`. When
 * publishing, the value is a sequence of encoded records, which the cluster validates and then appends atomically.
 */
export const VERBATIM: Schema = { '~standard': { version: 1, validate: (value) => ({ value }) } };

/** Returns a topic's decoder. Without a schema, values are the stored bytes, even if the producer used a schema. */
export function valueDecoder(topic: string, schema: Schema | undefined): MessageDecoder {
  return (record, offset, timeMs, checkpoint) => {
    const { key, id, headers, isPacked } = record;
    const bytes = detachedFromBatch(record.value);
    let value: unknown = bytes;
    if (schema === VERBATIM) {
      value = { key, id, headers, value: bytes, isPacked };
    } else if (schema !== undefined) {
      try {
        value = isPacked ? validate(schema, unpackedValue(bytes), 'value') : validate(schema, bytes, RAW_VALUE_LABEL);
      } catch (cause) {
        const advice = `To skip it, read from { offset: ${offset + 1} }, or for a named consumer run aeron-topics skip ${topic} CONSUMER ${offset}`;
        const text = `a message does not match the schema: topic=${topic} offset=${offset}: ${errorMessageOf(cause)}. ${advice}`;
        throw new CallError('INVALID_VALUE', text, { outcome: 'not-applied', data: { offset }, cause });
      }
    }
    return { offset, timeMs, key, id, headers, value, checkpoint, dueMs: dueMsOf(record, timeMs) };
  };
}

/**
 * The error text for a dead letter whose worker was lost. It is added by the client and not stored by the members, so
 * that it can be reworded without changing replicated results (docs/internals/typed-services.md#feature-levels).
 */
const WORKER_LOST_MESSAGE = 'its worker crashed, stalled or lost its connection while processing this message';

/**
 * Wraps a decoder for dead letters, so that a value that fails the schema sets `invalid` instead of throwing. The
 * schema failure may be why the message became a dead letter, so it must not stop the reader.
 */
export function deadLetterDecoder(decodeMessage: MessageDecoder): MessageDecoder {
  return (stored, offset, timeMs, checkpoint) => {
    const needsWorkerLostMessage = stored.headers['aeron-reason'] === 'lost' && stored.headers['aeron-error'] === '';
    const record = needsWorkerLostMessage
      ? { ...stored, headers: { ...stored.headers, 'aeron-error': WORKER_LOST_MESSAGE } }
      : stored;
    try {
      return decodeMessage(record, offset, timeMs, checkpoint);
    } catch (error) {
      const { key, id, headers, isPacked } = record;
      const value = detachedFromBatch(record.value);
      const unpacked = isPacked ? decode(value) : undefined;
      const invalid = {
        problem: errorMessageOf((error as Error).cause ?? error),
        value: unpacked === undefined ? value : unpacked,
      };
      return { offset, timeMs, key, id, headers, value: undefined, checkpoint, invalid };
    }
  };
}

/** Decodes an event. It needs no validation, because the service checked the event when it was emitted. */
export const decodeEvent: MessageDecoder = ({ key, headers, value }, offset, timeMs, checkpoint) => {
  const { name, data } = unpackedValue(detachedFromBatch(value)) as { name: string; data?: unknown };
  return { offset, timeMs, key, headers, name, data, checkpoint };
};

/** Copies a value that is a small part of its batch. Otherwise a value that the application keeps retains the batch. */
function detachedFromBatch(value: Uint8Array): Uint8Array {
  if (2 * value.length >= value.buffer.byteLength) {
    return value;
  }
  const copy = BYTES.alloc(value.length);
  copy.set(value);
  return copy;
}

function unpackedValue(bytes: Uint8Array): unknown {
  const value = decode(bytes);
  if (value === undefined) {
    throw new Error(`the stored value of the message is not valid MessagePack: length=${bytes.length}`);
  }
  return value;
}

/**
 * Encodes a value and its options as a record. The record contains a copy of the value, and can be recycled.
 *
 * @throws CallError INVALID_INPUT.
 */
export function encodeMessage(
  schema: Schema | undefined,
  input: unknown,
  { key, id, headers, delay, at }: MessageOptions,
  trace?: TraceContext,
): Bytes {
  if (schema === VERBATIM) {
    return recyclableCopyOf(plainBytes(input));
  }
  const value = schema && checkedValue(schema, input);
  const inputHash = schema === undefined || id === undefined ? '' : hashOfInput(schema, input, value);
  const fields = {
    key: key === undefined ? key : checkedShortString('key', key),
    id: id === undefined ? id : checkedShortString('id', id),
    headers: checkedHeaders(headers, inputHash !== '' || (delay ?? at) !== undefined ? inputHash : undefined),
    value: schema === undefined ? plainBytes(input) : encode(value),
    isPacked: schema !== undefined,
    delayMs: delay === undefined ? delay : parseBoundedDurationMs('delay', delay, 0),
    atMs: at === undefined ? at : parseTimeMs('at', at),
  };
  const record = encodeRecord(withTrace(fields, trace));
  if (delay !== undefined && at !== undefined) {
    throw invalid(
      `a message can have the delay option or the at option, but not both: delay=${delay} at=${at.toISOString()}`,
    );
  }
  if (record.length > MAX_RECORD_LENGTH) {
    throw invalid(`the message is too large: length=${record.length} maxLength=${MAX_RECORD_LENGTH}`);
  }
  return record;
}

function plainBytes(value: unknown): Uint8Array {
  if (typeof value === 'string' && !LONE_SURROGATE.test(value)) {
    return BYTES.from(value);
  }
  if (!ArrayBuffer.isView(value)) {
    const type = typeof value === 'string' ? 'a string with a lone surrogate' : typeof value;
    throw invalid(
      `a topic without a schema accepts only bytes or a string: type=${type}. For other values, pass a schema to topic()`,
    );
  }
  return value instanceof Uint8Array ? value : new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
}

function checkedValue(schema: Schema, input: unknown): unknown {
  try {
    const value = storedValueOf(schema, input, MAX_RECORD_LENGTH);
    if (value === undefined) {
      throw new Error(
        'a message needs a value: value=undefined. For an empty message, publish null with a schema that accepts it',
      );
    }
    return value;
  } catch (error) {
    throw invalid(errorMessageOf(error), (error as Error | undefined)?.cause);
  }
}

/** Hashes what the caller passed. The stored value may have defaults, such as the time, that differ in a retry. */
function hashOfInput(schema: Schema, input: unknown, value: unknown): string {
  let passed = value;
  try {
    passed = isSame(value, input) ? value : storedInputOf(schema, input, 'value', true);
  } catch {
    // The input is not plain data, so only the schema's output can be compared.
  }
  const bytes = encode(passed);
  return hashOfKey(bytes, 0, bytes.length).toString(36);
}

function checkedShortString(name: string, text: string): string {
  if (!isValidName(text) || (3 * text.length > MAX_KEY_LENGTH && BYTES.byteLength(text) > MAX_KEY_LENGTH)) {
    throw invalid(
      `expected a string of 1 to ${MAX_KEY_LENGTH} bytes: ${name}=${String(text).slice(0, 40)} type=${typeof text}`,
    );
  }
  return text;
}

function checkedHeaders(headers: MessageHeaders = NO_HEADERS, inputHash?: string): MessageHeaders {
  if (headers === NO_HEADERS && inputHash === undefined) {
    return headers;
  }
  if (Object.prototype.toString.call(headers) !== '[object Object]') {
    throw invalid(`headers must be a plain object: headers=${Object.prototype.toString.call(headers)}`);
  }
  for (const name in headers) {
    const text = headers[name];
    if (checkedShortString('header', name).startsWith(RESERVED_HEADER_PREFIX)) {
      throw invalid(`header names that start with ${RESERVED_HEADER_PREFIX} are reserved: header=${name}`);
    }
    if (typeof text !== 'string' || LONE_SURROGATE.test(text)) {
      throw invalid(`a header must be a well-formed string: header=${name} type=${typeof text}`);
    }
  }
  const all = inputHash === undefined ? headers : { ...headers, [INPUT_HEADER]: inputHash };
  const length = headersLengthOf(all);
  if (length > MAX_HEADERS_LENGTH) {
    throw invalid(`the headers are too large: length=${length} maxLength=${MAX_HEADERS_LENGTH}`);
  }
  return all;
}
