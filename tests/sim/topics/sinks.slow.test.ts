// SPDX-License-Identifier: Apache-2.0
/**
 * One cluster in which a sink runs a command for each message, and that command publishes. See
 * docs/internals/typed-services.md#consumers.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { type Definition, defineService, table } from '@aeron/typed';
import { type ServiceSimulation, simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { SEED } from '../../support/seed.ts';
import { BACKUP, BackupFixture, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { as, authenticator, range } from './fixture.ts';

const Order = v.object({ n: v.number(), at: v.optional(v.date(), () => new Date(1)) });
const shop = defineService({
  version: 1,
  topics: true,
  state: { placed: table<{ n: number; at: Date }, number>() },
  errors: { NEGATIVE: v.void() },
  publishes: { receipts: Order },
  limits: { keyTtlMs: 1000 },
})
  .timer('remind', Order, ({ publish }, order) => publish('receipts', order))
  .command('later', Order, ({ after }, order) => after(100).remind(order))
  .command('place', Order, ({ state, publish, fail }, order) => {
    state.placed.set(state.placed.size, order);
    publish('receipts', order);
    return order.n < 0 ? fail('NEGATIVE') : null;
  })
  .query('placed', v.void(), ({ state }) => Array.from(state.placed.values(), ({ n }) => n));

type Simulation = ServiceSimulation<typeof shop extends Definition<infer Shape> ? Shape : never>;

const run = (nodes: number, script: (simulation: Simulation) => Promise<void>) =>
  simulateService({ service: shop, nodes, seed: SEED, stepMs: 4 }, script);

async function program({ connect }: Simulation) {
  const reports: string[] = [];
  const client = await connect({ errorHandler: ({ message }) => void reports.push(message) });
  const orders = await client.topic('orders', { schema: Order, duplicateWindow: '1s' });
  const receipts = await client.topic('receipts', { schema: Order });
  const publish = (numbers: readonly number[]) => Promise.all(numbers.map((n) => orders.publish({ n })));
  const effects = async (): Promise<number[][]> => {
    const published: number[] = [];
    for await (const { value } of receipts.read({ end: 'now' })) {
      published.push(value.n);
    }
    return [await client.placed(), published];
  };
  const isDone = async () => (await orders.consumers())[0]?.lagMessages === 0;
  return { client, orders, receipts, reports, publish, effects, isDone };
}

it('each message has one effect, in order, through failovers, crashes of the sink, and long outages', () =>
  run(3, async (simulation) => {
    const { cluster } = simulation;
    const { orders, publish, effects, isDone } = await program(simulation);
    const offset = async () => (await orders.consumers())[0]?.offset ?? 0;
    await publish(range(400));
    for (const round of range(3)) {
      const sinkProgram = await program(simulation);
      const before = await offset();
      const sinking = sinkProgram.orders.sink('intake', sinkProgram.client.place);
      await cluster.poll(async () => (await offset()) > before);
      if (round === 1) {
        const leader = await cluster.awaitLeader();
        leader.losePower();
        await cluster.awaitLeader();
        leader.start();
      }
      // Its commands are in flight, and it gets no chance to report how far it is.
      await sinkProgram.client.cluster.close();
      await sinking;
      expect(round > 0 || (await offset()) < 400).toBe(true);
      await publish(range(100, 400 + 100 * round));
      await cluster.advance(1500); // longer than ids and keys hold
    }
    await cluster.snapshot();
    const last = await program(simulation);
    void last.orders.sink('intake', last.client.place);
    await cluster.poll(isDone);
    cluster.nodes.forEach((node) => void node.kill());
    cluster.nodes.forEach((node) => void node.start());
    await publish([700]);
    await cluster.poll(isDone);
    expect(await effects()).toEqual([range(701), range(701)]);
    await cluster.snapshot();
  }));

it('a spare takes over from a sink that stops, and from one that has lost its session @weekly', () =>
  run(1, async (simulation) => {
    const { cluster } = simulation;
    const [first, second, third] = [await program(simulation), await program(simulation), await program(simulation)];
    const stop = new AbortController();
    const sinking = first.orders.sink('intake', first.client.place, { signal: stop.signal });
    await first.publish(range(100));
    const spares = [second, third].map(({ orders, client }) => orders.sink('intake', client.place));
    stop.abort();
    await sinking;
    await cluster.poll(first.isDone, 2000);
    await first.publish(range(100, 100));
    second.client.cluster.poller.link.session?.egressSubscription.close();
    await first.publish(range(100, 200));
    await cluster.poll(first.isDone);
    await Promise.all([second.client.close(), third.client.close(), ...spares]);
    expect(await first.effects()).toEqual([range(300), range(300)]);
    expect(await first.orders.consumers()).toMatchObject([{ offset: 300, isActive: false }]);
  }));

it('a sink continues after a restore, which reverts its position with its effects', () =>
  run(1, async (simulation) => {
    const { cluster } = simulation;
    const fixture = new BackupFixture(cluster as never);
    const { client, orders, reports, publish, isDone } = await program(simulation);
    const stop = new AbortController();
    const early = orders.sink('intake', client.place, { signal: stop.signal });
    await publish([0, 1]);
    await cluster.poll(isDone);
    stop.abort();
    await early;
    await publish([2, 3]);
    await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
    void orders.sink('intake', client.place);
    await publish([88, 99]);
    await cluster.poll(isDone);
    cluster.permitLoss();
    await fixture.restoreAll();
    const after = await program(simulation);
    await after.publish([4, 5, 6]);
    await cluster.poll(after.isDone);
    expect(await after.effects()).toEqual([range(7), range(7)]);
    expect(reports).toContainEqual(expect.stringContaining('the cluster was restored'));
  }));

it('a rejected message is done, and one that the command cannot take stops the sink until the advised reset @weekly', () =>
  run(1, async (simulation) => {
    const { client, orders, publish, effects, isDone } = await program(simulation);
    const loose = await client.topic('orders', { schema: v.any() });
    const rejected: string[] = [];
    const sink = () =>
      loose.sink('intake', client.place, { onRejected: ({ code }, { offset }) => rejected.push(`${code} ${offset}`) });
    await publish([0, -1, 1, 2]);
    await Promise.all([loose.publish('nonsense'), publish([3, 4])]);
    const stopped = {
      code: 'INVALID_INPUT',
      data: { offset: 4 },
      message: expect.stringContaining('reset orders intake 5'),
    };
    await expect(sink()).rejects.toMatchObject(stopped);
    await expect(sink()).rejects.toMatchObject(stopped);
    expect([rejected, await client.placed()]).toEqual([['NEGATIVE 1'], range(3)]);
    const [stuck] = (await client.admin.inspect(orders.name, 'intake')).messages;
    expect(stuck).toMatchObject({ offset: 4, state: 'stopped', lastError: expect.stringContaining('sink stopped') });
    await orders.resetConsumer('intake', { offset: 5 });
    const sinking = sink().catch(({ code }) => code);
    await simulation.cluster.poll(isDone);
    expect(await effects()).toEqual([range(5), range(5)]);
    await orders.dropConsumer('intake');
    expect(await sinking).toBe('UNKNOWN_CONSUMER');
    await expect(orders.sink('other', (order) => client.place(order))).rejects.toThrow('without a wrapper function');
  }));

it('each call of onRejected starts in the async context in which sink was called', () =>
  run(1, async (simulation) => {
    const { client, orders, publish, isDone } = await program(simulation);
    const storage = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    const onRejected = (): void => {
      seen.push(storage.getStore());
      storage.enterWith('an earlier message');
    };
    await publish([-1, -2]);
    void storage.run('own', () => orders.sink('intake', client.place, { onRejected })).catch(() => undefined);
    await simulation.cluster.poll(isDone);
    storage.disable();
    expect(seen).toEqual(['own', 'own']);
  }));

it('a sink and a timer wait while a limit is reached, and lose nothing', () =>
  run(1, async (simulation) => {
    const { cluster } = simulation;
    const { client, orders, receipts, reports, publish, effects } = await program(simulation);
    await Promise.all(range(1200).map((n) => client.place({ n })));
    await publish([1200, 1201]);
    await client.setLimit('topicDiskBytes', 65_536);
    await client.later({ n: 1202 });
    void orders.sink('intake', client.place);
    await cluster.advance(1000);
    expect(reports).toEqual([expect.stringMatching(/code=LIMIT_REACHED.*name=topicDiskBytes/)]);
    expect((await receipts.info()).nextOffset).toBe(1200);
    await client.setLimit('topicDiskBytes', null);
    await cluster.poll(async () => (await receipts.info()).nextOffset === 1203);
    const [placed, published] = await effects();
    expect([placed, published?.sort((a, b) => a - b)]).toEqual([range(1202), range(1203)]);
  }));

it('a new version takes its topic from the client that has made it, and its migration can publish @weekly', () => {
  const first = defineService({ version: 1, topics: true });
  const second = first.upgrade({
    version: 2,
    publishes: { taken: v.string(), fresh: 'bytes' },
    migrate: ({ publish }) => publish('fresh', 'migrated'),
  });
  return simulateService(
    {
      service: second,
      upgradeFrom: first,
      nodes: 1,
      stepMs: 4,
      ...as('member'),
      module: () => ({ authenticator: authenticator() }),
    },
    async ({ cluster, connect, deploy }) => {
      const [operator, eve] = [await connect(), await connect(as('eve'))];
      await operator.admin.grant('eve', ['create'], '*');
      const taken = await eve.topic('taken', {
        access: { read: ['eve'] },
        maxAge: '1h',
        maxBytes: '1m',
        keepUnread: true,
      });
      await taken.publish('mine');
      cluster.nodes.forEach((node) => void deploy(node, second));
      await cluster.poll(async () => (await operator.status()).version === 2);
      await expect(taken.last()).rejects.toMatchObject({ code: 'FORBIDDEN' });
      expect(await operator.topics()).toMatchObject([
        { name: 'fresh', encoding: 'bytes', nextOffset: 1 },
        { name: 'taken', encoding: 'values', nextOffset: 1, owner: '', access: { read: [] } },
      ]);
      expect((await operator.topics())[1]).toMatchObject({ maxAgeMs: null, maxBytes: null, keepUnread: false });
    },
  );
});
