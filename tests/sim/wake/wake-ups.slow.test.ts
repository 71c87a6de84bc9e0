// SPDX-License-Identifier: Apache-2.0
import { ArchiveClient } from '@aeron/archive';
import { Aeron, BufferClaim, type ExclusivePublication } from '@aeron/client';
import { AtomicBuffer } from '@aeron/core';
import { AT_ONCE_MS, WakeupWorld } from './wakeup-world.ts';

const IPC = 'aeron:ipc';
const UDP = 'aeron:udp?endpoint=b:20000';

async function stream(channel: string, seed = 1) {
  const world = new WakeupWorld(seed);
  const far = channel === IPC ? 'a' : 'b';
  for (const host of new Set(['a', far])) {
    await world.driver(host);
  }
  const [publisher, subscriber] = [world.client('a'), world.client(far)];
  const subscription = await world.afterPause(5, () => subscriber.addSubscription(channel, 1));
  const image = subscription.waitForImage();
  const publication = await world.afterPause(5, () => publisher.addExclusivePublication(channel, 1));
  await world.within(5, Promise.all([image, publication.waitForSubscriber()]));
  return { world, publisher, subscriber, publication, subscription };
}

const OFFERS: readonly ((publication: ExclusivePublication, length: number) => number)[] = [
  (publication, length) => publication.offer(new Uint8Array(length)),
  (publication, length) => publication.offer('x'.repeat(3 * length)),
  (publication, length) => publication.offerBatch([new Uint8Array(length)]),
  (publication, length) => publication.offerPacked(AtomicBuffer.allocate(length), 0, length, 1),
  (publication, length) => {
    const claim = new BufferClaim();
    const result = publication.tryClaim(length, claim);
    if (result > 0) {
      claim.commit();
    }
    return result;
  },
];

describe.each([IPC, UDP])('without the fall-back timer, %s', (channel) => {
  it.each([1, 2])('delivers each message immediately, after any pause and by any call: seed %i', async (seed) => {
    const { world, publication, subscription } = await stream(channel, seed);
    const below = (limit: number): number => (world.world.random.nextInt32() >>> 0) % limit;
    let onMessage = (): void => undefined;
    subscription.startPolling(
      (_buffer, _offset, _length, header) => header.position === publication.position && onMessage(),
    );
    for (let i = 0; i < 300; i++) {
      await world.pass(below(4) === 0 ? 3 : below(10) / 100);
      const received = new Promise<void>((resolve) => {
        onMessage = resolve;
      });
      const offer = (): number => OFFERS[below(OFFERS.length)]?.(publication, 1 + below(1300)) ?? 0;
      expect(offer() > 0 || offer() > 0).toBe(true); // the end of a term rejects one offer
      await world.within(AT_ONCE_MS, received);
    }
    expect(world.errors).toEqual([]);
  });

  it('sleeps while back-pressured, and continues when the subscriber reads', async () => {
    const { world, publisher, publication, subscription } = await stream(channel);
    // With this many streams the driver skips idle ones.
    await world.within(50, Promise.all(Array.from({ length: 70 }, (_, i) => publisher.addPublication(IPC, 100 + i))));
    const offers = Array.from({ length: 500 }, () => publication.offerAsync(new Uint8Array(1000)));
    const closed = Promise.all(offers).then(() => publication.close());
    await world.pass(10);
    expect(await world.pass(50)).toBeLessThan(10);
    const messages = subscription.messages();
    for (const _ of offers) {
      await world.within(AT_ONCE_MS, messages.next());
    }
    await world.within(AT_ONCE_MS, closed);
  });

  it('responds to requests immediately', async () => {
    const { world, publisher, subscriber } = await stream(channel);
    const response = channel === UDP && { responseChannel: 'aeron:udp?control=b:20001' };
    const channels = { requestChannel: channel, requestStreamId: 2, responseStreamId: 3, ...response };
    await world.within(
      5,
      subscriber.addResponder(channels, (request) => request.data),
    );
    const requester = await world.within(5, publisher.addRequester(channels));
    await world.within(3000, requester.request('connects'));
    expect((await world.afterPause(AT_ONCE_MS, () => requester.request('again'))).text()).toBe('again');
  });
});

describe('wake-ups and polls', () => {
  it('are one ring for a burst, and no poll of an idle subscription', async () => {
    const { world, subscriber, publication, subscription } = await stream(IPC);
    const idle = await world.within(
      50,
      Promise.all(Array.from({ length: 100 }, (_, i) => subscriber.addSubscription(IPC, 100 + i))),
    );
    const handler = jest.fn();
    for (const each of [subscription, ...idle]) {
      each.startPolling(handler);
    }
    await world.pass(10);
    const polls = idle.map((each) => jest.spyOn(each, 'poll'));
    const before = world.wakeCount;
    for (let i = 0; i < 50; i++) {
      publication.offer('x');
    }
    expect(await world.pass(1000)).toBeLessThan(50);
    expect([handler.mock.calls.length, world.wakeCount - before]).toEqual([50, 1]);
    expect(polls.flatMap(({ mock }) => mock.calls)).toEqual([]);
  });

  it('are one poll per millisecond while a publisher sends no wake-ups', async () => {
    const { world, subscription } = await stream(IPC);
    const messages = subscription.messages();
    const next = messages.next();
    const foreign = Aeron.connectNow({ platform: { ...world.process('a').platform, wakePipes: undefined } });
    const publication = await world.afterPause(1000, () => foreign.addPublication(IPC, 1));
    await world.pass(50);
    publication.offer('unannounced');
    await world.within(1.1, next);
    await world.afterPause(2.2, () => foreign.addSubscription(IPC, 2));
  });

  it('cost a producer nothing once the iteration has ended, and the consumer polls by itself', async () => {
    const { world, publication, subscription } = await stream(IPC);
    const messages = subscription.messages();
    void messages.next();
    await world.pass(10);
    await messages.return();
    const offerAndPoll = async (): Promise<number> => {
      publication.offer('x');
      await world.pass(2);
      return subscription.poll(() => undefined, 10);
    };
    await offerAndPoll(); // the wait queue was armed for the iteration
    await offerAndPoll();
    const before = world.wakeCount;
    for (let i = 0; i < 20; i++) {
      expect(await offerAndPoll()).toBe(1);
    }
    expect(world.wakeCount - before).toBe(0);
  });

  it('of a publisher that sends no wake-ups do not follow the iterations of a busy loop', async () => {
    const { world, subscriber, publication, subscription } = await stream(IPC);
    const foreign = Aeron.connectNow({ platform: { ...world.process('a').platform, wakePipes: undefined } });
    const quiet = await world.within(5, subscriber.addSubscription(IPC, 2));
    await world.afterPause(1000, () => foreign.addPublication(IPC, 2));
    quiet.startPolling(() => undefined);
    let messageCount = 0;
    subscription.startPolling(() => {
      messageCount++;
    });
    await world.pass(50);
    const poll = jest.spyOn(quiet, 'poll');
    for (let i = 0; i < 200; i++) {
      publication.offer('x');
      await world.pass(0.05);
    }
    expect(messageCount).toBe(200);
    expect(poll.mock.calls.length).toBeGreaterThanOrEqual(9);
    expect(poll.mock.calls.length).toBeLessThanOrEqual(25); // at most twice in each of the 10 ms
  });

  it('compensate for a lost ring within the fall-back interval', async () => {
    const { world } = await stream(IPC);
    const [producer, consumer] = [world.process('a'), world.process('a')];
    consumer.platform.wakePipes.fallbackIntervalMs = 1000;
    const subscription = await world.within(5, Aeron.connectNow(consumer).addSubscription(IPC, 2));
    const publication = await world.within(5, Aeron.connectNow(producer).addPublication(IPC, 2));
    const next = subscription.messages().next();
    await world.pass(10);
    producer.platform.wakePipes.dropsWakeUps = true;
    publication.offer('late');
    await expect(world.within(50, next)).rejects.toThrow('a wake-up was lost');
    await world.within(1000, next);
  });
});

describe('awaited calls between sleeping processes', () => {
  it('of the client need no timer', async () => {
    const { world, publisher, publication, subscription } = await stream(IPC);
    await world.afterPause(AT_ONCE_MS, () => publisher.nextSessionId(1));
    const lonely = await world.afterPause(AT_ONCE_MS, () => publisher.addPublication(IPC, 2));
    const offered = lonely.offerAsync('first');
    const late = await world.afterPause(AT_ONCE_MS, () => world.client('a').addSubscription(IPC, 2));
    const batches = late.batches();
    await world.within(AT_ONCE_MS, Promise.all([offered, batches.next()]));
    const ends = [batches.next(), subscription.messages({ endOnDisconnect: true }).next()];
    await world.pass(5);
    late.close();
    publication.close();
    expect(await world.within(AT_ONCE_MS, Promise.all(ends))).toMatchObject([{ done: true }, { done: true }]);
  });

  it('of the archive need no timer', async () => {
    const world = new WakeupWorld(1);
    await world.driver('a');
    await world.archive('a');
    const client = await world.afterPause(20, () => ArchiveClient.connect(world.process('a')));
    const { publication, recording } = await world.afterPause(20, () => client.addRecordedPublication(IPC, 1));
    const { recordingId } = recording;
    const record = async (): Promise<number> =>
      client.awaitRecorded(recordingId, await publication.offerAsync(new Uint8Array(4000)));
    await world.afterPause(AT_ONCE_MS, record);
    const reader = await world.within(20, ArchiveClient.connect(world.process('a')));
    const replay = reader.replay(recordingId, { end: 'never' });
    await world.afterPause(20, () => replay.next());
    for (let i = 0; i < 40; i++) {
      const next = replay.next();
      await world.afterPause(AT_ONCE_MS, () => Promise.all([record(), next]));
    }
    await world.within(10, Promise.all(Array.from({ length: 40 }, record)));
    for (let i = 0; i < 40; i++) {
      await world.afterPause(AT_ONCE_MS, () => replay.next());
    }
    await world.afterPause(AT_ONCE_MS, () => client.getRecordingPosition(recordingId));
    await world.afterPause(AT_ONCE_MS, () => Promise.all([0, 1, 2].map(() => client.listRecording(recordingId))));
    expect(world.errors).toEqual([]);
  });
});
