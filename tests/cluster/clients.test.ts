// SPDX-License-Identifier: Apache-2.0
/** One suite for the client over UDP and the thin client, on three members with gateways. */

import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { AeronError } from '@aeron/core';
import { connect as connectThin } from '@aeron/thin-client';
import { type ClientOf, type ConnectionChange, connect } from '@aeron/typed';
import * as v from 'valibot';
import { Child } from '../support/child.ts';
import { planSuiteMembers, startSuiteMember, tokenFileOf } from '../support/clients/members.ts';
import { numbersBelow, type Shop, SUITE, shop, take } from '../support/clients/suite.ts';
import type { ClusterNodes } from '../support/cluster-nodes.ts';
import { LOCAL_TOKEN } from '../support/gateway-http.ts';
import { freePort } from '../support/ports.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 200_000;
const TRANSPORTS = ['udp', 'gateway'] as const;
const TOOL = join(__dirname, '../../packages/topics/dist/bin/aeron-topics.js');
const KEY_TOOL = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');

jest.setTimeout(LIMIT_MS);
useShippedTimeouts();

const changes = { udp: [] as ConnectionChange[], gateway: [] as ConnectionChange[] };
const clients = {} as { udp: ClientOf<typeof shop>; gateway: Shop };
const urls: string[] = [];
let nodes: ClusterNodes;

const leaderId = () => clients.udp.cluster.session?.leaderMemberId ?? 0;
const leaderUrl = () => urls[leaderId()] as string;

async function startEnded(): Promise<void> {
  const peers = nodes.addresses;
  const start = async (id: number) => {
    urls[id] = await startSuiteMember(nodes, id, {
      members: peers,
      gateway: { address: peers[id], tokenFile: tokenFileOf(nodes) },
    });
  };
  await Promise.all(nodes.memberIds.filter((id) => !nodes.runningIds.includes(id)).map(start));
}

beforeAll(async () => {
  nodes = await planSuiteMembers(3);
  await startEnded();
  const optionsOf = (list: ConnectionChange[]) => ({
    connectTimeoutMs: LIMIT_MS,
    errorHandler: () => undefined,
    onConnectionChange: (change: ConnectionChange) => void list.push(change),
  });
  clients.udp = await connect(shop, { members: nodes.addresses, ...optionsOf(changes.udp) });
  const url = [leaderUrl(), ...urls];
  clients.gateway = await connect(shop, { url, token: LOCAL_TOKEN, ...optionsOf(changes.gateway) });
});

afterAll(async () => {
  await Promise.all(Object.values(clients).map((client) => client.close()));
  await nodes.close();
});

describe.each(TRANSPORTS)('over %s', (transport) => {
  for (const [index, [title, check]] of Object.entries(SUITE).entries()) {
    it(title, () => check(clients[transport], `${transport}-${index}`));
  }
});

it('a thin client names the URL that it cannot reach, with the error class of the other packages', async () => {
  const url = `ws://127.0.0.1:${await freePort()}/`;
  const error = await connectThin({ url, connectTimeoutMs: 200 }).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(AeronError);
  expect(error).toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining(url) });
});

it('a client over UDP waits for a name that does not resolve yet, until its timeout @weekly', async () => {
  const script = `const dns = require('node:dns');
    const { lookup } = dns;
    const unknown = Object.assign(new Error('ENOTFOUND'), { syscall: 'getaddrinfo' });
    let failureCount = 3;
    dns.lookup = (...values) => (failureCount-- > 0 ? setImmediate(values.at(-1), unknown) : lookup(...values));
    import('@aeron/topics').then(async ({ connect }) => {
      const peers = ['${nodes.addresses[0]}'];
      console.log(await connect({ members: peers, connectTimeoutMs: 1 }).catch(({ code, message }) => code + message));
      await (await connect({ members: peers, connectTimeoutMs: '100s' })).close();
    });`;
  const ended = await new Child('--eval', [script], { cwd: __dirname }).ended;
  expect(ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/^TIMEOUT.*ENOTFOUND/) });
});

it('a process exits on its own when its thin client waits for nothing, and aeron-topics takes a URL @weekly', async () => {
  const url = leaderUrl();
  const script = `const client = await (await import('@aeron/thin-client')).connect({ url: '${url}', token: '${LOCAL_TOKEN}' });
    await (await client.topic('notes')).publish('hello');`;
  const child = new Child('--eval', [script], { execArgv: ['--input-type=module'], cwd: __dirname });
  expect(await child.ended).toMatchObject({ code: 0 });
  const tool = (...words: string[]) =>
    new Child(TOOL, [...words, '--url', url, '--token-file', tokenFileOf(nodes), '--timeout', '100s']).ended;
  expect(await tool('tail', 'notes', '--end', 'now')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/hello/),
  });
  expect(await tool('copy', url, 'notes')).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/needs a new topic name/),
  });
});

it('aeron-topics takes its token from a file or a variable, and a revoked token ends loops and workers', async () => {
  await using single = await planSuiteMembers(1);
  const pathOf = (name: string): string => join(single.rootDirectory, name);
  const gateway = { address: 'localhost:0', peersFile: pathOf('peers.txt'), revokedFile: pathOf('revoked.txt') };
  await new Child(KEY_TOOL, ['new', pathOf('app.key'), '--role', 'client', '--peers', gateway.peersFile]).ended;
  const { stdout: token } = await new Child(KEY_TOOL, ['token', pathOf('app.key')]).ended;
  writeFileSync(pathOf('app.token'), token, { mode: 0o600 });
  writeFileSync(gateway.revokedFile, '');
  const self = single.addresses[0] as string;
  const url = await startSuiteMember(single, 0, { gateway });
  const list = (AERON_TOKEN: string, ...words: string[]) =>
    new Child(TOOL, ['list', '--url', url, '--timeout', '100s', ...words], { env: { AERON_TOKEN } }).ended;
  expect(await Promise.all([list(token), list('', '--token-file', pathOf('app.token')), list('')])).toMatchObject([
    { code: 0 },
    { code: 0 },
    { code: 1, stderr: expect.stringContaining('code=UNAUTHENTICATED') },
  ]);

  // Linux treats 0.0.0.0 as this machine, but the client does not count it as loopback.
  const far = ['list', '--url', url.replace('localhost', '0.0.0.0'), '--token-file', pathOf('app.token')];
  expect(await new Child(TOOL, far).ended).toMatchObject({ code: 2, stderr: expect.stringContaining('without TLS') });
  expect((await new Child(TOOL, [...far, '--allow-insecure-token']).ended).stderr).not.toContain('without TLS');
  chmodSync(pathOf('app.token'), 0o644);
  expect((await list('', '--token-file', pathOf('app.token'))).stderr).toContain('Run chmod 600');

  const grant = ['grant', 'app', 'create,publish,read,consume', 'jobs', '--members', self, '--timeout', '100s'];
  expect(await new Child(TOOL, grant).ended).toMatchObject({ code: 0 });
  const client = await connectThin({ url, token, errorHandler: () => undefined });
  const topic = await client.topic('jobs');
  const loops = [take(1, topic.read()), take(1, topic.consume('c')), topic.work('w', {}, () => undefined)];
  const codes = Promise.all(loops.map((loop) => loop.catch(({ code }) => code)));
  await until(async () => (await topic.consumers()).length === 2, 'both consumers');
  writeFileSync(gateway.revokedFile, 'app\n');
  expect(await codes).toEqual(loops.map(() => 'UNAUTHENTICATED'));
  await expect(topic.publish('late')).rejects.toMatchObject({ code: 'UNAUTHENTICATED', outcome: 'not-applied' });
  await client.close();
});

/** Calls, publishes, consumes and works, before and after a fault that starts while calls are in flight. */
async function goThrough(name: string, fault: () => Promise<unknown>): Promise<void> {
  const all = numbersBelow(300);
  const wait = { timeoutMs: LIMIT_MS };
  const prepare = async (transport: (typeof TRANSPORTS)[number]) => {
    const client = clients[transport];
    const topic = await client.topic(`${name}-${transport}`, { schema: v.number() });
    const [worked, consumed, stop] = [new Set<number>(), new Set<number>(), new AbortController()];
    const reading = take(all.length, topic.read({ from: 'start' }));
    const working = topic.work('w', { signal: stop.signal }, ({ value }) => void worked.add(value));
    const consuming = (async () => {
      for await (const { value } of topic.consume('c')) {
        if (consumed.add(value).size === all.length) {
          break;
        }
      }
    })();
    const calls: Promise<[number, unknown]>[] = [];
    const sendThird = (): Promise<unknown> => {
      for (let i = 0; i < all.length / 3; i++) {
        calls.push(Promise.all([client.count(`${name}-${transport}`, wait), topic.publish(calls.length, wait)]));
      }
      return Promise.all(calls);
    };
    const check = async (): Promise<void> => {
      await sendThird();
      expect((await Promise.all(calls)).map(([count]) => count - 1)).toEqual(all);
      expect((await reading).map(({ value }) => value)).toEqual(all);
      await until(() => worked.size === all.length, `the work over ${transport}`, LIMIT_MS);
      stop.abort();
      await Promise.all([working, consuming]);
      expect([...consumed]).toEqual(all);
    };
    await sendThird();
    return { sendThird, check };
  };
  const runs = await Promise.all(TRANSPORTS.map(prepare));
  await Promise.all([...runs.map((run) => run.sendThird()), new Promise(setImmediate).then(fault)]);
  await Promise.all(runs.map((run) => run.check()));
}

it('both lose and duplicate nothing when the leader is killed with its gateway', () =>
  goThrough('failover', () => nodes.kill(leaderId())));

it('both report an outage and its end once, and continue', async () => {
  const lists = Object.values(changes);
  await goThrough('outage', async () => {
    lists.forEach((list) => void list.splice(0));
    await nodes.kill(leaderId());
    await until(() => lists.every((list) => list.length > 0), 'the reports', LIMIT_MS);
    await startEnded();
  });
  for (const list of lists) {
    // A busy machine may cause a further outage.
    expect(list.map(({ isConnected }) => isConnected).join('')).toMatch(/^(falsetrue)+$/);
    expect(list[0]).toMatchObject({ cause: { message: expect.stringMatching(/leader|gateway/) } });
  }
});

it('a leader that is stopped keeps its gateway during the leadership transfer, and no call fails @weekly', async () => {
  await until(async () => (await clients.udp.cluster.members()).every(({ isInSync }) => isInSync), 'all are in step');
  await goThrough('planned', async () => {
    const [child, url] = [nodes.node(leaderId()), leaderUrl()];
    const socket = createConnection(Number(new URL(url).port), '127.0.0.1').resume();
    await once(socket, 'connect');
    const printedLength = child.output.length;
    child.signal('SIGTERM');
    await once(socket, 'close');
    expect(child.output.slice(printedLength)).toMatch(/transferring leadership|leadership transfer/);
  });
});
