// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by the unit tests of sender and receiver.
import { Aeron } from '@aeron/client';
import { SystemCounterId } from '@aeron/codecs/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';

const CHANNEL = 'aeron:udp?endpoint=b:9000|term-length=64k';
const STEP_MS = 5;

it('idle streams share a rate of heartbeats and status messages, and a lost last message is still resent soon', async () => {
  const world = new SimulatedWorld(1);
  const errors: Error[] = [];
  const start = async (host: string) => {
    const options = { platform: world.platform(host), errorHandler: (error: Error) => void errors.push(error) };
    const driver = await MediaDriver.launch({ ...options, threadingMode: 'INVOKER', logger: testLogger() });
    return { driver, aeron: Aeron.connectNow(options) };
  };
  const [a, b] = [await start('a'), await start('b')];
  const pass = (durationMs: number, cyclesPerStep = 1): void => {
    for (let ms = 0; ms < durationMs; ms += STEP_MS) {
      for (let i = 0; i < cyclesPerStep; i++) {
        a.driver.invoker.invoke();
        b.driver.invoker.invoke();
      }
      world.step(STEP_MS * NS_PER_MS);
    }
  };
  const ids: number[] = [];
  /** @returns heartbeats and status messages in each second, with this many idle streams. */
  const ratesWith = (count: number): number[] => {
    while (ids.length < count) {
      ids.push(a.aeron.asyncAddExclusivePublication(CHANNEL, 1));
    }
    pass(1500, 5);
    pass(1500);
    const read = (): number[] => [
      a.aeron.countersReader.getCounterValue(SystemCounterId.HEARTBEATS_SENT),
      b.aeron.countersReader.getCounterValue(SystemCounterId.STATUS_MESSAGES_SENT),
    ];
    const before = read();
    pass(2000);
    return read().map((value, index) => (value - (before[index] as number)) / 2);
  };
  const subscriptionId = b.aeron.asyncAddSubscription(CHANNEL, 1);

  const [fewHeartbeats, fewStatusMessages] = ratesWith(10);
  expect(fewHeartbeats).toBeGreaterThan(85);
  expect(fewStatusMessages).toBeGreaterThan(42);
  const [heartbeats, statusMessages] = ratesWith(300);
  expect(heartbeats).toBeLessThan(1100);
  expect(statusMessages).toBeLessThan(620);

  const publications = ids.map((id) => a.aeron.getExclusivePublication(id));
  expect(publications.filter((publication) => publication?.isConnected).length).toBe(300);
  world.network.filters.push(() => true);
  expect(publications[0]?.offer('last')).toBeGreaterThan(0);
  pass(20);
  world.network.filters.length = 0;
  pass(160);
  expect([b.aeron.getSubscription(subscriptionId)?.poll(() => undefined, 10), errors]).toEqual([1, []]);
});
