// SPDX-License-Identifier: Apache-2.0
/** Encodes a topic's stored messages as JSON. */
import { isUtf8 } from 'node:buffer';
import {
  bufferOf,
  COUNT,
  type DecodedRecord,
  decodeRecord,
  dueMsOf,
  EVENTS_TOPIC,
  errorMessageOf,
  formatCheckpoint,
  type JsonSchema,
  type ReadResult,
  type RecordBatch,
  recordEndOf,
} from '@aeron/service-protocol/internal';
import { toJson } from './json.ts';
import { packedToJson, type Steps } from './packed-json.ts';
import { objectOf } from './route.ts';

export const text = (description: string): JsonSchema => ({ type: 'string', description });

/** Returns the JSON schema for a list of messages, each with the additional fields in `more`. */
export function messagesSchemaOf(more: Record<string, JsonSchema>): JsonSchema {
  const requiredFields = {
    offset: COUNT.schema,
    timeMs: COUNT.schema,
    headers: { type: 'object', additionalProperties: { type: 'string' } },
    ...more,
  };
  const optionalFields = {
    key: text('The message key. Messages with the same key are delivered to workers in order.'),
    id: text('The idempotency key with which the message was published.'),
    dueMs: COUNT.schema,
    value: { description: 'The value. Bytes are { "$bytes": base64 }.' },
    text: text('The bytes as a string, if they are valid UTF-8.'),
    name: text('The event name, if the message is an event. An event has a data field instead of a value field.'),
    data: {},
    problem: text('Why the value could not be decoded. In that case, the value field holds the raw stored bytes.'),
  };
  return { type: 'array', items: objectOf({ ...requiredFields, ...optionalFields }, Object.keys(requiredFields)) };
}

export interface JsonMessage {
  readonly checkpoint: string;
  readonly json: string;
}

/** Encodes one message as JSON. `more` holds additional fields, and must not be empty. */
export function* messageToJson(
  topic: string,
  record: DecodedRecord,
  { offset, timeMs }: Pick<RecordBatch, 'offset' | 'timeMs'>,
  more: object,
): Steps<string> {
  const { key, id, headers } = record;
  const head = JSON.stringify({ offset, timeMs, key, id, headers, dueMs: dueMsOf(record, timeMs) });
  const contents = yield* valueFieldsToJson(topic, record);
  yield;
  return `${head.slice(0, -1)},${contents},${JSON.stringify(more).slice(1)}`;
}

/**
 * Returns the JSON fields for a message's value, without the enclosing braces. Cluster members do not validate values,
 * so a value can be malformed. It is then returned as bytes with a `problem` field, so that it does not block every
 * reader.
 */
function* valueFieldsToJson(topic: string, { value: bytes, isPacked }: DecodedRecord): Steps<string> {
  if (!isPacked) {
    const value = toJson(bytes);
    return JSON.stringify({ value, text: isUtf8(bytes) ? bufferOf(bytes).toString() : undefined }).slice(1, -1);
  }
  try {
    const value = yield* packedToJson(bytes);
    return topic.startsWith(EVENTS_TOPIC) && value.startsWith('{"') ? value.slice(1, -1) : `"value":${value}`;
  } catch (error) {
    return JSON.stringify({ value: toJson(bytes), problem: errorMessageOf(error) }).slice(1, -1);
  }
}

export function* batchToJson(
  topic: string,
  batch: RecordBatch,
  maxCount = Number.POSITIVE_INFINITY,
): Steps<JsonMessage[]> {
  const { timeMs, fingerprint } = batch;
  const records = bufferOf(batch.records);
  const messages: JsonMessage[] = [];
  for (let start = 0; start < records.length && messages.length < maxCount; start = recordEndOf(records, start)) {
    const offset = batch.offset + messages.length;
    const checkpoint = formatCheckpoint({ offset: offset + 1, fingerprint });
    const json = yield* messageToJson(topic, decodeRecord(records, start), { offset, timeMs }, { checkpoint });
    messages.push({ checkpoint, json });
  }
  return messages;
}

export function* pageToJson(topic: string, { batches, next }: ReadResult, maxCount: number): Steps<string> {
  const messages: JsonMessage[] = [];
  for (const batch of batches) {
    messages.push(...(yield* batchToJson(topic, batch, maxCount - messages.length)));
  }
  const cursor = messages[maxCount - 1]?.checkpoint ?? formatCheckpoint(next);
  return `{"messages":[${messages.map(({ json }) => json).join()}],"next":${JSON.stringify(cursor)}}`;
}
