// SPDX-License-Identifier: Apache-2.0
/** The HTTP API, at the gateways of two real members that have keys. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatPrivateKey } from '@aeron/codecs/internal';
import { serve } from '@aeron/typed';
import * as v from 'valibot';
import { Child } from '../../support/child.ts';
import { type HttpOptions, http, newKey, openHttp } from '../../support/gateway-http.ts';
import { freeAddress } from '../../support/ports.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../../support/timeouts.ts';
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { until } from '../../support/until.ts';
import { shop } from './shop.ts';

jest.setTimeout(200_000);
useTimeouts(LONG_LEADER_TIMEOUTS);

const CLUSTER_TOOL = join(__dirname, '../../../packages/cluster/dist/bin/cluster-tool.js');
const root = mkdtempSync(join(tmpdir(), 'aeron-http-'));
const [node, ann, eve] = [newKey('node', 'member'), newKey('ann'), newKey('eve')];
const keys = { securityKeyFile: join(root, 'node.key'), securityPeersFile: join(root, 'peers.txt') };
const startMember = (self: string, index: number, peers: string[]) =>
  serve(shop, {
    ...keys,
    self,
    members: peers,
    directory: join(root, `${index}`),
    gateway: 'localhost:0',
    errorHandler: ({ message }) => errors.push(message),
  });
const errors: string[] = [];
let members: Awaited<ReturnType<typeof startMember>>[];
let client: Awaited<ReturnType<(typeof members)[0]['connect']>>;
let callCount = 0;

/** Each request goes to another gateway than the one before. */
const urlOf = (path: string): string => `${members[callCount++ % 2]?.gatewayUrl}${path}`;
const call = (path: string, options?: HttpOptions) => http(urlOf(path), { token: ann.token, ...options });
const keyed = (key: string) => ({ headers: { 'idempotency-key': key } });

async function ok(path: string, json?: unknown, options?: HttpOptions) {
  const { status, body } = await call(path, { json, ...options });
  expect({ status, body }).toEqual({ status: 200, body });
  return body;
}

async function follow(path: string, headers = {}, token = ann.token) {
  const options = { headers: { accept: 'text/event-stream', ...headers } };
  const response = await openHttp(urlOf(`${path}&access_token=${token}`), options);
  let text = '';
  response.on('data', (chunk) => (text += chunk));
  const fields = (name: string) =>
    Array.from(text.matchAll(new RegExp(`^${name}: (.*)\n`, 'gm')), ([, each]) => `${each}`);
  await until(
    () => fields('id').length > 0,
    () => `an id in ${text}`,
  );
  const data = async (count: number) => {
    await until(() => fields('data').length >= count, 'events');
    return fields('data').map((each) => JSON.parse(each));
  };
  return { response, fields, data };
}

beforeAll(async () => {
  writeFileSync(keys.securityKeyFile, formatPrivateKey(node.secret), { mode: 0o600 });
  writeFileSync(keys.securityPeersFile, node.line + ann.line + eve.line, { mode: 0o600 });
  members = await Promise.all([await freeAddress(), await freeAddress()].map(startMember));
  client = await (members[0] as (typeof members)[0]).connect({ connectTimeoutMs: 100_000 });
  await client.admin.grant('ann', ['create', 'publish', 'read', 'consume'], '*');
  for (const { gatewayUrl } of members) {
    await until(async () => (await http(`${gatewayUrl}/ready`)).body.isReady, 'a ready gateway');
  }
});

afterAll(async () => {
  await client.close();
  await Promise.all(members.map((member) => member.close()));
  rmSync(root, { recursive: true });
});

it('publishes once for each key, and exchanges values with Node', async () => {
  const value = { at: new Date(0), cents: 5n, photo: Buffer.from('hi') };
  const json = { at: { $date: '1970-01-01T00:00:00.000Z' }, cents: { $bigint: '5' }, photo: { $bytes: 'aGk=' } };
  const path = '/topics/trips/messages?key=7&headers={"by":"me"}';
  expect(await ok(path, json, keyed('t1'))).toEqual({ offset: 0, isDuplicate: false });
  expect(await ok(path, json, keyed('t1'))).toEqual({ offset: 0, isDuplicate: true });
  expect((await call(path, { json: 'other', ...keyed('t1') })).status).toBe(422);
  const trips = await client.topic('trips', { schema: v.unknown(), owner: 'ann' });
  expect(await trips.last()).toMatchObject({ value, key: '7', id: 't1', headers: { by: 'me' } });
  await trips.publish(value);
  expect((await ok('/topics/trips/messages?from=offset:1')).messages).toMatchObject([{ offset: 1, value: json }]);
});

it('respects the encoding of a topic', async () => {
  await ok('/topics/raw/messages', undefined, {
    body: Buffer.of(255),
    headers: { 'content-type': 'application/octet-stream' },
  });
  // Java's client offers this upgrade.
  await ok('/topics/raw/messages', [1], { headers: { connection: 'upgrade', upgrade: 'h2c' } });
  expect((await ok('/topics/raw/messages')).messages).toMatchObject([{ value: { $bytes: '/w==' } }, { text: '[1]' }]);
});

it('gives a delayed message its offset when it is due', async () => {
  const publish = (query: string) => ok(`/topics/later/messages${query}`, 1, { headers: { 'idempotency-key': query } });
  const results = [await publish('?delay=1h'), await publish('?delay=1h'), await publish('?key=now')];
  expect(results).toEqual([
    { offset: -1, isDuplicate: false },
    { offset: -1, isDuplicate: true },
    { offset: 0, isDuplicate: false },
  ]);
  const { next, messages } = await ok('/topics/later/messages');
  expect([messages, await ok('/topics/later')]).toMatchObject([[{ key: 'now' }], { delayedCount: 1 }]);
  await publish('?delay=100ms');
  const [{ offset, timeMs, dueMs }] = (await ok(`/topics/later/messages?from=${next}&wait=30s`)).messages;
  expect([offset, timeMs >= dueMs]).toEqual([1, true]);
});

it("gives an old client's delayed message to pages and streams only when it is due", async () => {
  const topic = await client.topic('delayed', { schema: v.number() });
  const stream = await follow('/topics/delayed/messages?from=start');
  const earlyCounts: number[] = [];
  const dueMs = Date.now() + 3000;
  stream.response.on('data', () => Date.now() < dueMs && earlyCounts.push(stream.fields('data').length));
  const options = [{}, { at: new Date(dueMs) }, {}, { delay: '1h' }, {}] as const;
  const publish = await oldPublisherOf(client, topic.name, v.number());
  await Promise.all(options.map((each, value) => publish(value, each)));
  const first = await ok('/topics/delayed/messages?limit=1');
  const second = await ok(`/topics/delayed/messages?from=${first.next}&wait=30s`);
  expect([second.messages, Date.now() >= dueMs]).toMatchObject([[{ value: 1 }, { value: 2 }], true]);
  expect(await ok(`/topics/delayed/messages?from=${second.next}`)).toEqual({ messages: [], next: second.next });
  expect(await stream.data(3)).toMatchObject([{ value: 0 }, { value: 1 }, { value: 2 }]);
  expect(Math.max(0, ...earlyCounts)).toBeLessThan(2);
  stream.response.destroy();
});

it('reads by pages, and waits at the end', async () => {
  const topic = await client.topic('pages', { schema: v.number() });
  await Promise.all([0, 1, 2].map((value) => topic.publish(value)));
  const first = await ok('/topics/pages/messages?limit=2');
  const second = await ok(`/topics/pages/messages?from=${first.next}`);
  expect([first.messages, second.messages]).toMatchObject([[{ value: 0 }, { value: 1 }], [{ value: 2 }]]);
  const waiting = ok(`/topics/pages/messages?from=${second.next}&wait=50s`);
  expect(await ok(`/topics/pages/messages?from=${second.next}&wait=50`)).toEqual({ messages: [], next: second.next });
  await topic.publish(3);
  expect((await waiting).messages).toMatchObject([{ value: 3 }]);
});

it('resumes a stream at another gateway, also one that has had no message', async () => {
  const topic = await client.topic('live', { schema: v.number() });
  let stream = await follow('/topics/live/messages?from=now');
  for (const value of [1, 3]) {
    stream.response.destroy();
    await topic.publish(value);
    stream = await follow('/topics/live/messages?from=now', { 'last-event-id': stream.fields('id').at(-1) });
    await topic.publish(value + 1);
    expect(await stream.data(2)).toMatchObject([{ value }, { value: value + 1 }]);
  }
  await topic.delete();
  expect((await stream.data(3))[2]).toMatchObject({ code: 'UNKNOWN_TOPIC' });
});

it('a stream that is not read blocks no other of its caller @weekly', async () => {
  const topic = await client.topic('long', { schema: v.string() });
  const stalled = await follow('/topics/long/messages?');
  stalled.response.pause();
  const reading = await follow('/topics/long/messages?');
  await Promise.all(Array.from({ length: 30 }, () => topic.publish('\0'.repeat(60_000))));
  expect(await reading.data(30)).toHaveLength(30);
  [stalled, reading].forEach(({ response }) => void response.destroy());
});

it('gives a message of many values to many streams and to a page @weekly', async () => {
  const topic = await client.topic('crowded', { schema: v.unknown() });
  const streams = await Promise.all(Array.from({ length: 20 }, () => follow('/topics/crowded/messages?from=now')));
  const value = Array(1000).fill({ text: '\0'.repeat(50) });
  await topic.publish(value);
  for (const stream of streams) {
    expect((await stream.data(1))[0].value).toEqual(value);
    stream.response.destroy();
  }
  expect((await ok('/topics/crowded/messages')).messages[0].value).toEqual(value);
});

it('takes work at one gateway, and reports at the other', async () => {
  const topic = await client.topic('jobs', { schema: v.string() });
  const work = (verb: string, json: object) => ok(`/topics/jobs/consumers/mail/${verb}`, json);
  const take = async (wait = '50s') => (await work('take', { limit: 9, wait, deadline: '1h' })).messages;
  await Promise.all(['a1', 'a2', 'b1'].map((value) => topic.publish(value, { key: value[0] })));
  const [a1, b1, ...others] = await take();
  expect([a1.value, b1.value, others, await take('0s')]).toEqual(['a1', 'b1', [], []]);
  expect((await call('/topics/jobs/consumers/other/ack', { json: { receipts: [a1.receipt] } })).status).toBe(409);
  await work('fail', { receipts: [b1.receipt], retry: 0 });
  expect(await work('extend', { receipts: [a1.receipt, b1.receipt] })).toEqual({ lost: [b1.receipt] });
  const [again] = await take();
  expect(again).toMatchObject({ value: 'b1', deliveryCount: 2, redeliveryReason: 'failed' });
  await work('fail', { receipts: [again.receipt], retry: 'never', error: 'no address' });
  const { messages: letters } = await ok('/topics/jobs%2Fmail%2Fdead/messages?wait=50s');
  expect(letters).toMatchObject([{ value: 'b1', headers: { 'aeron-error': 'no address' } }]);
  await work('ack', { receipts: [a1.receipt] });
  const [a2] = await take();
  await work('ack', { receipts: [a1.receipt, a2.receipt] });
  expect(await ok('/calls/aeron.consumers', { topic: 'jobs' })).toMatchObject([{ lagMessages: 0, deadLetterCount: 1 }]);
  expect((await client.admin.inspect('jobs', 'mail')).instances).toEqual([]);
});

it('a message without a report becomes a dead letter', async () => {
  await ok('/topics/poison/messages', 1);
  const letter = await until(async () => {
    await ok('/topics/poison/consumers/mail/take', { deadline: 500, wait: 0, maxDeliveries: 1 });
    return (await ok('/topics/poison%2Fmail%2Fdead/messages')).messages[0];
  }, 'a dead letter');
  expect(letter.headers['aeron-reason']).toBe('lost');
});

it('the input of a command is stripped and gets its defaults before the log', async () => {
  const order = await ok('/commands/order', { cents: { $bigint: '5' }, password: 'open sesame' });
  expect(order).toEqual({ cents: { $bigint: '5' }, id: expect.stringMatching(/^[\da-f-]{36}$/), caller: 'ann' });
  const archive = join(root, '0', 'archive');
  const logs = readdirSync(archive).flatMap((name) =>
    name.endsWith('.rec') ? [readFileSync(join(archive, name))] : [],
  );
  expect([order.id, 'open sesame'].map((text) => logs.some((log) => log.includes(text)))).toEqual([true, false]);
});

it('runs a command once for each key, responds to queries, and filters events', async () => {
  const add = (key: string) => ok('/commands/add', undefined, { method: 'POST', ...keyed(key) });
  expect([await add('a'), await add('a'), await add('b')]).toEqual([1, 1, 2]);
  expect(await ok('/queries/width', { children: [{ children: [] }] })).toBe(1);
  const counted = { name: 'counted', data: 1 };
  expect((await ok('/topics/$events/messages?only=counted')).messages).toMatchObject([counted, counted]);
});

it.each<[string, number, string, HttpOptions]>([
  ['/commands/order', 422, 'TOO_CHEAP', { json: { cents: { $bigint: '0' } } }],
  ['/commands/order', 400, 'INVALID_INPUT', { json: { cents: 5 } }],
  ['/commands/add', 422, 'KEY_REUSED', { json: 7, ...keyed('a') }],
  ['/commands/add', 405, 'INVALID_INPUT', {}],
  ['/commands/aeron.stop', 404, 'UNKNOWN_CALL', { json: {} }],
  ['/calls/aeron.delete', 400, 'INVALID_INPUT', { json: { topic: 'raw' }, ...keyed('c') }],
  ['/queries/width', 400, 'INVALID_INPUT', { json: 1 }],
  ['/calls/aeron.grants', 403, 'FORBIDDEN', { json: {} }],
  ['/topics/trips/messages', 403, 'FORBIDDEN', { token: eve.token, headers: { accept: 'text/event-stream' } }],
  ['/topics/trips/messages?owner=eve', 403, 'FORBIDDEN', { json: 1 }],
  ['/topics/trips/messages?from=1-0', 409, 'INCARNATION_CHANGED', {}],
  ['/topics/trips/messages?form=now', 400, 'INVALID_INPUT', {}],
  ['/topics/trips/messages', 415, 'INVALID_INPUT', { body: 'a', headers: { 'content-type': 'text/plain' } }],
  [
    '/topics/new/messages',
    415,
    'INVALID_INPUT',
    { body: '1', headers: { 'content-type': 'application/x-www-form-urlencoded' } },
  ],
  ['/topics/new/messages', 400, 'INVALID_INPUT', { body: '{"__proto__":1}' }],
  ['/topics/new/messages', 400, 'INVALID_INPUT', { json: 'a'.repeat(600_000) }],
  ['/topics/new/messages', 404, 'UNKNOWN_TOPIC', {}],
  ['/topics/%ff', 400, 'INVALID_INPUT', {}],
])('%s responds with %d %s', async (path, status, code, options) => {
  expect(await call(path, options)).toMatchObject({ status, body: { code, outcome: 'not-applied' } });
});

it('a stream and a series of publishes continue when the leader changes', async () => {
  await ok('/topics/steady/messages', 0);
  const stream = await follow('/topics/steady/messages?');
  const leaderMemberId = client.cluster.session?.leaderMemberId;
  const transfer = new Child(CLUSTER_TOOL, [join(root, `${leaderMemberId}`, 'cluster'), 'transfer-leadership']);
  let count = 1;
  await until(async () => (await ok('/topics/steady/messages', count++)) && !transfer.isRunning, 'the transfer');
  expect(await transfer.ended).toMatchObject({ code: 0 });
  await ok('/topics/steady/messages', count++);
  expect((await stream.data(count)).map(({ value }) => value)).toEqual([...Array(count).keys()]);
  stream.response.destroy();
});

it('revoking a key ends its streams and its waiting requests', async () => {
  const topic = await client.topic('quiet');
  await client.admin.grant('eve', ['read', 'consume'], 'quiet');
  const { token } = eve;
  const reading = call('/topics/quiet/messages?wait=50s', { token });
  const taking = call('/topics/quiet/consumers/spy/take', { token, json: { wait: '50s' } });
  const stream = await follow('/topics/quiet/messages?', {}, token);
  const workerCount = async () => (await topic.consumers())[0]?.instanceCount;
  await until(async () => (await workerCount()) === 1, 'the worker');
  writeFileSync(keys.securityPeersFile, node.line + ann.line + '\n'.repeat(eve.line.length), { flag: 'r+' });
  expect([await reading, await taking, await stream.data(1)]).toMatchObject([
    { status: 401, body: { outcome: 'not-applied' } },
    { status: 401, body: { outcome: 'unknown' } },
    [{ code: 'UNAUTHENTICATED' }],
  ]);
  await until(async () => stream.response.complete && (await workerCount()) === 0, 'the end of stream and worker');
  expect(errors.filter((text) => text.includes('gateway'))).toEqual([]);
});
