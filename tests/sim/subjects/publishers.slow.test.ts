// SPDX-License-Identifier: Apache-2.0
/** What a subscriber tells of its publishers, and how soon. model.slow.test.ts covers the messages. */
import type { SubjectSubscriber } from '@aeron/client';
import type { SubjectSubscriberOptions, SubscribeOptions } from '@aeron/client/low-level';
import { STREAM_ID, SubjectWorld } from './subject-world.ts';

const MS = 1e6;
const A = 'aeron:udp?endpoint=server:9000|term-length=64k';
const B = 'aeron:udp?endpoint=server:9002|term-length=64k';
const UNKNOWN = 'aeron:udp?endpoint=nowhere:9000';
const codeOf = (code: string) => expect.objectContaining({ code });

async function open(edgeRole?: 'member') {
  const world = await SubjectWorld.start(1, edgeRole);
  const edge = world.spawn('edge');
  const nameOf = (channel: string): string => (channel.includes('9000') ? 'A' : 'B');
  return {
    world,
    edge,
    nowMs: () => world.world.nowNs / MS,
    async serve(channel: string, keepLast = true) {
      const process = world.spawn('server');
      const publisher = await world.settle(process.aeron.addSubjectPublisher(channel, STREAM_ID, { keepLast }));
      return { ...process, publisher };
    },
    async join(channels: string[], options: SubjectSubscriberOptions = {}) {
      const subscriber = await world.settle(edge.aeron.addSubjectSubscriber(channels, STREAM_ID, options));
      const events: string[] = [];
      subscriber.on('connected', (channel) => events.push(`+${nameOf(channel)}`));
      subscriber.on('disconnected', (channel) => events.push(`-${nameOf(channel)}`));
      return { subscriber, events };
    },
    /** Reads in the background. A kept value has a star. */
    async read(subscriber: SubjectSubscriber, options: SubscribeOptions = {}): Promise<string[]> {
      const items: string[] = [];
      const onGap = (channel: string) => items.push(`gap ${nameOf(channel)}`);
      const callbacks = { onGap, onCaughtUp: () => items.push('caughtUp') };
      const subscription = await world.settle(subscriber.subscribe('>', { ...callbacks, ...options }));
      void Array.fromAsync(subscription, ({ channel, data, isKept }) =>
        items.push(`${nameOf(channel)} ${data}${isKept ? '*' : ''}`),
      ).catch((error) => items.push(error.code ?? error.message));
      return items;
    },
  };
}

it.each([B, UNKNOWN])('lets %s hold up the other publisher for about a second at most', async (absent) => {
  const { world, serve, join, read, nowMs } = await open();
  (await serve(A)).publisher.publish('a', 'kept');
  const startMs = nowMs();
  const { subscriber, events } = await join([absent, A]);
  const items = await read(subscriber);
  expect(nowMs() - startMs).toBeLessThan(absent === B ? 1200 : 200);
  await world.advance(12_000, 50);
  expect([items, events, subscriber.isConnected]).toEqual([['A kept*', 'caughtUp'], ['+A'], false]);
  expect(world.reportedCodes).toEqual(['PUBLISHER_UNREACHABLE']);
});

it.each([
  [false, ['caughtUp', 'B first']],
  [true, ['caughtUp', 'gap B', 'caughtUp', 'B first']],
])('reports a late publisher as a gap only if a message is missing (%s)', async (isMissing, expected) => {
  const { world, serve, join, read } = await open();
  await serve(A);
  const { subscriber } = await join([A, B]);
  const items = await read(subscriber);
  world.world.network.filters.push(({ targetPort }) => isMissing && targetPort === 9002);
  const { publisher } = await serve(B, false);
  if (isMissing) {
    publisher.publish('b', 'missed');
    world.world.network.filters.pop();
    await world.advance(500, 10);
  }
  publisher.publish('b', 'first');
  await world.advance(50);
  expect(items).toEqual(expected);
});

it('tells of a silent publisher within 3 s, and loses nothing if it continues', async () => {
  const { world, serve, join, read } = await open();
  const { publisher } = await serve(A);
  const { subscriber, events } = await join([A]);
  const items = await read(subscriber);
  world.partition();
  publisher.publish('a', 'delayed');
  await world.advance(2900, 20);
  expect([events, subscriber.isConnected]).toEqual([['+A', '-A'], false]);
  world.world.network.heal();
  await world.advance(1500, 10);
  expect([events, items]).toEqual([
    ['+A', '-A', '+A'],
    ['caughtUp', 'A delayed'],
  ]);
});

it('does not blame a publisher for its own pause', async () => {
  const { world, edge, serve, join, read } = await open();
  await serve(A);
  const { subscriber, events } = await join([A]);
  await read(subscriber);
  // No heartbeat waits to be read, as when the whole machine has paused.
  world.partition();
  await world.advance(200, 10);
  const thaw = edge.freeze();
  await world.advance(4000, 50);
  thaw();
  await world.advance(50, 10);
  world.world.network.heal();
  await world.advance(500, 10);
  expect([events, world.reportedCodes]).toEqual([['+A'], []]);
});

it('raises no false alarm at a round trip of 600 ms, with keys and loss', async () => {
  const { world, serve, join, read } = await open('member');
  await serve(A);
  await serve(B);
  world.world.network.setDefaultLink({ delayNs: 300 * MS, lossRate: 0.01 });
  const { subscriber, events } = await join([A, B]);
  const items = await read(subscriber);
  await world.advance(30_000, 25);
  expect([events.sort(), items, world.reportedCodes]).toEqual([['+A', '+B'], ['caughtUp'], []]);
});

it('gives up an attempt that gets no response, and makes a new one', async () => {
  const { world, edge, join, nowMs } = await open();
  const { aeron } = world.spawn('server');
  const mute = await world.settle(aeron.addSubscription('aeron:udp?endpoint=server:9000', ~STREAM_ID));
  const sessionIds = new Set<number>();
  aeron.on('availableImage', ({ sessionId }) => sessionIds.add(sessionId));
  await join([A]);
  const startMs = nowMs();
  await world.advance(5000, 50);
  expect(world.reportedCodes).toEqual([]); // The publisher may only be busy with many other subscribers.
  await world.until(() => sessionIds.size === 2, 15_000, 50);
  expect(nowMs() - startMs).toBeGreaterThan(9000);
  expect([world.reportedCodes, mute.isClosed, edge.aeron.isClosed]).toEqual([['PUBLISHER_UNREACHABLE'], false, false]);
});

it('changes the list, and keeps the connections and unread messages', async () => {
  const { world, serve, join, read } = await open();
  const [a, b] = [(await serve(A)).publisher, (await serve(B)).publisher];
  b.publish('b', 'kept');
  const { subscriber, events } = await join([A]);
  const [items, unread] = [await read(subscriber), await world.settle(subscriber.subscribe('a', { onGap() {} }))];
  expect(() => subscriber.setPublishers([B, B])).toThrow(codeOf('CONFIGURATION'));
  subscriber.setPublishers([B, A]);
  a.publish('a', 'one');
  await world.advance(500, 2);
  subscriber.setPublishers([]);
  a.publish('a', 'two');
  await world.advance(1000, 10);
  expect(a.stats.subscribers).toBe(0);
  subscriber.setPublishers(B);
  await world.advance(500, 2);
  subscriber.setPublishers(`${B}|alias=new`);
  await world.advance(500, 2);
  expect(events).toEqual(['+A', '+B', '-B', '-A', '+B', '-B', '+B']);
  expect(items).toEqual(['caughtUp', 'A one', 'B kept*', 'B kept*', 'gap B', 'B kept*', 'caughtUp']);
  subscriber.setPublishers(A);
  await world.advance(500, 2);
  const reads = await world.settle(Promise.all([unread.next(), unread.next()]));
  expect(reads.map(({ value }) => value?.text())).toEqual(['one', 'two']);
  subscriber.close();
  expect(() => subscriber.setPublishers(A)).toThrow(codeOf('CLOSED'));
});

it('fails over within 3 s, and stays with the standby', async () => {
  const { world, serve, join, read } = await open();
  const [a, b] = [await serve(A), await serve(B)];
  [a, b].forEach(({ publisher }) => void publisher.publish('price', '1'));
  const { subscriber } = await join([A, B], { failover: true });
  const items = await read(subscriber);
  expect(b.publisher.stats).toMatchObject({ subscribers: 1, subscriptions: 0 });
  const thaw = a.freeze();
  await world.advance(2900, 20);
  expect([items, subscriber.isConnected]).toEqual([['A 1*', 'caughtUp', 'gap B', 'B 1*', 'caughtUp'], true]);
  thaw();
  [a, b].forEach(({ publisher }) => void publisher.publish('price', '2'));
  await world.advance(1000, 10);
  expect([items.slice(5), a.publisher.stats.subscriptions]).toEqual([['B 2'], 0]);
});

it('awaits a callback, and ends the loop with its error', async () => {
  const { world, serve, join, read } = await open();
  const { publisher } = await serve(A);
  const callback = Promise.withResolvers<void>();
  const items = await read((await join([A])).subscriber, { onCaughtUp: () => callback.promise });
  publisher.publish('a', 'unread');
  await world.advance(50);
  callback.reject(new Error('failed'));
  await world.advance(50);
  expect([items, publisher.stats.subscriptions]).toEqual([['failed'], 0]);
});

it('keeps a board right while the primary and the standby are killed and redeployed in turn', async () => {
  const { world, serve, join, nowMs } = await open('member');
  world.world.network.setDefaultLink({ delayNs: 20 * MS, lossRate: 0.005 });
  const prices = new Map(Array.from({ length: 2000 }, (_, index) => [`price.${index}`, '0']));
  const running = new Map<string, Awaited<ReturnType<typeof serve>>>();
  const start = async (channel: string): Promise<void> => {
    const server = await serve(channel);
    prices.forEach((price, subject) => void server.publisher.publish(subject, price));
    running.set(channel, server);
  };
  await start(A);
  await start(B);
  const { subscriber } = await join([A, B], { failover: true });
  const board = new Map<string, string>();
  const seen = { gapCount: 0, isReady: false, silenceMs: 0, lastMs: nowMs() };
  const onGap = (): void => {
    board.clear();
    Object.assign(seen, { gapCount: seen.gapCount + 1, isReady: false });
  };
  const onCaughtUp = () => (seen.isReady = board.size === prices.size);
  const subscription = await world.settle(subscriber.subscribe('price.*', { latest: true, onGap, onCaughtUp }));
  void Array.fromAsync(subscription, (message) => {
    board.set(message.subject, message.text());
    Object.assign(seen, { silenceMs: Math.max(seen.silenceMs, nowMs() - seen.lastMs), lastMs: nowMs() });
  });
  let tick = 0;
  const trade = async (durationMs: number): Promise<void> => {
    for (const endMs = nowMs() + durationMs; nowMs() < endMs; await world.advance(20, 10)) {
      const subject = `price.${(++tick * 7) % prices.size}`;
      prices.set(subject, `${tick}`);
      running.forEach(({ publisher }) => void publisher.publish(subject, `${tick}`));
    }
  };
  for (const isKilled of [true, false]) {
    for (const channel of [A, B]) {
      await trade(2000);
      const server = running.get(channel);
      running.delete(channel);
      if (isKilled) {
        server?.kill();
      } else {
        void server?.aeron.close();
      }
      await trade(isKilled ? 11_000 : 1000);
      await start(channel);
    }
  }
  await trade(1000);
  await world.advance(1000, 10);
  expect(board).toEqual(prices);
  expect(seen).toMatchObject({ gapCount: 4, isReady: true });
  expect(seen.silenceMs).toBeLessThan(3000);
});
