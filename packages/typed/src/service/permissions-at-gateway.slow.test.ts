// SPDX-License-Identifier: Apache-2.0
/** The table of calls and permissions, over HTTP and over WebSocket. A pipe leads from the relay to the service. */

import { on, once } from 'node:events';
import { assert, mixHashString } from '@aeron/base/internal';
import {
  BUILT_IN_CALLS,
  decode,
  decodeControlFrame,
  decodeResponse,
  encode,
  encodeControlFrame,
  encodeFrame,
  GATEWAY_PROTOCOL,
  MESSAGE_FRAME,
  QUERY_FRAME,
  type Rules,
} from '@aeron/service-protocol/internal';
import { defineService } from '@aeron/thin-client';
import { portableHost } from '@aeron/thin-client/internal';
import * as v from 'valibot';
import { WebSocket } from 'ws';
import { http, KEYLESS_MEMBER, LOCAL_TOKEN } from '../../../../tests/support/gateway-http.ts';
import { variants } from '../../../../tests/support/variants.ts';
import { resolveGatewayConfig } from '../gateway/config/gateway-config.ts';
import { serveInputChecks } from '../gateway/config/input-checks.ts';
import { listen } from '../gateway/listener/listen.ts';
import { Relay } from '../gateway/relay/relay.ts';
import {
  abilitiesOf,
  CALLERS,
  CASES,
  type Case,
  type Fixture,
  fulfils,
  messageOf,
  prepare,
} from './fixtures/permissions-table.ts';
import { codeOf, type TestClient, TestService } from './fixtures/test-service.ts';
import { emptyLossOf, valid } from './fixtures/valid-inputs.ts';

/** The routes for topics and work make some of these. No request can name them. */
const WITHOUT_ROUTE = /^(hello|announce|aeron\.(read|follow|await|receive|stop|acquire|commit|commitLate|finish))$/;

async function gatewayTo(client: TestClient, rules: Rules = defineService({ version: 1 }).rules) {
  const relay = new Relay(portableHost(console.error), (listener) => {
    const soon = (run: () => void): boolean => {
      queueMicrotask(run);
      return true;
    };
    client.onMessage = (bytes) => soon(() => listener.onResponse(1, bytes));
    soon(() => listener.onLeader(0, true));
    return {
      unavailableReason: undefined,
      incarnationId: 'a',
      maxRequestBytes: 100_000,
      openSession: (connectionId) => soon(() => listener.onOpened(connectionId, 1)),
      closeSession: () => true,
      offer(sessionId, message, isQuery) {
        assert(sessionId === 1, "a call of the client has come in the gateway's own session");
        return soon(() => client[isQuery ? 'askLeader' : 'log'](decode(message)));
      },
      close: async () => undefined,
    };
  });
  const plan = resolveGatewayConfig(true, { ...KEYLESS_MEMBER, rules });
  const endChecks = serveInputChecks(plan, rules);
  const { url, close } = await listen(plan, relay, console.error);
  return {
    url,
    call: (path: string, json?: unknown) => http(url + path, { json, token: LOCAL_TOKEN }),
    close: () =>
      close()
        .then(endChecks)
        .then(() => relay.close()),
  };
}

function requestOf({ name, subject }: Case, { state }: Fixture): [path: string, json?: unknown] {
  const { topic = '', consumer } = subject;
  const path = `/topics/${encodeURIComponent(topic)}`;
  if (name === 'aeron.read' && consumer === undefined) {
    return [`${path}/messages`];
  }
  switch (name) {
    case 'aeron.publish':
      return [`${path}/messages`, 1];
    case 'aeron.join':
      return [`${path}/consumers/${consumer}/take`, { wait: 0 }];
    case 'aeron.take':
      return [
        `${path}/consumers/${consumer}/ack`,
        { receipts: [`1-1-0-${mixHashString(0, `a ${topic} ${consumer}`) >>> 0}`] },
      ];
    case 'aeron.acceptLoss':
      return [`/calls/${name}`, valid(name, { loss: emptyLossOf(state.topics.all.get('orders')) })[1]];
    default:
      return [`/calls/${name}`, valid(name, BUILT_IN_CALLS[name].kind === 'request' ? { id: undefined } : subject)[1]];
  }
}

const hasRoute = ({ name, subject }: Case): boolean =>
  !WITHOUT_ROUTE.test(name) || (name === 'aeron.read' && subject.consumer === undefined);

// A token gives neither the role of a member nor that of a replica.
const CLIENTS = Object.entries(CALLERS).filter(([, { is }]) => is?.key === undefined && is?.name !== 'member');
/** The service decides, and permissions-matrix.test.ts tries all callers there. */
const IN_CI = [
  'a key without a right',
  'a grant of publish',
  'a grant of read and consume',
  'all permissions on all topics',
  'anybody in a cluster without keys',
  'a principal with a grant',
  "'admin' allows",
  "'*' forbids all grants",
];
const clients = variants(CLIENTS, ([name]) => IN_CI.includes(name));

it.concurrent.each(clients)('%s', async (title, caller) => {
  const abilities = abilitiesOf(title, 3);
  /** The forbidden calls come first, because the others take their subjects away. */
  const expected = [
    ...CASES.filter(({ need }) => !fulfils(abilities, need)).map((each) => ({ ...each, code: 'FORBIDDEN' })),
    ...CASES.filter(({ need }) => fulfils(abilities, need)).map((each) => ({ ...each, code: 'ok' })),
  ];

  async function overHttp(): Promise<unknown[]> {
    const fixture = prepare(caller);
    const { call, close } = await gatewayTo(fixture.client);
    const wrong: unknown[] = [];
    for (const each of expected.filter(hasRoute)) {
      const { status, body } = await call(...requestOf(each, fixture));
      wrong.push(...(status === (each.code === 'ok' ? 200 : 403) ? [] : [[each.title, status, body]]));
    }
    await close();
    return wrong;
  }

  async function overWebSocket(): Promise<unknown[]> {
    const fixture = prepare(caller);
    const { url, close } = await gatewayTo(fixture.client);
    const socket = new WebSocket(url, GATEWAY_PROTOCOL);
    const frames = on(socket, 'message');
    const next = async (): Promise<Buffer> => (await frames.next()).value?.[0];
    await once(socket, 'open');
    socket.send(encodeControlFrame({ type: 'open', token: LOCAL_TOKEN }));
    expect([await next(), await next()].map(decodeControlFrame)).toMatchObject([{ type: 'accepted' }, { round: 1 }]);
    socket.send(encodeControlFrame({ type: 'begin', round: 1 }));
    const wrong: unknown[] = [];
    for (const each of expected) {
      const kind = BUILT_IN_CALLS[each.name].kind === 'query' ? QUERY_FRAME : MESSAGE_FRAME;
      const isAnnouncement = each.name === 'announce';
      socket.send(encodeFrame(kind, encode(messageOf(fixture, each))));
      if (!isAnnouncement) {
        const outcome = decodeResponse(decode((await next()).subarray(1)))?.outcome;
        wrong.push(...(codeOf(outcome) === each.code ? [] : [[each.title, outcome]]));
      }
    }
    await close();
    // An announcement gets no response.
    expect(fixture.state.announcements.size > 0).toBe(abilities.includes('announce'));
    return wrong;
  }

  expect({ http: await overHttp(), webSocket: await overWebSocket() }).toEqual({ http: [], webSocket: [] });
});

it('the calls that belong to a session have no route', async () => {
  const { call, close } = await gatewayTo(prepare({ may: [] }).client);
  const calls = CASES.filter((each) => !hasRoute(each)).map(({ name }) => call(`/calls/${name}`, {}));
  expect(new Set((await Promise.all(calls).finally(close)).map(({ status }) => status))).toEqual(new Set([404]));
});

it('a command is checked with the schema of the version that runs, if it was written for that version', async () => {
  const first = defineService({ version: 1 }).command('say', v.object({ text: v.string() }), (_, { text }) => text);
  const second = first.upgrade({ version: 2 }).command('say', v.object({}), () => '');
  const { call, close } = await gatewayTo(new TestService(first).connect('eve'), second.rules);
  const paths = ['/commands/say?version=1', '/commands/say', '/commands/say?version=2', '/commands/say?version=3'];
  const responses = await Promise.all(paths.map((path) => call(path, { text: 'old' }))).finally(close);
  const notReady = { code: 'NOT_READY', outcome: 'not-applied' };
  expect(responses.map(({ body }) => body)).toMatchObject(['old', 'old', notReady, notReady]);
});

it.each(['commands', 'queries'])(
  '%s without a version wait only if their input needs the newest one',
  async (kind) => {
    const tags = v.optional(
      v.pipe(
        v.array(v.string()),
        v.transform((all) => new Set(all)),
      ),
    );
    const before = v.object({ to: v.object({ id: v.number() }), tags });
    const after = v.object({
      to: v.object({ id: v.union([v.number(), v.string()]), note: v.optional(v.string()) }),
      tags,
    });
    const first = defineService({ version: 1 })
      .command('put', before, () => 1)
      .query('get', before, () => 1);
    const second = first
      .upgrade({ version: 2 })
      .command('put', after, () => 2)
      .query('get', after, () => 2);
    const { call, close } = await gatewayTo(new TestService(first).connect('eve'), second.rules);
    const inputs = [
      { to: { id: 1 } },
      { to: { id: 1, junk: 1 }, tags: ['a'] },
      { to: { id: 1, note: 'new' } },
      { to: { id: 1, note: 'new' }, tags: ['a'] },
      { to: { id: 'new' } },
      { to: null },
    ];
    const path = kind === 'commands' ? '/commands/put' : '/queries/get';
    const responses = await Promise.all(inputs.map((input) => call(path, input))).finally(close);
    const notReady = { code: 'NOT_READY', outcome: 'not-applied' };
    expect(responses.map(({ body }) => body)).toMatchObject([
      1,
      1,
      notReady,
      notReady,
      notReady,
      { code: 'INVALID_INPUT' },
    ]);
  },
  20_000,
);

it('a query that changed without a version runs only if the member keeps what the gateway keeps', async () => {
  const renamed = v.pipe(
    v.object({ from: v.string() }),
    v.transform(({ from }) => ({ start: new Set(from) })),
  );
  const release = (fields: v.ObjectEntries) =>
    defineService({ version: 1 }).query(
      'find',
      v.object({ ...fields, limit: v.optional(v.number(), 9), range: v.optional(renamed) }),
      (_, { limit }) => limit,
    );
  const member = new TestService(release({ old: v.optional(v.object({})) }));
  const { call, close } = await gatewayTo(member.connect('eve'), release({ customer: v.optional(v.string()) }).rules);
  const junk = { junk: 1, old: { junk: 1 }, range: { from: 'a', junk: 1 } };
  const inputs = [{ range: { from: 'a' } }, { ...junk, limit: 1 }, { customer: 'ada' }, { ...junk, customer: 'ada' }];
  const responses = await Promise.all(inputs.map((input) => call('/queries/find', input))).finally(close);
  const notReady = { code: 'NOT_READY', outcome: 'not-applied' };
  expect(responses.map(({ body }) => body)).toMatchObject([9, 1, notReady, notReady]);
});

it('version 0 is not mistaken for one whose migration has failed', async () => {
  const { call, close } = await gatewayTo(new TestService(defineService({ version: 1 })).connect({ name: '' }));
  expect(await call('/calls/activate', { version: 0 }).finally(close)).toMatchObject({ body: { code: 'NOT_READY' } });
});

describe('no schema runs for a caller whose permission has just been revoked', () => {
  const LONG = 'x'.repeat(10_000);

  function start() {
    let isAllowed = true;
    const check = jest.fn(() => true);
    const definition = defineService({ version: 1 })
      .command('order', v.custom(check), () => 'taken')
      .command('cancel', v.custom(check), () => 'cancelled')
      .query('look', v.custom(check), () => 'seen')
      .allow('*', () => isAllowed);
    const revoke = (): void => {
      isAllowed = false;
      check.mockClear();
    };
    return { check, revoke, rules: definition.rules, client: new TestService(definition).connect('eve') };
  }

  it('over HTTP, where the outcome is unknown if the idempotency key has been used', async () => {
    const { check, revoke, rules, client } = start();
    const { url, call, close } = await gatewayTo(client, rules);
    const post = (name: string, key: string) =>
      http(`${url}/commands/${name}`, { token: LOCAL_TOKEN, json: [], headers: { 'idempotency-key': key } });
    const first = await post('order', 'used');
    revoke();
    const responses = [
      await call('/commands/order', Array(349_000).fill({})),
      await call('/commands/order', []),
      await post('order', 'new'),
      await call('/queries/look', []),
      await call('/queries/look', LONG),
      await post('order', 'used'),
      await post('cancel', 'used'),
    ];
    await close();
    expect([first.status, check.mock.calls.length]).toEqual([200, 0]);
    expect(responses.map(({ body }) => body)).toMatchObject([
      { code: 'INVALID_INPUT' },
      ...Array(4).fill({ code: 'FORBIDDEN', outcome: 'not-applied' }),
      ...Array(2).fill({ code: 'FORBIDDEN', outcome: 'unknown' }),
    ]);
  });

  // WebSocket and UDP clients reach the service by these paths.
  it.each<[string, (client: TestClient, message: unknown) => unknown]>([
    ['in the log', (client, message) => client.log(message)],
    ['in a list in the log', (client, message) => client.log([message, message])],
    ['in validation', (client, message) => client.validate(message)],
    ['in validation of a list', (client, message) => client.validate([message, message])],
    ['in validation with a full disk', (client, message) => client.validate(message, { isDiskFull: true })],
    ['in early validation', (client, message) => client.validateEarly(message)],
    ['in a query at the leader', (client, message) => client.askLeader(message)],
    ['in a query at a standby', (client, message) => client.askStandby(message)],
  ])('%s', (_, deliver) => {
    const { check, revoke, client } = start();
    const first = client.command('order', [], { idempotencyKey: 'used' });
    expect(codeOf(client.log(first).outcome)).toBe('ok');
    revoke();
    deliver(client, first);
    for (const input of [[], LONG]) {
      deliver(client, client.query('look', input));
      for (const name of ['order', 'cancel']) {
        for (const idempotencyKey of [null, 'used', 'new']) {
          deliver(client, client.command(name, input, { idempotencyKey }));
        }
      }
    }
    expect(check).not.toHaveBeenCalled();
  });
});

it('the schema of a version that is not running never checks an input', async () => {
  const check = jest.fn(() => true);
  const other = defineService({ version: 2 }).command('order', v.custom(check), () => 'taken');
  const { call, close } = await gatewayTo(new TestService(defineService({ version: 3 })).connect('eve'), other.rules);
  expect(await call('/commands/order', []).finally(close)).toMatchObject({ body: { code: 'UNAVAILABLE' } });
  expect(check).not.toHaveBeenCalled();
});

it('only a command that has no permission in any version saves its precheck', async () => {
  const first = defineService({ version: 1 })
    .command('open', v.null(), () => 1)
    .command('guardedLater', v.null(), () => 1);
  const client = new TestService(first).connect('eve');
  const queries = jest.spyOn(client, 'askLeader');
  const second = first.upgrade({ version: 2 }).allow('guardedLater', () => false);
  const { call, close } = await gatewayTo(client, second.rules);
  const queryCountOf = async (name: string): Promise<number> => {
    queries.mockClear();
    for (let i = 0; i < 20; i++) {
      expect((await call(`/commands/${name}`, null)).status).toBe(200);
    }
    return queries.mock.calls.length;
  };
  try {
    expect(await queryCountOf('open')).toBeLessThan(20);
    expect(await queryCountOf('guardedLater')).toBe(20);
  } finally {
    await close();
  }
});
