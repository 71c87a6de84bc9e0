// SPDX-License-Identifier: Apache-2.0
/**
 * No call of a client ignores an option that it does not know. The list of calls comes from the client itself, so a new
 * call fails here until it has a row.
 */
import { fail } from '@aeron/base/internal';
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import * as v from 'valibot';
import type { CallTransport } from '../session/call-transport.ts';
import { portableHost } from '../thin/portable-host.ts';
import { createClient } from './service-client.ts';

type Call = (...args: unknown[]) => unknown;

const service = defineService({ version: 1, topics: true })
  .command('pay', v.string(), () => null)
  .query('balance', v.string(), () => 0);
const nothing = (): void => undefined;

/** Valid arguments that come before the options. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  pay: ['ann'],
  balance: ['ann'],
  status: [],
  activate: [2],
  setLimit: ['tableMemoryBytes', '1g'],
  topic: ['orders'],
  topics: [],
  'admin.grant': ['ann', ['read'], 'orders'],
  'admin.revoke': ['ann', ['read'], 'orders'],
  'admin.grants': [],
  'admin.callers': [],
  'admin.removeCaller': ['ann'],
  'admin.verify': ['orders'],
  'admin.acceptLoss': ['orders'],
  'admin.inspect': ['orders', 'mailer'],
  'admin.retryNow': ['orders', 'mailer'],
  'admin.skip': ['orders', 'mailer', 0],
  'admin.evict': ['orders', 'mailer', 1],
  'admin.holdFeatureLevel': [true],
  'events.publish': ['text'],
  'events.read': [],
  'events.readBatches': [],
  'events.consume': ['mailer'],
  'events.consumeBatches': ['mailer'],
  'events.work': ['mailer'],
  'events.sink': ['mailer', nothing],
  'events.last': [],
  'events.info': [],
  'events.consumers': [],
  'events.resetConsumer': ['mailer', 'start'],
  'events.dropConsumer': ['mailer'],
  'events.redrive': ['mailer'],
  'events.configure': [{}],
  'events.delete': [],
};

const WITHOUT_CHECK = {
  close: 'it may be the listener of a signal, and a mistake must not keep the client open',
  'events.deadLetters': 'it has no options',
};

/** A client whose service responds to the registration, and fails each later request. */
async function connect(isStandby = false) {
  let isConnected = false;
  const sent: Uint8Array[] = [];
  const transport: CallTransport = {
    host: portableHost((error) => fail(error.message)),
    isStandby,
    batchLength: 20_000,
    maxRequestBytes: () => undefined,
    incarnationId: () => 'only',
    useEnvelope: nothing,
    async request<CallResponse>(message: Uint8Array) {
      if (isConnected) {
        sent.push(message);
      }
      return (isConnected ? { code: 'FORBIDDEN', message: '' } : { code: null, result: 1 }) as CallResponse;
    },
    hasItem: () => false,
    onSessionLost: nothing,
    close: async () => undefined,
  };
  const client = await createClient(service.rules, transport, {});
  isConnected = true;
  // The events stand for all topics, because one class implements the calls of both.
  const calls = new Map([
    ...callsOf(client, ''),
    ...callsOf(client.admin, 'admin.'),
    ...callsOf(client.events, 'events.'),
  ]);
  const call = async (name: string, options: unknown): Promise<unknown> =>
    calls.get(name)?.(...(ARGUMENTS[name] ?? []), options, nothing);
  return { names: [...calls.keys()], call, sent };
}

function callsOf(owner: object, prefix: string): [string, Call][] {
  const prototype = Object.getPrototypeOf(owner);
  const methods = prototype === Object.prototype ? owner : prototype;
  return Object.getOwnPropertyNames(methods)
    .filter((name) => name !== 'constructor' && typeof methods[name] === 'function')
    .map((name) => [prefix + name, methods[name].bind(owner)]);
}

function rejection(text: string) {
  return { code: 'INVALID_INPUT', outcome: 'not-applied', message: expect.stringContaining(text) };
}

it('each call has a row, or a reason', async () => {
  const { names } = await connect();
  expect(names.sort()).toEqual(Object.keys({ ...ARGUMENTS, ...WITHOUT_CHECK }).sort());
});

it.each([
  ...Object.keys(ARGUMENTS).map((name) => [name, 'the leader']),
  ['balance', 'a standby'],
  ['status', 'a standby'],
])('%s at %s rejects options that it would ignore, and sends nothing', async (name, cursor) => {
  const { call, sent } = await connect(cursor === 'a standby');
  await expect(call(name, { idempotencykey: 'k' })).rejects.toMatchObject(rejection('unknown option: idempotencykey='));
  await expect(call(name, 'order-17')).rejects.toMatchObject(rejection('options="order-17"'));
  await expect(call(name, null)).rejects.toMatchObject(rejection('options=null'));
  expect(sent).toEqual([]);
});

it.each([
  ['pay', { step: {} }, 'unknown option: step='],
  ['balance', { idempotencyKey: 'k' }, 'unknown option: idempotencyKey='],
  ['balance', { maxAgeMs: 5 }, 'unknown option: maxAgeMs='],
  ['admin.acceptLoss', { force: 'false' }, 'force=false'],
])('%s rejects %j', async (name, options, text) => {
  const { call, sent } = await connect();
  await expect(call(name, options)).rejects.toMatchObject(rejection(text));
  expect(sent).toEqual([]);
});
