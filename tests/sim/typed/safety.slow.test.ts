// SPDX-License-Identifier: Apache-2.0
/** What a typed service does when one member differs, a call takes too long, or a consumer stays offline. */

import type { SimulatedNode } from '@aeron/cluster/testing';
import { defineService, type Shape, table } from '@aeron/typed';
import { type ServiceSimulation, simulateService } from '@aeron/typed/testing';
import { encode } from '@msgpack/msgpack';
import * as v from 'valibot';

/** Each member has the same handlers, and its own helper. */
const release = (helper: () => number) =>
  defineService({ version: 1, state: { paid: table<number>() } })
    .command('pay', v.number(), ({ state }, amount) => {
      state.paid.set('total', (state.paid.get('total') ?? 0) + amount * helper());
    })
    .query('total', v.void(), ({ state }) => state.paid.get('total') ?? 0);
const differing = { service: release(() => 1), allowsServiceErrors: true, checksDeterminism: false, stepMs: 4 };

/** @returns a function that makes the next call of the leader's helper run `odd`. */
async function deployHelpers({ cluster, deploy }: ServiceSimulation<Shape>) {
  const odds = new Map<SimulatedNode | undefined, () => number>();
  for (const node of cluster.nodes) {
    deploy(
      node,
      release(() => {
        const odd = odds.get(node);
        odds.delete(node);
        return odd?.() ?? 1;
      }),
    );
    await cluster.settle();
  }
  await cluster.advance(1000);
  return (odd: () => number) => odds.set(cluster.leader, odd);
}

describe('a leader that differs', () => {
  it('does not report "not applied" for a command that the others have applied', () =>
    simulateService(differing, async (simulation) => {
      const onLeader = await deployHelpers(simulation);
      const client = await simulation.connect();
      onLeader(() => JSON.parse('{'));
      await client.pay(100);
      expect(await client.total()).toBe(100);
    }));

  it('is noticed within two seconds if only a row differs', () =>
    simulateService(differing, async (simulation) => {
      const onLeader = await deployHelpers(simulation);
      const client = await simulation.connect();
      const { leader } = simulation.cluster;
      onLeader(() => 2);
      await client.pay(100);
      await simulation.cluster.advance(2000); // the time within which the others must have replaced the leader
      expect([leader?.errors.join(), await client.total()]).toEqual([expect.stringContaining('diverged'), 100]);
    }));
});

it('a query is sent to the next leader only if the last one has stopped soon after it @weekly', () =>
  simulateService({ service: release(() => 1), stepMs: 4 }, async ({ cluster, connect }) => {
    const client = await connect();
    const crashed = cluster.leader as SimulatedNode;
    crashed.kill();
    expect(await client.total()).toBe(0);
    crashed.start();
    await cluster.settle();
    cluster.nodes.forEach((node) => void node.kill());
    const waiting = client.total(undefined, { timeoutMs: 60_000 });
    await cluster.advance(15_000);
    await cluster.recover();
    expect(await waiting).toBe(0);
    const blocked = cluster.leader as SimulatedNode;
    Object.assign(blocked.service, { onQuery() {} });
    const response = client.total().catch((error) => error);
    await cluster.advance(10_000);
    blocked.kill();
    expect(await response).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('not retried on the next leader'),
    });
  }));

it('a query that a client puts into the log runs only on the leader', () => {
  let count = 0;
  const service = defineService({ version: 1 }).query('count', v.string(), () => ++count);
  return simulateService({ service, stepMs: 4 }, async ({ cluster, connect }) => {
    const client = await connect();
    await client.cluster.offerAsync(Buffer.from(encode([2, 99, 'count', ''])));
    await expect(client.count(7 as never)).rejects.toMatchObject({ data: [{ expected: 'string' }] });
    await cluster.until(() => count > 0);
    await cluster.throughout(300, () => expect(count).toBe(1));
  });
});

it('random numbers of different entries have no values in common', () => {
  const service = defineService({ version: 1 }).command('draw', v.void(), () =>
    Array.from({ length: 200 }, Math.random),
  );
  return simulateService({ service, nodes: 1 }, async ({ connect }) => {
    const client = await connect();
    const numbers = [...(await client.draw()), ...(await client.draw())];
    expect(new Set(numbers).size).toBe(400);
    expect(numbers.filter((each) => each < 1 && !Number.isInteger(each * 2 ** 48)).length).toBeGreaterThan(350);
  });
});

describe('events for a consumer that is offline', () => {
  const serviceWith = (whenEventsFull: 'drop' | 'reject', eventDiskBytes: number) =>
    defineService({
      version: 1,
      events: { even: v.number(), odd: v.number() },
      limits: { eventDiskBytes, whenEventsFull },
    })
      .command('count', v.number(), ({ emit }, from) => {
        for (let n = from; n < from + 100; n++) {
          emit(n % 2 === 0 ? 'even' : 'odd', n);
        }
      })
      .query('now', v.void(), ({ checkpoint }) => checkpoint);

  async function take(events: AsyncIterable<{ readonly data: number }>, count: number): Promise<number[]> {
    const taken: number[] = [];
    for await (const { data } of events) {
      if (taken.push(data) === count) {
        break;
      }
    }
    return taken;
  }

  it('outlive snapshots and restarts of all members', () =>
    simulateService({ service: serviceWith('drop', 1e6), stepMs: 4 }, async ({ cluster, connect }) => {
      const client = await connect();
      const from = await client.now();
      // Two loops of one client wait with different filters.
      const loops = [take(client.events.consume('odd', { only: ['odd'] }), 1), take(client.events.read({ from }), 1)];
      await cluster.advance(200);
      for (let n = 0; n < 2000; n += 100) {
        await client.count(n);
        await (n === 1000 && cluster.snapshot());
      }
      expect(await Promise.all(loops)).toEqual([[1], [0]]);
      for (const node of cluster.nodes) {
        node.losePower();
        node.start();
      }
      const odd = Array.from({ length: 1000 }, (_, index) => 2 * index + 1);
      expect(await take(client.events.consume('odd', { only: ['odd'] }), 1000)).toEqual(odd);
    }));

  it('can reject commands at their limit, after a warning @weekly', () =>
    simulateService({ service: serviceWith('reject', 20_000), nodes: 1 }, async ({ cluster, connect }) => {
      const client = await connect();
      await Promise.all([take(client.events.consume('journal'), 1), cluster.advance(200).then(() => client.count(0))]);
      let count = 100;
      for (
        ;
        await client.count(count).then(
          () => true,
          ({ code }) => code !== 'LIMIT_REACHED',
        );
        count += 100
      ) {
        await cluster.advance(300);
      }
      expect(cluster.leader?.errors.join()).toMatch(
        /approaching a service limit: name=eventDiskBytes.*consumer=journal/,
      );
      expect(await client.events.info()).toMatchObject({ firstOffset: 0, nextOffset: count });
      expect(await client.events.dropConsumer('journal')).toBe(true);
      await client.count(count);
    }));
});
