// SPDX-License-Identifier: Apache-2.0
/**
 * A clock that returns the time of its last update. An agent reads the real clock once per duty cycle. All code that
 * the agent calls uses the cached clock, and so gets a consistent time at no cost.
 *
 * @source agrona/CachedEpochClock, agrona/CachedNanoClock
 */
import type { Clock } from '../platform/platform.ts';
import type { DutyCycleTracker } from './duty-cycle-tracker.ts';

const COARSE_STEP_NS = 1_000_000;

/**
 * The time of the current duty cycle, wrapped in an object for calls in hot loops. V8 would allocate a bare number for
 * each call. The object changes in every duty cycle, so do not retain the object as a timestamp.
 */
export interface CycleTime {
  readonly ns: number;
}

/**
 * The writable form of CycleTime. It is a class, because V8 would share the field types of an object literal with all
 * other literals that have the same fields.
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
   * Returns a time that is up to a millisecond behind `nanoTime`. Use this time for frequent calls to user-supplied
   * strategies, which take a bare number.
   */
  coarseNanoTime(): number {
    if (this.#coarseNs === undefined || this.#now.ns - this.#coarseNs >= COARSE_STEP_NS) {
      this.#coarseNs = this.#now.ns;
    }
    return this.#coarseNs;
  }

  /** Reads the real clock, and tells the tracker that the last duty cycle has ended. */
  startCycle(clock: Pick<Clock, 'nanoTime'>, tracker: DutyCycleTracker): CycleTime {
    const now = this.#now;
    now.ns = clock.nanoTime();
    tracker.measureUntil(now);
    return now;
  }

  updateEpochMs(epochMs: number): void {
    this.#epochMs = epochMs;
  }

  updateNanoTime(nanoTime: number): void {
    this.#now.ns = nanoTime;
  }
}
