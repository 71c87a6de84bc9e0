// SPDX-License-Identifier: Apache-2.0
/**
 * Overload of a clustered service: callers are scheduled fairly by cost, and the heavy one is slowed down without
 * failing. See docs/internals/consensus.md#admission.
 */
import type { Cluster, ClusterClient, ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, simulate, simulateWork } from '@aeron/cluster/testing';
import { readProblems } from '../../../packages/cluster/src/status/readiness.ts';
import { Batch, commitPositionOf, expectLightCalls, heavyMachine, revokeHeavy, STAGE } from './admission-fixture.ts';

/** A message is `id costMs responseLength padding`. Anything else is invalid. */
function service(): ClusteredService & { count: number; slowness: number } {
  let cluster: Cluster;
  const fieldsOf = (bytes: Uint8Array, offset: number, length: number) =>
    /^(\d+) (\d+) (\d+) /.exec(Buffer.from(bytes.subarray(offset, offset + Math.min(length, 32))).toString());
  const handle: NonNullable<ClusteredService['onQuery']> = (session, { bytes }, offset, length) => {
    const [, id, costMs, responseLength] = fieldsOf(bytes, offset, length) ?? [];
    if (id === undefined) {
      cluster.markRejected();
    } else {
      self.count++;
      simulateWork(Number(costMs) * self.slowness);
      session.send(id.padEnd(Number(responseLength)));
    }
  };
  const self: ReturnType<typeof service> = {
    count: 0,
    slowness: 1,
    onStart(given) {
      cluster = given;
    },
    onSessionMessage: (session, _timestamp, buffer, offset, length) =>
      session && handle(session, buffer, offset, length),
    onQuery: handle,
    onValidate: (_session, { bytes }, offset, length) => fieldsOf(bytes, offset, length) !== null,
  };
  return self;
}

type Fixture = SimulatedCluster<ReturnType<typeof service>>;

let nextId = 0;
const keyOf = (message: { text(): string }): number => Number(message.text());
const call = (client: ClusterClient, costMs: number, way: 'request' | 'query' = 'request', length = 0) =>
  client[way](`${++nextId} ${costMs} 0 `.padEnd(length), nextId, way === 'request' ? { idempotent: true } : {});
const counterOf = (
  { leader }: Fixture,
  name: 'CLIENT_TIMEOUTS' | 'OPEN_SESSIONS' | 'THROTTLED_CALLERS' | 'REJECTED_MESSAGES',
) => leader?.counter(name)?.get();

function run(
  options: { nodes?: number; properties?: Record<string, string> },
  script: (
    cluster: Fixture,
    light: () => Promise<unknown>,
    heavy: (options?: object) => Promise<ClusterClient>,
  ) => Promise<void>,
) {
  nextId = 0;
  const properties = { ...STAGE.properties, ...options.properties };
  return simulate({ ...STAGE, ...options, properties, service }, async (cluster) => {
    const machine = await heavyMachine(cluster);
    const light = await cluster.connect({ correlationIdOf: keyOf });
    await script(
      cluster,
      () => call(light, 0),
      (given) => cluster.connect({ ...machine, correlationIdOf: keyOf, ...given }),
    );
  });
}

it.each(['request', 'query'] as const)(
  'responds to a light call beside a batch of kind %s, which outlasts all timeouts',
  (way) =>
    run({ properties: { 'aeron.cluster.session.timeout': '2s' } }, async (cluster, light, connect) => {
      const heavy = await connect();
      const { session } = heavy;
      const startMs = cluster.nowMs;
      const batch = new Batch(400, () => call(heavy, 20, way));
      await expectLightCalls(cluster, light, 2000);
      const { countersReader } = cluster.leader?.aeron ?? {};
      const { id = -1 } = cluster.leader?.counter('THROTTLED_CALLERS') ?? {};
      expect(countersReader?.getCounterLabel(id)).toMatch(/callers=.*client:heavy/);
      await batch.ended;
      expect([batch.doneCount, heavy.session]).toEqual([400, session]);
      expect(cluster.nowMs - startMs).toBeLessThan((400 * 20) / 0.95);
      await cluster.until(() => counterOf(cluster, 'THROTTLED_CALLERS') === 0);
    }),
);

it('lets a timeout that the caller has chosen end a call that waits', () =>
  run({}, async (_cluster, _light, connect) => {
    const heavy = await connect();
    const batch = new Batch(100, () => heavy.request(`${++nextId} 20 0 `, nextId, { timeoutMs: 500 }));
    await batch.ended;
    expect([...batch.failures]).toEqual(['TIMEOUT']);
  }));

it('shares the time equally between keys, whatever their calls cost and however many sessions they have', () =>
  run({}, async (cluster, _light, connect) => {
    const many = await Promise.all(Array.from({ length: 8 }, () => connect()));
    const single = await cluster.connect({ correlationIdOf: keyOf });
    const costly = many.map((client) => new Batch(50, () => call(client, 20)));
    const cheap = new Batch(1500, () => call(single, 1));
    const costlyMs = (): number => 20 * costly.reduce((sum, { doneCount }) => sum + doneCount, 0);
    await cluster.until(() => cheap.doneCount >= 500);
    const startMs = costlyMs();
    await cheap.ended;
    expect(Math.abs(costlyMs() - startMs - 1000)).toBeLessThan(200);
    const counts = costly.map(({ doneCount }) => doneCount);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(3);
    const sibling = await connect();
    await expectLightCalls(cluster, () => call(sibling, 0), 500);
  }));

it('responds to a light call when the calls of another caller turn from cheap to costly', () =>
  run({}, async (cluster, light, connect) => {
    const heavy = await connect();
    await new Batch(1000, () => call(heavy, 0)).ended;
    for (const endMs = cluster.nowMs + 700; cluster.nowMs < endMs;) {
      await call(heavy, 0);
    }
    new Batch(1000, () => call(heavy, 20));
    await expectLightCalls(cluster, light);
  }));

it('responds to a light call beside a caller that keeps opening sessions, and beside long messages', () =>
  run({}, async (cluster, light, connect) => {
    const attack = async (): Promise<void> => {
      for (let i = 0; i < 8; i++) {
        const heavy = await connect();
        new Batch(30, () => call(heavy, 40, 'request', i % 2 === 0 ? 7000 : 0));
        await cluster.advance(100);
      }
    };
    await Promise.all([attack(), expectLightCalls(cluster, light, 2500)]);
  }));

it('keeps the sessions that share a publication with one that is throttled', () =>
  run({ properties: { 'aeron.cluster.session.timeout': '2s' } }, async (cluster, _light, connect) => {
    const [heavy, idle] = [await connect({ isIngressExclusive: false }), await connect({ isIngressExclusive: false })];
    await new Batch(200, () => call(heavy, 20)).ended;
    await call(idle, 0);
    expect(counterOf(cluster, 'CLIENT_TIMEOUTS')).toBe(0);
  }));

it('handles what a throttled client has delivered before it closes, and then closes its session', () =>
  run({}, async (cluster, _light, connect) => {
    const heavy = await connect();
    for (let i = 0; i < 100; i++) {
      await heavy.offerAsync(`${i} 20 0 `);
    }
    await heavy.close();
    await cluster.until(() => counterOf(cluster, 'OPEN_SESSIONS') === 1);
    await cluster.until(() => cluster.leader?.service.count === 100);
    expect(counterOf(cluster, 'CLIENT_TIMEOUTS')).toBe(0);
  }));

it.each<[string, number, (cluster: Fixture) => void]>([
  ['whose key is revoked', 5000, revokeHeavy],
  ['whose machine has died', 12_000, ({ world }) => world.host('heavy').losePower('kept')],
])('drops the waiting work of a caller %s', (_, limitMs, end) =>
  run({}, async (cluster, _light, connect) => {
    const heavy = await connect();
    new Batch(1000, () => call(heavy, 100));
    await cluster.advance(500);
    end(cluster);
    await cluster.until(() => counterOf(cluster, 'OPEN_SESSIONS') === 1, limitMs);
    await cluster.advance(500);
    const { count } = cluster.leader?.service ?? {};
    await cluster.throughout(500, () => expect(cluster.leader?.service.count).toBe(count));
  }),
);

it('continues after a change of the leader during an overload, and fails no query that had to wait for long', () =>
  run(
    {
      nodes: 3,
    },
    async (cluster, light, connect) => {
      const heavy = await connect();
      const batch = new Batch(260, (index) => call(heavy, 40, index % 2 === 0 ? 'request' : 'query'));
      await cluster.advance(7500);
      (await cluster.awaitLeader()).kill();
      await cluster.until(() => cluster.leader !== undefined);
      await light();
      await expectLightCalls(cluster, light, 1000);
      await batch.ended;
      expect([batch.doneCount, [...batch.failures]]).toEqual([260, []]);
    },
  ));

it('keeps a lone caller busy over a long distance', () =>
  run({ nodes: 3 }, async (cluster, _light, connect) => {
    const heavy = await connect();
    cluster.delay(75);
    const batch = new Batch(300, () => call(heavy, 20));
    await cluster.until(() => batch.doneCount >= 100);
    const startMs = cluster.nowMs;
    await batch.ended;
    expect(cluster.nowMs - startMs).toBeLessThan((200 * 20) / 0.95);
  }));

it.each([30, 7000])(
  'keeps invalid messages of %d bytes out of the log, and still accepts the valid messages of that caller',
  (length) =>
    run({}, async (cluster, _light, connect) => {
      const heavy = await connect();
      const startPosition = commitPositionOf(cluster);
      for (let i = 0; i < 100; i++) {
        await heavy.offerAsync('x'.repeat(length));
      }
      await call(heavy, 0, 'request', length);
      expect(counterOf(cluster, 'REJECTED_MESSAGES')).toBeGreaterThanOrEqual(95);
      expect(commitPositionOf(cluster) - startPosition).toBeLessThan(7 * (length + 100));
    }),
);

it('bounds the memory for all sessions of a caller that reads no responses', () =>
  run({ properties: { 'aeron.cluster.service.egress.queue.bytes': '200k' } }, async (cluster, light, connect) => {
    // All responses of one session fit its own limit, so only that of the caller can close it.
    // The window is fixed, because the default one grows with unread data, and then no response would wait.
    const egressChannel = 'aeron:udp?endpoint=heavy:0|rcv-wnd=64k';
    const clients = await Promise.all(Array.from({ length: 16 }, () => connect({ egressChannel })));
    for (const client of clients) {
      client.messages(); // a loop that takes nothing
      for (let i = 0; i < 155; i++) {
        await client.offerAsync(`${i} 0 1000 `);
      }
    }
    await expectLightCalls(cluster, light);
    const lengths = cluster.leader?.errors.map(({ message }) =>
      Number(/reads more slowly.*waiting=(\d+)/.exec(message)?.[1]),
    );
    expect(lengths?.length).toBeGreaterThan(0);
    expect(Math.max(...(lengths ?? []))).toBeLessThan(200 * 1024);
  }));

it('is not ready, and reports why, while its service is far behind', () =>
  run({ nodes: 3 }, async (cluster, _light, connect) => {
    const follower = cluster.nodes.find((node) => node !== cluster.leader) as Fixture['nodes'][number];
    const heavy = await connect();
    follower.service.slowness = 10;
    const batch = new Batch(50, () => call(heavy, 20));
    await cluster.until(() => !follower.isReady);
    expect(readProblems(follower.aeron?.countersReader as never, 0)).toEqual([
      'its service is more than 3 s behind the committed log [SERVICE_LAGGING]',
    ]);
    expect(cluster.leader?.isReady).toBe(true);
    await batch.ended;
    follower.service.slowness = 0;
    await cluster.until(() => follower.isReady);
  }));
