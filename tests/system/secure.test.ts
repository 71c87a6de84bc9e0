// SPDX-License-Identifier: Apache-2.0
/** Transport security between two real drivers, with keys from aeron-key, in each threading mode and transport. */

import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SECURITY_COUNTER_TYPE_ID } from '@aeron/codecs/internal';
import { testLogger } from '@aeron/core/internal-testing';
import type { MediaDriverOptions } from '@aeron/driver';
import { Consumer, Producer } from '../sim/udp/traffic.ts';
import { Loopback, type LoopbackNode, yieldUntil } from '../support/loopback.ts';
import { freePort } from '../support/ports.ts';
import { itWithMounts } from '../support/private-mounts.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const MEMBER = ['--role', 'member'];
const AERON_KEY = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');

const onLinux = (datagramTransport: 'batch' | 'offload') => (process.platform === 'linux' ? { datagramTransport } : {});

/** Each driver of a pair sends and receives. */
const PAIRS: readonly (readonly [MediaDriverOptions, MediaDriverOptions])[] = [
  [
    { threadingMode: 'DEDICATED', ...onLinux('offload') },
    { threadingMode: 'SHARED', ...onLinux('offload'), securityAead: 'portable' },
  ],
  [
    { threadingMode: 'SHARED_NETWORK', ...onLinux('batch') },
    { threadingMode: 'INVOKER', datagramTransport: 'dgram' },
  ],
];

let loopback: Loopback;
const path = (name: string): string => join(loopback.directory, name);
// Not synchronous: a driver of this thread must continue meanwhile.
const aeronKey = async (...words: string[]): Promise<string> => {
  const peers = words[0] === 'show' ? [] : ['--peers', 'peers.txt'];
  const options = { cwd: loopback.directory };
  return (await promisify(execFile)(process.execPath, [AERON_KEY, ...words, ...peers], options)).stdout;
};
const keysOf = (name: string) => ({
  securityKeyFile: path(`${name}.key`),
  securityPeersFile: path('peers.txt'),
});

function securityCounter({ aeron: { countersReader } }: LoopbackNode, label: string): number {
  let value = -1;
  countersReader.forEach((each, id, text) => {
    value =
      countersReader.getCounterTypeId(id) === SECURITY_COUNTER_TYPE_ID && text.split(',')[0] === label ? each : value;
  });
  return value;
}

/** @returns a function that sends until the condition holds, and then waits for all messages. */
async function stream(from: LoopbackNode, to: LoopbackNode) {
  const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
  const consumer = new Consumer(await to.aeron.addSubscription(channel, 1));
  const producer = new Producer(await from.aeron.addPublication(channel, 1));
  return async (what: string, condition = () => true): Promise<void> => {
    const goal = producer.count + 200;
    await yieldUntil(what, () => {
      const isDone = producer.count >= goal && condition();
      producer.offer(isDone ? 0 : 20);
      consumer.poll();
      return isDone && consumer.count === producer.count;
    });
  };
}

beforeEach(async () => {
  loopback = new Loopback();
  await aeronKey('new', 'a.key', 'b.key', ...MEMBER);
});
afterEach(() => loopback.close());

const pairs = variants(PAIRS, (_, index) => index === 0);
it.each(pairs)('drivers deliver all messages while a key is rotated: %j and %j', async (aOptions, bOptions) => {
  const notices: string[] = [];
  const a = await loopback.node({
    ...aOptions,
    ...keysOf('a'),
    logger: testLogger((_, { code, message }) => code.startsWith('KEY') && notices.push(message)),
  });
  const b = await loopback.node({ ...bOptions, ...keysOf('b'), logger: testLogger() });
  const trust = (count: number) => () =>
    [a, b].every((node) => securityCounter(node, 'Security: trusted keys') === count);
  const [there, back] = [await stream(a, b), await stream(b, a)];
  await there('first messages');
  await back('first responses');
  await aeronKey('new', 'next.key', ...MEMBER);
  await there('a third key', trust(3));
  const handshakeCount = securityCounter(b, 'Security: handshakes');
  renameSync(path('next.key'), path('a.key'));
  await there('new sessions', () => securityCounter(b, 'Security: handshakes') >= handshakeCount + 2);
  await expect(aeronKey('new', 'next.key', ...MEMBER)).rejects.toThrow('duplicate key name: name=next');
  await aeronKey('revoke', 'a');
  await back('the revocation', trust(2));
  await there('last messages', () => notices.length >= 3);
  expect([a.errors, b.errors]).toEqual([[], []]);
  expect(notices.map((text) => text.replace(/ \(?[0-9a-f]{12}\)?/, ''))).toEqual([
    'key accepted: key=b role=member address=127.0.0.1',
    'key added: member next',
    'key revoked: member a',
  ]);
});

it('a private key is safe from other users, from being overwritten, and from being printed', async () => {
  const secret = readFileSync(path('a.key'), 'utf8').trim().split(':')[1] as string;
  const printed = [await aeronKey('list'), await aeronKey('show', 'a.key', ...MEMBER)];
  expect(printed[0]).toMatch(/^member [0-9a-f]{12} a\nmember [0-9a-f]{12} b\n$/);
  expect(readFileSync(path('peers.txt'), 'utf8')).toContain(printed[1]);
  await expect(aeronKey('new', 'a.key', ...MEMBER)).rejects.toThrow(/refusing to overwrite/);
  expect(statSync(path('a.key')).mode & 0o777).toBe(0o600);
  const { driver } = await loopback.node({
    ...keysOf('a'),
    printConfiguration: true,
    logger: testLogger((text) => printed.push(text)),
  });
  const visible = Buffer.concat([
    Buffer.from(printed.join()),
    readFileSync(join(driver.aeronDirectoryName, 'cnc.dat')),
  ]);
  expect([path('a.key'), secret, Buffer.from(secret, 'base64')].map((each) => visible.includes(each))).toEqual([
    true,
    false,
    false,
  ]);
  chmodSync(path('a.key'), 0o644);
  await expect(loopback.node(keysOf('a'))).rejects.toThrow(/other users have access to the private key/);
});

it('aeron-key keeps the keys of two clusters apart, and makes a token file private', async () => {
  await aeronKey('revoke', 'a', 'b');
  for (const cluster of ['production', 'staging']) {
    await aeronKey('new', `${cluster}.key`, '--name', 'shop', '--role', 'client', '--cluster', cluster);
  }
  await expect(aeronKey('new', 'c.key', ...MEMBER)).rejects.toThrow('missing option --cluster');
  await expect(aeronKey('revoke', 'shop')).rejects.toThrow('clusters=production,staging');
  expect(await aeronKey('revoke', 'shop', '--cluster', 'staging')).toMatch(
    /^revoked client \w+ shop cluster=staging\n$/,
  );
  const command = `umask 022; "${process.execPath}" "${AERON_KEY}" token production.key > shop.token`;
  await promisify(execFile)('sh', ['-c', command], { cwd: loopback.directory });
  expect(statSync(path('shop.token')).mode & 0o777).toBe(0o600);
});

it('aeron-key makes no key without a role', async () => {
  const before = readFileSync(path('peers.txt'), 'utf8');
  await expect(aeronKey('new', 'stock.key')).rejects.toThrow('missing option --role');
  await expect(aeronKey('show', 'a.key')).rejects.toThrow('missing option --role');
  expect([existsSync(path('stock.key')), readFileSync(path('peers.txt'), 'utf8')]).toEqual([false, before]);
  expect(await aeronKey('new', 'backup.key', '--role', 'replica')).toMatch(/^added replica \w+ backup/);
});

it('aeron-key gives two keys one name on request, and loses no change of concurrent calls @weekly', async () => {
  const list = async () =>
    (await aeronKey('list'))
      .trim()
      .split('\n')
      .map((line) => line.split(' '));
  await Promise.all([aeronKey('new', 'next.key', '--name', 'a', ...MEMBER), aeronKey('revoke', 'b')]);
  const [[, old = '', oldName] = [], [, next, nextName] = [], ...more] = await list();
  expect([oldName, nextName, more]).toEqual(['a', 'a', []]);
  await aeronKey('revoke', old);
  expect(await list()).toEqual([['member', next, 'a']]);
});

itWithMounts('a revocation reaches a peers file that is mounted alone, or the driver reports that it does not', () =>
  withFixture(async (fixture) => {
    const mounted = join(fixture.directory, 'peers.txt');
    writeFileSync(mounted, '');
    const command = ['unshare', '-rm', 'sh', '-c', `mount --bind ${path('peers.txt')} ${mounted} && exec "$@"`, 'sh'];
    const keys = { 'aeron.security.key.file': path('a.key'), 'aeron.security.peers.file': mounted };
    const driver = await fixture.startDriver(fixture.newDirectory(), keys, { command });
    const printed = (pattern: RegExp) =>
      until(
        () => pattern.test(driver.output),
        () => driver.output,
      );
    await aeronKey('revoke', 'b');
    await printed(/key revoked: member \w+ b \[KEYS_CHANGED\]/);
    writeFileSync(path('edited.txt'), '');
    renameSync(path('edited.txt'), path('peers.txt'));
    await printed(/peers.txt: the mounted file was replaced on the host/);
  }),
);

itUnless(NOT_LINUX)(
  'keys work behind a port that is published on the loopback, as that of a container is @weekly',
  async () => {
    await aeronKey('new', 'inner.key', '--addresses', '127.0.0.1', ...MEMBER);
    const [outside, inside] = [await freePort(), await freePort()];
    const keys = { ...keysOf('inner'), logger: testLogger() };
    const { aeron } = await loopback.node({ ...keys, securityPublishedPorts: `${outside}:${inside}` });
    const [front, back] = [createSocket('udp4'), createSocket('udp4')];
    try {
      await once(front.bind(outside, '127.0.0.1'), 'listening');
      front.once('message', (_, { port }) => back.on('message', (bytes) => front.send(bytes, port, '127.0.0.1')));
      front.on('message', (bytes) => back.send(bytes, inside, '127.0.0.2'));
      await aeron.addSubscription(`aeron:udp?endpoint=127.0.0.2:${inside}`, 1);
      const publication = await aeron.addPublication(`aeron:udp?endpoint=127.0.0.1:${outside}`, 1);
      await yieldUntil('a connection', () => publication.isConnected);
    } finally {
      front.close();
      back.close();
    }
  },
);
