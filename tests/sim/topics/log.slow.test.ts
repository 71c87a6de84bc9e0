// SPDX-License-Identifier: Apache-2.0
/** Publishing, reading and retention. */
import * as v from 'valibot';
import { BACKUP, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { type Cluster, MemberMachine, runTool } from '../cluster-nodes/operator/machine.ts';
import { follow, range, run, texts } from './fixture.ts';

const RESERVE_LENGTH = 64 * 1024 ** 2;
const Trip = v.object({ vehicle: v.string(), km: v.number() });

it('gives a message an offset, a time, a key, an id and headers, and types its value by the schema', () =>
  run(async ({ client, connect, reports }) => {
    const trips = await client.topic('trips', { schema: Trip, maxAge: '7d', maxBytes: '10g' });
    expect(await trips.last()).toBeUndefined();
    const options = { key: 'bus-é', id: 't1', headers: { source: 'depot', empty: '' } };
    expect(await trips.publish({ vehicle: 'bus', km: 1.5 }, options)).toEqual({ offset: 0, isDuplicate: false });
    const last = await (await (await connect()).topic('trips', { schema: Trip })).last();
    expect(last).toMatchObject({ offset: 0, value: { vehicle: 'bus', km: 1.5 }, ...options });
    expect(Math.abs((last?.timeMs ?? 0) - client.cluster.config.platform.clock.epochMs())).toBeLessThan(5000);
    expect(await client.topics()).toMatchObject([{ name: 'trips', maxAgeMs: 604_800_000, maxBytes: 10 * 1024 ** 3 }]);

    await expect(trips.publish({ vehicle: 1 } as never)).rejects.toThrow(/invalid value: vehicle/);
    await expect(trips.publish({ vehicle: 'a', km: 1 }, { key: 'é'.repeat(128) })).rejects.toThrow(
      /1 to 255 bytes: key=/,
    );
    await expect(trips.publish({ vehicle: 'a', km: 1 }, { kye: 'a' } as never)).rejects.toThrow(/unknown option: kye=/);
    await client.topic('trips', { maxAge: '7s' });
    expect(reports).toEqual([expect.stringMatching(/maxAgeMs=604800000 given=7000/)]);
    await expect(client.topic('a b')).rejects.toThrow(/name=a b/);
    await expect(client.topic('other', { maxAge: '7' })).rejects.toThrow(/maxAge=7/);
    await expect(client.topic('other', { create: false })).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC' });

    // A value that another program has published ends the loop, but only after those before it.
    await trips.configure({ encoding: 'any' });
    await (await client.topic('trips')).publish('nonsense');
    const loop = follow(() => trips.read());
    expect(await loop.ended).toMatchObject({ code: 'INVALID_VALUE', data: { offset: 1 } });
    expect(loop.items).toHaveLength(1);
  }));

it('keeps the messages of seven producers once and in their order, for three readers, through failovers', () =>
  run(async ({ cluster, connect }) => {
    const open = async () => (await connect()).topic('orders');
    const producers = await Promise.all(range(7).map(open));
    const loops = (await Promise.all(range(3).map(open))).map((topic) => follow((signal) => topic.read({ signal })));
    const confirmed: string[] = [];
    const produce = async (topic: (typeof producers)[0], index: number): Promise<void> => {
      const pending: Promise<unknown>[] = [];
      for (const n of range(300)) {
        const text = `${index} ${n} ${'x'.repeat(n)}`;
        pending.push(topic.publish(text).then(({ offset }) => (confirmed[offset] = text)));
        await (n % 10 === 0 && cluster.advance(1 + cluster.random.nextInt(300)));
      }
      await Promise.all(pending);
    };
    const disturb = async (): Promise<void> => {
      for (const count of [300, 1000]) {
        await cluster.until(() => confirmed.length > count);
        const leader = await cluster.awaitLeader();
        cluster.requestSnapshot();
        await cluster.advance(50);
        leader.losePower();
        await cluster.awaitLeader();
        leader.start();
      }
    };
    await Promise.all([disturb(), ...producers.map(produce)]);
    await cluster.until(() => loops.every(({ items }) => items.length >= 2100));
    for (const index of range(7)) {
      const own = confirmed.filter((text) => text.startsWith(`${index} `));
      expect(own.map((text) => Number(text.split(' ')[1]))).toEqual(range(300));
    }
    for (const { items, stop } of loops) {
      expect(items.map(({ value }) => value.toString())).toEqual(confirmed);
      expect(await stop()).toBeUndefined();
    }
    await cluster.snapshot();
  }));

it('gives the next leader the loops that have started at a leader that is partitioned', () =>
  run(
    async ({ client, cluster }) => {
      const topic = await client.topic('t');
      await topic.publish('a');
      cluster.partition(await cluster.awaitLeader());
      expect(await Promise.all([texts(topic.read(), 1), texts(topic.read({ end: 'now' }))])).toEqual([['a'], ['a']]);
    },
    { stepMs: 16, timeLimitMs: 60_000, properties: { 'aeron.cluster.leader.heartbeat.timeout': '10s' } },
  ));

it('batches concurrent calls, and adds nothing to the log for reading', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('t');
    const before = cluster.entryCount;
    await Promise.all(range(1000).map((n) => topic.publish(String(n))));
    const published = cluster.entryCount;
    expect(published - before).toBeLessThan(10);
    const batches = follow(() => topic.readBatches({ end: 'now' }));
    await batches.ended;
    expect(batches.items.flat().map(({ offset }) => offset)).toEqual(range(1000));
    expect(batches.items.length).toBeLessThan(10);
    expect(cluster.entryCount).toBe(published);
  }));

it('drops what a restarted producer sends again, for the stated time and across a snapshot', () =>
  run(async ({ client, cluster, connect }) => {
    const first = await client.topic('t', { duplicateWindow: '10m' });
    await Promise.all(range(5).map((n) => first.publish(`m${n}`, { id: `id${n}` })));
    await cluster.snapshot();
    cluster.nodes.forEach((node) => void node.kill());
    cluster.nodes.forEach((node) => void node.start());
    const second = await (await connect()).topic('t');
    const results = await Promise.all([3, 5, 4, 5, 6].map((n) => second.publish(`m${n}`, { id: `id${n}` })));
    expect(results.map(({ offset, isDuplicate }) => `${offset}${isDuplicate ? '!' : ''}`)).toEqual([
      '3!',
      '5',
      '4!',
      '5!',
      '6',
    ]);
    expect(await texts(second.read({ end: 'now' }))).toEqual(range(7).map((n) => `m${n}`));
    const other = await client.topic('other');
    expect(await other.publish('', { id: 'id0' })).toEqual({ offset: 0, isDuplicate: false });
  }));

it('reads from the start, an offset, a time, a checkpoint and now', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('t');
    const date = () => new Date(client.cluster.config.platform.clock.epochMs());
    await Promise.all(['a', 'b', 'c'].map((text) => topic.publish(text)));
    await cluster.advance(1000);
    const between = date();
    await cluster.advance(1000);
    await topic.publish('d');
    const all = follow(() => topic.read({ end: 'now' }));
    await all.ended;
    const from = all.items[0]?.checkpoint as string;
    expect(await texts(topic.read({ from: { offset: 2 }, end: 'now' }))).toEqual(['c', 'd']);
    expect(await texts(topic.read({ from: between, end: 'now' }))).toEqual(['d']);
    expect(await texts(topic.read({ from, end: between }))).toEqual(['b', 'c']);
    await expect(texts(topic.read({ from: { offset: 5 } }))).rejects.toThrow(/past the end/);
    expect(() => topic.read({ from: new Date(date().getTime() + 60_000) })).toThrow(/in the future/);
    expect(() => topic.read({ from: 2 as never })).toThrow(/A bare number is not accepted/);
    const live = follow((signal) => topic.read({ from: 'now', signal }));
    await topic.info();
    await topic.publish('e');
    await cluster.until(() => live.items.length > 0);
    expect(live.items.map(({ offset }) => offset)).toEqual([4]);
    await live.stop();

    // A checkpoint names its topic, and the incarnation of that topic.
    const other = await client.topic('other');
    await Promise.all(['a', 'b'].map((text) => other.publish(text)));
    await expect(texts(other.read({ from }))).rejects.toMatchObject({ code: 'INCARNATION_CHANGED' });
    const waiting = follow(() => topic.read({ from: 'now' }));
    await cluster.advance(500);
    await topic.delete();
    expect(await waiting.ended).toMatchObject({ code: 'UNKNOWN_TOPIC' });
    await expect(topic.publish('f')).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC', outcome: 'not-applied' });
    await (await client.topic('t')).publish('a');
    await expect(texts(topic.read({ from }))).rejects.toMatchObject({ code: 'INCARNATION_CHANGED' });
  }));

it('ends a live loop whose last message a restore has removed, although its oldest read fits the backup', () =>
  run(
    async ({ client, cluster, connect }) => {
      const machine = new MemberMachine(cluster as Cluster, (cluster as Cluster).nodes[0] as MemberMachine['node']);
      const topic = await client.topic('t');
      await topic.publish('kept');
      const loop = follow(() => topic.read());
      expect(await runTool(cluster as Cluster, VAULT, [BACKUP, 'backup', 'node0:9003'])).toMatchObject({
        isDone: true,
      });
      await topic.publish('lost');
      await cluster.until(() => loop.items.length === 2);
      cluster.permitLoss();
      expect(await machine.restore(VAULT, BACKUP, [])).toMatchObject({ isDone: true });
      await cluster.recover();
      const restored = await (await connect()).topic('t');
      await Promise.all([restored.publish('other'), restored.publish('later')]);
      const third = cluster.until(() => loop.items.length > 2).catch(() => undefined);
      expect(await Promise.race([loop.ended, third])).toMatchObject({ code: 'INCARNATION_CHANGED' });
    },
    { nodes: 1, stepMs: 16 },
  ));

it('deletes by age from a slow topic, also if the limit comes later, and notifies a reader of the gap', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('slow');
    const before = new Date(client.cluster.config.platform.clock.epochMs() - 1000);
    await topic.publish('old');
    await cluster.advance(6000);
    await topic.publish('new');
    await topic.configure({ maxAge: '4s' });
    expect(await texts(topic.read({ end: 'now' }))).toEqual(['new']);
    for (const from of [before, { offset: 0 }]) {
      await expect(texts(topic.read({ from }))).rejects.toThrow(/deleted unread messages.*read from "start"/);
    }
    await cluster.advance(3500);
    expect(await topic.info()).toMatchObject({ firstOffset: 1 });
    await cluster.advance(1000);
    expect(await topic.info()).toMatchObject({ firstOffset: 2, nextOffset: 2, bytes: 0 });
    expect(await topic.publish('later')).toMatchObject({ offset: 2 });
    await cluster.snapshot();
  }));

it('deletes by size, and with keepUnread refuses to publish instead of passing a consumer', () =>
  run(
    async ({ client }) => {
      const topic = await client.topic('t', { maxBytes: '1m' });
      const publish = (count: number) => Promise.all(range(count).map(() => topic.publish(Buffer.alloc(4000))));
      await publish(1);
      await texts(topic.consume('audit'), 1);
      await publish(400);
      const { bytes, firstOffset } = await topic.info();
      expect(bytes).toBeLessThanOrEqual(1024 ** 2);
      expect(bytes).toBeGreaterThan(0.85 * 1024 ** 2);
      expect(await texts(topic.read({ end: 'now' }))).toHaveLength(401 - firstOffset);
      await expect(texts(topic.consume('audit'))).rejects.toThrow(/consumer=audit offset=0 .*reset the consumer/);
      expect(await topic.consumers()).toMatchObject([{ hasLostMessages: true, isActive: false, lagMessages: 401 }]);

      await topic.resetConsumer('audit', 'start');
      await topic.configure({ keepUnread: true });
      await expect(publish(100)).rejects.toThrow(/full of messages that a consumer has not yet processed/);
      expect(await topic.info()).toMatchObject({ firstOffset });
      await texts(topic.consume('audit'), 100);
      await publish(20);
    },
    { nodes: 1 },
  ));

it('serves reads at a standby, into the live tail, and nothing that writes', () =>
  run(
    async ({ client, cluster, connectStandby }) => {
      const standby = cluster.addNode({ standby: true });
      const topic = await client.topic('t');
      await Promise.all(range(500).map((n) => topic.publish(`${n}`.repeat(20))));
      await cluster.snapshot();
      standby.start();
      await cluster.settle();
      const reader = await connectStandby(standby);
      const copy = await reader.topic('t');
      const loop = follow((signal) => copy.read({ signal }));
      await topic.publish('live');
      await cluster.until(() => loop.items.length === 501);
      expect(await copy.last()).toEqual(await topic.last());
      await expect((copy as typeof topic).publish('x')).rejects.toMatchObject({ code: 'READ_ONLY' });
      await expect(texts((copy as typeof topic).consume('c'))).rejects.toMatchObject({ code: 'READ_ONLY' });
      expect(await loop.stop()).toBeUndefined();
    },
    { properties: { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' } },
  ));

it('at a full disk refuses to publish, but reads, consumes and deletes', () =>
  run(
    async ({ client, cluster }) => {
      const [kept, large] = await Promise.all([client.topic('kept'), client.topic('large')]);
      await Promise.all([kept.publish('a'), kept.publish('b'), large.publish('c')]);
      cluster.nodes.forEach((node) => void node.fillDisk(0.75 * RESERVE_LENGTH));
      await cluster.until(() => cluster.leader?.errors.join().includes('disk space is low') === true);
      await expect(kept.publish('d')).rejects.toMatchObject({ code: 'DISK_FULL', outcome: 'not-applied' });
      expect([await texts(kept.read({ end: 'now' })), await texts(kept.consume('c'), 2)]).toEqual([
        ['a', 'b'],
        ['a', 'b'],
      ]);
      await large.delete();
      cluster.nodes.forEach((node) => void node.freeDisk());
      await cluster.poll(() =>
        kept.publish('e').then(
          ({ offset }) => offset === 2,
          () => false,
        ),
      );
    },
    { properties: { 'aeron.cluster.storage.reserve.bytes': String(RESERVE_LENGTH) } },
  ));

it('acknowledges the publishes of a client that closes without waiting for them', () =>
  run(async ({ client, connect }) => {
    const job = await connect();
    const topic = await job.topic('t');
    const pending = Promise.all(range(2000).map((n) => topic.publish(`${n}`.repeat(20))));
    await job.close();
    expect(await pending).toHaveLength(2000);
    expect(await client.topics()).toMatchObject([{ nextOffset: 2000 }]);
    await expect(topic.publish('late')).rejects.toMatchObject({ code: 'CLOSED', outcome: 'not-applied' });
  }));

it('a publish waits for as long as its timeout specifies, also beside those with the default', () =>
  run(async ({ client, cluster }) => {
    const orders = await client.topic('orders');
    await orders.publish('first');
    cluster.nodes.forEach((node) => void node.kill());
    const outcomes: Promise<unknown>[] = [];
    // So many that some are in flight, and the others wait in the client.
    for (const n of range(24)) {
      const published = orders.publish(`${n}`, n % 2 === 0 ? { timeoutMs: 200_000 } : {});
      outcomes.push(published.then(() => 'stored').catch(({ code }) => code));
      await cluster.advance(1);
    }
    await cluster.advance(100_000);
    cluster.nodes.forEach((node) => void node.start());
    expect(await Promise.all(outcomes)).toEqual(range(24).map((n) => (n % 2 === 0 ? 'stored' : 'TIMEOUT')));
  }));

it.each([
  ['64k', 6],
  ['1m', 16],
])('fills a batch up to what a log with terms of %s takes', (termLength, batchCount) =>
  run(
    async ({ connect, reports }) => {
      const client = await connect({ ingressChannel: 'aeron:udp?term-length=1m' });
      const topic = await client.topic('long');
      await Promise.all(range(48).map(() => topic.publish(new Uint8Array(1016))));
      // The messages of a batch share the fingerprint in their checkpoints.
      const counts = new Map<string | undefined, number>();
      for await (const { checkpoint } of topic.read({ end: 'now' })) {
        const fingerprint = checkpoint.split('-')[1];
        counts.set(fingerprint, (counts.get(fingerprint) ?? 0) + 1);
      }
      expect(Math.max(...counts.values())).toBe(batchCount);
      expect(reports).toEqual([]);
    },
    { nodes: 1, properties: { 'aeron.cluster.log.channel': `aeron:udp?term-length=${termLength}` } },
  ),
);

it('refreshes the metrics of 1,000 topics only once a second', () =>
  run(async ({ cluster, client }) => {
    await Promise.all(range(1000).map((index) => client.topic(`t${index}`)));
    const topic = await client.topic('t0');
    await topic.publish('');
    await cluster.advance(2000);
    const counters = (await cluster.awaitLeader()).aeron?.countersReader;
    const id = range(1000).find((each) => counters?.getCounterLabel(each) === 'topic_messages_total{topic="t0"}');
    const values = new Set<number | undefined>();
    for (const endMs = cluster.nowMs + 3500; cluster.nowMs < endMs; await cluster.advance(50)) {
      await topic.publish('');
      values.add(counters?.getCounterValue(id as number));
    }
    expect(values.size).toBe(4);
  }));

it('lets the lag of a consumer grow while nothing happens, until the consumer is dropped', () =>
  run(async ({ cluster, client }) => {
    const topic = await client.topic('trips');
    await topic.publish('');
    for await (const _ of topic.consume('journal')) {
      break;
    }
    const counters = (await cluster.awaitLeader()).aeron?.countersReader;
    const lagNs = (): number => {
      let value = -1;
      counters?.forEachMetadata((id, _typeId, _key, label) => {
        value = label.startsWith('consumer_lag_seconds{') ? counters.getCounterValue(id) : value;
      });
      return value;
    };
    await cluster.until(() => lagNs() > 10e9, '12s');
    await topic.dropConsumer('journal');
    await cluster.until(() => lagNs() === -1);
  }));
