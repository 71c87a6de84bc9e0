// SPDX-License-Identifier: Apache-2.0
// In CI, sim/cluster-nodes/budgets proves the limits. This test measures what is left for an honest client, with
// default settings.

import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatPeer, formatPrivateKey } from '@aeron/codecs/internal';
import { connect, defineService } from '@aeron/typed';
import { buildSync } from 'esbuild';
import * as v from 'valibot';
import { nodePlatform } from '../../packages/core/src/platform/node/node-platform.ts';
import { testKey } from '../../packages/driver/src/testing/security-harness.ts';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { heldByLogs } from '../support/held-memory.ts';
import { freePort } from '../support/ports.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';

useShippedTimeouts();

const ROOT = join(__dirname, '..', '..');
const MEMBER = join(__dirname, 'programs', 'typed-member.mjs');
const WARM_UP_MS = 5000;
const MEASURE_MS = 5000;
/** Long enough for the first streams of the attacker to time out and be replaced. */
const ATTACK_MS = 30_000;
const MAX_CONNECT_MS = 5000;
const CALLS_AT_ONCE = 16;
const HANDSHAKES_PER_SECOND = 20_000;
const MOVES_PER_SECOND = 10;
const MAX_MEMORY = 2 ** 30;

jest.setTimeout(300_000);

const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
const attackers: Child[] = [];

afterAll(() => Promise.all(attackers.map((attacker) => attacker.kill())));

function keysOf(directory: string, name: string) {
  const { cryptography } = nodePlatform();
  const peers = [
    testKey(cryptography, 'node0'),
    ...['shop', 'hostile'].map((each) => testKey(cryptography, each, 'client')),
  ];
  const files = { securityKeyFile: join(directory, `${name}.key`), securityPeersFile: join(directory, 'peers.txt') };
  writeFileSync(files.securityKeyFile, formatPrivateKey(testKey(cryptography, name).privateKey, 'test'), {
    mode: 0o600,
  });
  writeFileSync(files.securityPeersFile, peers.map(formatPeer).join('\n'), { mode: 0o600 });
  return files;
}

function bundleAttacker(): string {
  const outfile = join(ROOT, '.build', 'attacker', 'main.mjs');
  mkdirSync(join(outfile, '..'), { recursive: true });
  const entryPoints = [join(__dirname, 'programs', 'attacker.ts')];
  const tsconfig = join(ROOT, 'tsconfig.json');
  buildSync({ entryPoints, outfile, tsconfig, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return outfile;
}

it('an honest client keeps half its throughput and exactly-once beside the hostile client and a flood of handshakes', async () => {
  const attackerPath = bundleAttacker();
  await using nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir(), hasDriversInSharedMemory: true });
  const self = `${nodes.addresses[0]}`.replace('localhost', '127.0.0.1');
  const member = nodes.serve(0, MEMBER, { self, step: 1, ...keysOf(nodes.rootDirectory, 'node0') });
  const connectShop = () =>
    connect(counter, { members: [self], connectTimeoutMs: 60_000, ...keysOf(nodes.rootDirectory, 'shop') });
  await using client = await connectShop();
  const results = new Set<unknown>();
  let callCount = 0;
  const measure = async (durationMs: number) => {
    const [endMs, countBefore] = [performance.now() + durationMs, callCount];
    let longestMs = 0;
    const call = async (): Promise<void> => {
      for (let startMs = performance.now(); startMs < endMs; startMs = performance.now()) {
        results.add(await client.add(undefined, { timeoutMs: 60_000 }));
        callCount++;
        longestMs = Math.max(longestMs, Math.round(performance.now() - startMs));
      }
    };
    await Promise.all(Array.from({ length: CALLS_AT_ONCE }, call));
    return { perSecond: Math.round((1000 * (callCount - countBefore)) / durationMs), longestMs };
  };
  await measure(WARM_UP_MS);
  const alone = await measure(MEASURE_MS);

  const attack = async (movesPerSecond: number): Promise<Child> => {
    const ports = { ingressPort: Number(self.split(':')[1]) + 2, port: await freePort() };
    const options = { ...ports, handshakesPerSecond: HANDSHAKES_PER_SECOND, movesPerSecond };
    attackers.push(new Child(attackerPath, [JSON.stringify(options)]));
    return attackers.at(-1) as Child;
  };
  const flood = await attack(0);
  const flooded = await measure(MEASURE_MS);
  await flood.kill();
  const attacker = await attack(MOVES_PER_SECOND);
  const attacked = await measure(ATTACK_MS);
  const startMs = performance.now();
  await (await connectShop()).close();
  const connectMs = Math.round(performance.now() - startMs);
  const memory = heldByLogs(nodes.directory(0, 'driver')).reduce((sum, length) => sum + length, 0);
  attacker.signal('SIGTERM');
  const { sessionCount, moveCount, handshakeCount } = JSON.parse((await attacker.ended).stdout);

  console.log(JSON.stringify({ alone, flooded, attacked, connectMs, memory, sessionCount, moveCount, handshakeCount }));
  // Its low priority must not have throttled the attacker.
  expect(moveCount).toBeGreaterThan((0.9 * MOVES_PER_SECOND * ATTACK_MS) / 1000);
  expect(handshakeCount).toBeGreaterThan((0.9 * HANDSHAKES_PER_SECOND * ATTACK_MS) / 1000);
  expect(sessionCount).toBeGreaterThan(0);
  expect([member.isRunning, results.size]).toEqual([true, callCount]);
  expect(memory).toBeLessThan(MAX_MEMORY);
  expect(flooded.perSecond).toBeGreaterThanOrEqual(alone.perSecond / 2);
  expect(attacked.perSecond).toBeGreaterThanOrEqual(alone.perSecond / 2);
  expect(connectMs).toBeLessThan(MAX_CONNECT_MS);
});
