// SPDX-License-Identifier: Apache-2.0
/**
 * Polls a client of an archive or a cluster from the event loop. While something is awaited, every signal of its Aeron
 * client makes it poll. Otherwise only its own subscription does. One timer follows its next deadline.
 */
import type { Aeron, Subscription } from '@aeron/client';
import { DeadlineTimer, EventLoopPace } from '@aeron/client/internal';
import { type AgentInvoker, NS_PER_MS, type Platform } from '@aeron/core/internal';

/** Rounds without work that follow each other as fast as the event loop turns, if nobody wakes the client. */
const EAGER_ROUNDS = 100;
/** The interval for retries, and for a subscription whose publisher wakes nobody. */
const RETRY_INTERVAL_NS = 20_000_000;
/** The application can make requests on a session directly. Their deadlines are found this late. */
const LONGEST_PAUSE_NS = 1_000_000_000;

/** A `nextPollNs` for a retry whose obstacle can disappear without a wake-up. */
export const RETRY_SOON = Number.NEGATIVE_INFINITY;

/** The dependencies that a client needs to run in the event loop. */
export interface PollingConfig {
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
  /** The time at which `poll` has work that no wake-up announces. A time in the past is treated as `RETRY_SOON`. */
  readonly nextPollNs: number;
  /** The subscription for unsolicited messages. Undefined while the client is not connected. */
  readonly subscription: Subscription | undefined;
}

export class Polling {
  readonly #polled: Polled;
  readonly #config: PollingConfig;
  readonly #run = (): void => this.#poll();
  readonly #pace: EventLoopPace;
  readonly #timer: DeadlineTimer;
  readonly #waiter = { wake: (): void => this.#schedule() };
  #ownInterest: Subscription['interest'] | undefined;
  #version: number | undefined;
  #isStopped = false;

  constructor(polled: Polled, config: PollingConfig) {
    this.#polled = polled;
    this.#config = config;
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

  stop(): void {
    this.#isStopped = true;
    this.#timer.clear();
    this.#pace.cancel();
    this.#ownInterest?.remove(this.#waiter);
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
    if (polled.isAwaited) {
      invokeAgents(polled.aeron, this.#config);
    }
    const workCount = polled.poll();
    if (workCount > 0) {
      pace.worked(workCount);
    }
    if (this.#isStopped || pace.isScheduled) {
      return false;
    }
    pace.interest = polled.aeron.poller.anything; // it is replaced when the media driver restarts
    if (workCount > 0) {
      pace.yieldTurn(this.#run);
      return false;
    }
    this.#timer.cover(pollTimeNs(this.#config.platform.clock.nanoTime(), polled.nextPollNs));
    return polled.isAwaited ? pace.idled(this.#run, hasInvokedAgents(polled.aeron, this.#config)) : this.#rest();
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
export function pollTimeNs(nowNs: number, nextPollNs: number): number {
  return nextPollNs <= nowNs ? nowNs + RETRY_INTERVAL_NS : Math.min(nextPollNs, nowNs + LONGEST_PAUSE_NS);
}

/** Whether agents must be invoked. No wake-up announces their work. */
export function hasInvokedAgents(aeron: Aeron, { agentInvoker }: PollingConfig): boolean {
  return agentInvoker !== undefined || aeron.conductorAgentInvoker !== undefined;
}

/**
 * Invokes agents of this thread, such as an embedded media driver, which must run before the awaited result can arrive.
 */
export function invokeAgents(aeron: Aeron, { agentInvoker }: PollingConfig): void {
  agentInvoker?.invoke();
  aeron.conductorAgentInvoker?.invoke();
}
