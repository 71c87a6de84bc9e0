// SPDX-License-Identifier: Apache-2.0
/**
 * How code in the application's event loop waits (docs/internals/transport.md#waiting-in-a-client). Each polling loop
 * has a `Waiter`, which decides when the loop polls next. Every call that waits for a condition uses the loop in
 * `waitUntil`.
 */

import { AeronError } from '@aeron/core';
import {
  BackoffIdleStrategy,
  type Clock,
  type Duration,
  type IdleStrategy,
  type Job,
  type MessageText,
  NS_PER_MS,
  nextCallsPerClockRead,
  onAbort,
  realTime,
  SpinPolicy,
  TIME_SLICE_NS,
  withFields,
} from '@aeron/core/internal';
import { timeoutOptionMs } from './arguments.ts';
import { closedError } from './client-guard.ts';
import type { ResourceConductor } from './resource-conductor.ts';
import { WAITER_STAGE, type WakeSource } from './wait-schedule.ts';

/** The maximum number of idle polls without yielding, so that a busy-spin strategy cannot block the event loop. */
const MAX_IDLE_POLLS_PER_YIELD = 64;
const MIN_POLL_DELAY_MS = 1;
const NO_VERSION = -1;

/** The default backoff without wake-ups: 10 spins, about 1 ms of event loop yields, then one poll per millisecond. */
const DEFAULT_BACKOFF = {
  maxSpins: 10,
  maxYields: 1_000,
  minParkPeriodNs: NS_PER_MS,
  maxParkPeriodNs: NS_PER_MS,
} as const;

export interface WaiterOptions {
  /** If given, the loop polls according to this strategy, and does not wait to be woken. */
  readonly idleStrategy?: IdleStrategy | undefined;
  /** Whether a scheduled callback keeps the process alive. Default true. */
  readonly keepAlive?: boolean | undefined;
  /** Without wake-ups: the number of polls, one per event loop iteration, before backing off to 1 ms. Default 1000. */
  readonly eagerPolls?: number;
  /** Whether the loop must keep polling, because it also waits for a condition that nothing signals. Default false. */
  readonly mustPoll?: boolean | undefined;
}

/**
 * Decides when one polling loop polls next. A busy loop may poll continuously for about a millisecond. Then it yields
 * to the event loop. An idle loop spins briefly, and then sleeps until its source is notified. The owner must call
 * `cancel` when the loop ends.
 */
export class Waiter {
  readonly #clock: Clock;
  readonly #strategy: IdleStrategy;
  /** Whether the application supplied an idle strategy, which then replaces waiting for wake-ups. */
  readonly #hasUserStrategy: boolean;
  readonly #mustPoll: boolean;
  readonly #spin: SpinPolicy;
  #source: WakeSource;
  /** The source's `version` before the last poll. A different value means that the source was notified since. */
  #polledSourceVersion: number;
  /** This waiter's job in the schedule. It exists from the first wait until `cancel`. */
  #job: Job | undefined;
  #callback: (() => void) | undefined;
  /** What the scheduled callback waits for: the next pass (`due`), a signal (`sleeping`) or a timer (`polling`). */
  #state: 'due' | 'sleeping' | 'polling' = 'due';
  #keepAlive: boolean;
  /**
   * The value of `keepAlive` at the start of this time slice. If true, the loop may spin during this slice even after
   * `keepAlive` is cleared, because a caller that just received its response often calls again immediately.
   */
  #wasKeptAlive = false;
  #idlePollCount = 0;
  #workSinceClockRead = 0;
  /** The number of fragments to process before reading the clock again. */
  #workPerClockRead = 1;
  #lastClockReadNs: number;
  #sliceStartNs: number;
  #isTimeSliceExpired = false;

  constructor(source: WakeSource, options: WaiterOptions = {}) {
    const { clock } = source.waitSchedule.platform;
    const { idleStrategy, eagerPolls: maxYields = DEFAULT_BACKOFF.maxYields } = options;
    this.#source = source;
    this.#polledSourceVersion = source.version;
    this.#clock = clock;
    this.#strategy =
      idleStrategy ??
      new BackoffIdleStrategy({
        ...DEFAULT_BACKOFF,
        maxSpins: Math.min(DEFAULT_BACKOFF.maxSpins, maxYields),
        maxYields,
      });
    this.#hasUserStrategy = idleStrategy !== undefined && idleStrategy.alias !== 'wake';
    this.#mustPoll = options.mustPoll ?? false;
    this.#spin = new SpinPolicy(clock, { yieldCpu: () => this.#source.waitSchedule.yieldCpu() });
    this.#keepAlive = options.keepAlive ?? true;
    this.#sliceStartNs = this.#lastClockReadNs = clock.nanoTime();
  }

  /**
   * Replaces the source on which the loop sleeps. Set it while no callback is scheduled, and before `wakeAt`. The loop
   * then polls once more before it sleeps.
   */
  set source(source: WakeSource) {
    if (source !== this.#source) {
      if (source.waitSchedule !== this.#source.waitSchedule) {
        this.cancel(); // The new source belongs to another client, so cancel the job in the old client's schedule.
      }
      this.#source = source;
      this.#polledSourceVersion = NO_VERSION;
    }
  }

  /** Sets whether a scheduled callback keeps the process alive. */
  set keepAlive(keepAlive: boolean) {
    if (keepAlive !== this.#keepAlive) {
      this.#keepAlive = keepAlive;
      if (this.#state !== 'due') {
        this.#source.waitSchedule.adjustKeepAlive(keepAlive ? 1 : -1);
      }
    }
  }

  /** Whether the loop has used up its time slice, and should yield to the event loop before the next poll. */
  get isTimeSliceExpired(): boolean {
    return this.#isTimeSliceExpired;
  }

  get isScheduled(): boolean {
    return this.#callback !== undefined;
  }

  /** Records a poll that found work, and checks whether the time slice is over. */
  recordWork(workCount: number): void {
    this.#strategy.idle(workCount);
    this.#spin.onWork();
    this.#idlePollCount = 0;
    this.#workSinceClockRead += workCount;
    if (this.#workSinceClockRead >= this.#workPerClockRead) {
      const nowNs = this.#clock.nanoTime();
      this.#workSinceClockRead = 0;
      this.#workPerClockRead = nextCallsPerClockRead(this.#workPerClockRead, nowNs - this.#lastClockReadNs);
      this.#lastClockReadNs = nowNs;
      this.#isTimeSliceExpired = nowNs - this.#sliceStartNs >= TIME_SLICE_NS;
    }
  }

  /**
   * Decides how to wait after a poll that found nothing.
   *
   * @param mustPoll whether the caller also waits for a condition that causes no wake-up.
   * @returns true if the caller should poll again now. False if `callback` was scheduled to run the next poll.
   */
  onIdle(callback: () => void, mustPoll = this.#mustPoll): boolean {
    const source = this.#source;
    if (this.#hasUserStrategy || mustPoll || !source.waitSchedule.canBeWoken) {
      return this.#applyIdleStrategy(callback);
    }
    if (source.hasProducerWithoutWakeUps) {
      // Keep requesting wake-ups, in order to notice when every remaining producer can send them.
      source.expectSignal(MIN_POLL_DELAY_MS);
      return this.#applyIdleStrategy(callback);
    }
    if ((this.#keepAlive || this.#wasKeptAlive) && this.#spin.shouldContinue()) {
      this.yieldToEventLoop(callback);
      return false;
    }
    return this.sleep(callback);
  }

  /**
   * Like `onIdle`, but sleeps immediately, without a spin or an idle strategy. Call it only if the client can be woken.
   *
   * @param pollIntervalMs the maximum sleep time if a producer sends no wake-ups.
   */
  sleep(callback: () => void, pollIntervalMs = MIN_POLL_DELAY_MS): boolean {
    const source = this.#source;
    if (source.version !== this.#polledSourceVersion) {
      this.#polledSourceVersion = source.version;
      return true;
    }
    source.expectSignal(pollIntervalMs);
    this.#suspend(callback, 'sleeping');
    source.add(this);
    return false;
  }

  /** Schedules `callback` after `delayMs`. A call of `wake` ends the delay early, but a signal does not. */
  pause(callback: () => void, delayMs: number): void {
    this.#source.waitSchedule.scheduleAfter(this.#suspend(callback, 'polling'), delayMs);
  }

  /** Schedules `callback` for the next event loop iteration. `cancel` unschedules it. */
  yieldToEventLoop(callback: () => void, keepAlive = this.#keepAlive || this.#wasKeptAlive): void {
    this.#source.waitSchedule.scheduleNow(this.#job ?? this.#addJob(), keepAlive);
    this.#endSleep();
    this.#callback = callback;
  }

  /** Waits until it is time to poll again. @param workCount the work count of the last poll. */
  async untilNextPoll(workCount: number): Promise<void> {
    if (workCount > 0) {
      this.recordWork(workCount);
      if (this.isTimeSliceExpired) {
        await new Promise<void>((resolve) => this.yieldToEventLoop(resolve));
      }
      return;
    }
    await new Promise<void>((resolve) => {
      if (this.onIdle(resolve)) {
        resolve();
      }
    });
  }

  /** Ends a sleep: the scheduled callback runs in the next pass. */
  wake(): void {
    if (this.#callback !== undefined && this.#state !== 'due') {
      this.yieldToEventLoop(this.#callback);
    }
  }

  /** Sets a deadline for the current sleep. Only the earliest deadline is kept, so call this before every sleep. */
  wakeAt(deadlineNs: number): void {
    (this.#job ?? this.#addJob()).wakeAt(deadlineNs);
  }

  /** Calls the scheduled callback now, synchronously. */
  runNow(): void {
    const callback = this.#callback;
    if (callback !== undefined) {
      this.#callback = undefined;
      this.#endSleep();
      callback();
    }
  }

  /**
   * Tells the waiter that work is expected soon. Resets the idle strategy, and polls in the next pass, unless the loop
   * is sleeping until a signal.
   */
  expectWork(): void {
    const callback = this.#callback;
    this.#strategy.reset();
    if (callback !== undefined && this.#state !== 'sleeping') {
      this.yieldToEventLoop(callback);
    }
  }

  /** Cancels the callback and deadline, and removes this waiter's job from the schedule. The waiter can be reused. */
  cancel(): void {
    const job = this.#job;
    this.#callback = undefined;
    this.#job = undefined;
    this.#endSleep();
    if (job !== undefined) {
      this.#source.waitSchedule.remove(job);
    }
  }

  /** Called by the schedule. It starts a new time slice of the loop, and runs the scheduled callback. */
  doWork(): number {
    const callback = this.#callback;
    if (callback !== undefined) {
      this.#callback = undefined;
      this.#endSleep();
      this.#polledSourceVersion = this.#source.version;
      this.#wasKeptAlive = this.#keepAlive;
      this.#idlePollCount = 0;
      this.#workSinceClockRead = 0;
      this.#isTimeSliceExpired = false;
      this.#sliceStartNs = this.#lastClockReadNs = this.#clock.nanoTime();
      callback();
    }
    return 0; // Report no work, because the callback itself schedules the next run if it needs one.
  }

  #applyIdleStrategy(callback: () => void): boolean {
    const parkNs = this.#strategy.idle(0);
    if (parkNs === 0 && ++this.#idlePollCount < MAX_IDLE_POLLS_PER_YIELD) {
      return true;
    }
    if (parkNs <= 0) {
      this.yieldToEventLoop(callback);
    } else if (this.#hasUserStrategy) {
      this.pause(callback, Math.max(1, Math.round(parkNs / NS_PER_MS)));
    } else {
      this.pause(callback, MIN_POLL_DELAY_MS);
      this.#source.add(this);
    }
    return false;
  }

  #suspend(callback: () => void, state: 'sleeping' | 'polling'): Job {
    this.#endSleep();
    this.#callback = callback;
    this.#state = state;
    if (this.#keepAlive) {
      this.#source.waitSchedule.adjustKeepAlive(1);
    }
    return this.#job ?? this.#addJob();
  }

  #endSleep(): void {
    if (this.#state !== 'due') {
      this.#state = 'due';
      this.#source.remove(this);
      if (this.#keepAlive) {
        this.#source.waitSchedule.adjustKeepAlive(-1);
      }
    }
  }

  #addJob(): Job {
    this.#job = this.#source.waitSchedule.schedule.add(this, { stage: WAITER_STAGE, startsIdle: true });
    return this.#job;
  }
}

/** The abort signal and the timeout of a wait. */
export interface WaitAbortOptions {
  readonly signal?: AbortSignal | undefined;
  /** The wait fails with `error()` if `probe` still returns undefined at or after `deadlineNs`. */
  readonly timeout?: { readonly clock: Pick<Clock, 'nanoTime'>; readonly deadlineNs: number; error(): Error };
}

/**
 * Calls `probe` now, and again whenever `waiter` wakes up, until it returns something other than undefined.
 *
 * @param waiter is cancelled at the end.
 * @returns the result of the probe. Rejects with the probe's error, the signal's reason, or the timeout error.
 */
export function waitUntil<T>(
  waiter: Pick<Waiter, 'onIdle' | 'wakeAt' | 'cancel'>,
  probe: () => T | undefined,
  { signal, timeout }: WaitAbortOptions = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    let hasEnded = false;
    const end = <Value>(settle: (value: Value) => void, value: Value): void => {
      hasEnded = true;
      waiter.cancel();
      removeListener();
      settle(value);
    };
    const attempt = (): void => {
      try {
        const result = hasEnded ? undefined : probe();
        if (hasEnded) {
          return; // the signal aborted, possibly during the probe
        }
        if (result !== undefined) {
          end(resolve, result);
        } else if (timeout !== undefined && timeout.clock.nanoTime() >= timeout.deadlineNs) {
          end(reject, timeout.error());
        } else {
          waiter.wakeAt(timeout?.deadlineNs ?? Number.POSITIVE_INFINITY);
          if (waiter.onIdle(attempt)) {
            // Probe again in a microtask, not synchronously. Every probe after the first may run the client's duty
            // cycle, which is unsafe if the caller is inside one of the client's handlers.
            realTime.queueMicrotask(attempt);
          }
        }
      } catch (error) {
        end(reject, error);
      }
    };
    const removeListener = onAbort(signal, () => end(reject, signal?.reason));
    attempt();
  });
}

/** Options of a wait. */
export interface EventWaitOptions {
  /** Cancels the wait; the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Timeout in ms, after which the promise rejects with TIMEOUT. Default: no timeout. */
  readonly timeoutMs?: Duration;
}

/** The awaited event. */
export interface AwaitedEvent {
  /** Notified when the condition may have changed. */
  readonly wakeSource: WakeSource;
  /** Describes the event in error messages. */
  readonly what: MessageText;
  readonly advice: string;
}

/**
 * Waits until `probe` returns a value.
 *
 * @param probe returns undefined while the condition does not hold. If it throws, the promise rejects with that error.
 * @returns the value. Rejects with the signal's reason, TIMEOUT, or CLOSED when the client closes.
 */
export function waitFor<T>(
  conductor: ResourceConductor,
  { wakeSource, what, advice }: AwaitedEvent,
  probe: () => T | undefined,
  options: EventWaitOptions = {},
): Promise<T> {
  const { clock, waitSchedule, usesAgentInvoker } = conductor;
  const { signal } = options;
  let timeoutMs: number;
  try {
    timeoutMs = timeoutOptionMs(options) ?? Number.POSITIVE_INFINITY;
  } catch (error) {
    return Promise.reject(error);
  }
  let hasWaited = false;
  const probeClient = (): T | undefined => {
    if (hasWaited) {
      conductor.service();
    }
    hasWaited = true;
    const result = probe();
    if (result === undefined && conductor.isClosed) {
      throw closedError(withFields`the client was closed while waiting for ${what}`, conductor.closeReason);
    }
    return result;
  };
  const error = () =>
    new AeronError('TIMEOUT', withFields`timed out waiting for ${what}: timeoutMs=${timeoutMs}: ${advice}`);
  const timeout = { clock, deadlineNs: clock.nanoTime() + timeoutMs * NS_PER_MS, error };
  const waiter = new Waiter(wakeSource, { eagerPolls: 0, mustPoll: usesAgentInvoker });
  return waitSchedule.yielder.settleFairly(waitUntil(waiter, probeClient, { signal, timeout }));
}
