// SPDX-License-Identifier: Apache-2.0

import { createIdleStrategy } from '../config/idle-strategy-settings.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { runAgent, threadPlatform } from '../threads/run-agent.ts';
import { Sleeper } from '../wake/sleeper.ts';
import { namedWaitQueue, WakeFile } from '../wake/wake-file.ts';
import { WatchSet } from '../wake/watch-set.ts';
import { DutyCycleTracker } from './duty-cycle-tracker.ts';
import {
  IDLE_POLLING,
  IDLE_RUNNABLE,
  IDLE_UNSIGNALLED,
  type Job,
  type JobOptions,
  Schedule,
  type ScheduleOptions,
} from './schedule.ts';

const MS = 1e6;
const SECOND = 1e9;

function fixture(isWoken = true, options: ScheduleOptions = {}) {
  const world = new SimulatedWorld(1);
  const waitQueue = namedWaitQueue(WakeFile.create(world.platform('host'), '/dev/shm/aeron'), 'sender');
  const clock = { nowNs: 0, nanoTime: () => clock.nowNs };
  const watches = Object.assign(new WatchSet(new Sleeper()), { isWoken, isArming: isWoken });
  const platform = { clock, watches };
  const schedule = new Schedule(platform, options);
  let visits = '';
  const add = (name: string, work: () => unknown = () => 0, jobOptions?: JobOptions, to = schedule): Job => {
    const doWork = (): number => {
      visits += name;
      return Number(work()) || 0;
    };
    return to.add({ doWork }, jobOptions);
  };
  /** @returns the names of the jobs that ran. */
  const pass = (stepNs = 0): string => {
    visits = '';
    clock.nowNs += stepNs;
    schedule.doWork();
    return visits;
  };
  return { world, waitQueue, clock, platform, schedule, add, pass };
}

describe('a schedule', () => {
  it('neither runs nor arms a job for its wait queues while the job does not watch', () => {
    const { add, pass, waitQueue, schedule } = fixture();
    const job = add('a', undefined, { startsIdle: true });
    job.isWatching = false;
    job.watch(waitQueue);
    expect([pass(), schedule.isDue]).toEqual(['a', false]); // the first sweep
    waitQueue.signal();
    expect([pass(), job.hasUnarmedQueue]).toEqual(['', true]);
    job.isWatching = true;
    job.wake();
    expect([pass(), job.hasUnarmedQueue]).toEqual(['a', false]);
    waitQueue.signal();
    expect(pass()).toBe('a');
  });

  it('runs new and woken jobs once, in the order of their stages, and no others', () => {
    const { add, pass, schedule } = fixture();
    const late = add('c', undefined, { stage: 2 });
    const early = add('a');
    add('b', undefined, { stage: 1 });
    expect([pass(), pass(), schedule.idleTimeNs()]).toEqual(['abc', '', SECOND]);
    late.wake();
    early.wake();
    early.wake();
    expect([schedule.idleTimeNs(), pass(), pass()]).toEqual([IDLE_RUNNABLE, 'ac', '']);
  });

  it('runs a job of a later stage in the pass that wakes it, and one of an earlier stage in the next', () => {
    const { add, pass } = fixture();
    const jobs = [add('a'), add('c', undefined, { stage: 2 })];
    pass();
    add('b', () => jobs.map((job) => job.wake()), { stage: 1 });
    expect([pass(), pass(), pass()]).toEqual(['bc', 'a', '']);
  });

  it('lets busy jobs run first in rotation, and repeats only those that request it', () => {
    const { add, pass } = fixture();
    for (const name of 'abc') {
      add(name, () => 1);
    }
    add('d', () => 1, { repeats: false });
    expect([pass(), pass(), pass(), pass()]).toEqual(['abcd', 'bca', 'cab', 'abc']);
  });

  it('runs each job at its earliest deadline, and never after it has closed', () => {
    const { world, add, pass, schedule } = fixture();
    const jobs = Array.from({ length: 200 }, (_, i) => add(`${i},`));
    pass();
    const times = jobs.map((job) => {
      const requested = [0, 1].map(() => 1 + ((world.random.nextInt32() >>> 0) % 50));
      requested.map((time) => job.wakeAt(time));
      return Math.min(...requested);
    });
    for (let i = 0; i < jobs.length; i += 3) {
      jobs[i]?.wake();
      jobs[i]?.close();
      times[i] = 0;
    }
    for (let time = 1; time <= 50; time++) {
      expect(schedule.idleTimeNs()).toBe(
        Math.min(...times.filter((other) => other >= time), SECOND + time - 1) - time + 1,
      );
      const due = times.flatMap((other, i) => (other === time ? [`${i}`] : []));
      expect(pass(1).split(',').slice(0, -1).sort()).toEqual(due.sort());
    }
  });

  it.each([
    [true, 20 * MS],
    [false, 3 * MS],
  ])('uses the slack of a deadline only in a thread that is woken: %s', (isWoken, restNs) => {
    const { add, pass, schedule } = fixture(isWoken);
    const job = add('a');
    pass();
    job.wakeAt(3 * MS, 20 * MS);
    expect(schedule.idleTimeNs()).toBe(restNs);
  });

  it('passes wake-ups, polls and deadlines of an inner schedule outwards', () => {
    const { add, pass, schedule, platform } = fixture();
    const inner = new Schedule(platform);
    add('(', () => inner.doWork(), { inner });
    const second = add('b', () => 1, { stage: 1, repeats: false }, inner);
    const first = add('a', () => second.wake(), {}, inner);
    schedule.onWake = jest.fn();
    expect([pass(), pass()]).toEqual(['(ab', '']);
    first.wakeAt(7);
    second.wakeAt(9);
    expect([schedule.idleTimeNs(), pass(7), schedule.idleTimeNs(), pass(2)]).toEqual([7, '(ab', 2, '(b']);
    second.poll();
    expect([schedule.idleTimeNs(), pass(), pass()]).toEqual([IDLE_POLLING, '(b', '']);
    expect(schedule.onWake).toHaveBeenCalledTimes(2);
  });

  it('arms a wait queue before the run, so that one run per signal is enough', () => {
    const { add, pass, waitQueue } = fixture();
    let signalCount = 0;
    add('a', () => signalCount-- > 0 && waitQueue.signal()).watch(waitQueue);
    expect([pass(), pass(MS), pass(MS)]).toEqual(['a', 'a', '']);
    waitQueue.signal();
    expect([pass(), pass()]).toEqual(['a', '']);
    signalCount = 1;
    waitQueue.signal();
    expect([pass(), pass(), pass()]).toEqual(['a', 'a', '']);
  });

  it('arms a watch on demand for one signal', () => {
    const { add, pass, waitQueue } = fixture();
    const watch = add('a').watch(waitQueue, 'on-demand');
    const afterSignal = (): string => {
      waitQueue.signal();
      return pass();
    };
    expect([pass(), afterSignal()]).toEqual(['a', '']);
    watch.requestArm();
    expect([pass(), afterSignal(), afterSignal()]).toEqual(['a', 'a', '']);
  });

  it('polls for a producer that does not signal, as long as that is there', () => {
    const { add, pass, waitQueue, schedule } = fixture();
    add('a').watch(waitQueue);
    add('b').watch(waitQueue, 'optional');
    pass();
    waitQueue.isAlwaysSignalled = false;
    expect([pass(), pass(), schedule.idleTimeNs()]).toEqual(['ab', 'a', IDLE_UNSIGNALLED]);
    waitQueue.isAlwaysSignalled = true;
    expect([pass(), pass()]).toEqual(['a', '']);
  });

  it('polls wait queues and sockets in a thread that is never woken', () => {
    const { add, pass, waitQueue } = fixture(false);
    add('a').watch(waitQueue);
    add('b', undefined, { needsWakeUps: true });
    add('c');
    expect([pass(), pass()]).toEqual(['abc', 'ba']);
  });

  it('scans the sockets once in a pass: first, or after the first stage if that is due', () => {
    const { add, pass, platform } = fixture();
    const [first, second] = [add('a'), add('b', undefined, { stage: 1 })];
    pass();
    const scan = jest.fn(() => first.wake());
    platform.watches.scanSockets = scan;
    expect(pass()).toBe('a');
    scan.mockImplementation(() => second.wake());
    first.wake();
    expect([pass(), scan.mock.calls.length]).toEqual(['ab', 2]);
  });

  it('idles in the steps of a probe, without a pass until the probe or a deadline asks for one', () => {
    const { add, pass, platform, schedule, clock } = fixture();
    const job = add('a');
    let hasWork = false;
    const look = (): boolean => {
      if (hasWork) {
        job.wake();
      }
      return hasWork;
    };
    platform.watches.probe = { intervalNs: 20 * MS, check: look };
    const after = (restNs: number): number => {
      clock.nowNs += restNs;
      return schedule.extendIdle();
    };
    pass();
    job.wakeAt(50 * MS);
    expect([schedule.idleTimeNs(), after(20 * MS), after(20 * MS), after(10 * MS)]).toEqual([
      20 * MS,
      20 * MS,
      10 * MS,
      0,
    ]);
    expect([pass(), pass(20 * MS)]).toEqual(['a', '']);
    hasWork = true;
    expect([after(20 * MS), pass(), pass(), pass(20 * MS)]).toEqual([0, 'a', '', 'a']);
  });

  it('finds and counts missed work once a second', () => {
    const { add, pass, schedule } = fixture();
    let workCount = 0;
    add('a', () => workCount, { repeats: false });
    add('b');
    pass();
    workCount = 1;
    expect([pass(SECOND - 1), pass(1), pass(), schedule.missedWakeUpCount]).toEqual(['', 'ab', '', 1]);
  });

  it('continues with the later stages after a job has thrown', () => {
    const { add, pass } = fixture();
    add('a', () => {
      throw new Error('broken');
    });
    add('b', undefined, { stage: 1 });
    expect(pass).toThrow('broken');
    expect(pass()).toBe('b');
    expect(pass).toThrow('broken');
  });

  it('reports the time of a pass, but not that of the long park after it', () => {
    const tracker = new DutyCycleTracker();
    const report = jest.spyOn(tracker, 'reportMeasurement');
    const { add, pass, schedule, clock } = fixture(true, { tracker });
    add('a', () => {
      clock.nowNs += 5;
    });
    pass();
    schedule.idleTimeNs();
    schedule.hasParked = true;
    pass(50 * MS);
    pass(7);
    expect(report.mock.calls).toEqual([[5], [7]]);
  });

  it('makes its runner sleep until a deadline, a signal, or a wake-up from the event loop', () => {
    const { world, waitQueue } = fixture();
    const platform = threadPlatform(world.platform('host'));
    platform.wakePipes && Object.assign(platform.wakePipes, { fallbackIntervalMs: Number.POSITIVE_INFINITY });
    const schedule = new Schedule(platform);
    const doWork = jest.fn(() => 0);
    const job = schedule.add({ doWork });
    job.watch(waitQueue);
    const agent = { roleName: 'test', schedule, doWork: () => schedule.doWork() };
    runAgent({ agent, idleStrategy: createIdleStrategy('wake'), errorHandler: jest.fn() }, platform, 'cooperative');
    const visitsIn = (durationMs: number, act?: () => void): number => {
      doWork.mockClear();
      act?.();
      for (let i = 0; i < 10 * durationMs; i++) {
        world.step(MS / 10);
      }
      return doWork.mock.calls.length;
    };
    visitsIn(10);
    expect([visitsIn(300), visitsIn(1, () => waitQueue.signal()), visitsIn(1, () => job.wake())]).toEqual([0, 1, 1]);
    expect([visitsIn(4, () => job.wakeAt(platform.clock.nanoTime() + 5 * MS)), visitsIn(3)]).toEqual([0, 1]);
  });
});
