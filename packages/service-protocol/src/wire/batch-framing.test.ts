// SPDX-License-Identifier: Apache-2.0

import {
  batchCallCount,
  callKind,
  hashCallName,
  needsSchemaValidation,
  putBatchHeader,
  skipPackedValues,
} from '@aeron/base/internal';
import { BUILT_IN_CALLS, isBuiltInCommand } from './built-in-calls.ts';
import { encode } from './encoding.ts';
import { COMMAND, MAX_LIST_COUNT, QUERY, requestFields } from './envelope.ts';

const bytesOf = (value: unknown): Uint8Array => encode(value).slice();
const kindIn = (bytes: Uint8Array) => callKind(bytes, 0, bytes.length);

it.each(['a', 'ü'.repeat(20), 'ü'.repeat(255)])('finds the name in commands and queries: %#', (name) => {
  const call = { id: 70_000, name, trace: undefined, input: 'x' };
  const requests = [
    [1, 2 ** 40, 7, 2 ** 52 + 1, 300, 'key', name, { list: [1n, 0.5] }],
    [1, 0, 7, 1, 0, null, [name, 'traceparent']],
    requestFields({ ...call, type: QUERY }),
    requestFields({ ...call, type: COMMAND, clientId: 1, secret: 2, oldestPendingId: 3, idempotencyKey: null }),
  ];
  expect(new Set(requests.map((request) => kindIn(bytesOf(request))))).toEqual(
    new Set([hashCallName(Buffer.from(name))]),
  );
});

it('gives no known kind to a call that is truncated or oddly encoded', () => {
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

describe('a long message', () => {
  const isChecked = (bytes: Uint8Array) => needsSchemaValidation(bytes, 0, bytes.length);
  const command = (name: unknown, length = 9000, key: unknown = null) => [1, 5, 7, 1, 0, key, name, 'x'.repeat(length)];

  it('needs no validation if it is one query or one built-in command', () => {
    const builtIns = Object.keys(BUILT_IN_CALLS).filter(isBuiltInCommand);
    const exempt = builtIns.flatMap((name) => [command(name), [command(name)], command([name, 'traceparent'])]);
    expect([...exempt, [2, 1, 'get', 'x'.repeat(9000)], command('put', 8000)].map(bytesOf).filter(isChecked)).toEqual(
      [],
    );
  });

  it.each<[string, Uint8Array]>([
    ['a command', bytesOf(command('put'))],
    ['a list of one command', bytesOf([command('put')])],
    ['a command behind a built-in one', bytesOf([command('aeron.publish', 1), command('put')])],
    ['a command behind a query', bytesOf([[2, 1, 'get'], command('put')])],
    ['a command with the name of a built-in one as its key', bytesOf(command('put', 9000, 'aeron.publish'))],
    [
      'a command whose name and input look like a built-in name',
      bytesOf([1, 5, 7, 1, 0, null, 'aeron', 46, 'x'.repeat(9000)]),
    ],
    ['a command whose type has two bytes', Uint8Array.of(0x98, 0xcc, ...bytesOf(command('put')).subarray(1))],
  ])('needs validation if it is %s', (_, bytes) => {
    expect(isChecked(bytes)).toBe(true);
  });
});
