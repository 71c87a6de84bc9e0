// SPDX-License-Identifier: Apache-2.0
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { isAeronError } from '@aeron/core';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { ANNOUNCE } from '../../../packages/service-protocol/src/wire/envelope.ts';
import { variants } from '../../support/variants.ts';
import { bankV1, bankV2, bankV2Alone, bankWith, pay } from './bank.ts';
import { runRandomBank } from './random-bank.ts';

/** Only stops a test that hangs. */

const upgrade = { service: bankV2, upgradeFrom: bankV1, allowsNodeFailures: true };

async function rejectionOf(cluster: SimulatedCluster, node: SimulatedNode): Promise<string | undefined> {
  await cluster.until(() => !node.isRunning);
  return node.failure?.message;
}

describe('an upgrade', () => {
  it('starts when all members run it, and old entries keep their rules', async () => {
    await simulateService(upgrade, async ({ cluster, connect, connectAs, deploy }) => {
      const [a, b, c] = cluster.nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
      const client = await connect();
      const oldClient = await connectAs(bankV1);
      const readyCount = async (count: number) => {
        await cluster.poll(async () => (await client.status()).readyMembers.length === count);
      };
      await oldClient.transfer(pay(1, 1000n)); // version 2 would reject it, because of the fee
      deploy(a, bankV2);
      await cluster.settle();
      deploy(b, bankV2);
      await readyCount(2);
      deploy(a, bankV1);
      await readyCount(1);
      deploy(c, bankV2);
      await cluster.settle();
      await readyCount(2);
      expect((await oldClient.transfer({ id: 2, from: 'b', to: 'a', amount: 10n })).fee).toBe(0n);
      await expect(client.migrations()).rejects.toMatchObject({ code: 'NOT_READY' });

      deploy(a, bankV2);
      await cluster.until(() => cluster.nodes.every((node) => node.counter('SNAPSHOT_COUNT')?.get() === 1));
      expect((await client.transfer(pay(3))).fee).toBe(1n);
      deploy(a, bankV1);
      expect(await rejectionOf(cluster, a)).toMatch(
        /is missing the code.*version=2 knownVersions=1 .*Deploy the newer code/,
      );

      cluster.nodes.forEach((node) => void deploy(node, bankV2Alone));
      await cluster.settle();
      expect([await client.balance('a'), await client.migrations()]).toEqual([8n, 1]);
      expect(cluster.nodes.map(({ failure }) => failure)).toEqual([undefined, undefined, undefined]);
    });
  });

  it('leaves a member with a corrupt snapshot to copy one, because it could not load an older one', async () => {
    await simulateService({ ...upgrade, stepMs: 4 }, async ({ cluster, connectAs, deploy }) => {
      await (await connectAs(bankV1)).transfer(pay(1));
      cluster.nodes.forEach((node) => void deploy(node, bankV2));
      await cluster.until(() => cluster.nodes.every((node) => node.counter('SNAPSHOT_COUNT')?.get() === 1));
      const node = cluster.nodes.find((each) => each !== cluster.leader) as SimulatedNode;
      await node.stop();
      node.disk.flipBit('/data/archive/1-0.rec', 56);
      deploy(node, bankV2Alone);
      await cluster.until(() => node.isReady || !node.isRunning);
      expect([node.failure, node.isReady]).toEqual([undefined, true]);
      expect(node.errors.map(({ message }) => message).join()).toContain('a snapshot is corrupt');
    });
  });

  it('is rejected by a member that has dropped the rules of entries in its log', async () => {
    await simulateService({ ...upgrade, nodes: 1 }, async ({ cluster, connect, connectAs, deploy }) => {
      const node = cluster.leader as SimulatedNode;
      await (await connectAs(bankV1)).transfer(pay(1));
      deploy(node, bankV2Alone);
      expect(await rejectionOf(cluster, node)).toMatch(/version=1 knownVersions=2 .*code that still has this version/);
      deploy(node, bankV2);
      expect(await (await connect()).balance('b')).toBeGreaterThan(1000n);
    });
  });

  it('whose migration throws changes nothing, and a repaired one starts', async () => {
    const broken = bankV1.upgrade({
      version: 2,
      migrate({ state }) {
        state.accounts.delete('a');
        throw new Error('a bug');
      },
    });
    await simulateService({ ...upgrade, nodes: 1 }, async ({ cluster, connectAs, deploy }) => {
      const node = cluster.leader as SimulatedNode;
      const client = await connectAs(bankV1);
      await client.transfer(pay(1));
      deploy(node, broken);
      await cluster.until(() => node.counter('SNAPSHOT_COUNT')?.get() === 1);
      expect(node.errors.join()).toMatch(/version 2 will never be activated.*a bug/);
      expect([(await client.status()).version, await client.balance('a')]).toEqual([1, 999n]);
      deploy(node, broken.upgrade({ version: 3 }));
      await cluster.until(() => node.errors.some((error) => isAeronError(error, 'CONFIGURATION')));
      expect(node.errors.at(-1)).toMatchObject({ fields: { version: 3, failedVersion: 2 } });
      deploy(node, bankV1.upgrade({ version: 3 }));
      await cluster.until(() => node.counter('SNAPSHOT_COUNT')?.get() === 1);
      expect(await client.status()).toMatchObject({ version: 3, failedVersion: 2 });
    });
  });

  it('waits for its activation, and migrates in steps from the rows as they were', async () => {
    const ROW_COUNT = 6000;
    const first = defineService({
      version: 1,
      state: { rows: table<number, number>() },
      limits: { maxWork: 50_000 },
    }).command('fill', v.number(), ({ state }, from) => {
      for (let key = from; key < from + 1000; key++) {
        state.rows.set(key, key);
      }
    });
    const second = first
      .upgrade({
        version: 2,
        activation: 'manual',
        state: { rows: table<{ sum: number }, number>().index('sum', ['-sum'], { unique: true }) },
        *migrate({ state, previous }) {
          for (const [key, row] of previous.rows) {
            state.rows.delete(key);
            state.rows.set(key + ROW_COUNT, { sum: row + (previous.rows.get(key - 1) ?? 0) });
            yield;
          }
        },
      })
      .query('top', v.void(), ({ state }) => [state.rows.size, state.rows.first('sum')?.[1].sum]);
    await simulateService({ service: second, upgradeFrom: first, stepMs: 4 }, async ({ cluster, connect, deploy }) => {
      const client = await connect();
      const rollOut = async (release: typeof first | typeof second) => {
        for (const node of cluster.nodes) {
          deploy(node, release);
          await cluster.settle();
        }
      };
      for (let from = 0; from < ROW_COUNT; from += 1000) {
        await client.fill(from);
      }
      await expect(client.activate(2)).rejects.toMatchObject({ code: 'NOT_READY' });
      await rollOut(second);
      await cluster.poll(async () => (await client.status()).readyMembers.length >= 3);
      await rollOut(first);
      expect((await client.status()).version).toBe(1);
      await rollOut(second);
      while (await client.activate(2).catch(({ code }) => code === 'NOT_READY')) {
        await cluster.advance(100);
      }
      expect(await client.top()).toEqual([ROW_COUNT, 2 * ROW_COUNT - 3]);
      expect(cluster.leader?.counter('CONTAINER_ENTRY_STEPS')?.get()).toBeGreaterThan(10);
    });
  });

  it("can't be activated after a rollback, though the sessions of the newer code are still open", async () => {
    const second = bankV1.upgrade({ version: 2, activation: 'manual' });
    const properties = { 'aeron.cluster.session.timeout': '60s' };
    await simulateService(
      { service: second, upgradeFrom: bankV1, properties },
      async ({ cluster, connect, deploy }) => {
        const client = await connect();
        const rollOut = async (release: typeof bankV1 | typeof second, readyCount: number) => {
          for (const node of cluster.nodes) {
            deploy(node, release);
            await cluster.settle();
          }
          await cluster.poll(async () => (await client.status()).readyMembers.length === readyCount);
        };
        await rollOut(second, 3);
        await rollOut(bankV1, 0);
        await expect(client.activate(2)).rejects.toMatchObject({ code: 'NOT_READY' });
        await rollOut(second, 3);
        await client.activate(2);
      },
    );
  });

  it("can't be started by a client, which would stop all members at each start", async () => {
    await simulateService(upgrade, async ({ cluster, connect }) => {
      const client = await connect();
      for (const voterIds of [[0], [0, 1, 2]]) {
        for (const { id } of cluster.nodes) {
          await client.cluster.offerAsync(
            Buffer.from(encode([ANNOUNCE, id, voterIds, 1, 2, 'code', false, 0, 'a guess'])),
          );
        }
      }
      await cluster.until(() => /version announcement ignored/.test(cluster.leader?.errors.join() ?? ''));
      await cluster.throughout(500, () =>
        expect(cluster.nodes.map(({ failure }) => failure?.message)).toEqual([undefined, undefined, undefined]),
      );
      expect(await client.status()).toMatchObject({ version: 1, readyMembers: [] });
      expect(cluster.leader?.errors.join()).toMatch(/version announcement ignored.*secret/);
    });
  });

  it('keeps every guarantee to clients under random faults', () => runRandomBank(1, 6000));
});

describe('what a snapshot stores under a name', () => {
  const NAMES = { table: 'holders', index: 'buyer', timer: 'expire', topic: 'sales', command: 'book' };
  const shop = (names: typeof NAMES) =>
    defineService({
      version: 1,
      topics: true,
      publishes: { [names.topic]: v.string() },
      state: {
        [names.table]: table<string>(),
        buyers: table<Record<string, string>>().index('only', [names.index], { unique: true }),
      },
    })
      .timer(names.timer, v.void(), () => undefined)
      .command(names.command, v.string(), ({ state }, seat) => state[names.table]?.set(seat as never, 'ann' as never))
      .query('count', v.void(), ({ state }) => state[names.table]?.size);

  it('stops a member whose code has renamed it, until the name is back', () =>
    simulateService(
      { service: shop(NAMES), nodes: 1, allowsNodeFailures: true },
      async ({ cluster, connect, deploy }) => {
        const node = await cluster.awaitLeader();
        const client = (await connect()) as unknown as { book(seat: string): Promise<void>; count(): Promise<number> };
        await client.book('A1');
        await cluster.snapshot();
        for (const kind of Object.keys(NAMES)) {
          deploy(node, shop({ ...NAMES, [kind]: 'renamed' }));
          expect(await rejectionOf(cluster, node)).toMatch(
            kind === 'table'
              ? /does not declare: tables=holders .*Restore these tables/
              : /renamed.*Restore the earlier definitions/,
          );
        }
        deploy(node, shop(NAMES));
        expect(await client.count()).toBe(1);
      },
    ));

  it.each([true, false])('lets a later release drop a table only if a migration has emptied it: %s', (isEmptied) => {
    const first = defineService({ version: 1, state: { holders: table<string>() } }).command(
      'book',
      v.string(),
      ({ state }, seat) => state.holders.set(seat, 'ann'),
    );
    const second = first.upgrade({
      version: 2,
      state: { bookings: table<string>() },
      migrate({ state, previous }) {
        for (const [seat, name] of previous.holders) {
          state.bookings.set(seat, name);
          if (isEmptied) {
            state.holders.delete(seat);
          }
        }
      },
    });
    const third = defineService({ version: 2, state: { bookings: table<string>() } }).command(
      'book',
      v.string(),
      () => 0,
    );
    return simulateService(
      { service: first, nodes: 1, allowsNodeFailures: true },
      async ({ cluster, connect, deploy }) => {
        const node = await cluster.awaitLeader();
        await (await connect()).book('A1');
        deploy(node, second);
        await cluster.until(() => node.counter('SNAPSHOT_COUNT')?.get() === 1);
        deploy(node, third);
        await cluster.until(() => node.isReady || !node.isRunning);
        expect(node.failure?.message).toEqual(isEmptied ? undefined : expect.stringContaining('tables=holders'));
      },
    );
  });
});

describe('changed code under an unchanged version', () => {
  const base = defineService({ version: 1, state: { n: table<number>() } });
  const original = base.command('one', v.void(), () => 1);
  const rewritten = base.command('one', v.void(), () => Number('1')).query('two', v.void(), () => 2);

  const sources = variants(['log', 'snapshot'], (source) => source === 'log');

  it.each(sources)('may have other text and new queries, but no new command, by the %s', async (source) => {
    await simulateService(
      { service: original, nodes: 1, allowsNodeFailures: true },
      async ({ cluster, connect, deploy }) => {
        const node = cluster.leader as SimulatedNode;
        const client = await connect();
        await client.one();
        await (source === 'snapshot' && cluster.snapshot());
        deploy(
          node,
          original.command('two', v.void(), () => 2),
        );
        expect(await rejectionOf(cluster, node)).toMatch(/the commands .*changed.*make the change in a new version/);
        deploy(node, rewritten);
        expect(await client.one()).toBe(1);
      },
    );
  });

  it('is rejected for a helper as soon as it would change past results', async () => {
    await simulateService(
      { service: bankV1, nodes: 1, allowsNodeFailures: true, checksDeterminism: false },
      async ({ cluster, connect, deploy }) => {
        const node = cluster.leader as SimulatedNode;
        const client = await connect();
        await client.transfer(pay(1, 1000n));
        for (let start = 0; start < 2; start++) {
          deploy(node, bankWith({}, { fee: 1n }));
          expect(await rejectionOf(cluster, node)).toMatch(
            /results that differ from those this member originally produced/,
          );
        }
        deploy(node, bankV1);
        expect(await client.balance('b')).toBe(2000n);
        deploy(node, bankWith({}, { fee: 1n }));
        node.disk.delete(/new results, delete (\S+)/.exec(String(await rejectionOf(cluster, node)))?.[1] ?? '');
        deploy(node, bankWith({}, { fee: 1n }));
        expect(await client.balance('b')).toBeUndefined(); // with the fee, the transfer was rejected
      },
    );
  });

  it('is accepted in development, and the new results count as those of the member', async () => {
    const properties = { 'aeron.cluster.accept.changed.code': 'true' };
    const lines: string[] = [];
    await simulateService(
      { service: bankV1, nodes: 1, checksDeterminism: false, properties, log: (line) => lines.push(line) },
      async ({ cluster, connect, deploy }) => {
        const node = cluster.leader as SimulatedNode;
        const client = await connect();
        await client.transfer(pay(1, 1000n));
        const edited = bankWith({}, { fee: 1n }).command('added', v.void(), () => 1);
        for (let start = 0; start < 2; start++) {
          deploy(node, edited);
          expect(await client.balance('b')).toBeUndefined(); // with the fee, the transfer was rejected
        }
        expect(lines.filter((line) => line.includes('different results'))).toHaveLength(1);
        expect(lines.join('\n')).toMatch(
          /the .* of this service version changed after it was activated.*accept\.changed\.code/,
        );
      },
    );
  });

  it('does not keep a member from being repaired after it has diverged', async () => {
    const glitch = { fee: 0n };
    await simulateService({ service: bankV1, checksDeterminism: false }, async ({ cluster, connect, deploy }) => {
      const node = cluster.nodes.find(({ role }) => role === 'FOLLOWER') as SimulatedNode;
      const client = await connect();
      deploy(node, bankWith({}, glitch));
      await cluster.settle();
      const { service } = node;
      glitch.fee = 7n;
      await client.transfer(pay(1));
      await cluster.settle();
      glitch.fee = 0n;
      await cluster.until(() => node.service !== service);
      await client.transfer(pay(2));
      await cluster.until(() => node.isReady);
    });
  });
});

describe('simulateService', () => {
  it('fails with the seed if an invariant does not hold', async () => {
    const run = simulateService({
      service: bankV1,
      nodes: 1,
      seed: 7,
      step: (client, _, index) => client.transfer(pay(index)),
      invariant: ({ applied }) => expect(applied.size).toBeLessThan(3),
    });
    await expect(run).rejects.toThrow(/toBeLessThan[\s\S]*seed=7/);
  });
});
