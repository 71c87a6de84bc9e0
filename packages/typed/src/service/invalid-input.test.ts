// SPDX-License-Identifier: Apache-2.0
/** No call can carry arbitrary bytes into the log, even if its caller has all permissions. */

import type { AtomicBuffer } from '@aeron/core';
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { BUILT_IN_CALLS, type BuiltInName, type CallRow } from '@aeron/service-protocol/wire/built-in-calls';
import { encode } from '@aeron/service-protocol/wire/encoding';
import { MAX_MESSAGE_LENGTH } from '@aeron/service-protocol/wire/envelope';
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import { codeOf, MEMBER, type TestClient, TestService, textOf } from './fixtures/test-service.ts';
import { CALL_NAMES, messageFor, recordWith, valid } from './fixtures/valid-inputs.ts';
import { decodeMessage } from './typed-service.ts';

function connect(): TestClient {
  const member = new TestService(defineService({ version: 1, topics: true })).connect(MEMBER);
  member.call(...valid('aeron.create'));
  member.call(...valid('aeron.join'));
  return member;
}

function expectRejected(client: TestClient, message: unknown, code = 'INVALID_INPUT'): void {
  expect([client.validate(message), client.log(message)]).toMatchObject([
    { passes: false, outcome: { code } },
    { isInvalid: true, outcome: { code } },
  ]);
}

it.each(CALL_NAMES)('%s rejects a further field, and a value of the wrong kind in each field', (name) => {
  const client = connect();
  const { kind, fields } = BUILT_IN_CALLS[name];
  expectRejected(client, [...messageFor(client, name), null], 'INVALID_MESSAGE');
  for (const field of ['extra', 'constructor', ...Object.keys(fields)]) {
    const message = messageFor(client, name, { [field]: -1 });
    expectRejected(client, message, kind === 'request' ? 'INVALID_MESSAGE' : 'INVALID_INPUT');
    if (kind === 'query') {
      expect([client.askLeader(message), client.askStandby(message)].map(codeOf)).toEqual(
        Array(2).fill('INVALID_INPUT'),
      );
    }
  }
});

it.each<[BuiltInName, string, (more: object) => object]>([
  ['aeron.create', 'its settings', (more) => ({ settings: { keepUnread: true, ...more } })],
  ['aeron.configure', 'its ACLs', (more) => ({ settings: { access: { read: [], ...more } } })],
  ['aeron.reset', 'a place', (more) => ({ from: { offset: 0, ...more } })],
  ['aeron.join', 'a place', (more) => ({ from: { offset: 0, ...more } })],
  ['aeron.read', 'a time', (more) => ({ from: { timeMs: 2e12, ...more } })],
  [
    'aeron.take',
    'a failure',
    (more) => ({ failed: [{ lease: 1, id: 0, reason: 'failed', error: '', next: null, ...more }] }),
  ],
  [
    'aeron.take',
    'an extension',
    (more) => ({ extended: [{ lease: 1, id: 0, durationMs: 1, isIsolated: false, ...more }] }),
  ],
  ['aeron.take', 'a list of ids', (more) => ({ done: [{ lease: 1, ids: [0], ...more }] })],
  ['aeron.finish', 'an output', (more) => ({ outputs: [{ topic: 'orders', records: recordWith({}), ...more }] })],
])('%s rejects an unknown field in %s', (name, _, changesWith) => {
  const client = connect();
  client.call(...valid(name, changesWith({})));
  expectRejected(client, messageFor(client, name, changesWith({ extra: null })));
});

it.each(['done', 'released'])('a report has a bounded number of ids in %s, however they are divided', (field) => {
  const client = connect();
  const listsOf = (count: number) => ({
    [field]: [2000, count - 2000].map((each) => ({ lease: 1, ids: Array(each).fill(0) })),
  });
  client.call(...valid('aeron.take', listsOf(2048)));
  expectRejected(client, messageFor(client, 'aeron.take', listsOf(2049)));
});

it('a record has at most one wait, which must fit it, and the record of a handler has no id', () => {
  const client = connect();
  const fields = { key: undefined, id: undefined, headers: {}, value: new Uint8Array(), isPacked: false };
  const withFlags = (record: Buffer, flags: number) => Buffer.from(record).fill(flags, 3, 4);
  const delayed = encodeRecord({ ...fields, delayMs: 1 });
  client.call(...valid('aeron.publish', { records: delayed }));
  for (const records of [withFlags(delayed, 0x60), withFlags(recordWith({}), 0x40)]) {
    expectRejected(client, messageFor(client, 'aeron.publish', { records }));
  }
  const records = Buffer.concat([delayed, encodeRecord({ ...fields, id: 'a' })]);
  expectRejected(client, messageFor(client, 'aeron.finish', { outputs: [{ topic: 'orders', records }] }));
});

it('the name of a call can come with a traceparent, and with nothing else', () => {
  const client = connect();
  const traceparent = `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`;
  const named = (...more: string[]) =>
    messageFor(client, 'aeron.take').map((field) => (field === 'aeron.take' ? [field, ...more] : field));
  expect(client.validate(named(traceparent)).passes).toBe(true);
  expectRejected(client, named(traceparent, 'extra'), 'INVALID_MESSAGE');
  expectRejected(client, named('extra'), 'INVALID_MESSAGE');
});

it('a built-in command rejects an idempotency key', () => {
  const client = connect();
  const message = client.command(...valid('aeron.publish'), { idempotencyKey: 'key' });
  expect(textOf(client.validate(message).outcome)).toContain('no idempotency key');
  expectRejected(client, message);
});

it('a publish rejects the headers of the cluster, wherever they stand', () => {
  const client = connect();
  const batchWith = (name: string) => ({
    records: Buffer.concat([recordWith({}), recordWith({ a: '', [name]: '1' })]),
  });
  for (const name of ['aeron-offset', 'aeron-']) {
    expectRejected(client, messageFor(client, 'aeron.publish', batchWith(name)));
  }
  for (const name of ['aeron', 'my-aeron-offset']) {
    client.call(...valid('aeron.publish', batchWith(name)));
  }
});

it.each<[string, number, (padding: Uint8Array) => unknown]>([
  ['a list of several commands', 8192, (padding) => [[1], [1, padding]]],
  ['a list of one command', MAX_MESSAGE_LENGTH, (padding) => [[1, padding]]],
  ['a command', MAX_MESSAGE_LENGTH, (padding) => [1, padding]],
])('%s is decoded up to %d bytes', (_, maxLength, messageWith) => {
  const overhead = encode(messageWith(new Uint8Array(maxLength))).length - maxLength;
  const isDecoded = (length: number) => {
    const bytes = Buffer.concat([Buffer.alloc(32), encode(messageWith(new Uint8Array(length - overhead)))]);
    return decodeMessage({ bytes } as unknown as AtomicBuffer, 32, length) !== undefined;
  };
  expect([isDecoded(maxLength), isDecoded(maxLength + 1)]).toEqual([true, false]);
});

it('an incomplete row of the table does not compile', () => {
  const { kind, doc, fields, result, permission: right, grows, work } = BUILT_IN_CALLS['aeron.publish'];
  [
    { kind, doc, fields, result, permission: right, grows, work },
    // @ts-expect-error It has no fields.
    { kind, doc, result, permission: right, grows, work },
    // @ts-expect-error It has no permission.
    { kind, doc, fields, result, grows, work },
    // @ts-expect-error It does not declare which resources it grows.
    { kind, doc, fields, result, permission: right, work },
    // @ts-expect-error It has no cost estimate.
    { kind, doc, fields, result, permission: right, grows },
    // @ts-expect-error It makes something grow that is no resource.
    { kind, doc, fields, result, permission: right, grows: ['files'], work },
    // @ts-expect-error Its permission is about a topic, but it names none.
    { kind, doc, fields: {}, result, permission: right, grows, work },
    // @ts-expect-error Its permission is about a consumer, but it names none.
    { kind, doc, fields, result, permission: 'consume', grows, work },
  ] satisfies CallRow[];
});
