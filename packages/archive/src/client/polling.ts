// SPDX-License-Identifier: Apache-2.0
/**
 * Polls an archive client from the event loop. While something is awaited every signal of its Aeron client makes it poll.
 * Otherwise it polls just often enough that the
 * archive, which pings its clients, never finds the response stream full and ends the session.
 */
import type { Aeron } from '@aeron/client';
import { Alarm, EventLoopPace } from '@aeron/client/internal';
import type { AgentInvoker, Platform } from '@aeron/core/internal';

/** Rounds without work that follow each other as fast as the event loop turns, if nobody wakes the client. */
const EAGER_ROUNDS = 100;
/** Also the precision of timeouts. */
const IDLE_INTERVAL_MS = 20;

/** What a client needs to run in the event loop. */
export interface PollingConfig {
  readonly platform: Platform;
  /** Invoked while something is awaited. */
  readonly agentInvoker: Pick<AgentInvoker, 'invoke'> | undefined;
}

export interface Polled {
  readonly aeron: Aeron;
  /** @returns how much there was to do. */
  poll(): number;
  /** Whether somebody waits for a result. Only then the process stays alive. */
  readonly isAwaited: boolean;
  /** Connecting has steps that nobody signals. Default true. */
  readonly isConnected?: boolean;
}

export class Polling {
  readonly #polled: Polled;
  readonly #config: PollingConfig;
  readonly #run = (): void => this.#poll();
  readonly #pace: EventLoopPace;
  readonly #timer: Alarm;
  #isStopped = false;

  constructor(polled: Polled, config: PollingConfig) {
    this.#polled = polled;
    this.#config = config;
    this.#pace = new EventLoopPace(polled.aeron.poller.anything, { eagerTurns: EAGER_ROUNDS });
    this.#timer = new Alarm(config.platform.scheduler, IDLE_INTERVAL_MS, () => {
      this.#timer.set(false);
      this.#pace.cancel();
      this.#poll();
    });
    this.#timer.set(false);
  }

  /** Polls soon, because what is awaited has changed. */
  wake(): void {
    if (this.#pace.isScheduled) {
      this.#pace.wake();
    } else if (!this.#isStopped) {
      this.#pace.yieldTurn(this.#run);
    }
    this.#pace.expectWork();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer.clear();
    this.#pace.cancel();
  }

  #poll(): void {
    try {
      while (this.#pollOnce()) {
        // the pace wants another poll before it sleeps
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
    if (this.#isStopped || pace.isScheduled || !polled.isAwaited) {
      return false;
    }
    pace.interest = polled.aeron.poller.anything; // another one after the media driver was restarted
    if (workCount > 0) {
      pace.yieldTurn(this.#run);
      return false;
    }
    return pace.idled(this.#run, polled.isConnected === false || hasInvokedAgents(polled.aeron, this.#config));
  }
}

/** Nobody signals when these have work. */
export function hasInvokedAgents(aeron: Aeron, { agentInvoker }: PollingConfig): boolean {
  return agentInvoker !== undefined || aeron.conductorAgentInvoker !== undefined;
}

/** Invokes agents of this thread, such as an embedded media driver, which must run before the awaited result can arrive. */
export function invokeAgents(aeron: Aeron, { agentInvoker }: PollingConfig): void {
  agentInvoker?.invoke();
  aeron.conductorAgentInvoker?.invoke();
}
