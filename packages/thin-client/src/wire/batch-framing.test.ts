// SPDX-License-Identifier: Apache-2.0

import { batchCallCount, callKind, kindOf, putBatchHeader, skipPackedValues } from '@aeron/base/internal';
import { encode } from './encoding.ts';
import { COMMAND, MAX_LIST_COUNT, QUERY, requestFields } from './envelope.ts';

const bytesOf = (value: unknown): Uint8Array => encode(value).slice();
const kindIn = (bytes: Uint8Array) => callKind(bytes, 0, bytes.length);

it.each(['a', 'ü'.repeat(20), 'ü'.repeat(255)])('finds the name in commands and queries: %#', (name) => {
  const call = { id: 70_000, name, traceparent: undefined, input: 'x' };
  const requests = [
    [1, 2 ** 40, 7, 2 ** 52 + 1, 300, 'key', name, { list: [1n, 0.5] }],
    [1, 0, 7, 1, 0, null, [name, 'traceparent']],
    requestFields({ ...call, type: QUERY }),
    requestFields({ ...call, type: COMMAND, clientId: 1, secret: 2, oldestPendingId: 3, idempotencyKey: null }),
  ];
  expect(new Set(requests.map((request) => kindIn(bytesOf(request))))).toEqual(new Set([kindOf(Buffer.from(name))]));
});

it('gives no known kind to a call that is cut off or oddly encoded', () => {
  const whole = bytesOf([2, 1, 'name']);
  const odd = [
    Uint8Array.of(0x93, 0xcc, ...whole.subarray(1)),
    ...Array.from(whole, (_, end) => whole.subarray(0, end)),
  ];
  expect(odd.filter((bytes) => (kindIn(bytes) ?? 0) >= 0)).toEqual([]);
  expect(kindIn(bytesOf([5, 1]))).toBeUndefined();
});

it.each([1, 15, 16, MAX_LIST_COUNT])('counts a list of %d commands, and writes the same header', (count) => {
  const list = bytesOf(Array(count).fill([1, 'x']));
  const header = new Uint8Array(3);
  const length = putBatchHeader(header, count);
  expect(batchCallCount(list, 0, list.length)).toBe(count);
  expect(header.subarray(0, length)).toEqual(list.subarray(0, length));
  expect(skipPackedValues(list, length, list.length, count)).toBe(list.length);
  expect(skipPackedValues(list, length, list.length - 1, count)).toBeGreaterThanOrEqual(list.length);
});

it.each([[[1, [1]]], [[]], ['text'], [Array(MAX_LIST_COUNT + 1).fill([])]])(
  'takes no other message for a list: %#',
  (message) => {
    const bytes = bytesOf(message);
    expect(batchCallCount(bytes, 0, bytes.length)).toBe(0);
  },
);
