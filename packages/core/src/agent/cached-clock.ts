// SPDX-License-Identifier: Apache-2.0
/**
 * A clock that returns the time of its last update. An agent reads the real clock once per duty cycle. All code that
 * the agent calls uses the cached clock, and so gets a consistent time at no cost.
 *
 * @source agrona/CachedEpochClock, agrona/CachedNanoClock
 */
import type { Clock } from '../platform/platform.ts';

const COARSE_STEP_NS = 1_000_000;

/**
 * The time of the current duty cycle. It is wrapped in an object, because V8 would allocate a plain number each time a
 * hot loop passes it to a function. The object is updated in every duty cycle, so do not keep it as a timestamp.
 */
export interface CycleTime {
  readonly ns: number;
}

/**
 * The writable form of CycleTime. It is a class so that it has its own hidden class in V8. An object literal would
 * share its field types with all other literals that have the same fields.
 */
class MutableTime implements CycleTime {
  ns = 0;
}

export class CachedClock implements Clock {
  readonly #now = new MutableTime();
  #epochMs = 0;
  /**
   * The result of `coarseNanoTime`. The field starts as undefined, so that V8 stores a reference to a boxed number.
   * Otherwise V8 would allocate a new number each time that the value is passed to a function.
   */
  #coarseNs: number | undefined = undefined;

  get now(): CycleTime {
    return this.#now;
  }

  epochMs(): number {
    return this.#epochMs;
  }

  nanoTime(): number {
    return this.#now.ns;
  }

  /**
   * Returns a time that is up to a millisecond behind `nanoTime`. Passing it does not allocate, so use it for frequent
   * calls to user-supplied strategies, which take a plain number.
   */
  coarseNanoTime(): number {
    if (this.#coarseNs === undefined || this.#now.ns - this.#coarseNs >= COARSE_STEP_NS) {
      this.#coarseNs = this.#now.ns;
    }
    return this.#coarseNs;
  }

  updateEpochMs(epochMs: number): void {
    this.#epochMs = epochMs;
  }

  updateNanoTime(nanoTime: number): void {
    this.#now.ns = nanoTime;
  }
}
