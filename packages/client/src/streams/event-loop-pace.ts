// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when a loop in the application's event loop polls next. Polls may follow each other directly for about a
 * millisecond. Then other work of the event loop gets its turn. An idle loop sleeps until its interest is signalled.
 */

import { BackoffIdleStrategy, type Clock, type IdleStrategy, NS_PER_MS, Spin } from '@aeron/core/internal';
import { Alarm } from '../waiting/alarm.ts';
import type { Interest, Poll } from '../waiting/poller.ts';
import { nextStride, TURN_BUDGET_NS } from '../waiting/turns.ts';

/** Limit for strategies that never yield, such as busy spinning. */
const MAX_IDLE_ROUNDS = 64;

/**
 * For a producer that wakes nobody: poll again directly a few times, then once per turn of the event loop for about a
 * millisecond, then once per millisecond.
 */
const DEFAULT_LIMITS = {
  maxSpins: 10,
  maxYields: 1_000,
  minParkPeriodNs: NS_PER_MS,
  maxParkPeriodNs: NS_PER_MS,
} as const;

export interface PaceOptions {
  /** Polls by this strategy, and is not woken. */
  readonly idleStrategy?: IdleStrategy | undefined;
  /** Whether a scheduled callback keeps the process alive. Default true. */
  readonly keepAlive?: boolean | undefined;
  /** Turns of the event loop with a poll each before it polls once per millisecond, if nobody wakes it. Default 1000. */
  readonly eagerTurns?: number;
}

export class EventLoopPace implements Poll {
  /** What ends its sleep. It can be replaced at any time, and applies from the next sleep on. */
  interest: Interest;
  readonly #clock: Clock;
  readonly #strategy: IdleStrategy;
  /** Only with an idle strategy of the application. */
  readonly #alarm: Alarm | undefined;
  readonly #spin: Spin;
  #keepAlive: boolean;
  /** `keepAlive` at the start of this turn. A caller that has got its answer often calls again at once. */
  #wasKeptAlive = false;
  #callback: (() => void) | undefined;
  /** Set while it sleeps. */
  #awaited: Interest | undefined;
  #isTicked = false;
  #version = -1;
  #idleRounds = 0;
  #workCount = 0;
  /** The clock is read after this many fragments. */
  #stride = 1;
  #lastReadNs: number;
  #turnStartNs: number;
  #isTurnOver = false;

  constructor(interest: Interest, options: PaceOptions = {}) {
    const { clock, scheduler } = interest.poller.ports;
    const { idleStrategy, eagerTurns: maxYields = DEFAULT_LIMITS.maxYields } = options;
    this.interest = interest;
    this.#clock = clock;
    this.#strategy =
      idleStrategy ??
      new BackoffIdleStrategy({ ...DEFAULT_LIMITS, maxSpins: Math.min(DEFAULT_LIMITS.maxSpins, maxYields), maxYields });
    this.#alarm =
      this.#strategy === idleStrategy && idleStrategy.alias !== 'wake'
        ? new Alarm(scheduler, 0, () => this.run())
        : undefined;
    this.#spin = new Spin(clock, { yieldCore: () => this.interest.poller.yieldCore() });
    this.#keepAlive = options.keepAlive ?? true;
    this.#turnStartNs = this.#lastReadNs = clock.nanoTime();
  }

  /** Sets whether a scheduled callback keeps the process alive. */
  set keepAlive(keepAlive: boolean) {
    if (keepAlive !== this.#keepAlive) {
      this.#keepAlive = keepAlive;
      this.#awaited?.poller.hold(keepAlive ? 1 : -1);
    }
  }

  /** Whether other work of the event loop should run before the next poll. */
  get isTurnOver(): boolean {
    return this.#isTurnOver;
  }

  /** Whether a callback is scheduled. */
  get isScheduled(): boolean {
    return this.#callback !== undefined;
  }

  /** Call this before a poll. If no spin will follow, it arms the interest now, which saves the poll after arming. */
  beforePoll(): void {
    if (this.#spin.isSkipping && this.#alarm === undefined) {
      this.#version = this.interest.arm();
    }
  }

  /** Call this after a poll that found work. */
  worked(workCount: number): void {
    this.#strategy.idle(workCount);
    this.#spin.onWork();
    this.#idleRounds = 0;
    this.#workCount += workCount;
    if (this.#workCount >= this.#stride) {
      const nowNs = this.#clock.nanoTime();
      this.#workCount = 0;
      this.#stride = nextStride(this.#stride, nowNs - this.#lastReadNs);
      this.#lastReadNs = nowNs;
      this.#isTurnOver = nowNs - this.#turnStartNs >= TURN_BUDGET_NS;
    }
  }

  /**
   * Call this after a poll that found nothing.
   *
   * @param mustPoll whether the caller also waits for something that nobody signals.
   * @returns true: poll again now. false: `callback` is scheduled for the next poll; `cancel` prevents it.
   */
  idled(callback: () => void, mustPoll = false): boolean {
    const { interest } = this;
    if (this.#alarm !== undefined || mustPoll || !interest.poller.canBeWoken) {
      return this.#followStrategy(callback);
    }
    if (!interest.isPolled && (this.#keepAlive || this.#wasKeptAlive) && this.#spin.goOn()) {
      this.yieldTurn(callback);
      return false;
    }
    const version = interest.arm();
    if (version !== this.#version) {
      this.#version = version;
      return true;
    }
    if (interest.isPolled) {
      return this.#followStrategy(callback);
    }
    this.#sleep(callback, interest.watches.isUnsure);
    return false;
  }

  /** Schedules `callback` for the next turn of the event loop; `cancel` prevents it. */
  yieldTurn(callback: () => void): void {
    this.cancel();
    this.#callback = callback;
    if (this.#alarm === undefined) {
      this.interest.poller.runSoon(this, this.#keepAlive || this.#wasKeptAlive);
    } else {
      this.#alarm.set(this.#keepAlive);
    }
  }

  /** Waits until the next poll is due. @param workCount what the last poll has found. */
  async untilNextPoll(workCount: number, mustPoll = false): Promise<void> {
    if (workCount > 0) {
      this.worked(workCount);
      if (this.isTurnOver) {
        await new Promise<void>((resolve) => this.yieldTurn(resolve));
      }
      return;
    }
    await new Promise<void>((resolve) => {
      if (this.idled(resolve, mustPoll)) {
        resolve();
      }
    });
  }

  /** Ends a sleep: the scheduled callback runs in the next turn of the event loop. */
  wake(): void {
    if (this.#callback !== undefined && this.#awaited !== undefined) {
      this.yieldTurn(this.#callback);
    }
  }

  /** Calls the scheduled callback before it returns. */
  runNow(): void {
    const callback = this.#callback;
    this.cancel();
    callback?.();
  }

  /** Call this when work is expected soon. If nobody will signal it, the idle strategy starts again. */
  expectWork(): void {
    const callback = this.#callback;
    this.#strategy.reset();
    if (callback === undefined) {
      return;
    }
    if (this.#alarm !== undefined || this.#isTicked) {
      this.yieldTurn(callback);
    } else if (this.#awaited === undefined && this.#keepAlive) {
      this.interest.poller.holdTurn();
    }
  }

  cancel(): void {
    const awaited = this.#awaited;
    if (this.#callback !== undefined && awaited === undefined) {
      this.interest.poller.removeFromTurn(this);
    }
    this.#callback = undefined;
    this.#awaited = undefined;
    this.#alarm?.clear();
    awaited?.remove(this);
    if (this.#isTicked) {
      this.#isTicked = false;
      awaited?.poller.removeFromTick(this);
    }
    if (this.#keepAlive) {
      awaited?.poller.hold(-1);
    }
  }

  #followStrategy(callback: () => void): boolean {
    const parkNs = this.#strategy.idle(0);
    if (parkNs === 0 && ++this.#idleRounds < MAX_IDLE_ROUNDS) {
      return true;
    }
    if (parkNs <= 0) {
      this.yieldTurn(callback);
    } else if (this.#alarm === undefined) {
      this.#sleep(callback, true);
    } else {
      this.cancel();
      this.#callback = callback;
      this.#alarm.set(this.#keepAlive, Math.max(1, Math.round(parkNs / NS_PER_MS)));
    }
    return false;
  }

  #sleep(callback: () => void, isTicked: boolean): void {
    const { interest } = this;
    this.cancel();
    this.#callback = callback;
    this.#awaited = interest;
    this.#isTicked = isTicked;
    interest.add(this);
    if (isTicked) {
      interest.poller.addToTick(this, this.#keepAlive);
    }
    if (this.#keepAlive) {
      interest.poller.hold(1);
    }
  }

  /** For the poller: begins a turn. */
  run(): void {
    const callback = this.#callback;
    if (callback === undefined || this.#awaited !== undefined) {
      return;
    }
    this.#callback = undefined;
    this.#wasKeptAlive = this.#keepAlive;
    this.#idleRounds = 0;
    this.#workCount = 0;
    this.#isTurnOver = false;
    this.#turnStartNs = this.#lastReadNs = this.#clock.nanoTime();
    callback();
  }
}
