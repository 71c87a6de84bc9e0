// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether to go on polling when the work has run out. A spin pays if work comes sooner than a wake-up would.
 * After each spin in vain, twice as many are left out. The core is offered to other threads before each poll.
 */
import type { Clock, WakePipes } from '../platform/platform.ts';

/**
 * Time for polls. What other threads do during a yield is left out, because that is often the awaited work (ADR 164).
 */
const SPIN_NS = 50_000;
/** The same with the yields. */
const MAX_SPIN_NS = 300_000;
const MAX_SKIP_COUNT = 63;
/** A thread that never sleeps has got the core, and has kept it. A sleeper would have got it back at once. */
const LOST_CORE_NS = 1_500_000;
/** Spinning then pauses for so long that such losses take 2 % of the time. */
const LOST_CORE_PAUSE_FACTOR = 50;
/** A pause is left out until the pauses add up to this. So a compiler or a collector that runs once causes none. */
const FORGIVEN_PAUSE_NS = 400_000_000;
const MAX_PAUSE_NS = 10_000_000_000;

export class Spin {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #wakePipes: Pick<WakePipes, 'yieldCore'> | undefined;
  #state: 'working' | 'spinning' | 'over' = 'over';
  #endNs = 0;
  #latestEndNs = 0;
  /** When the losses of the core are paid off. */
  #paidOffNs = Number.NEGATIVE_INFINITY;
  #skipCount = 0;
  #skipsLeft = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>, wakePipes: Pick<WakePipes, 'yieldCore'> | undefined) {
    this.#clock = clock;
    this.#wakePipes = wakePipes;
  }

  /** Whether the next spin is left out. */
  get isSkipping(): boolean {
    return this.#skipsLeft > 0;
  }

  onWork(): void {
    if (this.#state === 'spinning') {
      this.#skipCount >>= 1;
    }
    this.#state = 'working';
  }

  /** Call it after a poll without work. @returns whether to poll again instead of sleeping. */
  goOn(): boolean {
    if (this.#state === 'working' && this.#skipsLeft > 0) {
      this.#skipsLeft--;
      this.#state = 'over';
    }
    if (this.#state === 'over') {
      return false;
    }
    const nowNs = this.#clock.nanoTime();
    if (nowNs < this.#paidOffNs - FORGIVEN_PAUSE_NS) {
      this.#state = 'over';
      return false;
    }
    if (this.#state === 'working') {
      this.#state = 'spinning';
      this.#endNs = nowNs + SPIN_NS;
      this.#latestEndNs = nowNs + MAX_SPIN_NS;
    }
    if (nowNs >= this.#endNs) {
      this.#state = 'over';
      this.#skipCount = Math.min(2 * this.#skipCount + 1, MAX_SKIP_COUNT);
      this.#skipsLeft = this.#skipCount;
      return false;
    }
    this.#wakePipes?.yieldCore();
    const lostNs = this.#clock.nanoTime() - nowNs;
    this.#endNs = Math.min(this.#endNs + lostNs, this.#latestEndNs);
    if (lostNs > LOST_CORE_NS) {
      this.#paidOffNs = Math.max(this.#paidOffNs, nowNs) + Math.min(lostNs * LOST_CORE_PAUSE_FACTOR, MAX_PAUSE_NS);
    }
    return true;
  }
}
