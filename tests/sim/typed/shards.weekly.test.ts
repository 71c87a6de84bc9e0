// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by sim/typed/calls, for the events and idempotency keys that these transfers use.
/** The sharded bank of the samples on two simulated clusters. Each has its own virtual time, as two sites would. */
import { type ServiceSimulation, simulateService } from '@aeron/typed/testing';
import { defineShard, relay, type Shard, shardOf } from '../../../samples/src/shards/bank.ts';
import { variants } from '../../support/variants.ts';

type Site = ServiceSimulation<NonNullable<ReturnType<typeof defineShard>['shape']>>;

const ACCOUNTS = ['ann', 'bob', 'cat', 'dan', 'eve', 'fay'];
const DEPOSIT = 1_000_000n;
const WAIT = { timeoutMs: Number.POSITIVE_INFINITY };

async function withSites(seed: number, script: (sites: readonly [Site, Site]) => Promise<void>): Promise<void> {
  const options = (shard: number) => ({ service: defineShard(shard, 2), seed: 2 * seed + shard, stepMs: 8 });
  await simulateService(options(0), (first) => simulateService(options(1), (second) => script([first, second])));
}

it.each(variants([1, 2, 3, 4, 5], (seed) => seed === 1))(
  'each transfer between two clusters happens once, while members and competing relays are killed: seed %d',
  (seed) =>
    withSites(seed, async (sites) => {
      const [{ cluster }] = sites;
      const random = cluster.random.fork();
      const shards: Shard[] = await Promise.all(sites.map(({ connect }) => connect()));
      const homeOf = (account: string) => shards[shardOf(account, 2)] as Shard;
      const expected = new Map(ACCOUNTS.map((account) => [account, DEPOSIT]));
      await Promise.all(ACCOUNTS.map((to) => homeOf(to).deposit({ to, amount: DEPOSIT })));
      const counts = { crossing: 0 };
      const delivered: [Shard, Parameters<Shard['receive']>[0]][] = [];
      const counted = shards.map((shard): Shard => {
        const receive: Shard['receive'] = (payment, options) => {
          delivered.push([shard, payment]);
          return shard.receive(payment, options);
        };
        return { ...shard, receive };
      });
      let isFaulty = true;
      let isOver = false;

      const pay = async (): Promise<void> => {
        for (; isFaulty; await cluster.advance(random.nextInt(100))) {
          const [from, to] = [random.pick(ACCOUNTS), random.pick(ACCOUNTS)];
          const amount = BigInt(1 + random.nextInt(1000));
          await homeOf(from).transfer({ from, to, amount }, WAIT);
          expected.set(from, (expected.get(from) as bigint) - amount);
          expected.set(to, (expected.get(to) as bigint) + amount);
          counts.crossing += homeOf(from) === homeOf(to) ? 0 : 1;
        }
      };
      const keepRelay = async (source: number): Promise<void> => {
        while (!isOver) {
          const abort = new AbortController();
          void cluster.advance(random.nextInt(1500)).then(() => abort.abort());
          await relay(counted, source, 1 - source, abort.signal).catch((error) =>
            abort.signal.aborted ? undefined : Promise.reject(error),
          );
        }
      };
      const disturb = async (): Promise<void> => {
        const faults = ['kill', 'power', 'blackout'] as const;
        await Promise.all(sites.map((site) => site.cluster.runFaults({ clients: 0, durationMs: 3000, faults })));
        isFaulty = false;
      };
      const balances = async () => new Map(await Promise.all(ACCOUNTS.map(balanceOf)));
      const balanceOf = async (account: string) => [account, await homeOf(account).balance(account)] as const;
      const check = async (): Promise<void> => {
        await Promise.all([disturb(), pay(), pay()]);
        const deliveredCount = async (): Promise<number> => {
          const lasts = await Promise.all(shards.map((shard, id) => shard.lastReceived(1 - id)));
          return lasts.reduce((sum, last) => sum + (last?.sequence ?? 0), 0);
        };
        await cluster.poll(async () => (await deliveredCount()) >= counts.crossing);
        isOver = true;
      };
      await Promise.all([check(), ...[0, 0, 1, 1].map(keepRelay)]);

      expect(await balances()).toEqual(expected);
      expect(counts.crossing).toBeGreaterThan(5);
      // Only one relay is active, but one that has been replaced can still deliver.
      await Promise.all(delivered.map(([shard, payment]) => shard.receive(payment)));
      expect(await balances()).toEqual(expected);

      const unknownPeer = ACCOUNTS.find((account) => shardOf(account, 2) === 1) as string;
      const [first, second] = shards as [Shard, Shard];
      await expect(first.deposit({ to: unknownPeer, amount: 1n })).rejects.toMatchObject({ code: 'WRONG_SHARD' });
      const early = { source: 0, target: 1, sequence: 1e6, to: unknownPeer, amount: 1n, checkpoint: '' };
      await expect(second.receive(early)).rejects.toMatchObject({ code: 'GAP' });
    }),
  120_000,
);
