// SPDX-License-Identifier: Apache-2.0
/** `serve` and `connect` in real processes. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, defineService, type KeyFileOptions, serve } from '@aeron/typed';
import * as v from 'valibot';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

/** Only ends a test that hangs. */
const LIMIT_MS = 300_000;
const AERON_KEY = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');
const CLUSTER_TOOL = join(__dirname, '../../packages/cluster/dist/bin/cluster-tool.js');

jest.setTimeout(LIMIT_MS);

const folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-typed-'));
const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
const children: Child[] = [];

afterAll(async () => {
  await Promise.all(children.filter((child) => child.isRunning).map((child) => child.kill()));
  rmSync(folder, { recursive: true, force: true });
});

function propertiesOf(directory: string) {
  return {
    'aeron.dir': join(directory, 'driver'),
    'aeron.term.buffer.length': '1m',
    'aeron.ipc.term.buffer.length': '1m',
    'aeron.cluster.log.channel': 'aeron:udp?term-length=1m',
    'aeron.archive.segment.file.length': '1m',
    'aeron.archive.low.storage.space.threshold': '1m',
  };
}

function start(peers: readonly string[], id: number, step = 1, keys: KeyFileOptions = {}): Child {
  const directory = join(folder, `${peers[id]}`.replace(':', '-'));
  const properties = propertiesOf(directory);
  const options = JSON.stringify({ self: peers[id], peers, directory, properties, step, ...keys });
  const child = new Child(join(__dirname, 'programs', 'typed-member.mjs'), [options]);
  children.push(child);
  return child;
}

const printed = (child: Child, pattern: RegExp) =>
  until(
    () => pattern.test(child.stdout + child.stderr),
    () => `${pattern} in:\n${child.stderr}`,
    LIMIT_MS / 2,
  );

it('three members repair one that goes wrong, count each call once through a kill, and end in order', async () => {
  const peers = [await freeAddress(), await freeAddress(), await freeAddress()];
  const members = peers.map((_, id) => start(peers, id));
  await using client = await connect(counter, { peers, connectTimeoutMs: LIMIT_MS });
  const add = () => client.add(undefined, { timeoutMs: LIMIT_MS });
  const leader = () => members[client.cluster.session?.leaderMemberId ?? 0] as Child;
  await Promise.all(members.map((member) => printed(member, /follows member|leads/)));

  const faulty = members.find((member) => member !== leader()) as Child;
  faulty.process.stdin?.write('glitch\n');
  await printed(faulty, /goes wrong/);
  await add();
  await printed(faulty, /has diverged[\s\S]*(follows member|leads)/);

  const calls = Array.from({ length: 500 }, add);
  await leader().kill();
  expect(await Promise.all(calls)).toEqual(calls.map((_, index) => index + 2));
  await client.close();
  for (const member of members.filter(({ isRunning }) => isRunning)) {
    member.process.stdin?.write('close\n');
  }
  const ends = await Promise.all(members.map(({ ended }) => ended));
  expect(ends.map(({ code, signal }) => code ?? signal).sort()).toEqual([0, 0, 'SIGKILL']);
});

it('by default a member and a client have short terms, which carry the longest value @nightly', async () => {
  const mirror = defineService({ version: 1 }).command('echo', v.string(), (_, text) => text);
  const [self, directory] = [await freeAddress(), join(folder, 'defaults')];
  const properties = { 'aeron.dir': join(directory, 'driver'), 'aeron.archive.low.storage.space.threshold': '1m' };
  await using _member = await serve(mirror, { self, directory, properties });
  await using client = await connect(mirror, { peers: [self], connectTimeoutMs: LIMIT_MS });
  const text = 'x'.repeat(499_990);
  expect(await client.echo(text, { timeoutMs: LIMIT_MS })).toBe(text);

  const longestTermMib = (driver: string, kind: string): number => {
    // A stream that has ended can go at any time.
    const lengthOf = (name: string) => statSync(join(driver, kind, name), { throwIfNoEntry: false })?.size ?? 0;
    return Math.floor(Math.max(...readdirSync(join(driver, kind)).map(lengthOf)) / 3 / 1024 ** 2);
  };
  const drivers = [properties['aeron.dir'], client.cluster.aeron.aeronDirectory];
  expect(drivers.map((driver) => longestTermMib(driver, 'publications'))).toEqual([16, 4]);
  expect(drivers.map((driver) => longestTermMib(driver, 'images'))).toEqual([4, 4]);
});

it('clients with equal settings share a driver until the last one closes', async () => {
  const [self, directory] = [await freeAddress(), join(folder, 'shared')];
  await using _member = await serve(counter, { self, directory, properties: propertiesOf(directory) });
  const open = (properties = {}) => connect(counter, { peers: [self], connectTimeoutMs: LIMIT_MS, properties });
  const [first, second, other] = await Promise.all([open(), open(), open({ 'aeron.term.buffer.length': '1m' })]);
  const { aeronDirectory } = first.cluster.aeron;
  expect([second, other].map(({ cluster }) => cluster.aeron.aeronDirectory === aeronDirectory)).toEqual([true, false]);
  expect(first.cluster.config.settings.replyEndpoints).toBe(`0=${self}`);
  await Promise.all([first.close(), first.close(), other.close()]);
  expect(await second.add(undefined, { timeoutMs: LIMIT_MS })).toBe(0);
  await second.close();
  expect(existsSync(aeronDirectory)).toBe(false);
});

it('a single member that was killed ends its process rather than replay with a changed constant', async () => {
  const peers = [await freeAddress()];
  const first = start(peers, 0);
  await using client = await connect(counter, { peers, connectTimeoutMs: LIMIT_MS });
  expect(await client.add(undefined, { timeoutMs: LIMIT_MS })).toBe(1);
  await first.kill();
  expect(await start(peers, 0, 2).ended).toMatchObject({ code: 1, stderr: expect.stringContaining('other results') });
});

it('a member with keys serves clients and backups with a trusted key, and no others @nightly', async () => {
  const securityPeersFile = join(folder, 'peers.txt');
  const keysOf = (name: string, role: string) => {
    const securityKeyFile = join(folder, `${name}.key`);
    execFileSync(process.execPath, [AERON_KEY, 'new', securityKeyFile, '--peers', securityPeersFile, '--role', role]);
    return { securityKeyFile, securityPeersFile };
  };
  const [memberKeys, clientKeys, backupKeys] = [
    keysOf('member', 'member'),
    keysOf('shop', 'client'),
    keysOf('backup', 'replica'),
  ];
  const peers = [await freeAddress()];
  const member = start(peers, 0, 1, memberKeys);
  await using client = await connect(counter, { peers, connectTimeoutMs: LIMIT_MS, ...clientKeys });
  await expect(connect(counter, { peers, connectTimeoutMs: 2000, messageTimeoutNs: '2s' })).rejects.toThrow();
  expect(await client.add(undefined, { timeoutMs: LIMIT_MS })).toBe(1);
  await expect(connect(counter, { peers, aeronDirectoryName: folder, ...clientKeys })).rejects.toThrow('runs already');

  const [host, port] = `${peers[0]}`.split(':');
  const settings = [`key.file=${backupKeys.securityKeyFile}`, `peers.file=${securityPeersFile}`].flatMap((each) => [
    '-D',
    `aeron.security.${each}`,
  ]);
  const backup = new Child(CLUSTER_TOOL, [
    join(folder, 'backup'),
    'backup',
    `${host}:${Number(port) + 3}`,
    ...settings,
  ]);
  children.push(backup);
  expect((await backup.ended).stdout).toMatch(/^key accepted: key=member .*backup is complete/s);
  await member.kill();
});

it('serve tells why a member is refused, also if its service first notices the end of the media driver @nightly', async () => {
  const [initialMember, self] = [await freeAddress(), await freeAddress()];
  const member = start([initialMember], 0);
  await printed(member, /leads/);
  const directory = join(folder, 'refused');
  const properties = propertiesOf(directory);
  const errors: string[] = [];
  const serving = serve(counter, {
    self,
    join: initialMember,
    directory,
    properties,
    errorHandler: (e) => errors.push(`${e}`),
  });
  const refusal = serving.catch((error) => `${error}`);
  await until(() => existsSync(join(directory, 'cluster', 'cluster-mark.dat')), 'the module to start', LIMIT_MS);
  // A busy event loop. Its timers run next, and only then the messages of the member's thread.
  await new Promise(setImmediate);
  for (const endMs = Date.now() + LIMIT_MS; existsSync(properties['aeron.dir']) && Date.now() < endMs; ) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  }
  expect([await refusal, errors.filter((text) => text.includes('shutdown'))]).toEqual([
    expect.stringContaining('first run: cluster-tool'),
    [],
  ]);
  await member.kill();
});

it.each([
  [{ self: 'a:9000', peers: ['b:9000'] }, 'also this one'],
  [{ self: 'a:9000', peers: ['a:9000', 'a:9001'] }, 'the 5 ports above'],
  [{ self: 'a' }, 'address=a'],
  [{ self: 'a:9000', keyFile: 'a.key' }, 'option=keyFile'],
])('serve refuses %j', async (options, problem) => {
  await expect(serve(counter, { ...options, directory: folder })).rejects.toThrow(problem);
});
