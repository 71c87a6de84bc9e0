// SPDX-License-Identifier: Apache-2.0
/**
 * Overload of a typed service: lists are divided, the cost of calls is estimated by name, and invalid requests stay out
 * of the log. See docs/internals/consensus.md#admission and docs/internals/typed-services.md#validation.
 */
import type { ClusterClient } from '@aeron/cluster';
import { simulateWork } from '@aeron/cluster/testing';
import { type Definition, defineService, type ServiceClient, table } from '@aeron/typed';
import { type ServiceSimulation, simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { variants } from '../../support/variants.ts';
import {
  Batch,
  commitPositionOf,
  expectLightCalls,
  heavyMachine,
  revokeHeavy,
  STAGE,
} from '../cluster-nodes/admission-fixture.ts';

const shop = defineService({
  version: 1,
  state: { rows: table<number>() },
  events: { paid: v.number() },
  limits: { maxWork: 1000 },
})
  .command('ping', v.void(), () => 'pong')
  .command('settle', v.number(), ({ state }, index) => {
    const count = state.rows.get('count') ?? 0;
    state.rows.set('count', count + 1);
    simulateWork(20);
    return count - index;
  })
  .command('read', v.number(), ({ state }, count) => {
    for (let i = 0; i < count; i++) {
      state.rows.get('count');
    }
  })
  .command('grant', v.string(), ({ state }, caller) => void state.rows.set(caller, 1))
  .query('total', v.void(), () => simulateWork(20))
  .query('size', v.void(), ({ state }) => state.rows.size);
const closed = shop.allow('*', ({ state, caller }) => caller === 'clients' || state.rows.has(caller));

type S = typeof shop extends Definition<infer Shape> ? Shape : never;

interface Fixture extends ServiceSimulation<S> {
  readonly light: ServiceClient<S>;
  readonly heavy: ServiceClient<S>;
  readonly plain: () => Promise<ClusterClient>;
}

function run(service: typeof shop, script: (fixture: Fixture) => Promise<void>, stepMs = STAGE.stepMs) {
  return simulateService({ ...STAGE, service, stepMs }, async (simulation) => {
    const machine = await heavyMachine(simulation.cluster);
    const [light, heavy] = [await simulation.connect(), await simulation.connect(machine)];
    await script({ ...simulation, light, heavy, plain: () => simulation.cluster.connect(machine) });
  });
}

it('runs a batch that outlasts the timeout of a call in its order, and responds to light calls meanwhile @weekly', () =>
  run(
    shop,
    async ({ cluster, light, heavy }) => {
      await new Batch(2000, () => heavy.ping()).ended;
      const results = Promise.all(Array.from({ length: 1700 }, (_, index) => heavy.settle(index)));
      await expectLightCalls(cluster, () => light.ping());
      await expectLightCalls(cluster, () => light.size());
      expect(new Set(await results)).toEqual(new Set([0]));
    },
    8,
  ));

it('responds to light calls beside heavy queries @weekly', () =>
  run(shop, async ({ cluster, light, heavy }) => {
    await new Batch(500, () => heavy.size()).ended;
    new Batch(10_000, () => heavy.total());
    await expectLightCalls(cluster, () => light.size());
    await expectLightCalls(cluster, () => light.ping());
  }));

it('shares the time of a standby between its readers @weekly', () =>
  simulateService(
    {
      service: shop,
      nodes: 1,
      stepMs: 8,
      properties: { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' },
      prepare: (cluster) => void cluster.addNode({ standby: true }),
    },
    async ({ cluster, connectStandby }) => {
      const standby = cluster.nodes[1] as (typeof cluster.nodes)[number];
      const [light, heavy] = [await connectStandby(standby), await connectStandby(standby)];
      new Batch(1000, () => heavy.total());
      await expectLightCalls(cluster, () => light.size());
    },
  ));

it('fails no command because those before it in its list have done too much work @weekly', () =>
  run(shop, async ({ heavy }) => {
    const batch = new Batch(200, () => heavy.read(200));
    await batch.ended;
    expect([batch.doneCount, [...batch.failures]]).toEqual([200, []]);
  }));

it('serves others within 5 s of a restart during an overload @weekly', () =>
  run(shop, async ({ cluster, connect, heavy }) => {
    new Batch(10_000, (index) => heavy.settle(index));
    await cluster.advance(1000);
    const node = await cluster.awaitLeader();
    await node.stop();
    node.start();
    const startMs = cluster.nowMs;
    await (await connect()).ping();
    expect(cluster.nowMs - startMs).toBeLessThan(5000);
  }));

const FLOODS: [string, (index: number) => unknown][] = [
  ['reads of events', (id) => [3, id, 0, 0, null]],
  ['registrations', (id) => [0, id, 1, id]],
  ['queries that are sent as commands', (id) => [2, id, 'size']],
  ['commands of an unknown caller', (id) => Array(50).fill([1, id, 99, 0, 0, null, 'ping'])],
  ['messages without the envelope', () => 'x'.repeat(6000)],
];
const floods = variants(FLOODS, ([name]) => /registrations|unknown caller/.test(name));

it.each(floods)('keeps the %s of a key without permissions out of the log', (_, request) =>
  run(closed, async ({ cluster, light, plain }) => {
    const guest = await plain();
    const { entryCount } = cluster;
    const rejectedCount = () => cluster.leader?.counter('REJECTED_MESSAGES')?.get() ?? 0;
    for (let i = 0; i < 80; i++) {
      await guest.offerAsync(encode(request(i)).slice());
    }
    await cluster.until(() => rejectedCount() >= 60);
    await light.ping();
    expect(cluster.entryCount - entryCount).toBeLessThan(40);
  }),
);

it('rejects forbidden commands before the log, and admits them as soon as they are allowed', () =>
  run(closed, async ({ cluster, light, heavy }) => {
    const startPosition = commitPositionOf(cluster);
    const errors = await Promise.all(Array.from({ length: 2000 }, () => heavy.ping().catch((error) => error)));
    expect(new Set(errors.map(({ code, outcome, data }) => `${code} ${outcome} ${data}`))).toEqual(
      new Set(['FORBIDDEN not-applied undefined']),
    );
    expect(commitPositionOf(cluster) - startPosition).toBeLessThan(10_000);
    await light.grant('heavy');
    expect(await heavy.ping()).toBe('pong');
  }));

it('ends an overload within 5 s of a revocation @weekly', () =>
  run(shop, async ({ cluster, light, heavy }) => {
    new Batch(10_000, (index) => heavy.settle(index));
    await cluster.advance(500);
    revokeHeavy(cluster);
    await cluster.until(() => cluster.leader?.counter('OPEN_SESSIONS')?.get() === 1, 4500);
    await cluster.advance(500);
    expect((await light.settle(0)) + 1).toBe(await cluster.advance(500).then(() => light.settle(0)));
  }));
