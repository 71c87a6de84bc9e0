// SPDX-License-Identifier: Apache-2.0
/** No reader gets a message before it is due, and each gets it soon after. Only an old client's holds up others. */
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { follow, range, run } from './fixture.ts';

it.each([false, true])('each kind of reader gets each message once, when it is due (old client: %s)', (isOld) => {
  const service = defineService({ version: 1, topics: true, state: { seen: table<number, number>() } })
    .command('see', v.number(), ({ state }, index) => state.seen.set(index, Date.now()))
    .query('seen', v.void(), ({ state }) => [...state.seen]);
  return simulateService({ service, nodes: 3, stepMs: 4 }, async ({ cluster, connect }) => {
    const client = await connect();
    const topic = await client.topic('timeouts', { schema: v.number() });
    const delays = [0, 1500, 0, 700, 3000, 14_000, 0, 15_000, 0];
    const publish = isOld ? await oldPublisherOf(client, topic.name, v.number()) : topic.publish.bind(topic);
    const dueMsOf = (index: number) => Math.max(...delays.slice(isOld ? 0 : index, index + 1));
    await Promise.all(delays.map((delay, index) => publish(index, delay > 0 ? { delay } : {})));
    const storedMs = (await topic.last())?.timeMs ?? 0;
    const startMs = cluster.nowMs;
    const times: [number, number][][] = range(4).map(() => []);
    const note = (loop: number) => (item: { value: number } | { value: number }[]) =>
      times[loop]?.push(...[item].flat().map(({ value }): [number, number] => [value, cluster.nowMs - startMs]));
    const loops = [
      follow((signal) => topic.read({ signal }), note(0)),
      follow((signal) => topic.readBatches({ signal, ...(isOld && { end: { offset: delays.length } }) }), note(1)),
      follow((signal) => topic.consume('one', { signal }), note(2)),
      follow((signal) => topic.consumeBatches('many', { signal }), note(3)),
    ];
    const sinking = topic.sink('sink', client.see);
    await cluster.advance(4000);
    cluster.leader?.kill();
    await cluster.advance(16_000);
    times.push((await client.seen()).map(([index, timeMs]) => [index, timeMs - storedMs]));
    for (const seen of times) {
      expect(seen.map(([index]) => index)).toEqual(range(delays.length).sort((a, b) => dueMsOf(a) - dueMsOf(b)));
      for (const [index, elapsedMs] of seen) {
        const dueMs = dueMsOf(index);
        // `startMs` is two round trips after the messages were stored.
        expect([index, elapsedMs > dueMs - 200, elapsedMs < dueMs + 1500]).toEqual([index, true, true]);
      }
    }
    await Promise.all(loops.map((loop) => loop.stop()));
    await Promise.all([client.close(), sinking]);
  });
});

it('a long delay of an old client can be ignored, skipped or abandoned, and each reader reports it', () =>
  run(
    async ({ client, cluster, reports }) => {
      const topic = await client.topic('mails');
      await topic.publish('now');
      await (await oldPublisherOf(client, 'mails'))('later', { at: new Date('2100-01-01') });
      expect((await topic.last())?.offset).toBe(0);
      expect(await Array.fromAsync(topic.read({ end: 'now', ignoreDelays: true }))).toHaveLength(2);
      expect(await Array.fromAsync(topic.read({ end: { offset: 1 } }))).toHaveLength(1);
      await topic.publish('behind');
      const bounded = Array.fromAsync(topic.read({ end: 'now' }));
      const consumer = follow((signal) => topic.consume('postman', { signal }));
      await cluster.advance(1000);
      expect(await topic.consumers()).toMatchObject([{ offset: 1 }]);
      expect(reports).toEqual(Array(2).fill(expect.stringContaining('topic=mails offset=1')));
      await client.admin.skip('mails', 'postman', 1);
      await cluster.advance(11_000);
      expect(consumer.items.map(({ offset }) => offset)).toEqual([0, 2]);
      const closedMs = cluster.nowMs;
      await client.close();
      expect([(await bounded).length, cluster.nowMs - closedMs < 1100]).toEqual([1, true]);
    },
    { nodes: 1 },
  ));

it('a reused id fails only its own publish', () =>
  run(
    async ({ client }) => {
      const topic = await client.topic('orders');
      const messages = [
        ['a', 'placed'],
        ['a', 'cancelled'],
        ['a', 'placed'],
        ['b', 'cancelled'],
      ] as const;
      const outcomes = messages.map(([id, value]) => topic.publish(value, { id }).catch((error) => error));
      expect(await Promise.all(outcomes)).toMatchObject([
        { offset: 0, isDuplicate: false },
        { code: 'KEY_REUSED', outcome: 'not-applied', data: { offset: 0 } },
        { offset: 0, isDuplicate: true },
        { offset: 1, isDuplicate: false },
      ]);
    },
    { nodes: 1 },
  ));
