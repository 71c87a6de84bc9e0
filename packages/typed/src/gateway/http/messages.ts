// SPDX-License-Identifier: Apache-2.0
/** Stored messages as JSON. */
import { isUtf8 } from 'node:buffer';
import {
  bufferOf,
  COUNT,
  checkpointText,
  type DecodedRecord,
  decode,
  decodeRecord,
  dueMsOf,
  EVENTS_TOPIC,
  type JsonSchema,
  messageOf,
  type ReadResult,
  recordEndOf,
} from '@aeron/services/internal';
import { toJson } from './json.ts';
import { objectOf } from './route.ts';

export const text = (description: string): JsonSchema => ({ type: 'string', description });

/**
 * Returns the JSON schema for a list of messages.
 *
 * @param more additional fields that each message of this list has.
 */
export function messagesSchemaOf(more: Record<string, JsonSchema>): JsonSchema {
  const always = {
    offset: COUNT.schema,
    timeMs: COUNT.schema,
    headers: { type: 'object', additionalProperties: { type: 'string' } },
    ...more,
  };
  const sometimes = {
    key: text('Workers get the messages of one key in their order.'),
    id: text('The idempotency key with which it was published.'),
    dueMs: COUNT.schema,
    value: { description: 'The value. Bytes are { "$bytes": base64 }.' },
    text: text('The bytes as a text, if they are valid UTF-8.'),
    name: text('The name of an event, which has data in place of a value.'),
    data: {},
    problem: text('Why the value could not be decoded. It then has the stored bytes.'),
  };
  return { type: 'array', items: objectOf({ ...always, ...sometimes }, Object.keys(always)) };
}

export function jsonMessageOf(topic: string, record: DecodedRecord, offset: number, timeMs: number) {
  const { key, id, headers } = record;
  return { offset, timeMs, key, id, headers, dueMs: dueMsOf(record, timeMs), ...contentsOf(topic, record) };
}

/**
 * Converts the value of a message for JSON. The members do not check values, so a value can be malformed. It is then
 * returned as bytes with a `problem`, so that it does not stop all readers.
 */
function contentsOf(topic: string, { value: bytes, isPacked }: DecodedRecord): object {
  if (!isPacked) {
    return { value: toJson(bytes), text: isUtf8(bytes) ? bufferOf(bytes).toString() : undefined };
  }
  try {
    const value = toJson(decode(bytes));
    if (value === undefined) {
      throw new Error('the stored value is not valid MessagePack');
    }
    return topic.startsWith(EVENTS_TOPIC) ? Object(value) : { value };
  } catch (error) {
    return { value: toJson(bytes), problem: messageOf(error) };
  }
}

export function pageOf(topic: string, { runs, next }: ReadResult, maxCount: number) {
  const messages: { readonly checkpoint: string }[] = [];
  for (const { offset: firstOffset, timeMs, fingerprint, records: bytes } of runs) {
    const records = bufferOf(bytes);
    for (let start = 0, offset = firstOffset; start < records.length; start = recordEndOf(records, start), offset++) {
      const checkpoint = checkpointText({ offset: offset + 1, fingerprint });
      messages.push({ ...jsonMessageOf(topic, decodeRecord(records, start), offset, timeMs), checkpoint });
      if (messages.length === maxCount) {
        return { messages, next: checkpoint };
      }
    }
  }
  return { messages, next: checkpointText(next) };
}
