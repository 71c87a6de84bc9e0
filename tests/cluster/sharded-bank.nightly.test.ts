// SPDX-License-Identifier: Apache-2.0
// The commands of docs/guides/cluster-sharding.md. In CI, sim/typed/shards tests the same rules under faults.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

useShippedTimeouts();

const PROGRAM = join(__dirname, '..', '..', 'samples', 'dist', 'sharded-bank.js');
const LIMIT_MS = 120_000;

it(
  'a repeated transfer reaches the other shard once, when its relay comes',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'aeron-shards-'));
    const addresses = [await freeAddress(), await freeAddress()];
    const start = (...args: string[]) => new Child(PROGRAM, ['--shards', addresses.join('/'), ...args]);
    const run = async (...args: string[]): Promise<string> => {
      const { code, stderr, stdout } = await start(...args).ended;
      return code === 0 ? stdout.trim() : stderr;
    };
    const servers = addresses.map((address, shard) => start('member', address, join(folder, String(shard))));
    try {
      expect(await run('deposit', 'ann', '100')).toBe('done');
      const transfer = () => run('transfer', 'ann', 'eve', '30', 'rent-1');
      expect([await transfer(), await transfer(), await run('balance', 'eve')]).toEqual(['done', 'done', '0']);
      servers.push(start('relay'));
      await until(async () => (await run('balance', 'eve')) === '30', 'the payment', LIMIT_MS);
      expect(await run('balance', 'ann')).toBe('70');
    } finally {
      for (const server of servers.reverse()) {
        server.signal('SIGTERM');
        await server.ended;
      }
      rmSync(folder, { recursive: true, force: true });
    }
  },
  2 * LIMIT_MS,
);
