// SPDX-License-Identifier: Apache-2.0
/**
 * Returns the last updated time. An agent reads the real clock once per duty cycle, and everything it calls uses this
 * one, which is consistent and costs nothing.
 *
 * @source agrona/CachedEpochClock, agrona/CachedNanoClock
 */
import type { Clock } from '../platform/platform.ts';
import type { DutyCycleTracker } from './duty-cycle-tracker.ts';

const COARSE_STEP_NS = 1_000_000;

/**
 * The time of the current duty cycle, for calls in hot loops. V8 would allocate the bare number for each call. Do not
 * keep it: it changes.
 */
export interface CycleTime {
  readonly ns: number;
}

/** A class, because object literals with the same fields share their field types. */
class MutableTime implements CycleTime {
  ns = 0;
}

export class CachedClock implements Clock {
  readonly #now = new MutableTime();
  #epochMs = 0;
  /**
   * Initially undefined, so that V8 stores a reference to the number, and does not allocate a new one for each call
   * that takes it.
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

  /** Up to a millisecond behind `nanoTime`. For hot calls into strategies of the user, which take a bare number. */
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
