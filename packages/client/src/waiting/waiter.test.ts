// SPDX-License-Identifier: Apache-2.0
import { getEventListeners } from 'node:events';
import { FixedIdleStrategy, IDLE_CONTINUE, IDLE_YIELD } from '@aeron/core/internal';
import { ManualLoop } from '../testing/subscription-fixture.ts';
import { WaitSchedule } from './wait-schedule.ts';
import { Waiter, waitUntil } from './waiter.ts';

describe('Waiter', () => {
  it('polls directly, then once per event loop iteration, then once per millisecond', async () => {
    const loop = new ManualLoop();
    const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource);
    let spins = 0;
    while (waiter.onIdle(() => undefined)) {
      spins++;
    }
    expect(spins).toBe(10);
    // Each event loop iteration causes one more check, as long as iterations take no time.
    let yielder = 0;
    for (;;) {
      await loop.runIteration(0);
      if (waiter.isScheduled) {
        break;
      }
      yielder++;
      waiter.onIdle(() => undefined);
    }
    expect(yielder).toBe(1000);
    await loop.runIteration(1);
    expect(waiter.isScheduled).toBe(false);
  });

  it('starts again after work', () => {
    const loop = new ManualLoop();
    const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource);
    const countSpins = (): number => {
      let spins = 0;
      while (waiter.onIdle(() => undefined)) {
        spins++;
      }
      return spins;
    };
    countSpins();
    expect(countSpins()).toBe(0);
    waiter.recordWork(1);
    expect(countSpins()).toBe(10);
  });

  it('yields after a millisecond of work', async () => {
    const loop = new ManualLoop();
    const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource);
    for (let i = 0; i < 100; i++) {
      waiter.recordWork(1);
    }
    expect(waiter.isTimeSliceExpired).toBe(false);
    loop.advanceBusy(1_000_000);
    for (let i = 0; i < 16; i++) {
      waiter.recordWork(1);
    }
    expect(waiter.isTimeSliceExpired).toBe(true);
    waiter.yieldToEventLoop(() => undefined);
    await loop.runIteration();
    expect(waiter.isTimeSliceExpired).toBe(false);
  });

  it('yields to the event loop even if the strategy never does', () => {
    const loop = new ManualLoop();
    const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource, {
      idleStrategy: new FixedIdleStrategy('spin', IDLE_CONTINUE),
    });
    let spins = 0;
    while (waiter.onIdle(() => undefined)) {
      spins++;
    }
    expect(spins).toBeLessThan(100);
    expect(loop.pendingCount).toBe(1);
  });

  it('keeps the process alive unless told not to', async () => {
    for (const keepAlive of [true, false]) {
      const loop = new ManualLoop();
      const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource, { keepAlive });
      waiter.yieldToEventLoop(() => undefined);
      expect(loop.keepsAlive).toBe(keepAlive);
      await loop.runIteration();
      for (let i = 0; i < 2000; i++) {
        waiter.onIdle(() => undefined);
      }
      expect([loop.pendingCount, loop.keepsAlive]).toEqual([1, keepAlive]);
    }
  });

  it('keeps the process alive for what is due after a callback has thrown', async () => {
    const loop = new ManualLoop();
    const { anyEventSource: anything } = new WaitSchedule({ clock: loop, scheduler: loop });
    const waiter = new Waiter(anything);
    let isResumed = false;
    const throwOnce = (): void => {
      waiter.yieldToEventLoop(() => {
        isResumed = true;
      });
      throw new Error('of a listener');
    };
    waiter.yieldToEventLoop(throwOnce);
    await expect(loop.runIteration()).rejects.toThrow('of a listener');
    while (!isResumed) {
      expect(loop.keepsAlive).toBe(true);
      await loop.runIteration();
    }
  });

  it('calls nothing after cancel, and otherwise only the last callback', async () => {
    const loop = new ManualLoop();
    const waiter = new Waiter(new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource, {
      idleStrategy: new FixedIdleStrategy('yield', IDLE_YIELD),
    });
    const called: string[] = [];
    waiter.onIdle(() => called.push('first'));
    waiter.onIdle(() => called.push('second'));
    await loop.runIteration();
    expect(called).toEqual(['second']);
    waiter.onIdle(() => called.push('third'));
    waiter.cancel();
    waiter.cancel();
    await loop.runIteration();
    expect(called).toEqual(['second']);
  });
});

describe('waitUntil', () => {
  async function wait() {
    const loop = new ManualLoop();
    const source = new WaitSchedule({ clock: loop, scheduler: loop }).anyEventSource;
    const abort = new AbortController();
    const probe = jest.fn((): string | undefined => undefined);
    const timeout = { clock: loop, deadlineNs: 5e6, error: () => new Error('too late') };
    const result = waitUntil(new Waiter(source, { eagerPolls: 0 }), probe, { signal: abort.signal, timeout });
    const outcome = result.catch((error: Error) => error.message);
    await loop.runIteration();
    await loop.runIteration();
    return { loop, source, abort, probe, outcome };
  }

  type Wait = Awaited<ReturnType<typeof wait>>;
  const fail = (): never => {
    throw new Error('broken');
  };

  it.each<[string, (all: Wait) => unknown]>([
    ['found', ({ probe }) => probe.mockReturnValue('found')],
    ['broken', ({ probe }) => probe.mockImplementation(fail)],
    ['aborted', ({ abort }) => abort.abort(new Error('aborted'))],
    ['too late', ({ loop }) => loop.advanceBusy(5e6)],
  ])('ends with "%s", and leaves nothing behind', async (expected, cause) => {
    const all = await wait();
    const { loop, source, abort, probe, outcome } = all;
    expect(loop.keepsAlive).toBe(true);
    cause(all);
    source.notify();
    await loop.runIteration();
    expect(await outcome).toBe(expected);
    probe.mockClear();
    source.notify();
    expect([loop.pendingCount, getEventListeners(abort.signal, 'abort')]).toEqual([0, []]);
    await loop.runIteration(10);
    expect(probe).not.toHaveBeenCalled();
  });

  it('prefers a result to the timeout', async () => {
    const { loop, probe, outcome } = await wait();
    probe.mockReturnValue('found');
    await loop.runIteration(10);
    expect(await outcome).toBe('found');
  });
});
