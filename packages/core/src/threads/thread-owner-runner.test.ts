// SPDX-License-Identifier: Apache-2.0

import { AgentTerminationError } from '@aeron/base/internal';
import { FixedIdleStrategy, IDLE_CONTINUE, IDLE_YIELD } from '../agent/idle-strategy.ts';
import type { WaitResult, WakePipes } from '../platform/platform.ts';
import { Sleeper } from '../wake/sleeper.ts';
import { ThreadOwnerRunner } from './thread-owner-runner.ts';

const PARK_NS = 1_000_000;

/** An agent, a clock that moves with each duty cycle and park, and an event loop that the test runs. */
function newFixture(
  idleResult: number,
  doWork: (pass: number) => number = () => 0,
  needsEventLoop = () => false,
  hasSockets = () => false,
  rest: { wait: () => WaitResult } | undefined = undefined,
) {
  let nowNs = 0;
  let pass = 0;
  const parks: number[] = [];
  const waits: number[] = [];
  /** Stands for a transport that can block the thread. */
  const wait = (durationNs: number): void => {
    waits.push(durationNs);
    nowNs += durationNs;
  };
  const turns: (() => void)[] = [];
  const keptAlive: (boolean | undefined)[] = [];
  const timers: { delayMs: number; callback: () => void }[] = [];
  const errors: Error[] = [];
  const life: string[] = [];
  const agent = {
    roleName: 'test',
    onStart: () => life.push('start'),
    doWork: () => {
      nowNs += 1000;
      return doWork(++pass);
    },
    onClose: () => life.push('close'),
  };
  const runner = new ThreadOwnerRunner(
    {
      wait: () => (hasSockets() ? wait : undefined),
      agent,
      needsEventLoop,
      idleStrategy: new FixedIdleStrategy('test', idleResult),
      errorHandler: (error) => errors.push(error),
      sleeper: rest && new Sleeper(),
    },
    {
      wakePipes:
        rest &&
        ({
          wait: (_pipe, durationNs) => {
            wait(durationNs);
            return rest.wait();
          },
        } as WakePipes),
      clock: { nanoTime: () => nowNs, epochMs: () => 0 },
      scheduler: {
        soon: (callback, keepAlive) => {
          keptAlive.push(keepAlive);
          turns.push(callback);
          return callback;
        },
        after: (delayMs, callback) => {
          const timer = { delayMs, callback };
          timers.push(timer);
          return timer;
        },
        cancel: (handle) => {
          for (const scheduled of [turns, timers] as unknown[][]) {
            scheduled.splice(0, scheduled.length, ...scheduled.filter((each) => each !== handle));
          }
        },
      },
      threads: {
        mayBlock: true,
        park: (durationNs) => {
          parks.push(durationNs);
          nowNs += durationNs;
        },
        spawn: () => {
          throw new Error('not in this test');
        },
      },
    },
  );
  const turn = () => turns.shift()?.();
  return { runner, parks, waits, turns, turn, timers, keptAlive, errors, life, passes: () => pass };
}

describe('ThreadOwnerRunner', () => {
  it('parks according to the idle strategy, and yields to the event loop every 20 ms', () => {
    const fixture = newFixture(PARK_NS);
    fixture.runner.start();
    expect(fixture.passes()).toBe(0);
    fixture.turn();
    expect(fixture.passes()).toBe(20);
    expect(new Set(fixture.parks)).toEqual(new Set([PARK_NS]));
    expect(fixture.turns).toHaveLength(1);
  });

  it('waits for datagrams instead of parking while sockets are open', () => {
    let hasSockets = false;
    const fixture = newFixture(
      PARK_NS,
      () => 0,
      () => false,
      () => hasSockets,
    );
    fixture.runner.start();
    fixture.turn();
    expect([fixture.parks.length, fixture.waits.length]).toEqual([20, 0]);
    hasSockets = true;
    fixture.turn();
    expect([fixture.parks.length, fixture.waits.length]).toEqual([20, 20]);
    expect(new Set(fixture.waits)).toEqual(new Set([PARK_NS]));
  });

  it('returns to the event loop as soon as that has events', () => {
    const fixture = newFixture(PARK_NS, undefined, undefined, undefined, {
      wait: () => 'event-loop',
    });
    fixture.runner.start();
    fixture.turn();
    expect([fixture.passes(), fixture.waits.length, fixture.turns.length]).toEqual([1, 1, 1]);
  });

  it('does not park between duty cycles that did work, and yields if the idle strategy requests it', () => {
    const busy = newFixture(PARK_NS, () => 1);
    busy.runner.start();
    busy.turn();
    expect(busy.parks).toEqual([]);
    expect(busy.passes()).toBe(20_000);
    const yielding = newFixture(IDLE_YIELD);
    yielding.runner.start();
    yielding.turn();
    expect(new Set(yielding.parks)).toEqual(new Set([0]));
    const spinning = newFixture(IDLE_CONTINUE);
    spinning.runner.start();
    spinning.turn();
    expect(spinning.parks).toEqual([]);
  });

  it('with open sockets, keeps the thread for 20 ms while there is work, and then blocks until a datagram arrives', () => {
    let isBusy = true;
    const fixture = newFixture(
      PARK_NS,
      () => (isBusy ? 1 : 0),
      () => false,
      () => true,
    );
    fixture.runner.start();
    fixture.turn();
    expect([fixture.passes(), fixture.waits.length, fixture.parks.length]).toEqual([20_000, 0, 0]);
    expect([fixture.turns.length, fixture.timers.length]).toEqual([1, 0]);
    isBusy = false;
    fixture.turn();
    expect([fixture.passes() - 20_000, fixture.waits.length, fixture.parks.length]).toEqual([20, 20, 0]);
  });

  it('closes the agent once, in the next event loop iteration', async () => {
    const fixture = newFixture(PARK_NS);
    fixture.runner.start();
    const closed = fixture.runner.close();
    expect(fixture.life).toEqual(['start']);
    fixture.turn();
    await closed;
    await fixture.runner.close();
    expect(fixture.life).toEqual(['start', 'close']);
    expect(fixture.turns).toEqual([]);
  });

  it('closeNow closes the agent before it returns, even from within a duty cycle', async () => {
    const fixture = newFixture(PARK_NS, (pass) => {
      if (pass === 2) {
        fixture.runner.closeNow();
        fixture.life.push('end of work');
      }
      return 0;
    });
    fixture.runner.start();
    fixture.turn();
    await fixture.runner.closed;
    fixture.runner.closeNow();
    expect(fixture.life).toEqual(['start', 'close', 'end of work']);
    expect([fixture.passes(), fixture.turns]).toEqual([2, []]);
  });

  it('closes an agent that throws an AgentTerminationError', async () => {
    const fixture = newFixture(PARK_NS, (pass) => {
      if (pass === 3) {
        throw new AgentTerminationError('enough');
      }
      return 0;
    });
    fixture.runner.start();
    fixture.turn();
    await fixture.runner.closed;
    expect(fixture.passes()).toBe(3);
    expect(fixture.life).toEqual(['start', 'close']);
  });

  it('reports an error of the agent and continues', () => {
    const fixture = newFixture(PARK_NS, (pass) => {
      if (pass === 2) {
        throw new Error('once');
      }
      return 0;
    });
    fixture.runner.start();
    fixture.turn();
    expect(fixture.errors.map((error) => error.message)).toEqual(['once']);
    expect(fixture.runner.isRunning).toBe(true);
    expect(fixture.passes()).toBe(20);
  });

  it('keeps the process alive by default', () => {
    const fixture = newFixture(PARK_NS);
    fixture.runner.start();
    fixture.runner.keepAlive = false;
    expect(fixture.turns).toHaveLength(1); // the scheduled iteration was replaced
    fixture.turn();
    expect(fixture.keptAlive).toEqual([true, false, false]);
    fixture.runner.keepAlive = true;
    expect(fixture.keptAlive.at(-1)).toBe(true);
    expect(fixture.turns).toHaveLength(1);
  });
});

describe('ThreadOwnerRunner of an agent that waits for the event loop', () => {
  const always = () => true;

  it('returns to the event loop as soon as the agent idles', () => {
    const fixture = newFixture(3 * PARK_NS, (pass) => (pass < 5 ? 1 : 0), always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.passes()).toBe(5);
    expect(fixture.parks).toEqual([]);
    expect(fixture.timers.map(({ delayMs }) => delayMs)).toEqual([3]);
    expect(fixture.turns).toEqual([]);
    fixture.timers.splice(0)[0]?.callback();
    expect(fixture.passes()).toBe(6);
  });

  it('yields to the event loop every 200 us while there is work', () => {
    const fixture = newFixture(PARK_NS, () => 1, always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.passes()).toBe(200);
    expect(fixture.turns).toHaveLength(1);
    expect(fixture.timers).toEqual([]);
  });

  it('parks once if the idle time is too short for a timer', () => {
    const fixture = newFixture(PARK_NS / 4, () => 0, always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.parks).toEqual([PARK_NS / 4]);
    expect(fixture.turns).toHaveLength(1);
  });

  it('returns to the event loop after a duty cycle without work, even if the idle strategy spins', () => {
    const fixture = newFixture(IDLE_CONTINUE, (pass) => (pass < 5 ? 1 : 0), always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.passes()).toBe(5);
    expect(fixture.turns).toHaveLength(1);
    fixture.turn();
    expect(fixture.passes()).toBe(6);
  });

  it('returns to the event loop instead of parking for a time that is too short for a park', () => {
    const fixture = newFixture(PARK_NS / 25, () => 0, always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.parks).toEqual([]);
    expect([fixture.turns.length, fixture.timers.length]).toEqual([1, 0]);
  });

  it('can be woken early', () => {
    const fixture = newFixture(PARK_NS, () => 0, always);
    fixture.runner.start();
    fixture.turn();
    expect(fixture.timers).toHaveLength(1);
    fixture.runner.wake();
    fixture.runner.wake(); // does not schedule a second iteration
    expect(fixture.timers).toEqual([]);
    expect(fixture.turns).toHaveLength(1);
    fixture.turn();
    expect(fixture.passes()).toBe(2);
  });

  it('returns to the event loop in the duty cycle that opens a socket', () => {
    let passes = 0;
    const fixture = newFixture(
      PARK_NS,
      (pass) => {
        passes = pass;
        return 0;
      },
      () => passes >= 3,
    );
    fixture.runner.start();
    fixture.turn();
    expect(fixture.passes()).toBe(3);
    expect(fixture.turns).toHaveLength(1);
  });

  it('closes immediately while it idles', async () => {
    const fixture = newFixture(PARK_NS, () => 0, always);
    fixture.runner.start();
    fixture.turn();
    await fixture.runner.close();
    expect(fixture.life).toEqual(['start', 'close']);
    expect(fixture.timers).toEqual([]);
    fixture.runner.wake();
    expect(fixture.turns).toEqual([]);
  });
});
