// SPDX-License-Identifier: Apache-2.0
/**
 * Polls an archive or cluster client from the event loop. While a caller awaits a result, the client is polled whenever
 * its Aeron client is woken. At other times, it is polled only when its subscription is woken. It is also polled at its
 * next deadline.
 */

import { type AgentInvoker, NS_PER_MS, type Platform } from '@aeron/core/internal';
import type { Aeron } from '../api/aeron.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { Waiter, waitUntil } from '../waiting/waiter.ts';

/** The number of empty polls, one per event loop iteration, before backoff starts. Used only without wake-ups. */
const POLLS_BEFORE_BACKOFF = 100;
/** The interval between retries. A subscription whose publisher sends no wake-ups is also polled at this interval. */
const RETRY_INTERVAL_MS = 20;
/**
 * The maximum poll interval. The application may make a request directly on the session, without waking the runner.
 * This interval bounds how late the runner notices such a request's deadline.
 */
const MAX_POLL_DELAY_NS = 1_000_000_000;

/** A `nextPollNs` value that requests a poll after `RETRY_INTERVAL_MS`. Use it if no wake-up will end the wait. */
export const RETRY_SOON = Number.NEGATIVE_INFINITY;

/** The dependencies that a client needs to run in the event loop. */
export interface SessionRunnerConfig {
  readonly platform: Platform;
  /** Runs an agent in this thread, such as a media driver. It is called while a result is awaited. */
  readonly agentInvoker: Pick<AgentInvoker, 'invoke'> | undefined;
}

export interface PollableSession {
  readonly aeron: Aeron;
  /** Runs one duty cycle, and returns the work count. */
  poll(): number;
  /** Whether a caller is waiting for a result. Polling keeps the process alive only while this is true. */
  readonly isAwaited: boolean;
  /**
   * Whether every awaited result arrives as a message on `subscription`. If so, other wake-ups are ignored, which saves
   * work when hundreds of clients share one Aeron client.
   */
  readonly awaitsOnlyMessages?: boolean;
  /** The deadline for the next `poll` if no wake-up comes. A time in the past is treated as `RETRY_SOON`. */
  readonly nextPollNs: number;
  /** The subscription on which the server's messages can arrive at any time. Undefined while disconnected. */
  readonly subscription: Subscription | undefined;
}

/** The abort signal and the timeout of a wait. */
export interface WaitLimits {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs: number;
}

export class SessionRunner {
  /** For each pending call of `until`, the function that tests its condition again. */
  readonly #conditionChecks = new Set<() => void>();
  readonly #session: PollableSession;
  readonly #config: SessionRunnerConfig;
  readonly #run = (): void => this.#poll();
  readonly #waiter: Waiter;
  #isStopped = false;

  constructor(session: PollableSession, config: SessionRunnerConfig) {
    this.#session = session;
    this.#config = config;
    this.#waiter = new Waiter(session.aeron.waitSchedule.anyEventSource, {
      eagerPolls: POLLS_BEFORE_BACKOFF,
      keepAlive: false,
    });
    this.#waiter.pause(this.#run, 1);
  }

  /** Schedules a poll soon. Call it when a new result is awaited. */
  wake(): void {
    if (!this.#isStopped) {
      this.#waiter.expectWork();
      this.#waiter.yieldToEventLoop(this.#run, true);
    }
  }

  /**
   * Calls `probe` now and after each poll.
   *
   * @returns its first result that is not undefined. Rejects with any error from `probe`, the reason of the signal, or
   * `timeoutError`.
   */
  until<T>(probe: () => T | undefined, { signal, timeoutMs }: WaitLimits, timeoutError: () => Error): Promise<T> {
    const { clock } = this.#config.platform;
    const timeout = { clock, deadlineNs: clock.nanoTime() + timeoutMs * NS_PER_MS, error: timeoutError };
    let probeAgain = (): void => undefined;
    // Call `probe` directly after a poll, so that a response that has already arrived is seen before the deadline is
    // checked.
    const afterPollWaiter = {
      onIdle: (callback: () => void): boolean => {
        probeAgain = callback;
        this.#conditionChecks.add(callback);
        return false;
      },
      wakeAt: (deadlineNs: number): void => this.#waiter.wakeAt(deadlineNs),
      cancel: () => this.#conditionChecks.delete(probeAgain),
    };
    const result = waitUntil(afterPollWaiter, probe, { signal, timeout });
    this.wake();
    return this.#session.aeron.waitSchedule.yielder.settleFairly(result);
  }

  /** Settles the waits whose condition holds or that timed out. It runs after each poll. */
  checkConditions(): void {
    if (this.#conditionChecks.size > 0) {
      for (const probeAgain of [...this.#conditionChecks]) {
        probeAgain();
      }
    }
  }

  /**
   * Stops polling, and calls the `probe` function of each pending `until` call one last time. In that call, `probe`
   * must return a result or throw. Otherwise its promise never settles.
   */
  stop(): void {
    this.#isStopped = true;
    this.checkConditions();
    this.#waiter.cancel();
  }

  #isAwaited(): boolean {
    return this.#conditionChecks.size > 0 || this.#session.isAwaited;
  }

  #poll(): void {
    try {
      while (this.#pollOnce()) {
        // keep polling until the waiter is ready to sleep
      }
    } catch (error) {
      this.wake(); // An application listener threw. Schedule another poll, so that polling continues.
      throw error;
    }
  }

  /** Polls once, and returns whether to poll again immediately. */
  #pollOnce(): boolean {
    const session = this.#session;
    const waiter = this.#waiter;
    if (this.#isAwaited()) {
      invokeAgents(session.aeron, this.#config);
    }
    const workCount = session.poll();
    this.checkConditions();
    if (workCount > 0) {
      waiter.recordWork(workCount);
    }
    if (this.#isStopped || waiter.isScheduled) {
      return false;
    }
    if (workCount > 0) {
      waiter.yieldToEventLoop(this.#run, true);
      return false;
    }
    return this.#scheduleIdlePoll();
  }

  /**
   * Schedules the next poll after a poll without work. While no result is awaited, the runner waits only for the
   * subscription, and does not keep the process alive.
   *
   * @returns whether to poll again immediately.
   */
  #scheduleIdlePoll(): boolean {
    // Read `aeron` and `subscription` each time, because both are replaced when the media driver restarts.
    const { aeron, subscription, awaitsOnlyMessages, nextPollNs } = this.#session;
    const waiter = this.#waiter;
    const isAwaited = this.#isAwaited();
    const mustPoll = hasInvokedAgents(aeron, this.#config);
    const subscriptionWakeSource = awaitsOnlyMessages || !isAwaited ? subscription?.wakeSource : undefined;
    waiter.source = subscriptionWakeSource ?? aeron.waitSchedule.anyEventSource;
    waiter.keepAlive = isAwaited;
    waiter.wakeAt(nextPollTimeNs(this.#config.platform.clock.nanoTime(), nextPollNs));
    if (isAwaited) {
      return waiter.onIdle(this.#run, mustPoll);
    }
    if (subscriptionWakeSource !== undefined && !mustPoll && aeron.waitSchedule.canBeWoken) {
      return waiter.sleep(this.#run, RETRY_INTERVAL_MS);
    }
    waiter.pause(this.#run, RETRY_INTERVAL_MS);
    return false;
  }
}

/** The time of the next poll if no wake-up comes. */
function nextPollTimeNs(nowNs: number, nextPollNs: number): number {
  return nextPollNs <= nowNs ? nowNs + RETRY_INTERVAL_MS * NS_PER_MS : Math.min(nextPollNs, nowNs + MAX_POLL_DELAY_NS);
}

/** Whether this thread has agents that run only when invoked. They send no wake-ups, so the caller must poll. */
export function hasInvokedAgents(aeron: Aeron, { agentInvoker }: SessionRunnerConfig): boolean {
  return agentInvoker !== undefined || aeron.conductorAgentInvoker !== undefined;
}

/** Invokes this thread's agents, such as an embedded media driver, which the awaited result may depend on. */
function invokeAgents(aeron: Aeron, { agentInvoker }: SessionRunnerConfig): void {
  agentInvoker?.invoke();
  aeron.conductorAgentInvoker?.invoke();
}

/**
 * Calls `step` after each event of the driver and once per millisecond, until `step` returns a value.
 *
 * @returns that value. Rejects with the error that `step` throws, or with the reason of the signal.
 */
export function pollUntil<T>(
  aeron: Aeron,
  config: SessionRunnerConfig,
  step: () => T | undefined,
  signal?: AbortSignal,
): Promise<T> {
  const probe = (): T | undefined => {
    invokeAgents(aeron, config);
    return step();
  };
  return waitUntil(new Waiter(aeron.waitSchedule.anyEventSource, { eagerPolls: 0, mustPoll: true }), probe, { signal });
}

/** Opens a session in steps. */
export interface SessionConnector<Session> {
  readonly step: string;
  /** The deadline for the next `poll` if no wake-up comes. A time in the past is treated as `RETRY_SOON`. */
  readonly nextPollNs: number;
  poll(): Session | undefined;
}

/**
 * Polls `connector` until it returns a session. It polls after each completed step, after each signal of the Aeron
 * client, and at each deadline. Rejects with the error that `poll` throws, or with the reason of the abort signal.
 */
export function untilConnected<Session>(
  aeron: Aeron,
  config: SessionRunnerConfig,
  connector: SessionConnector<Session>,
  signal?: AbortSignal,
): Promise<Session> {
  const waiter = new Waiter(aeron.waitSchedule.anyEventSource, {
    eagerPolls: 0,
    mustPoll: hasInvokedAgents(aeron, config),
  });
  const probe = (): Session | undefined => {
    invokeAgents(aeron, config);
    const { step } = connector;
    const session = connector.poll();
    if (session !== undefined) {
      return session;
    }
    if (step !== connector.step) {
      return probe(); // Poll again immediately, because the new step may be able to finish without waiting.
    }
    waiter.wakeAt(nextPollTimeNs(config.platform.clock.nanoTime(), connector.nextPollNs));
    return undefined;
  };
  return waitUntil(waiter, probe, { signal });
}
