// SPDX-License-Identifier: Apache-2.0
/**
 * Polls a client of an archive or a cluster from the event loop. While something is awaited, every signal of its Aeron
 * client makes it poll. Otherwise only its own subscription does. One timer follows its next deadline.
 */

import { type AgentInvoker, NS_PER_MS, type Platform } from '@aeron/core/internal';
import type { Aeron } from '../aeron.ts';
import { onAbort } from '../conductor/on-abort.ts';
import { EventLoopPace } from '../streams/event-loop-pace.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { DeadlineTimer } from './deadline-timer.ts';
import { type PendingCall, PendingCalls } from './pending-calls.ts';

/** Rounds without work that follow each other as fast as the event loop turns, if nobody wakes the client. */
const EAGER_ROUNDS = 100;
/** The interval for retries, and for a subscription whose publisher wakes nobody. */
const RETRY_INTERVAL_NS = 20_000_000;
/** The application can make requests on a session directly. Their deadlines are found this late. */
const LONGEST_PAUSE_NS = 1_000_000_000;

/** A `nextPollNs` for a retry whose obstacle can disappear without a wake-up. */
export const RETRY_SOON = Number.NEGATIVE_INFINITY;

/** The dependencies that a client needs to run in the event loop. */
export interface PumpConfig {
  readonly platform: Platform;
  /** Invoked while something is awaited. */
  readonly agentInvoker: Pick<AgentInvoker, 'invoke'> | undefined;
}

export interface Polled {
  readonly aeron: Aeron;
  /** @returns the work count. */
  poll(): number;
  /** Whether somebody waits for a result. Only then the process stays alive. */
  readonly isAwaited: boolean;
  /** Whether only its subscription can end the waits. Hundreds of such clients then do not all poll at each signal. */
  readonly awaitsOnlyMessages?: boolean;
  /** The time at which `poll` has work that no wake-up announces. A time in the past is treated as `RETRY_SOON`. */
  readonly nextPollNs: number;
  /** The subscription for unsolicited messages. Undefined while the client is not connected. */
  readonly subscription: Subscription | undefined;
}

/** The limits that end a wait early. */
export interface WaitLimits {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs: number;
}

interface Condition extends PendingCall {
  /** Settles the wait if the condition holds. */
  check(): void;
  timeoutError(): Error;
}

export class Pump {
  readonly #conditions: PendingCalls<Condition>;
  readonly #polled: Polled;
  readonly #config: PumpConfig;
  readonly #run = (): void => this.#poll();
  readonly #pace: EventLoopPace;
  readonly #timer: DeadlineTimer;
  readonly #waiter = { wake: (): void => this.#schedule() };
  #ownInterest: Subscription['interest'] | undefined;
  #version: number | undefined;
  #isStopped = false;

  constructor(polled: Polled, config: PumpConfig) {
    this.#polled = polled;
    this.#config = config;
    this.#conditions = new PendingCalls({ clock: config.platform.clock, timeoutError: (wait) => wait.timeoutError() });
    this.#pace = new EventLoopPace(polled.aeron.poller.anything, { eagerTurns: EAGER_ROUNDS });
    this.#timer = new DeadlineTimer(config.platform, () => {
      this.#pace.cancel();
      this.#poll();
    });
    this.#timer.cover(config.platform.clock.nanoTime());
  }

  /** Polls soon, because what is awaited has changed. */
  wake(): void {
    this.#pace.wake();
    this.#schedule();
    this.#pace.expectWork();
  }

  /**
   * Calls `probe` now and after each poll.
   *
   * @returns its first result that is not undefined. Rejects with what it throws, the reason of the signal, or `timeoutError`.
   */
  until<T>(probe: () => T | undefined, { signal, timeoutMs }: WaitLimits, timeoutError: () => Error): Promise<T> {
    const conditions = this.#conditions;
    const deadlineNs = this.#config.platform.clock.nanoTime() + timeoutMs * NS_PER_MS;
    const result = new Promise<T>((resolve, reject) => {
      signal?.throwIfAborted();
      const check = (): void => {
        try {
          const found = probe();
          if (found !== undefined && conditions.take(check)) {
            resolve(found);
          }
        } catch (error) {
          conditions.take(check)?.reject(error);
        }
      };
      conditions.add({ key: check, deadlineNs, signal, reject, check, timeoutError });
      check();
    });
    this.wake();
    return this.#polled.aeron.poller.turns.pass(result);
  }

  /** Ends the waits whose condition holds, or whose time is over. Each poll does so. */
  checkConditions(): void {
    if (this.#conditions.size > 0) {
      for (const condition of this.#conditions.all()) {
        condition.check();
      }
      this.#conditions.expire();
    }
  }

  /** The conditions are checked a last time, and must throw then. */
  stop(): void {
    this.#isStopped = true;
    this.checkConditions();
    this.#timer.clear();
    this.#pace.cancel();
    this.#ownInterest?.remove(this.#waiter);
  }

  get #isAwaited(): boolean {
    return this.#conditions.size > 0 || this.#polled.isAwaited;
  }

  #schedule(): void {
    if (!this.#pace.isScheduled && !this.#isStopped) {
      this.#pace.yieldTurn(this.#run);
    }
  }

  #poll(): void {
    try {
      while (this.#pollOnce()) {
        // the polling pace needs another poll before it sleeps
      }
    } catch (error) {
      this.wake(); // a listener of the application has thrown
      throw error;
    }
  }

  /** @returns whether to poll again at once. */
  #pollOnce(): boolean {
    const polled = this.#polled;
    const pace = this.#pace;
    if (this.#isAwaited) {
      pace.beforePoll();
      invokeAgents(polled.aeron, this.#config);
    }
    const workCount = polled.poll();
    this.checkConditions();
    if (workCount > 0) {
      pace.worked(workCount);
    }
    if (this.#isStopped || pace.isScheduled) {
      return false;
    }
    // Both are replaced when the media driver restarts.
    pace.interest =
      (polled.awaitsOnlyMessages ? polled.subscription?.interest : undefined) ?? polled.aeron.poller.anything;
    if (workCount > 0) {
      pace.yieldTurn(this.#run);
      return false;
    }
    const nextPollNs = Math.min(polled.nextPollNs, this.#conditions.nextDeadlineNs);
    this.#timer.cover(pollTimeNs(this.#config.platform.clock.nanoTime(), nextPollNs));
    return this.#isAwaited ? pace.idled(this.#run, hasInvokedAgents(polled.aeron, this.#config)) : this.#rest();
  }

  /** Waits for the subscription, without keeping the process alive. @returns whether to poll again at once. */
  #rest(): boolean {
    const { aeron, subscription } = this.#polled;
    const canBeWoken = !hasInvokedAgents(aeron, this.#config) && aeron.poller.canBeWoken;
    const interest = canBeWoken ? subscription?.interest : undefined;
    if (interest !== this.#ownInterest) {
      this.#ownInterest?.remove(this.#waiter);
      this.#ownInterest = interest;
      interest?.add(this.#waiter);
    }
    const version = interest?.arm();
    if (version !== this.#version) {
      this.#version = version;
      return true;
    }
    const nowNs = this.#config.platform.clock.nanoTime();
    if (interest === undefined || interest.isPolled) {
      this.#timer.cover(nowNs + RETRY_INTERVAL_NS);
    } else if (interest.watches.isUnsure) {
      this.#timer.cover(nowNs + NS_PER_MS);
    }
    return false;
  }
}

/** The time of the next poll if no wake-up comes. */
function pollTimeNs(nowNs: number, nextPollNs: number): number {
  return nextPollNs <= nowNs ? nowNs + RETRY_INTERVAL_NS : Math.min(nextPollNs, nowNs + LONGEST_PAUSE_NS);
}

/** Whether agents must be invoked. No wake-up announces their work. */
export function hasInvokedAgents(aeron: Aeron, { agentInvoker }: PumpConfig): boolean {
  return agentInvoker !== undefined || aeron.conductorAgentInvoker !== undefined;
}

/**
 * Invokes agents of this thread, such as an embedded media driver, which must run before the awaited result can arrive.
 */
function invokeAgents(aeron: Aeron, { agentInvoker }: PumpConfig): void {
  agentInvoker?.invoke();
  aeron.conductorAgentInvoker?.invoke();
}

/**
 * Calls `step` until it returns something: after each event of the driver, and once per millisecond.
 *
 * @returns what it returned. Rejects with what it threw, or with the reason of the signal.
 */
export async function pollUntil<T>(
  aeron: Aeron,
  config: PumpConfig,
  step: () => T | undefined,
  signal?: AbortSignal,
): Promise<T> {
  const pace = new EventLoopPace(aeron.poller.anything, { eagerTurns: 0 });
  for (;;) {
    signal?.throwIfAborted();
    invokeAgents(aeron, config);
    const result = step();
    if (result !== undefined) {
      return result;
    }
    await pace.untilNextPoll(0, true);
  }
}

/** Opens a session in steps. */
interface Connecting<Session> {
  readonly step: string;
  /** See `Polled`. */
  readonly nextPollNs: number;
  poll(): Session | undefined;
}

/**
 * Polls after each step, each signal and at each deadline. Rejects as `poll` throws, or with the reason of the signal.
 */
export async function untilConnected<Session>(
  aeron: Aeron,
  config: PumpConfig,
  connecting: Connecting<Session>,
  signal?: AbortSignal,
): Promise<Session> {
  const pace = new EventLoopPace(aeron.poller.anything, { eagerTurns: 0 });
  const timer = new DeadlineTimer(config.platform, () => pace.wake());
  const removeListener = onAbort(signal, () => pace.wake());
  try {
    for (;;) {
      signal?.throwIfAborted();
      invokeAgents(aeron, config);
      const { step } = connecting;
      const session = connecting.poll();
      if (session !== undefined) {
        return session;
      }
      timer.cover(pollTimeNs(config.platform.clock.nanoTime(), connecting.nextPollNs));
      await pace.untilNextPoll(step === connecting.step ? 0 : 1, hasInvokedAgents(aeron, config));
    }
  } finally {
    timer.clear();
    removeListener();
  }
}
