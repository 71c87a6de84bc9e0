// SPDX-License-Identifier: Apache-2.0
/** A real client resumes after its timeout. The driver's unit tests pause a client before each single write. */
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron } from '@aeron/client';
import { CounterState } from '@aeron/core';
import { SimulatedWorld } from '@aeron/core/internal-testing';

const CHANNEL = 'aeron:ipc?term-length=64k';

it('a subscriber that resumes after its timeout takes no messages from others, and then releases its counters', async () => {
  const fixture = new ArchiveFixture(new SimulatedWorld(1));
  await fixture.startDriver();
  const aeron = fixture.connect();
  const paused = Aeron.connectNow({
    aeronDirectoryName: fixture.driver.aeronDirectoryName,
    platform: fixture.platform(),
    useConductorAgentInvoker: true,
    errorHandler: () => undefined,
  });
  let isPaused = false;
  fixture.invoke({ invoke: () => (isPaused ? 0 : (paused.conductorAgentInvoker?.invoke() ?? 0)) });
  const camera = await fixture.settle(aeron.addPublication(CHANNEL, 1));
  const sensor = await fixture.settle(aeron.addPublication(CHANNEL, 2));
  const viewer = await fixture.settle(paused.addSubscription(CHANNEL, 1));
  const { subscriberPositionId } = await fixture.settle(viewer.waitForImage());
  for (let count = 0; count < 5; count++) {
    await fixture.settle(camera.offerAsync('frame'));
  }
  isPaused = true;
  await fixture.advance(15_000, 100);
  expect(aeron.countersReader.getCounterState(subscriberPositionId)).toBe(CounterState.RECLAIMED);

  const addReaders = () => fixture.settle(Promise.all([1, 2, 3].map(() => aeron.addSubscription(CHANNEL, 2))));
  const readers = await addReaders();
  for (let count = 0; count < 10; count++) {
    await fixture.settle(sensor.offerAsync('reading'));
  }
  expect(viewer.poll(() => undefined, 100)).toBe(5);
  expect(readers.map((reader) => reader.poll(() => undefined, 100))).toEqual([10, 10, 10]);

  isPaused = false;
  await fixture.advance(3000, 10);
  expect(paused.isClosed).toBe(true);
  await addReaders();
  expect(aeron.countersReader.getCounterState(subscriberPositionId)).toBe(CounterState.ALLOCATED);
});

it('a running client lets the driver reuse the counters of the images that it has lost', async () => {
  const fixture = new ArchiveFixture(new SimulatedWorld(1));
  await fixture.startDriver();
  const aeron = fixture.connect();
  await fixture.settle(aeron.addPublication(CHANNEL, 1));
  const ids = new Set<number>();
  for (let round = 0; round < 3; round++) {
    const subscription = await fixture.settle(aeron.addSubscription(CHANNEL, 1));
    ids.add((await fixture.settle(subscription.waitForImage())).subscriberPositionId);
    subscription.close();
    await fixture.advance(3000, 50);
  }
  expect(ids.size).toBe(1);
});
