// SPDX-License-Identifier: Apache-2.0
/** A typed service without topics, and a topic server. Recorded logs run these services, so keep what they do. */
import assert from 'node:assert/strict';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import type { Definition, Shape } from '@aeron/thin-client';
import { topicService } from '@aeron/topics';
import { type ClientOf, createTypedService, defineService, table } from '@aeron/typed';
import * as v from 'valibot';
import { connect } from '../releases/fixture.ts';
import { clusterFixture, type Workload } from './clusters.ts';
import { collect, type Fixture, range } from './stored.ts';

const ROUNDS = range(2);
const TIMER_MS = 600_000;
const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => null,
    ({ code }) => code,
  );

/** Runs a worker for some seconds. */
async function work(cluster: SimulatedCluster, start: (options: object) => Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  const working = start({ signal: stop.signal, maxDeliveries: 2, backoff: 200, onError: () => undefined });
  await cluster.advance(3000);
  stop.abort();
  await working;
}

async function withClient<S extends Shape, Result>(
  cluster: SimulatedCluster,
  service: Definition<S>,
  use: (client: ClientOf<Definition<S>>) => Promise<Result>,
): Promise<Result> {
  const client = await connect(cluster, service);
  const result = await use(client);
  await client.close();
  return result;
}

const rowsV1 = defineService({
  version: 1,
  state: { rows: table<{ n: number; big: bigint; luck: number }>().index('byN', ['-n']), rung: table<boolean>() },
  events: { put: v.string() },
  errors: { TAKEN: v.string() },
})
  .timer('ring', v.string(), ({ state }, id) => void state.rung.set(id, true))
  .command('put', v.object({ id: v.string(), n: v.number() }), ({ state, emit, fail, after }, { id, n }) => {
    if (state.rows.has(id)) {
      fail('TAKEN', id);
    }
    state.rows.set(id, { n, big: 2n ** 60n + BigInt(n), luck: Math.random() });
    emit('put', id);
    after(TIMER_MS).ring(id);
    return state.rows.size;
  })
  .query('all', v.void(), ({ state }) => [...state.rows.range('byN', [])])
  .query('rungCount', v.void(), ({ state }) => state.rung.size);
/** The schema hash covers the names and values of declared limits. */
const rowsV2 = rowsV1.upgrade({
  version: 2,
  limits: { whenEventsFull: 'reject', responseMemoryBytes: 2 ** 21, keyTtlMs: 3_600_000 },
});

function rows(service: typeof rowsV1): Workload {
  return {
    nodes: 1,
    service: () => createTypedService(service),
    ...(service === rowsV1 ? {} : { firstService: () => createTypedService(rowsV1) }),
    use: (cluster, round) =>
      withClient(cluster, round === 0 ? rowsV1 : service, async (client) => {
        for (const n of range(10, 10 * round)) {
          await client.put({ id: `Zoë ${n}`, n }, { idempotencyKey: `key ${n}` });
        }
        assert.equal(await codeOf(client.put({ id: 'Zoë 0', n: 0 })), 'TAKEN');
        await client.setLimit('responseMemoryBytes', round === 0 ? '3m' : '4m');
        await collect(client.events.consume('journal'), () => undefined, 4); // the fourth is not processed
        await work(cluster, (options) =>
          client.events.work('mailer', options, ({ data }) => assert.notEqual(data, 'Zoë 3')),
        );
        await client.events.redrive('mailer');
      }),
    read: (cluster) =>
      withClient(cluster, service, async (client) => {
        const { version, memoryLimits, checkpoint } = await client.status();
        return {
          status: [version, memoryLimits.responseMemoryBytes, checkpoint],
          rows: await client.all(),
          events: await collect(client.events.read({ end: 'now' }), (each) => [each.checkpoint, each.name, each.data]),
          consumers: (await client.events.consumers()).map((each) => [each.name, each.kind, each.offset]),
        };
      }),
    resume: (cluster) =>
      withClient(cluster, service, async (client) => {
        assert.equal((await client.all()).length, 20);
        assert.equal(await client.put({ id: 'Zoë 19', n: 19 }, { idempotencyKey: 'key 19' }), 20);
        assert.deepEqual(await collect(client.events.consume('journal'), ({ data }) => data, 1), ['Zoë 6']);
        const handled: unknown[] = [];
        await work(cluster, (options) => client.events.work('mailer', options, ({ data }) => void handled.push(data)));
        assert.deepEqual(handled, ['Zoë 3']);
        cluster.nodes[0]?.stepClock(2 * TIMER_MS);
        await cluster.poll(async () => (await client.rungCount()) === 20, '2m');
      }),
  };
}

const agingEvents = defineService({ version: 1, events: { put: v.number() }, limits: { eventMaxAgeMs: 1000 } }).command(
  'put',
  v.number(),
  ({ emit }, n) => emit('put', n),
);

/** A consumer asks for deleted events. The releases hashed that rejection differently, and the log does not tell. */
const BEHIND: Workload = {
  nodes: 1,
  service: () => createTypedService(agingEvents),
  use: (cluster) =>
    withClient(cluster, agingEvents, async (client) => {
      await client.put(1);
      await cluster.advance(4000);
      const behind = collect(client.events.consume('late', { from: { offset: 0 } }), () => undefined, 1);
      assert.deepEqual(await Promise.all([codeOf(client.put(2)), codeOf(behind)]), [null, 'MESSAGES_DELETED']);
    }),
  read: (cluster) => withClient(cluster, agingEvents, async (client) => (await client.status()).checkpoint),
  resume: (cluster) => withClient(cluster, agingEvents, (client) => client.put(3)),
};

const TOPIC_SERVER: Workload = {
  nodes: 1,
  service: () => createTypedService(topicService),
  use: (cluster, round) =>
    withClient(cluster, topicService, async (client) => {
      const { admin } = client;
      const topic = await client.topic(`orders-${round}`, { schema: v.number(), duplicateWindow: '1h' });
      await topic.configure({ maxAge: '3650d', access: { read: ['ann'] } });
      const publish = (n: number) => topic.publish(n, { id: `id ${n}`, key: `key ${n}`, headers: { h: `${n}` } });
      await Promise.all(range(30).map(publish));
      await topic.publish(30, { delay: '7d' });
      await collect(topic.consume('reader'), () => undefined, 11); // the eleventh is not processed
      await admin.skip(topic.name, 'reader', 10);

      // Message 3 fails, and the output of message 4 is rejected for a while.
      const missing = await client.topic('missing');
      await missing.delete();
      let rejectionCount = 0;
      const startWorker = (options: object) =>
        topic.work('worker', options, (message) => {
          assert.notEqual(message.value, 3);
          if (message.value === 4 && rejectionCount++ === 0) {
            message.publish(missing, 'output');
          }
        });
      await work(cluster, startWorker);
      await topic.redrive('worker');
      await work(cluster, startWorker);
      await topic.redrive('worker');

      const aged = await client.topic(`aged-${round}`, { maxAge: '1s' });
      await aged.publish('old');
      await cluster.advance(3000);
      const behind = aged.consume('late', { from: { offset: 0 } });
      assert.equal(await codeOf(collect(behind, () => undefined, 1)), 'MESSAGES_DELETED');

      await admin.grant('ann', ['publish', 'read'], topic.name);
      await admin.grant('bob', ['read'], topic.name);
      await admin.removeCaller('bob', { newOwner: 'ann' });
    }),
  read: (cluster) =>
    withClient(cluster, topicService, async (client) => {
      const topics: unknown[] = [];
      for (const info of (await client.topics()).filter(({ name }) => name.startsWith('orders-'))) {
        const [name = '', consumer] = info.name.split('/');
        const root = await client.topic(name, { schema: v.number(), create: false });
        const topic = consumer === undefined ? root : root.deadLetters(consumer);
        topics.push({
          settings: [info.name, info.firstOffset, info.nextOffset, info.maxAgeMs, info.access],
          redriveOffset: info.redriveOffset,
          messages: await collect(topic.read({ end: 'now', ignoreDelays: true }), (each) => [
            ...[each.checkpoint, each.timeMs, each.key, each.id, each.headers, each.value],
          ]),
          consumers: (await root.consumers()).map((each) => [each.name, each.kind, each.offset, each.deadLetterCount]),
        });
      }
      const grants = (await client.admin.grants()).map((each) => [each.caller, each.topics, each.permissions]);
      return { topics, grants, names: (await client.topics()).map(({ name, firstOffset }) => [name, firstOffset]) };
    }),
  resume: (cluster) =>
    withClient(cluster, topicService, async (client) => {
      for (const round of ROUNDS) {
        const topic = await client.topic(`orders-${round}`, { schema: v.number(), create: false });
        assert.deepEqual(
          await collect(topic.read({ end: 'now', ignoreDelays: true }), ({ value }) => value),
          range(31),
        );
        assert.equal((await topic.publish(0, { id: 'id 0', key: 'key 0' })).offset, 0);
        assert.deepEqual(await collect(topic.consume('reader'), ({ value }) => value, 1), [11]);
        await topic.publish(31);
        // An application may raise the retention that an application has set.
        assert.equal((await (await client.topic(`aged-${round}`, { maxAge: '2s' })).info()).maxAgeMs, 2000);
        const handled: number[] = [];
        await work(cluster, (options) => topic.work('worker', options, ({ value }) => void handled.push(value)));
        assert.deepEqual(handled.sort(), [3, 31]);
      }
    }),
};

export const TYPED_FIXTURES: Readonly<Record<string, Fixture>> = {
  'typed-log': clusterFixture(rows(rowsV1), false),
  'typed-snapshot': clusterFixture(rows(rowsV1), true),
  'typed-upgraded': clusterFixture(rows(rowsV2), true),
  'typed-behind': clusterFixture(BEHIND, false),
  'topics-log': clusterFixture(TOPIC_SERVER, false),
  'topics-snapshot': clusterFixture(TOPIC_SERVER, true),
};
