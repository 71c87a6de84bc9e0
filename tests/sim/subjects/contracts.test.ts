// SPDX-License-Identifier: Apache-2.0
/** The rules of subjects that the model does not reach: limits, traffic, slow links, and several publishers. */
import type { SubjectSubscription } from '@aeron/client';
import type { SubjectPublisherOptions } from '@aeron/client/low-level';
import { customFamilies, readSamples } from '@aeron/codecs/internal-metrics';
import { CHANNELS, STREAM_ID, SubjectWorld } from './subject-world.ts';

const MS = 1e6;
const UDP = 'aeron:udp?endpoint=server:9000';

async function open(channel = CHANNELS.ipc, options: SubjectPublisherOptions = {}, edgeRole?: 'member' | 'client') {
  const world = await SubjectWorld.start(1, edgeRole);
  const server = world.spawn('server');
  const publisher = await world.settle(server.aeron.addSubjectPublisher(channel, STREAM_ID, options));
  const join = async (channels: string | string[] = channel) => {
    const process = world.spawn(channel.includes('ipc') ? 'server' : 'edge');
    const subscriber = await world.settle(process.aeron.addSubjectSubscriber(channels, STREAM_ID));
    const subscribe = (pattern: string, latest = false) => world.settle(subscriber.subscribe(pattern, { latest }));
    return { ...process, subscriber, subscribe };
  };
  return { world, server, publisher, join };
}

/** Reads in the background. An error appears as its code, and a removal as the subject with a minus. */
function collect(subscription: SubjectSubscription): string[] {
  const items: string[] = [];
  void (async () => {
    while (!subscription.isClosed) {
      try {
        for await (const message of subscription) {
          items.push(message.isRemoved ? `-${message.subject}` : message.text().trimEnd());
        }
      } catch (error) {
        items.push((error as { code: string }).code);
      }
    }
  })();
  return items;
}

const codeOf = (code: string) => expect.objectContaining({ code });

it.each(['', 'a.', '.a', 'a..b', 'a b', 'a\n', 'a*', 'a.>b', '>.a', '\ud800', 'é'.repeat(128), 7, undefined])(
  'rejects %j as a subject and as a pattern',
  async (name) => {
    const { world, publisher, join } = await open();
    const { subscriber } = await join();
    expect(() => publisher.publish(name as string, '')).toThrow(codeOf('INVALID_ARGUMENT'));
    await expect(world.settle(subscriber.subscribe(name as string))).rejects.toEqual(codeOf('INVALID_ARGUMENT'));
  },
);

it('carries the longest subject and message, and every kind of bytes', async () => {
  const { world, publisher, join } = await open();
  const subject = `${'é'.repeat(127)}x`;
  const items = collect(await (await join()).subscribe(subject));
  const longest = 'x'.repeat(publisher.maxMessageLength);
  const messages = ['', 'grüß', longest, new DataView(new TextEncoder().encode('a view').buffer, 2)];
  messages.map((message) => publisher.publish(subject, message));
  expect(() => publisher.publish(subject, `${longest}x`)).toThrow(codeOf('INVALID_ARGUMENT'));
  expect(() => publisher.publish(subject, {} as never)).toThrow(codeOf('INVALID_ARGUMENT'));
  expect(() => publisher.publish('a.*', '')).toThrow(codeOf('INVALID_ARGUMENT'));
  await world.advance(50);
  expect(items).toEqual(['', 'grüß', longest, 'view']);
});

it.each([
  'aeron:udp?endpoint=server:0',
  'aeron:udp?endpoint=224.0.1.1:9000',
  'aeron:udp?control=server:9000',
  `${UDP}|reliable=false`,
  'aeron:ipc?latest=true',
  `aeron-spy:${UDP}`,
])('rejects the channel %s', async (channel) => {
  const { world, server } = await open();
  await expect(world.settle(server.aeron.addSubjectPublisher(channel, 1))).rejects.toEqual(codeOf('CONFIGURATION'));
  await expect(world.settle(server.aeron.addSubjectSubscriber(channel, 1))).rejects.toEqual(codeOf('CONFIGURATION'));
});

it('sends only matching messages, and needs no driver command for a subject', async () => {
  const { world, server, publisher, join } = await open(UDP);
  const edge = await join();
  const subscription = await edge.subscribe('match.1.*');
  const items = collect(subscription);
  let sentBytes = 0;
  world.world.network.filters.push(({ content }) => {
    sentBytes += content.length;
    return false;
  });
  const ids = [server, edge].map(({ aeron }) => aeron.nextCorrelationId());
  for (let match = 0; match < 1000; match++) {
    publisher.publish(`match.${match}.state`, `${match}`.padEnd(1000));
  }
  await world.advance(20);
  subscription.close();
  await edge.subscribe('other');
  publisher.publish('match.1.state', 'x'.repeat(20_000));
  await world.advance(20);
  expect(items).toEqual(['1']);
  expect(sentBytes).toBeLessThan(10_000);
  expect([server, edge].map(({ aeron }) => aeron.nextCorrelationId() - 1)).toEqual(ids);
});

it('gives a gap only to the subscription that is not read', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { maxQueuedBytes: '1m' });
  const { subscribe } = await join();
  const [unread, items] = [await subscribe('>'), collect(await subscribe('a'))];
  const texts = Array.from({ length: 700 }, (_, index) => `${index}`);
  for (const text of texts) {
    publisher.publish('a', text.padEnd(10_000));
    await world.tick();
    expect(publisher.stats.queuedBytes).toBeLessThanOrEqual(1024 * 1024);
  }
  const late = collect(unread);
  await world.advance(500);
  expect(items).toEqual(texts);
  expect(late.filter((item) => item === 'STREAM_GAP')).toHaveLength(1);
  expect(late.length - 1 + publisher.stats.droppedMessages).toBe(texts.length);
  expect(late.at(-1)).toBe('699');
});

it('lets a publisher wait for its slowest ordered reader, and not for a latest one', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { maxQueuedBytes: '1m' });
  const { subscribe } = await join();
  const [slow] = [await subscribe('a'), await subscribe('a', true)];
  const texts = Array.from({ length: 1500 }, (_, index) => `${index}`);
  const publishing = (async () => {
    for (const text of texts) {
      publisher.publish('a', text.padEnd(10_000));
      await publisher.waitForReaders();
    }
  })();
  await world.advance(1000);
  await expect(world.settle(publisher.waitForReaders({ timeoutMs: 5 }))).rejects.toEqual(codeOf('TIMEOUT'));
  const items = collect(slow as SubjectSubscription);
  await world.settle(publishing);
  await world.advance(100);
  expect(items).toEqual(texts);
});

it('rejects a value past maxKeptBytes, until a subject is removed', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { keepLast: true, maxKeptBytes: 4096 });
  const value = (text: string) => text.padEnd(1000);
  publisher.publish('a', value('a1'));
  publisher.publish('b', value('b'));
  publisher.publish('a', value('a2'));
  expect(() => publisher.publish('c', value('lost'))).toThrow(codeOf('INSUFFICIENT_CAPACITY'));
  publisher.remove('b');
  publisher.publish('c', value('c'));
  const items = collect(await (await join()).subscribe('*'));
  await world.advance(20);
  expect(items).toEqual(['a2', 'c']);
});

it.each([false, true])('bounds what waits for a frozen latest reader (keepLast: %s)', async (keepLast) => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { keepLast, maxKeptBytes: '64k' });
  const { subscribe, freeze } = await join();
  publisher.publish('old', 'old');
  const items = collect(await subscribe('*', true));
  await world.advance(10);
  const thaw = freeze();
  for (let i = 0; i < 1000; i++) {
    publisher.publish(`${i}`, `${i}`.padEnd(1000));
    await world.tick();
    publisher.remove(i === 500 ? 'old' : `${i}`);
  }
  thaw();
  await world.advance(100);
  expect(items.length).toBeLessThan(300);
  expect(items).toContain('STREAM_GAP');
  expect(items).toContain(keepLast ? '500' : '-999');
});

it.each([
  [20, 15, 200_000, 500],
  [1, 40, 10_000, 1000],
])('keeps values fresh on %d Mbit/s with a delay of %d ms', async (mbits, delayMs, length, maxAgeMs) => {
  const { world, publisher, join } = await open(UDP);
  const bandwidth = (mbits * 1e6) / 8;
  world.world.network.setDefaultLink({ bandwidth: 8 * bandwidth, delayNs: delayMs * MS, queueLength: bandwidth / 5 });
  const subscription = await (await join()).subscribe('camera', true);
  const ages: number[] = [];
  void Array.fromAsync(subscription, ({ data }) => ages.push((world.world.nowNs - data.readDoubleLE()) / MS));
  const picture = Buffer.alloc(length);
  for (let frame = 0; frame < 300; frame++) {
    picture.writeDoubleLE(world.world.nowNs);
    publisher.publish('camera', picture);
    await world.advance(33);
  }
  expect(Math.max(...ages.slice(10))).toBeLessThan(maxAgeMs);
  expect(ages.length * length).toBeGreaterThan(0.7 * bandwidth * 10);
  expect(publisher.stats.skippedMessages).toBeGreaterThan(150);
});

it.each([
  ['member', '', ['secret']],
  ['client', '|security=clients', ['secret']],
  ['client', '', 'TIMEOUT'],
] as const)('with keys, a %s on the channel "%s" gets %j', async (role, parameters, expected) => {
  const { world, publisher, join } = await open(UDP + parameters, { keepLast: true }, role);
  let isReadable = false;
  world.world.network.filters.push(({ content }) => {
    isReadable ||= Buffer.from(content).includes('secret');
    return false;
  });
  publisher.publish('secret', 'secret');
  const { subscriber } = await join();
  const result = await world.settle(
    subscriber.subscribe('secret', { timeoutMs: 2000 }).then(collect, ({ code }) => code),
  );
  await world.advance(20);
  expect([result, isReadable]).toEqual([expected, false]);
});

it('lets a second publisher of a stream wait for the first', async () => {
  const { world, publisher } = await open();
  const add = (timeoutMs: number) =>
    world.spawn('server').aeron.addSubjectPublisher(CHANNELS.ipc, STREAM_ID, { timeoutMs });
  await expect(world.settle(add(200))).rejects.toEqual(codeOf('TIMEOUT'));
  const adding = add(1000);
  await world.settle(publisher.close());
  expect((await world.settle(adding)).isClosed).toBe(false);
  expect(() => publisher.publish('a', '')).toThrow(codeOf('CLOSED'));
});

it.each(['ipc', 'udp'] as const)(
  'delivers everything when the client closes, also past the credit (%s)',
  async (media) => {
    const { world, server, publisher, join } = await open(CHANNELS[media]);
    const subscription = await (await join()).subscribe('a');
    const texts = Array.from({ length: 600 }, (_, index) => `${index}`);
    texts.map((text) => publisher.publish('a', text.padEnd(10_000)));
    await world.settle(server.aeron.close());
    const items = collect(subscription);
    await world.advance(5000, 20);
    expect([items, world.reportedCodes]).toEqual([texts, []]);
  },
);

it('tells both sides if the last messages are lost', async () => {
  const { world, publisher, join } = await open(CHANNELS.udp);
  const items = collect(await (await join()).subscribe('a'));
  world.partition();
  publisher.publish('a', 'lost');
  await world.settle(publisher.close());
  await world.advance(15_000, 50);
  expect([items, world.reportedCodes]).toEqual([['STREAM_GAP'], ['NOT_DELIVERED', 'PUBLISHER_UNREACHABLE']]);
});

it('ends a wait or a loop by timeout, signal and close', async () => {
  const { world, publisher, join } = await open();
  const { subscriber, subscribe, aeron } = await join();
  const controller = new AbortController();
  const aborted = (await world.settle(subscriber.subscribe('a', { signal: controller.signal }))).next();
  const closed = (await subscribe('a')).next();
  controller.abort('reason');
  await expect(aborted).rejects.toBe('reason');
  await world.settle(publisher.close());
  await expect(world.settle(subscriber.subscribe('a', { timeoutMs: 50 }))).rejects.toEqual(codeOf('TIMEOUT'));
  const waiting = subscriber.subscribe('a');
  await world.advance(5);
  void aeron.close();
  await expect(world.settle(waiting)).rejects.toEqual(codeOf('CLOSED'));
  expect(await closed).toEqual({ done: true, value: undefined });
});

it('rejects a stream that does not follow the protocol, and serves the others', async () => {
  const { world, publisher, join } = await open();
  const items = collect(await (await join()).subscribe('a'));
  const stranger = await world.settle(world.spawn('server').aeron.addExclusivePublication(CHANNELS.ipc, ~STREAM_ID));
  await world.settle(stranger.offerAsync('this is no frame'));
  await world.advance(20);
  publisher.publish('a', 'served');
  await world.advance(20);
  expect([items, world.reportedCodes]).toEqual([['served'], ['INVALID_MESSAGE']]);
});

it('has metrics, and forgets a subscriber that has left', async () => {
  const { world, server, publisher, join } = await open(CHANNELS.udp, { keepLast: true });
  const { subscriber, subscribe } = await join();
  await subscribe('a', true);
  await subscribe('b');
  ['1', '2', '3'].map((text) => publisher.publish('a', text));
  const read = async () => {
    await world.advance(1000, 10);
    const samples = readSamples(server.aeron, customFamilies()).filter(
      ({ family }) => family.nameParts[0] === 'subject' && family.nameParts[1] !== 'subscriber',
    );
    expect(samples[0]?.labels).toMatchObject({ stream_id: `${STREAM_ID}`, channel: CHANNELS.udp });
    return Object.fromEntries(samples.map(({ family, value }) => [family.nameParts[1], value]));
  };
  expect(await read()).toEqual({ subscribers: 1, subscriptions: 2, queued: 0, kept: 1, skipped: 2, dropped: 0 });
  subscriber.close();
  expect(await read()).toMatchObject({ subscribers: 0, subscriptions: 0 });
});

it('names the second port of an unreachable publisher', async () => {
  const world = await SubjectWorld.start();
  await world.settle(world.spawn('edge').aeron.addSubjectSubscriber(CHANNELS.udp, STREAM_ID));
  await world.advance(4000, 20);
  expect(world.reported).toMatchObject([{ code: 'PUBLISHER_UNREACHABLE', fields: { control: 'server:9001' } }]);
});
