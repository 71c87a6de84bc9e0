// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the duty cycles of one agent and reports stalls in counters.
 *
 * @hot
 */
import type { AtomicCounter } from '../counters/atomic-counter.ts';

export interface StallCounters {
  /** Longest duty cycle, in ns. */
  readonly maxCycleTime: AtomicCounter;
  /** The number of duty cycles that took longer than `cycleTimeThresholdNs`. */
  readonly cycleTimeThresholdExceededCount: AtomicCounter;
  readonly cycleTimeThresholdNs: number;
  /** Called after each duty cycle that took longer than `cycleTimeThresholdNs`. */
  readonly onStall?: ((durationNs: number) => void) | undefined;
}

/**
 * Normally a duty cycle is reported only if it is the longest so far. One that exceeds this duration is always
 * reported, because the `maxCycleTime` counter may have been reset.
 */
const ALWAYS_REPORT_ABOVE_NS = 1_000_000;

/** @source aeron-driver/DutyCycleTracker, aeron-driver/DutyCycleStallTracker */
export class DutyCycleTracker {
  /** Callers need not report a duty cycle of at most this duration, because the report would change no counter. */
  reportThresholdNs = 0;
  private readonly stallCounters: StallCounters | undefined;

  /** @param stallCounters the counters to report to. Without counters, nothing is reported. */
  constructor(stallCounters?: StallCounters) {
    this.stallCounters = stallCounters;
  }

  reportMeasurement(durationNs: number): void {
    const stallCounters = this.stallCounters;
    if (stallCounters === undefined || stallCounters.maxCycleTime.isClosed) {
      return;
    }
    stallCounters.maxCycleTime.proposeMaxRelease(durationNs);
    this.reportThresholdNs = Math.min(
      Math.max(this.reportThresholdNs, durationNs),
      ALWAYS_REPORT_ABOVE_NS,
      stallCounters.cycleTimeThresholdNs,
    );
    if (durationNs > stallCounters.cycleTimeThresholdNs) {
      stallCounters.cycleTimeThresholdExceededCount.incrementRelease();
      stallCounters.onStall?.(durationNs);
    }
  }
}
