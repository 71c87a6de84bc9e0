// SPDX-License-Identifier: Apache-2.0
import { type DecodedRecord, encode } from '@aeron/service-protocol/internal';
import * as v from 'valibot';
import { decodeEvent, valueDecoder } from './messages.ts';

const BYTES = Uint8Array.from({ length: 500 }, (_, index) => index);

function recordInBatch(value: Uint8Array, isPacked: boolean): DecodedRecord {
  const batch = Buffer.alloc(256 * 1024);
  batch.set(value);
  const unset = { key: undefined, id: undefined, delayMs: undefined, atMs: undefined };
  return { ...unset, headers: {}, value: batch.subarray(0, value.length), isPacked };
}

it.each([
  ['a raw value', valueDecoder('a', undefined), recordInBatch(BYTES, false), 'value'],
  ['a value with a schema', valueDecoder('a', v.instance(Uint8Array)), recordInBatch(encode(BYTES), true), 'value'],
  ['an event', decodeEvent, recordInBatch(encode({ name: 'a', data: BYTES }), true), 'data'],
])('%s does not retain its batch', (_, decode, record, field) => {
  const bytes: Uint8Array = Reflect.get(decode(record, 0, 0, undefined), field);
  expect([...bytes]).toEqual([...BYTES]);
  expect(bytes.buffer.byteLength).toBeLessThan(2 * BYTES.length);
});
