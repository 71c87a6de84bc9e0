// SPDX-License-Identifier: Apache-2.0
import { BackoffIdleStrategy } from '../agent/idle-strategy.ts';
import { Schedule } from '../agent/schedule.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { Sleeper } from '../wake/sleeper.ts';
import { namedWaitQueue, WakeFile } from '../wake/wake-file.ts';
import { WatchSet } from '../wake/watch-set.ts';
import { WakeIdleStrategy } from './wake-idle.ts';

const BURST_COUNT = 200;
const LONGEST_PARK_NS = 100e6;

function fixture(countsBytes: boolean) {
  const world = new SimulatedWorld(1);
  const platform = world.platform('host');
  const waitQueue = namedWaitQueue(WakeFile.create(platform, '/dev/shm/aeron'), 'sender');
  let nowNs = 0;
  const clock = { nanoTime: () => nowNs, epochMs: () => Math.floor(nowNs / 1e6) };
  const watches = new WatchSet(new Sleeper());
  const schedule = new Schedule({ clock, watches });
  schedule.add({ doWork: () => 0 }).watch(waitQueue);
  const strategy = new WakeIdleStrategy(
    {
      agent: { roleName: 'test', doWork: () => schedule.doWork(), schedule },
      watches,
      backoff: new BackoffIdleStrategy(),
      hasUnwatchedSockets: () => false,
      maySpin: true,
      countsBytes,
    },
    { clock, wakePipes: undefined },
  );
  /** @returns the last result of the strategy. */
  const idleFor = (durationNs: number): number => {
    const endNs = nowNs + durationNs;
    let response = 0;
    while (nowNs < endNs) {
      response = strategy.idle(schedule.doWork());
      nowNs = Math.min(nowNs + Math.max(response, 2000), endNs);
    }
    return response;
  };
  /** @returns how many bursts have woken the thread. */
  const produce = (length: number, pauseNs: number, count = BURST_COUNT): number => {
    let wokenCount = 0;
    for (let i = 0; i < count; i++) {
      idleFor(pauseNs);
      waitQueue.signal();
      wokenCount += watches.sleeper.takeSignals() ? 1 : 0;
      strategy.idle(length);
    }
    return wokenCount;
  };
  return { idleFor, produce };
}

describe('the idle strategy wake', () => {
  it('polls under a heavy load instead of being woken', () => {
    // The detector needs two samples of 128 KiB.
    expect(fixture(true).produce(16_384, 250_000)).toBeLessThanOrEqual(16);
  });

  it.each([
    ['small bursts', true, 64, 2e6],
    ['large bursts with long pauses', true, 65_536, 20e6],
    ['a paced stream of 16 MB/s', true, 4096, 250_000],
    ['work that is not counted in bytes', false, 16_384, 2e6],
  ])('is woken for %s', (_what, countsBytes, length, pauseNs) => {
    expect(fixture(countsBytes).produce(length, pauseNs)).toBe(BURST_COUNT);
  });

  it('sleeps again, and can be woken, soon after a heavy load has ended', () => {
    const { produce, idleFor } = fixture(true);
    produce(16_384, 250_000);
    expect(idleFor(3e6)).toBe(LONGEST_PARK_NS);
    expect(produce(64, 0, 1)).toBe(1);
  });
});
