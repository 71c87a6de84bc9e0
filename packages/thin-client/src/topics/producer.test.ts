// SPDX-License-Identifier: Apache-2.0
import { type Envelope, fail, type RequestLimits } from '@aeron/base/internal';
import { bufferOf } from '@aeron/service-protocol/wire/bytes';
import { CallError } from '@aeron/service-protocol/wire/call-error';
import { decode } from '@aeron/service-protocol/wire/encoding';
import { COMMAND, decodeRequest, isList, type Outcome } from '@aeron/service-protocol/wire/envelope';
import { decodeRecord, recordEndOf } from '@aeron/service-protocol/wire/records';
import type { CallTransport } from '../session/call-transport.ts';
import { Calls } from '../session/calls.ts';
import { portableHost } from '../thin/portable-host.ts';
import { encodeMessage } from './messages.ts';
import { Producer } from './producer.ts';
import { TopicLink } from './topic-link.ts';

/** A service that reads each request as late as a failover can make it: just before it responds. */
function lateService(rejectionOf: (commandCount: number) => string | undefined) {
  const stored: Uint8Array[] = [];
  let envelope: Envelope;
  let commandCount = 0;
  const outcomeOf = (message: unknown): Outcome => {
    const request = decodeRequest(isList(message) ? message[0] : message) ?? fail('the request is invalid');
    if (request.type !== COMMAND) {
      return { code: null, result: 1 };
    }
    const code = rejectionOf(++commandCount);
    if (code !== undefined) {
      return { code, message: '' };
    }
    const offset = stored.length;
    const records = bufferOf((request.input as { records: Uint8Array }).records);
    for (let start = 0; start < records.length; start = recordEndOf(records, start)) {
      stored.push(Uint8Array.from(decodeRecord(records, start).value));
    }
    return { code: null, result: [offset] };
  };
  const transport: CallTransport = {
    host: portableHost((error) => fail(error.message)),
    isStandby: false,
    batchLength: 20_000,
    maxRequestBytes: () => undefined,
    incarnationId: () => 'only',
    useEnvelope: (given) => {
      envelope = given;
    },
    async request<CallResponse>(message: Uint8Array, _id: number, { itemLength }: RequestLimits) {
      await new Promise(setImmediate);
      return outcomeOf(decode(itemLength > 0 ? envelope.pack([message]) : message)) as CallResponse;
    },
    hasItem: () => false,
    onSessionLost: () => undefined,
    close: async () => undefined,
  };
  return { stored, producer: new Producer(new TopicLink(transport, new Calls(transport)), 'orders') };
}

it.each([undefined, 'NOT_STARTED', 'CLIENT_EXPIRED'])(
  'long messages arrive intact while their memory is reused, also after the rejection %s',
  async (code) => {
    const { stored, producer } = lateService((commandCount) => (commandCount % 7 === 0 ? code : undefined));
    const value = new Uint8Array(6000);
    const offsets: number[] = [];
    let count = 0;
    const publishSome = async (): Promise<void> => {
      while (count < 100) {
        const index = count++;
        offsets[index] = (await producer.publish(encodeMessage(undefined, value.fill(index), {}), {})).offset;
      }
    };
    await Promise.all(Array.from({ length: 10 }, publishSome));
    expect(stored).toHaveLength(100);
    const corrupt = offsets.filter((offset, index) => Buffer.compare(stored[offset] ?? value, value.fill(index)) !== 0);
    expect(corrupt).toEqual([]);
  },
);

/** A producer whose first commands fail with these errors. */
function producerWith(...errors: CallError[]) {
  let commandCount = 0;
  const command = () => (commandCount < errors.length ? Promise.reject(errors[commandCount++]) : Promise.resolve([0]));
  const calls = { registration: {}, command };
  const link = { calls, beforeClose: new Set(), publishLength: 20_000, yieldIfDue: () => undefined, nowMs: () => 0 };
  return new Producer(link as never, 'orders');
}

const longRecord = (byte: number) => encodeMessage(undefined, new Uint8Array(6000).fill(byte), {});
const errorOf = (code: string, outcome: CallError['outcome'] = 'not-applied') => new CallError(code, '', { outcome });
const codeOf = (published: Promise<unknown>) =>
  published.then(
    () => 'ok',
    ({ code }: CallError) => code,
  );

it('two messages never share their memory, also after a batch was sent twice', async () => {
  await producerWith(errorOf('CLIENT_EXPIRED')).publish(longRecord(1), {});
  expect([longRecord(2), longRecord(3)].map((record) => record.at(-1))).toEqual([2, 3]);
});

it.each([
  ['was not applied', [errorOf('CLIENT_EXPIRED')], 'ok'],
  ['may have been applied', [errorOf('CLIENT_EXPIRED', 'unknown')], 'CLIENT_EXPIRED'],
  ['is rejected each time', Array(10).fill(errorOf('CLIENT_EXPIRED')), 'CLIENT_EXPIRED'],
  ['has another error', [errorOf('FORBIDDEN')], 'FORBIDDEN'],
])('a batch of an expired client is retried only if that is safe: it %s', async (_, errors, code) => {
  expect(await codeOf(producerWith(...errors).publish(longRecord(1), {}))).toBe(code);
});

it.each([
  ['TIMEOUT', 'TIMEOUT'],
  ['INCARNATION_CHANGED', 'INCARNATION_CHANGED'],
  ['FORBIDDEN', 'ok'],
])('after the error %s, the outcome of a queued message is %s', async (code, lastCode) => {
  const producer = producerWith(errorOf(code, 'unknown'));
  const codes = await Promise.all(Array.from({ length: 300 }, () => codeOf(producer.publish(longRecord(1), {}))));
  expect([codes[0], codes.at(-1)]).toEqual([code, lastCode]);
});
