// SPDX-License-Identifier: Apache-2.0
// The commands of samples/src/shards/README.md. In CI, sim/typed/shards tests the same rules under faults.

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';

useShippedTimeouts();

const PROGRAM = join(__dirname, '..', '..', 'samples', 'dist', 'sharded-bank.js');
const LIMIT_MS = 120_000;

it(
  'a retried transfer reaches the other shard once, when its relay comes',
  async () => {
    // Each node is a separate cluster.
    await using nodes = await ClusterNodes.plan({ count: 2, parentDirectory: tmpdir() });
    const shards = ['--shards', nodes.addresses.join('/')];
    const start = (...args: string[]) => new Child(PROGRAM, [...shards, ...args]);
    const run = async (...args: string[]): Promise<string> => {
      const { code, stderr, stdout } = await start(...args).ended;
      return code === 0 ? stdout.trim() : stderr;
    };
    for (const [id, address] of nodes.addresses.entries()) {
      nodes.run(id, PROGRAM, [...shards, 'member', address, nodes.directory(id)]);
    }
    let relay: Child | undefined;
    try {
      expect(await run('deposit', 'ann', '100')).toBe('done');
      const transfer = () => run('transfer', 'ann', 'eve', '30', 'rent-1');
      expect([await transfer(), await transfer(), await run('balance', 'eve')]).toEqual(['done', 'done', '0']);
      relay = start('relay');
      await nodes.until(async () => (await run('balance', 'eve')) === '30', 'the payment', LIMIT_MS);
      expect(await run('balance', 'ann')).toBe('70');
    } finally {
      relay?.signal('SIGTERM');
      await relay?.ended;
      await nodes.stopAll();
    }
  },
  2 * LIMIT_MS,
);
