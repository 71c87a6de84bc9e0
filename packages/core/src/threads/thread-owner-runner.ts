// SPDX-License-Identifier: Apache-2.0
/**
 * Runs an agent in a dedicated thread. The thread parks (blocks) as the idle strategy decides. It yields to the event
 * loop every few milliseconds, because messages, signals and the cleanup of unmapped memory are handled there. While
 * the agent has pending I/O on the event loop (see EventLoopUsage), the runner yields whenever the agent is idle, and
 * frequently while it works.
 */

import { toError } from '@aeron/base/internal';
import type { Agent } from '../agent/agent.ts';
import { AgentInvoker, type AgentInvokerOptions } from '../agent/agent-invoker.ts';
import { IDLE_CONTINUE, IDLE_YIELD, type IdleStrategy } from '../agent/idle-strategy.ts';
import type { Datagrams, Platform, WaitResult } from '../platform/platform.ts';
import type { Sleeper } from '../wake/sleeper.ts';

/**
 * The interval between yields to the event loop while the agent has no pending I/O there. One duty cycle and one park
 * may extend the interval.
 */
const YIELD_INTERVAL_NS = 20_000_000;
/** The interval between yields to the event loop while the agent has pending I/O there. */
const PENDING_IO_YIELD_INTERVAL_NS = 200_000;
/** An event loop's minimum timer delay. For a shorter idle time, the runner parks instead of setting a timer. */
const TIMER_RESOLUTION_NS = 1_000_000;
/**
 * Linux may oversleep by this much. For a shorter idle time, the runner yields to the event loop instead of parking.
 */
const TIMER_SLACK_NS = 50_000;
/** The maximum time for which the runner repeats long parks without a duty cycle in between. */
const MAX_IDLE_NS = 100_000_000;

type AgentPlatform = Pick<Platform, 'clock' | 'scheduler' | 'threads'> & Partial<Pick<Platform, 'wakePipes' | 'files'>>;

export interface ThreadOwnerOptions extends AgentInvokerOptions {
  readonly idleStrategy: IdleStrategy;
  /** Returns whether the agent has pending I/O on the event loop. By default, it never has. */
  readonly needsEventLoop?: () => boolean;
  /**
   * Returns a function that parks until a datagram arrives, or undefined while no such function is available. By
   * default, the runner uses the platform's `park`.
   */
  readonly wait?: () => ((durationNs: number) => void) | undefined;
  /** Lets other threads wake this one. With a sleeper, a wake-up signal or an event-loop event ends a park early. */
  readonly sleeper?: Sleeper | undefined;
}

export class ThreadOwnerRunner {
  /** Settles when the agent has stopped; rejects if the error handler threw. */
  readonly closed: Promise<void>;
  readonly #invoker: AgentInvoker;
  readonly #idleStrategy: IdleStrategy;
  readonly #needsEventLoop: () => boolean;
  readonly #getDatagramWait: () => ((durationNs: number) => void) | undefined;
  readonly #agent: Agent;
  readonly #sleeper: Sleeper | undefined;
  readonly #onWake = (): void => this.wake();
  readonly #platform: AgentPlatform;
  readonly #sliceCallback = (): void => this.#runSlice();
  readonly #closedResolvers = Promise.withResolvers<void>();
  #isStopping = false;
  #keepAlive = true;
  /** The scheduler handle of the next time slice. */
  #timerHandle: unknown;
  /** Whether the next slice waits for a timer. */
  #isParked = false;
  #isParkLong = false;
  /**
   * Whether the last long park timed out. If so, the event loop has no I/O pending, so the runner yields less often.
   */
  #isFullyIdle = false;

  constructor(options: ThreadOwnerOptions, platform: AgentPlatform) {
    this.#invoker = new AgentInvoker(options);
    this.#idleStrategy = options.idleStrategy;
    this.#needsEventLoop = options.needsEventLoop ?? (() => false);
    this.#getDatagramWait = options.wait ?? (() => undefined);
    this.#agent = options.agent;
    this.#sleeper = options.sleeper;
    this.#platform = platform;
    this.closed = this.#closedResolvers.promise;
  }

  get isRunning(): boolean {
    return this.#invoker.isRunning;
  }

  /** Whether the running agent keeps the process alive. */
  set keepAlive(keepAlive: boolean) {
    this.#keepAlive = keepAlive;
    this.#reschedule();
  }

  /** Returns after the agent's `onStart`. The first duty cycle runs later, from the event loop. */
  start(): void {
    this.#invoker.start();
    this.#scheduleNextSlice(IDLE_YIELD);
  }

  /** Closes the agent after the current time slice. Idempotent. @returns `closed`. */
  close(): Promise<void> {
    this.#isStopping = true;
    this.wake();
    return this.closed;
  }

  /** Closes the agent synchronously. Use it in a thread that is about to exit. Idempotent. */
  closeNow(): void {
    this.#isStopping = true;
    this.#invoker.close();
    this.#closedResolvers.resolve();
  }

  /** Resumes the agent early if it is idle and waiting for an event loop timer. Call it when the agent has work. */
  wake(): void {
    if (this.#isParked) {
      this.#reschedule();
    }
  }

  #reschedule(): void {
    if (this.#timerHandle !== undefined) {
      this.#platform.scheduler.cancel(this.#timerHandle);
      this.#scheduleNextSlice(IDLE_YIELD);
    }
  }

  #runSlice(): void {
    this.#timerHandle = undefined;
    try {
      this.#onWokenUp();
      this.#scheduleNextSlice(this.#needsEventLoop() ? this.#runUntilIdle() : this.#runWithBlockingParks());
    } catch (error) {
      this.#closedResolvers.reject(toError(error));
    }
  }

  get #mayRun(): boolean {
    return this.#invoker.isRunning && !this.#isStopping;
  }

  /** Runs duty cycles until the agent idles. @returns the idle strategy's result, or IDLE_YIELD when time is up. */
  #runUntilIdle(): number {
    const { clock } = this.#platform;
    const endNs = clock.nanoTime() + PENDING_IO_YIELD_INTERVAL_NS;
    do {
      const workCount = this.#invoker.invoke();
      const idleNs = this.#idleStrategy.idle(workCount);
      if (idleNs !== IDLE_CONTINUE) {
        return idleNs;
      }
      if (workCount <= 0) {
        return IDLE_YIELD; // Yield, because datagrams are sent and received only while the event loop runs.
      }
    } while (this.#mayRun && clock.nanoTime() < endNs);
    return IDLE_YIELD;
  }

  #runWithBlockingParks(): number {
    const { clock, files } = this.#platform;
    const startNs = clock.nanoTime();
    // Read once per time slice, so a new socket is watched only from the next slice.
    const wait = this.#getDatagramWait();
    let busySinceNs = startNs;
    for (;;) {
      const idleNs = this.#idleStrategy.idle(this.#invoker.invoke());
      if (!this.#mayRun || this.#needsEventLoop()) {
        return IDLE_YIELD;
      }
      const nowNs = clock.nanoTime();
      if (idleNs > 0 && this.#sleeper !== undefined) {
        // Yield to the event loop before a sleep, because yielding afterwards would delay the work that woke the
        // thread.
        if (nowNs - startNs >= (this.#isFullyIdle ? MAX_IDLE_NS : YIELD_INTERVAL_NS) || !this.#sleep(idleNs, wait)) {
          return IDLE_YIELD;
        }
        busySinceNs = clock.nanoTime();
        continue;
      }
      if (idleNs !== IDLE_CONTINUE) {
        this.#park(idleNs, wait);
      }
      // While a file sync is pending, yield sooner, because the sync's result arrives on the event loop.
      const busyNs = nowNs + Math.max(idleNs, 0) - busySinceNs;
      if (busyNs >= YIELD_INTERVAL_NS || (busyNs >= PENDING_IO_YIELD_INTERVAL_NS && files?.pendingSyncCount)) {
        return IDLE_YIELD;
      }
    }
  }

  #park(idleNs: number, wait: Datagrams['wait']): void {
    if (wait === undefined) {
      this.#platform.threads.park(Math.max(idleNs, 0));
    } else {
      wait(Math.max(idleNs, 0));
    }
  }

  /** Blocks until there is work, or the timeout expires. @returns false if the event loop has events to deliver. */
  #sleep(durationNs: number, wait: Datagrams['wait']): boolean {
    const sleeper = this.#sleeper as Sleeper;
    const waitForAnyEvent = this.#platform.wakePipes?.wait;
    let result: WaitResult = 'woken';
    this.#isParkLong = durationNs > TIMER_RESOLUTION_NS;
    if (waitForAnyEvent === undefined) {
      this.#park(durationNs, wait);
    } else if (sleeper.prepareSleep()) {
      // After a timeout, park again if the schedule allows it. That is much cheaper than a duty cycle with cold CPU
      // caches.
      for (let parkNs = durationNs, remainingIdleNs = MAX_IDLE_NS; parkNs > 0;) {
        result = waitForAnyEvent(sleeper.wakePipe, parkNs, this.#agent.schedule?.watches?.batching.isCollecting);
        remainingIdleNs -= parkNs;
        parkNs =
          result === 'timeout' && this.#isParkLong && remainingIdleNs > 0
            ? (this.#agent.schedule?.extendIdle() ?? 0)
            : 0;
      }
    }
    this.#isFullyIdle = this.#isParkLong && result === 'timeout' && this.#agent.schedule !== undefined;
    this.#onWokenUp();
    return result !== 'event-loop';
  }

  #onWokenUp(): void {
    this.#sleeper?.takeSignals();
    const { schedule } = this.#agent;
    if (this.#isParkLong && schedule !== undefined) {
      schedule.hasParked = true;
    }
    this.#isParkLong = false;
  }

  /** Prepares to sleep on an event-loop timer. @returns the duration, or IDLE_YIELD if no timer is needed. */
  #prepareSleep(durationNs: number): number {
    const sleeper = this.#sleeper;
    if (sleeper?.wakePipe === undefined) {
      return durationNs;
    }
    if (durationNs < TIMER_RESOLUTION_NS) {
      this.#sleep(durationNs, undefined);
      return IDLE_YIELD;
    }
    this.#isParkLong = durationNs > TIMER_RESOLUTION_NS;
    sleeper.listen(this.#onWake);
    return sleeper.prepareSleep() ? durationNs : IDLE_YIELD;
  }

  /** Schedules the next slice after the idle time, or closes the agent. */
  #scheduleNextSlice(idleResult: number): void {
    const idleNs = idleResult > 0 && this.#mayRun ? this.#prepareSleep(idleResult) : idleResult;
    const { scheduler, threads } = this.#platform;
    this.#timerHandle = undefined;
    this.#isParked = idleNs >= TIMER_RESOLUTION_NS;
    if (!this.#mayRun) {
      this.#invoker.close();
      this.#closedResolvers.resolve();
    } else if (this.#isParked) {
      this.#timerHandle = scheduler.after(
        Math.floor(idleNs / TIMER_RESOLUTION_NS),
        this.#sliceCallback,
        this.#keepAlive,
      );
    } else {
      if (idleNs >= TIMER_SLACK_NS) {
        threads.park(idleNs);
      }
      this.#timerHandle = scheduler.soon(this.#sliceCallback, this.#keepAlive);
    }
  }
}
