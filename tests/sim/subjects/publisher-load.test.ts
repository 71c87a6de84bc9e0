// SPDX-License-Identifier: Apache-2.0
/** A subject publisher under load: long messages and many slow readers. */
import type { SubjectSubscription } from '@aeron/client';
import type { SubjectPublisherOptions } from '@aeron/client/low-level';
import { CHANNELS, STREAM_ID, SubjectWorld } from './subject-world.ts';

const MS = 1e6;
const MIB = 1024 * 1024;
const UDP = 'aeron:udp?endpoint=server:9000';

async function open(channel: string, options: SubjectPublisherOptions = {}) {
  const world = await SubjectWorld.start();
  const server = world.spawn('server');
  const publisher = await world.settle(server.aeron.addSubjectPublisher(channel, STREAM_ID, options));
  const join = async () => {
    const process = world.spawn(channel.includes('ipc') ? 'server' : 'edge');
    const subscriber = await world.settle(process.aeron.addSubjectSubscriber(channel, STREAM_ID));
    const subscribe = (pattern: string, latest = false) => world.settle(subscriber.subscribe(pattern, { latest }));
    return { ...process, subscribe };
  };
  return { world, publisher, join };
}

/** Reads in the background. An error appears as its code, and a removal as a minus. */
function collect(subscription: SubjectSubscription): string[] {
  const items: string[] = [];
  void (async () => {
    while (!subscription.isClosed) {
      await subscription.next().then(
        ({ value }) => value && items.push(value.isRemoved ? '-' : value.text().trimEnd()),
        ({ code }) => items.push(code),
      );
    }
  })();
  return items;
}

it.each([false, true])('sends the final value before its removal (keepLast: %s)', async (keepLast) => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { keepLast });
  const items = collect(await (await join()).subscribe('*', true));
  publisher.publish('a', 'skipped');
  publisher.publish('a', 'settled');
  publisher.remove('a');
  publisher.remove('a');
  publisher.publish('b', 'skipped');
  publisher.remove('b');
  publisher.publish('b', 'reopened');
  await world.advance(20);
  expect(items).toEqual(['settled', '-', 'reopened']);
  expect(publisher.stats.skippedMessages).toBe(2);
});

it.each([false, true])('delays no command behind a picture (latest: %s)', async (latest) => {
  const { world, publisher, join } = await open(UDP);
  world.world.network.setDefaultLink({ bandwidth: 8e6, delayNs: 20 * MS, queueLength: 1e6 });
  const { subscribe } = await join();
  const pictures = collect(await subscribe('camera', latest));
  const ages: number[] = [];
  void Array.fromAsync(await subscribe('command'), (each) => ages.push((world.world.nowNs - +each.text()) / MS));
  const picture = Array.from({ length: 80_000 }, (_, index) => index).join();
  for (let tick = 0; tick < 100; tick++) {
    publisher.publish(tick % 2 === 0 ? 'camera' : 'other', picture);
    publisher.publish('command', `${world.world.nowNs}`);
    await world.advance(50);
  }
  expect(Math.max(...ages.slice(30))).toBeLessThan(250);
  expect(pictures.length).toBeGreaterThan(6);
  expect(pictures.every((each) => each === picture)).toBe(true);
});

it('gives a gap, and no torn message, to a reader whose queue overflows between two parts', async () => {
  const { world, publisher, join } = await open('aeron:ipc', { maxQueuedBytes: '1m' });
  const { subscribe, freeze } = await join();
  const items = collect(await subscribe('a'));
  const thaw = freeze();
  for (const text of ['1', '2', '3', '4']) {
    publisher.publish('a', text.padEnd(400_000));
    await world.advance(5);
  }
  thaw();
  await world.advance(100);
  expect([items, world.reportedCodes]).toEqual([['STREAM_GAP', '4'], []]);
});

it('keeps one copy for slow readers, whatever their patterns', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc);
  const readers: string[][] = [];
  for (const pattern of ['>', '>', 'a.*', '*.b', 'a.b']) {
    readers.push(collect(await (await join()).subscribe(pattern)));
  }
  const texts = Array.from({ length: 2000 }, (_, index) => `${index}`);
  texts.map((text) => publisher.publish('a.b', text.padEnd(1000)));
  expect(publisher.stats.queuedBytes).toBeGreaterThan(1.9e6);
  expect(publisher.stats.queuedBytes).toBeLessThan(2.2e6);
  await world.advance(200);
  expect([readers, publisher.stats.queuedBytes]).toEqual([readers.map(() => texts), 0]);
});

it('limits the sum of all queues, at the cost of the longest', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { maxQueuedBytes: '1m' });
  const subjects = ['short', ...'abcdef'];
  const readers: string[][] = [];
  for (const subject of subjects) {
    readers.push(collect(await (await join()).subscribe(subject)));
  }
  for (let i = 0; i < 90; i++) {
    subjects.map((subject) => publisher.publish(subject, 'x'.padEnd(subject === 'short' ? 1000 : 10_000)));
    expect(publisher.stats.queuedBytes).toBeLessThanOrEqual(4 * MIB);
  }
  await world.advance(200);
  const hasGap = readers.map((items) => items.includes('STREAM_GAP'));
  expect([readers[0]?.length, hasGap[0], hasGap.includes(true)]).toEqual([90, false, true]);
});

it('counts the replaced values that an ordered reader has yet to get', async () => {
  const { world, publisher, join } = await open(CHANNELS.ipc, { keepLast: true, maxKeptBytes: '8m' });
  const { subscribe } = await join();
  const subjects = Array.from({ length: 400 }, (_, index) => `${index}`);
  // Each unread subscription takes 4 MiB, and retains the other 3 MiB of its own generation of values.
  for (let generation = 0; generation < 5; generation++) {
    subjects.map((subject) => publisher.publish(`${generation}.${subject}`, ''.padEnd(19_000)));
    await subscribe(`${generation}.*`);
    await world.advance(100);
    subjects.map((subject) => publisher.remove(`${generation}.${subject}`));
  }
  expect(publisher.stats.droppedMessages).toBeGreaterThan(0);
});

it('counts the tokens of kept subjects, and frees them again', async () => {
  const { publisher } = await open(CHANNELS.ipc, { keepLast: true, maxKeptBytes: '1m' });
  const fill = (suffix: string): number => {
    let count = 0;
    expect(() => {
      for (; ; count++) {
        publisher.publish(`${count}${suffix}`, '');
      }
    }).toThrow(expect.objectContaining({ code: 'INSUFFICIENT_CAPACITY' }));
    Array.from({ length: count }, (_, index) => publisher.remove(`${index}${suffix}`));
    return count;
  };
  const [flat, deep] = [fill(''), fill('.x'.repeat(20))];
  expect(deep).toBeLessThan(flat / 5);
  expect([fill(''), publisher.stats.keptSubjects]).toEqual([flat, 0]);
});
