// SPDX-License-Identifier: Apache-2.0
import { IDLE_UNSIGNALLED, Schedule } from '../agent/schedule.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { Sleeper } from './sleeper.ts';
import { SpinPolicy } from './spin.ts';
import { MAX_SLEEPERS, WAIT_QUEUE_KEY_COUNT } from './wait-queue.ts';
import { namedWaitQueue, WakeFile } from './wake-file.ts';
import { WatchSet } from './watch-set.ts';

const DIRECTORY = '/dev/shm/aeron';

function fixture() {
  const world = new SimulatedWorld(1);
  const producer = world.platform('host');
  const waitQueue = namedWaitQueue(WakeFile.create(producer, DIRECTORY), 'events');
  const addSleeper = () => {
    const platform = world.platform('host');
    const watches = new WatchSet(new Sleeper());
    watches.isArming = true;
    const schedule = new Schedule({ ...platform, watches });
    const doWork = jest.fn(() => 0);
    schedule.add({ doWork }).watch(namedWaitQueue(WakeFile.open(platform, DIRECTORY), 'events'));
    /** Runs a pass. @returns the number of job runs in it. */
    const pass = (): number => {
      doWork.mockClear();
      schedule.doWork();
      return doWork.mock.calls.length;
    };
    pass();
    return {
      platform,
      schedule,
      sleeper: watches.sleeper,
      pass,
      isPolled: () => schedule.idleTimeNs() === IDLE_UNSIGNALLED,
    };
  };
  const signal = (count: number): void => {
    for (let i = 0; i < count; i++) {
      waitQueue.signal();
    }
  };
  return { world, producer, waitQueue, addSleeper, signal };
}

describe('a wait queue', () => {
  it('keeps a thread from falling asleep that it has signalled since arming, without a system call', () => {
    const { producer, addSleeper, signal } = fixture();
    const { sleeper, pass } = addSleeper();
    signal(1);
    expect([sleeper.prepareSleep(), producer.wakePipes.wakeCount]).toEqual([false, 0]);
    expect([pass(), sleeper.prepareSleep()]).toEqual([1, true]);
  });

  it.each([
    [1, false],
    [1000, true],
  ])('requests a second check only if its producer has dropped the fence: %i signals', (count, isUnsure) => {
    const { world, addSleeper, signal } = fixture();
    const both = [addSleeper(), addSleeper()];
    world.step(1e6);
    expect(both.map(({ pass }) => [pass(), pass()].join())).toEqual(['1,0', '1,0']);
    signal(count);
    expect(both.map(({ pass }) => pass())).toEqual([1, 1]);
    world.step(1e6);
    expect(both.map(({ pass }) => pass() === 1)).toEqual([isUnsure, isUnsure]);
  });

  it('wakes each sleeper once; one more polls, until a sleeper is killed', () => {
    const { producer, addSleeper, signal } = fixture();
    const all = Array.from({ length: MAX_SLEEPERS }, addSleeper);
    expect(all.every(({ sleeper, isPolled }) => sleeper.prepareSleep() && !isPolled())).toBe(true);
    expect(addSleeper().isPolled()).toBe(true);
    all[40]?.platform.crash();
    signal(10);
    expect(producer.wakePipes.wakeCount).toBe(MAX_SLEEPERS);
    expect(addSleeper().isPolled()).toBe(false);
  });

  it('works again after the fall-back, whatever was written to its memory', () => {
    const { world, producer, waitQueue, addSleeper, signal } = fixture();
    const { platform, pass, isPolled } = addSleeper();
    const { memory, memoryOffset, length } = producer.mapper.map(`${DIRECTORY}/wake/wake.dat`, {
      access: 'read-write',
    });
    const words = new Int32Array(memory, memoryOffset, length / 4);
    for (const garbage of [() => 0, () => -1, () => world.random.nextInt32()]) {
      words.set(words.map(garbage));
      signal(1);
      world.step(platform.wakePipes.fallbackIntervalMs * 1e6);
      pass();
      expect(isPolled()).toBe(true);
      waitQueue.isAlwaysSignalled = true;
      pass();
      world.step(1e6);
      pass();
      expect([pass(), isPolled()]).toEqual([0, false]);
      signal(1);
      expect(pass()).toBe(1);
    }
  });
});

describe('a wake file', () => {
  it('gives a sleeper each signalled key once, alone or among others', () => {
    const file = WakeFile.create(new SimulatedWorld(1).platform('host'), DIRECTORY) as WakeFile;
    const all = Array.from({ length: WAIT_QUEUE_KEY_COUNT }, (_, key) => key);
    for (const keys of [...all.map((key) => [key]), all, []]) {
      const taken: number[] = [];
      for (const key of keys) {
        file.wake(3, key);
      }
      expect([file.takeSignalledKeys(3, (key) => taken.push(key)), taken]).toEqual([keys.length > 0, keys]);
    }
  });
});

describe('spinning', () => {
  /** @returns in how many of 640 pauses between work there was a spin. */
  function spinCount(pauseNs: number, yieldNs: number, pollNs = 1000): number {
    let nowNs = 0;
    const yieldCpu = (): void => {
      nowNs += yieldNs;
    };
    const spin = new SpinPolicy({ nanoTime: () => nowNs }, { yieldCpu });
    return Array.from({ length: 640 }).filter(() => {
      const startNs = nowNs;
      spin.onWork();
      while (nowNs < startNs + pauseNs && spin.shouldContinue()) {
        nowNs += pollNs;
      }
      const hasSpun = nowNs > startNs;
      nowNs = Math.max(nowNs, startNs + pauseNs);
      return hasSpun;
    }).length;
  }

  it('continues while it pays off, and becomes rare otherwise', () => {
    expect(spinCount(10_000, 1000)).toBe(640);
    expect(spinCount(20e6, 1000)).toBeLessThan(20);
  });

  it('counts the time of its polls, and not what other threads do in between', () => {
    expect(spinCount(200_000, 20_000)).toBe(640);
    expect(spinCount(200_000, 0)).toBeLessThan(20);
    expect(spinCount(400_000, 20_000)).toBeLessThan(20);
  });

  it('stops when another thread needs the core repeatedly, or for long', () => {
    expect(spinCount(10_000, 3e6)).toBe(3);
    expect(spinCount(10_000, 20e6)).toBe(1);
  });
});
