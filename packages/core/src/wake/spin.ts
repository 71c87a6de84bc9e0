// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a thread spins (keeps polling) after it runs out of work. Spinning helps if new work arrives sooner
 * than a wake-up would. After each spin that finds no work, the thread skips exponentially more spins. The thread
 * yields the CPU before each poll.
 */
import type { Clock, WakePipes } from '../platform/platform.ts';

/**
 * The duration of a spin. Time that other threads use while this one yields does not count, because those threads are
 * often producing the awaited work (docs/internals/transport.md#wake-ups).
 */
const SPIN_NS = 50_000;
/** The maximum duration of a spin, including its yields. */
const MAX_SPIN_NS = 300_000;
const MAX_SKIP_COUNT = 63;
/**
 * A yield that takes longer than this means that a CPU-bound thread preempted this one. Spinning is then worse than
 * sleeping, because a sleeping thread gets the CPU back as soon as it is woken.
 */
const PREEMPTION_THRESHOLD_NS = 1_500_000;
/** After a preemption, spinning pauses for this multiple of its duration. That caps time lost to preemptions at 2 %. */
const PREEMPTION_BACKOFF_FACTOR = 50;
/**
 * Each preemption adds to a backoff time. Spinning is suspended only while the remaining backoff exceeds this duration.
 * So one short preemption, such as by the compiler or the garbage collector, does not suspend spinning.
 */
const BACKOFF_TOLERANCE_NS = 400_000_000;
const MAX_BACKOFF_NS = 10_000_000_000;

export class SpinPolicy {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #wakePipes: Pick<WakePipes, 'yieldCpu'> | undefined;
  #state: 'working' | 'spinning' | 'over' = 'over';
  #spinDeadlineNs = 0;
  #maxSpinDeadlineNs = 0;
  /** The time at which the spin backoff ends. Each preemption during a spin postpones it. */
  #backoffEndNs = Number.NEGATIVE_INFINITY;
  #spinsToSkipAfterMiss = 0;
  #remainingSpinsToSkip = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>, wakePipes: Pick<WakePipes, 'yieldCpu'> | undefined) {
    this.#clock = clock;
    this.#wakePipes = wakePipes;
  }

  /** Whether the next spin is skipped. */
  get isSkipping(): boolean {
    return this.#remainingSpinsToSkip > 0;
  }

  onWork(): void {
    if (this.#state === 'spinning') {
      this.#spinsToSkipAfterMiss >>= 1;
    }
    this.#state = 'working';
  }

  /** Call this after a poll that found no work. @returns true to poll again, false to sleep. */
  shouldContinue(): boolean {
    if (this.#state === 'working' && this.#remainingSpinsToSkip > 0) {
      this.#remainingSpinsToSkip--;
      this.#state = 'over';
    }
    if (this.#state === 'over') {
      return false;
    }
    const nowNs = this.#clock.nanoTime();
    if (nowNs < this.#backoffEndNs - BACKOFF_TOLERANCE_NS) {
      this.#state = 'over';
      return false;
    }
    if (this.#state === 'working') {
      this.#state = 'spinning';
      this.#spinDeadlineNs = nowNs + SPIN_NS;
      this.#maxSpinDeadlineNs = nowNs + MAX_SPIN_NS;
    }
    if (nowNs >= this.#spinDeadlineNs) {
      this.#state = 'over';
      this.#spinsToSkipAfterMiss = Math.min(2 * this.#spinsToSkipAfterMiss + 1, MAX_SKIP_COUNT);
      this.#remainingSpinsToSkip = this.#spinsToSkipAfterMiss;
      return false;
    }
    this.#wakePipes?.yieldCpu();
    const yieldDurationNs = this.#clock.nanoTime() - nowNs;
    this.#spinDeadlineNs = Math.min(this.#spinDeadlineNs + yieldDurationNs, this.#maxSpinDeadlineNs);
    if (yieldDurationNs > PREEMPTION_THRESHOLD_NS) {
      this.#backoffEndNs =
        Math.max(this.#backoffEndNs, nowNs) + Math.min(yieldDurationNs * PREEMPTION_BACKOFF_FACTOR, MAX_BACKOFF_NS);
    }
    return true;
  }
}
