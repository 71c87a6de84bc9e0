// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { AtomicCounter } from '../counters/atomic-counter.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import type { Agent } from './agent.ts';
import { CachedClock } from './cached-clock.ts';
import { CompositeAgent } from './composite-agent.ts';
import { DutyCycleTracker } from './duty-cycle-tracker.ts';
import { Schedule } from './schedule.ts';

describe('CompositeAgent', () => {
  const platform = new SimulatedWorld(1, { hasFixedOrder: true }).platform('host');
  const compose = (parts: Agent[], roleName?: string) => {
    const agents = parts.map((part) => {
      const schedule = new Schedule(platform);
      schedule.add(part);
      return { ...part, schedule, doWork: () => schedule.doWork() };
    });
    return new CompositeAgent(agents, roleName, platform);
  };

  it('returns the sum of the work counts, and is named after its agents', () => {
    const parts = [1, 2].map((workCount) => ({ roleName: `part-${workCount}`, doWork: () => workCount }));
    expect(compose(parts).doWork()).toBe(3);
    expect(compose(parts).roleName).toBe('[part-1,part-2]');
    expect(compose(parts, 'both').roleName).toBe('both');
    expect(() => compose([])).toThrow('at least one agent');
  });

  it('continues after an agent that throws', () => {
    const calls: string[] = [];
    const agent = compose([
      { roleName: 'a', doWork: () => calls.push('a') },
      {
        roleName: 'b',
        doWork: () => {
          throw new Error('b');
        },
      },
      { roleName: 'c', doWork: () => calls.push('c') },
    ]);
    expect(() => agent.doWork()).toThrow('b');
    agent.doWork();
    expect(calls).toEqual(['a', 'c']);
  });

  it('starts and closes all agents, even if some fail', () => {
    const calls: string[] = [];
    const failing = (roleName: string) => ({
      roleName,
      onStart: () => {
        throw new Error(`start ${roleName}`);
      },
      doWork: () => 0,
      onClose: () => {
        throw new Error(`close ${roleName}`);
      },
    });
    const sound = {
      roleName: 'sound',
      onStart: () => calls.push('start'),
      doWork: () => 0,
      onClose: () => calls.push('close'),
    };
    const agent = compose([failing('a'), sound, { roleName: 'bare', doWork: () => 0 }, failing('b')]);
    expect(() => agent.onStart()).toThrow('agents failed to start: role=[a,sound,bare,b] failures=2');
    expect(() => agent.onClose()).toThrow('agents failed to close: role=[a,sound,bare,b] failures=2');
    expect(calls).toEqual(['start', 'close']);
  });
});

describe('DutyCycleTracker', () => {
  it('records the longest duty cycle and counts those above the threshold', () => {
    const values = AtomicBuffer.allocate(256);
    const maxCycleTime = new AtomicCounter(values, 0);
    const cycleTimeThresholdExceededCount = new AtomicCounter(values, 1);
    const tracker = new DutyCycleTracker({ maxCycleTime, cycleTimeThresholdExceededCount, cycleTimeThresholdNs: 100 });
    for (const durationNs of [100, 250, 10]) {
      tracker.reportMeasurement(durationNs);
    }
    expect([maxCycleTime.get(), cycleTimeThresholdExceededCount.get()]).toEqual([250, 1]);
    maxCycleTime.close();
    tracker.reportMeasurement(9_999);
    expect(maxCycleTime.get()).toBe(250);
    new DutyCycleTracker().reportMeasurement(1);
  });
});

describe('CachedClock', () => {
  it('returns the last updated times', () => {
    const clock = new CachedClock();
    clock.updateEpochMs(7);
    clock.updateNanoTime(9);
    expect([clock.epochMs(), clock.nanoTime()]).toEqual([7, 9]);
  });

  it('has an exact time for each duty cycle, and a coarse one that is less than a millisecond behind', () => {
    const clock = new CachedClock();
    const times = [5, 1_000_004, 1_000_005, 1_500_000, 9e9].map((nowNs) => {
      clock.updateNanoTime(nowNs);
      expect(clock.now.ns).toBe(nowNs);
      return clock.coarseNanoTime();
    });
    expect(times).toEqual([5, 5, 1_000_005, 1_000_005, 9e9]);
  });
});

describe('agents on a simulated platform', () => {
  /**
   * @returns the stages in the order of their runs: `a` and `b` of one agent, and `x` of another. All always have work.
   */
  function visitsOf(seed: number, hasFixedOrder = false): string {
    const platform = new SimulatedWorld(seed, { hasFixedOrder }).platform('host');
    let visits = '';
    const agents = ['ab', 'x'].map((roleName) => {
      const schedule = new Schedule(platform);
      for (const [stage, name] of [...roleName].entries()) {
        const doWork = (): number => {
          visits += name;
          return 1;
        };
        schedule.add({ doWork }, { stage });
      }
      return { roleName, schedule, doWork: () => schedule.doWork() };
    });
    const composite = new CompositeAgent(agents, 'both', platform);
    for (let pass = 0; pass < 1000; pass++) {
      expect(composite.doWork()).toBeGreaterThan(0);
    }
    return visits;
  }

  it('fall several passes behind each other, also between two stages, and skip no stage', () => {
    const visits = visitsOf(1);
    expect(visits).toMatch(/ax{4,}b/);
    expect(visits).toMatch(/(ab){4}/);
    expect(visits.replaceAll('x', '')).toMatch(/^(ab)+a?$/);
  });

  it('lag as their seed says, unless the world has a fixed order', () => {
    expect(visitsOf(1)).toBe(visitsOf(1));
    expect(visitsOf(2)).not.toBe(visitsOf(1));
    expect(visitsOf(1, true)).toBe('abx'.repeat(1000));
  });
});
