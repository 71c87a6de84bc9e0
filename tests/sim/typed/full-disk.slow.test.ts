// SPDX-License-Identifier: Apache-2.0
/**
 * At a full disk a typed service rejects commands that need space, and serves all else. See
 * docs/internals/recovery.md#low-disk-space.
 */
import { healthOf } from '@aeron/cluster/launcher/node-health';
import type { SimulatedNode } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { hasReported } from '../cluster-nodes/counter-service.ts';

const RESERVE_LENGTH = 8 * 1024 * 1024;

const service = defineService({
  version: 1,
  topics: true,
  state: { rows: table<number>() },
  events: { rung: v.string() },
})
  .timer('ring', v.string(), ({ emit }, text) => emit('rung', text))
  .timer('expire', v.string(), ({ state }, key) => void state.rows.delete(key))
  .command('plan', v.array(v.string()), ({ after }, texts) => {
    after(3000).expire('a');
    return texts.map((text, index) => after(2000 + index).ring(text));
  })
  .command('cancel', v.number(), ({ cancel }, timerId) => cancel(timerId))
  .command('shout', v.number(), ({ emit }, length) => emit('rung', 'x'.repeat(length)))
  .command('remove', v.string(), ({ state }, key) => state.rows.delete(key))
  .command('add', v.string(), ({ state }, key) => void state.rows.set(key, 1))
  .query('size', v.void(), ({ state }) => state.rows.size);

it('rejects commands without logging them, also beside an allowed one, and deletes on the last bytes', () =>
  simulateService(
    { service, stepMs: 4, properties: { 'aeron.cluster.storage.reserve.bytes': String(RESERVE_LENGTH) } },
    async ({ cluster, connect }) => {
      const client = await connect();
      const fill = async (freeBytes: number, text: string): Promise<void> => {
        for (const node of cluster.nodes) {
          node.fillDisk(freeBytes);
        }
        await cluster.until(() => cluster.nodes.some((node) => hasReported(node, text)));
      };
      const codeOf = (call: Promise<unknown>) => call.catch(({ code, outcome }) => `${code} ${outcome}`);
      await Promise.all(['a', 'b', 'c'].map((key) => client.add(key)));
      const topic = await client.topic('t');
      await topic.publish('');
      for await (const _ of topic.consume('a')) {
        break;
      }
      await fill(RESERVE_LENGTH / 2, 'rejects commands that need space');
      const late = await connect();
      const { entryCount } = cluster;
      const rejected = await Promise.all(Array.from({ length: 50 }, (_, index) => codeOf(client.add(`x${index}`))));
      expect(new Set(rejected)).toEqual(new Set(['DISK_FULL not-applied']));
      expect(cluster.entryCount).toBe(entryCount);
      const drop = topic.dropConsumer.bind(topic);
      const mixed = [client.add('d'), drop('a'), client.add('e'), drop('a'), topic.publish(''), client.add('f')];
      const full = 'DISK_FULL not-applied';
      expect(await Promise.all(mixed.map(codeOf))).toEqual([full, true, full, false, full, full]);
      expect(await late.size()).toBe(3);
      await fill(Math.round(RESERVE_LENGTH / 20), 'can only read and delete');
      expect(await codeOf(topic.consume('b').next())).toBe(full);
      expect([await drop('none'), await client.remove('a'), await topic.delete()]).toEqual([
        false,
        true,
        { existedAtMs: expect.any(Number), logPosition: expect.any(Number) },
      ]);
      await cluster.snapshot();
      for (const node of cluster.nodes) {
        node.freeDisk();
      }
      await cluster.poll(async () => (await codeOf(client.add('g'))) === undefined);
      expect(await late.size()).toBe(3);
    },
  ));

const RETAINING = {
  service,
  stepMs: 8,
  properties: {
    'aeron.cluster.storage.reserve.bytes': String(RESERVE_LENGTH),
    'aeron.cluster.retention.snapshots': '2',
  },
};
const probe = (node?: SimulatedNode) => node?.aeron && healthOf(node.aeron.countersReader, 0);
const isLow = (node?: SimulatedNode): boolean => node?.counter('CLUSTER_DISK_LEVEL')?.get() === 1;

it('with two low followers, timers that emit and dead letters wait on all members, also through a restart', () =>
  simulateService(RETAINING, async ({ cluster, connect }) => {
    const client = await connect();
    const topic = await client.topic('t');
    const followers = cluster.nodes.filter((node) => node !== cluster.leader);
    const texts = Array.from({ length: 20 }, (_, index) => String(index));
    await Promise.all([topic.publish('bad'), client.add('a')]);
    const [firstId = 0] = await client.plan(texts);
    followers.map((node) => node.fillDisk(RESERVE_LENGTH / 2));
    await cluster.until(() => isLow(cluster.leader));
    let failureCount = 0;
    void topic.work('w', { maxDeliveries: 1, deadline: '1s', onError: () => failureCount++ }, () =>
      Promise.reject(new Error('no')),
    );
    await cluster.poll(async () => (await client.size()) === 0 && failureCount > 0);
    await client.cancel(firstId);
    await cluster.snapshot();
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    cluster.nodes.map((node) => node.start());
    await cluster.settle();
    await expect(topic.publish('more')).rejects.toMatchObject({ code: 'DISK_FULL' });
    const warning = expect.stringMatching(
      `rejects all writes that need space: memberIds=${followers.map(({ id }) => id)}$`,
    );
    expect(probe(cluster.leader)).toMatchObject({ isReady: true, warning });
    const counts = () =>
      Promise.all([client.events, topic.deadLetters('w')].map(async (each) => (await each.info()).nextOffset));
    expect(await counts()).toEqual([0, 0]);
    followers[0]?.freeDisk();
    await cluster.poll(async () => `${await counts()}` === '19,1');
    const rung: string[] = [];
    for await (const { data } of client.events.read({ end: 'now' })) {
      rung.push(data);
    }
    expect(rung).toEqual(texts.slice(1));
    // The free space of a member that is down does not count.
    followers[0]?.kill();
    await cluster.until(() => isLow(cluster.leader));
    await client.close();
  }));

it('purges the log of the calls that continue, and frees the events when their limit is lowered', () =>
  simulateService({ ...RETAINING, nodes: 1 }, async ({ cluster, connect }) => {
    const client = await connect();
    const node = cluster.nodes[0] as SimulatedNode;
    const keys = Array.from({ length: 200 }, (_, index) => `${index}`.padEnd(900));
    await client.setLimit('eventDiskBytes', '16m');
    await Promise.all(keys.flatMap((key) => [client.add(key), client.shout(50_000)]));
    await cluster.snapshot();
    node.fillDisk(RESERVE_LENGTH / 2);
    await cluster.until(() => isLow(node));
    await cluster.advance(1000);
    const snapshotCount = node.counter('SNAPSHOT_COUNT')?.get() ?? 0;
    const others = await Promise.all([connect(), connect(), connect(), connect()]);
    await Promise.all(keys.map((key, index) => others[index % others.length]?.remove(key)));
    await cluster.until(() => (node.counter('SNAPSHOT_COUNT')?.get() ?? 0) > snapshotCount, 2000);
    await expect(client.shout(1)).rejects.toMatchObject({ code: 'DISK_FULL' });
    await client.setLimit('eventDiskBytes', '1m');
    await cluster.until(() => !isLow(node), 10_000);
    await client.shout(1);
  }));
