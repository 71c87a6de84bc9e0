// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether to go on polling when the work has run out. A spin pays if work comes sooner than a wake-up would. After
 * each spin in vain, twice as many are left out. The core is offered to other threads before each poll.
 */
import type { Clock, Doorbells } from '../platform/ports.ts';

const SPIN_NS = 50_000;
const MAX_SKIP_COUNT = 63;
/** A thread that never sleeps has got the core, and has kept it. A sleeper would have got it back at once. */
const LOST_CORE_NS = 1_500_000;
/** Spinning then pauses for so long that such losses take 2 % of the time. */
const LOST_CORE_PAUSE_FACTOR = 50;
const MAX_PAUSE_NS = 10_000_000_000;

export class Spin {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #doorbells: Pick<Doorbells, 'yieldCore'> | undefined;
  #state: 'working' | 'spinning' | 'over' = 'over';
  #endNs = 0;
  #pauseEndNs = 0;
  #skipCount = 0;
  #skipsLeft = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>, doorbells: Pick<Doorbells, 'yieldCore'> | undefined) {
    this.#clock = clock;
    this.#doorbells = doorbells;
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
    if (this.#state === 'working') {
      this.#state = 'spinning';
      this.#endNs = nowNs + SPIN_NS;
    }
    if (nowNs >= this.#endNs || nowNs < this.#pauseEndNs) {
      this.#state = 'over';
      this.#skipCount = Math.min(2 * this.#skipCount + 1, MAX_SKIP_COUNT);
      this.#skipsLeft = this.#skipCount;
      return false;
    }
    this.#doorbells?.yieldCore();
    const lostNs = this.#clock.nanoTime() - nowNs;
    if (lostNs > LOST_CORE_NS) {
      this.#pauseEndNs = nowNs + Math.min(lostNs * LOST_CORE_PAUSE_FACTOR, MAX_PAUSE_NS);
    }
    return true;
  }
}
