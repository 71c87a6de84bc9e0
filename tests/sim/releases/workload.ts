// SPDX-License-Identifier: Apache-2.0
/** The service of the recorded directories, and what its clients do. Recorded logs run this service, so keep it. */
import type { ClusterClient } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import type { SimulatedPlatform } from '@aeron/core/internal-testing';
import { encode, isBuiltInQuery, QUERY, STATUS } from '@aeron/service-protocol/internal';
import { Calls } from '@aeron/thin-client/internal';
import { type ClientOf, defineService, table } from '@aeron/typed';
import { transportOf } from '@aeron/typed/client/open-client';
import { CALL_NAMES, emptyLossOf, valid } from '@aeron/typed/service/fixtures/valid-inputs';
import type { ServiceState } from '@aeron/typed/state/service-state';
import * as v from 'valibot';
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { follow, range } from '../topics/fixture.ts';
import { BATCH_LENGTH, connect } from './fixture.ts';

/** Only logs from feature level 3 on have such orders, which read a clock that was the member's own before. */
const CLOCK_SUFFIX = '-clock';

export const shopV1 = defineService({
  version: 1,
  topics: true,
  state: { orders: table<{ amount: bigint; luck: number }>() },
  events: { placed: v.string() },
  errors: { TAKEN: v.string() },
  publishes: { receipts: v.string() },
})
  .timer('remind', v.string(), ({ publish }, name) => publish('receipts', name))
  .command('place', v.string(), ({ state, emit, fail, after }, name) => {
    if (state.orders.has(name)) {
      fail('TAKEN', name);
    }
    state.orders.set(name, {
      amount: 2n ** 70n,
      luck: name.endsWith(CLOCK_SUFFIX) ? performance.now() : Math.random(),
    });
    emit('placed', name);
    after(100).remind(name);
  })
  .query('orders', v.void(), ({ state }) =>
    [...state.orders].map(([name, row]) => `${name} ${row.amount} ${row.luck}`),
  );
export const shop = shopV1.upgrade({ version: 2, activation: 'manual' });

type Client = ClientOf<typeof shop>;

/** A rejection is a result too. */
const attempt = (call: Promise<unknown>) => call.catch(({ code }) => code);

/** Makes each built-in call but `announce` and `activate`, on topics whose names start with `name`. */
export async function useEverything(cluster: SimulatedCluster, name: string): Promise<void> {
  const client = await connect(cluster, shop);
  const { admin } = client;
  await client.setLimit('keyMemoryBytes', '16m');
  for (const idempotencyKey of [name, name, undefined]) {
    await attempt(client.place(name, { idempotencyKey }));
  }
  if ((await client.status()).featureLevel >= 3) {
    await client.place(name + CLOCK_SUFFIX);
  }
  await admin.holdFeatureLevel(true);
  await admin.grant('ann', ['read', 'publish'], `${name}*`);
  await admin.revoke('ann', ['publish'], `${name}*`);
  await attempt(admin.grant('ann', ['read', 'consume'], '$events'));
  await admin.grant('bob', ['read'], name);
  await admin.removeCaller('bob');
  await attempt(admin.revoke('bob', ['read'], name));
  await useRetention(cluster, client, name);
  await useConsumers(cluster, client, name);
  await useWorkers(cluster, client, name);
  await useRawCalls(cluster, name);
  await client.close();
}

async function useRetention(cluster: SimulatedCluster, client: Client, name: string): Promise<void> {
  const aged = await client.topic(`${name}-aged`, { maxAge: '1s' });
  await client.topic(aged.name, { maxAge: '2s' });
  await aged.configure({ maxBytes: '1m', access: { read: ['ann'] } });
  for (const index of range(4)) {
    await aged.publish(Buffer.alloc(1500, index));
    await cluster.advance(700);
  }
  await (await client.topic(`${name}-deleted`)).publish('gone');
  await (await client.topic(`${name}-deleted`)).delete();
}

async function useConsumers(cluster: SimulatedCluster, client: Client, name: string): Promise<void> {
  const topic = await client.topic(name, { schema: v.string() });
  const publish = (index: number) => topic.publish(`${name}-${index}`, { id: `id${index % 5}`, headers: { a: 'b' } });
  await Promise.all([...range(8), 0].map((index) => attempt(publish(index)))); // ids are repeated and reused
  let stamp = 0;
  const stamped = await client.topic(`${name}-stamped`, {
    schema: v.object({ stamp: v.optional(v.number(), () => ++stamp) }),
  });
  await Promise.all(range(2).map(() => attempt(stamped.publish({}, { id: 'retried' })))); // its defaults differ
  const stop = new AbortController();
  const sinking = topic.sink('intake', client.place, { signal: stop.signal });
  const loop = follow((signal) => topic.consume('journal', { signal }));
  await cluster.advance(2000);
  stop.abort();
  await sinking;
  const [instance] = (await client.admin.inspect(name, 'journal')).instances;
  await client.admin.evict(name, 'journal', instance?.id ?? 0);
  await loop.stop();
  await topic.resetConsumer('journal', { offset: 1 });
  await client.admin.skip(name, 'journal', 1);
  await topic.dropConsumer('intake');
}

/**
 * Messages are done, passed on, retried, delayed and dead-lettered. One kills its workers, and one still waits at the
 * end.
 */
async function useWorkers(cluster: SimulatedCluster, client: Client, name: string): Promise<void> {
  const jobs = await client.topic(`${name}-jobs`);
  await Promise.all(range(12).map((index) => jobs.publish(index % 4 ? 'good' : 'bad', { key: `k${index % 3}` })));
  await jobs.publish('good', { delay: '1s' });
  await jobs.publish('good', { delay: '7d' });
  await jobs.publish('good', { id: 'waits', at: new Date('2100-01-01') });
  const publishAsOldClient = await oldPublisherOf(client, jobs.name);
  await publishAsOldClient('good', { delay: '1s' });
  const { offset } = await publishAsOldClient('deadly', { delay: '1h' });
  const startWorker = async () => {
    const worker = await connect(cluster, shop);
    const [input, output] = [await worker.topic(jobs.name), await worker.topic(`${name}-results`)];
    const options = { maxDeliveries: 2, backoff: 200, deadline: 500, onError: () => undefined };
    void input.work('mailer', options, async (message) => {
      if (String(message.value) === 'deadly') {
        (worker.cluster.config.platform as SimulatedPlatform).block();
        await new Promise(() => undefined);
      }
      if (String(message.value) === 'bad') {
        throw new Error('the receiver is down');
      }
      message.publish(output, `after ${message.offset}`);
    });
    await cluster.advance(3000);
    return worker;
  };
  let worker = await startWorker();
  await jobs.redrive('mailer');
  await cluster.advance(2000);
  await client.admin.retryNow(jobs.name, 'mailer', { offset });
  while ((await jobs.deadLetters('mailer').last())?.headers['aeron-reason'] !== 'lost') {
    worker = await startWorker();
  }
  (worker.cluster.config.platform as SimulatedPlatform).crash();
}

/** These have no occasion above. Queries enter the log only if a client sends them as messages. */
async function useRawCalls(cluster: SimulatedCluster, topic: string): Promise<void> {
  const session = await cluster.connect();
  const calls = callsOf(cluster, session);
  const send = ([name, input]: [string, object]) => calls.command(name, undefined, input);
  const { epoch } = (await send(valid('aeron.acquire', { topic }))) as { epoch: number };
  await send(valid('aeron.commitLate', { topic, epoch }));
  const trace = { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`, baggage: 'tenant=one' };
  await calls.command('place', undefined, `${topic}-traced`, { trace });
  // It is rejected, because a snapshot would follow it. `loseMessage` makes one that succeeds.
  await attempt(send(valid('aeron.acceptLoss', { topic })));
  const queries = CALL_NAMES.filter(isBuiltInQuery).map((name) => [QUERY, 1000, ...valid(name)]);
  for (const message of [[STATUS, 1000], ...queries]) {
    await cluster.advance(2200); // until then, the leader validates the calls of a caller that has sent an invalid one
    await session.offerAsync(encode(message).slice());
  }
  await session.close();
}

/** Accepts the loss of the first of two messages. */
export async function loseMessage(cluster: SimulatedCluster, client: Client, state: ServiceState): Promise<void> {
  const topic = await client.topic('damaged');
  await topic.publish('lost');
  const stored = state.topics.get(topic.name);
  const { end, segments } = stored.log;
  const loss = { ...emptyLossOf(stored), end: segments[0]?.length, nextOffset: 1, fingerprint: end.fingerprint };
  await topic.publish('kept');
  await callsOf(cluster, await cluster.connect()).command('aeron.acceptLoss', undefined, { topic: topic.name, loss });
}

function callsOf(cluster: SimulatedCluster, session: ClusterClient): Calls {
  return new Calls(transportOf(session, { nowMs: () => cluster.nowMs, batchLength: BATCH_LENGTH }));
}

/** All that a client can read, and that does not change with the time. */
export async function viewOf(cluster: SimulatedCluster): Promise<string[]> {
  const client = await connect(cluster, shop);
  const lines = [...(await client.orders()), JSON.stringify(await client.admin.grants())];
  for await (const { checkpoint, name, data } of client.events.read({ end: 'now' })) {
    lines.push(`event ${checkpoint} ${name} ${data}`);
  }
  for (const { name, firstOffset, nextOffset } of await client.topics()) {
    const [rootName = '', consumer] = name.split('/');
    lines.push(`${name} ${firstOffset} ${nextOffset}`);
    if (name !== '$events') {
      const root = await client.topic(rootName, { create: false });
      const topic = consumer === undefined ? root : root.deadLetters(consumer);
      for await (const { checkpoint, timeMs, key, id, headers, value } of topic.read({
        end: 'now',
        ignoreDelays: true,
      })) {
        lines.push(JSON.stringify([checkpoint, timeMs, key, id, Object.keys(headers), value?.toString('hex')]));
      }
    }
  }
  await client.close();
  return lines;
}
