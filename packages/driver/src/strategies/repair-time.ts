// SPDX-License-Identifier: Apache-2.0
/**
 * Estimates the time from a NAK to the arrival of the data, so that a NAK is not repeated while a retransmission may be
 * in flight. The estimate is smoothed like the retransmission timer of TCP (RFC 6298): the mean plus four times the
 * mean deviation. If a NAK was repeated, it is unknown which NAK the data responds to (as in Karn's algorithm), so that
 * measurement can only raise the estimate. Data that arrived much sooner than usual was probably reordered, not lost,
 * and gets less weight.
 */

/**
 * The repair time that is assumed before the first measurement. The value equals the time for which the Java sender
 * ignores NAKs for data that it has just resent.
 */
export const INITIAL_REPAIR_ESTIMATE_NS = 10_000_000;
/** Upper bound of the estimate. */
export const MAX_REPAIR_NS = 1_000_000_000;

/** After this many unexpectedly fast repairs, the slowest replaces the initial guess for the mean repair time. */
const CALIBRATION_REPAIR_COUNT = 8;
/** After this many consecutive repairs without reordering, frames are assumed to arrive in order. */
const REORDERING_WINDOW = 64;

/** The reordering window exceeds the latest frame by this factor, and each real loss shrinks it by the next. */
const REORDER_MARGIN = 1.5;
const REORDER_DECAY = 15 / 16;
const MAX_REORDER_WINDOW_NS = 100_000_000;

const MEAN_GAIN = 1 / 8;
const FAST_REPAIR_GAIN = 1 / 32;
const DEVIATION_GAIN = 1 / 4;
const DEVIATION_MULTIPLIER = 4;
/** The estimate is at least this many round trips. The margin covers a growing queue, and the sender's pacer. */
const MIN_ROUND_TRIPS = 1.25;

/** Indexes into `#times`. If these changing numbers were object fields, each write would allocate a heap number. */
const ESTIMATE_INDEX = 0;
const MEAN_INDEX = 1;
const DEVIATION_INDEX = 2;
const SLOWEST_FAST_REPAIR_INDEX = 3;
const RTT_INDEX = 4;
const MIN_RTT_INDEX = 5;
const REORDER_WINDOW_INDEX = 6;

export class RepairTimeEstimator {
  readonly #minNs: number;
  readonly #times = new Float64Array(7);
  #fastRepairCount = 0;
  #reorderingCountdown = REORDERING_WINDOW;

  /** @param minNs lower bound of the estimate. */
  constructor(minNs: number) {
    this.#minNs = minNs;
    this.#times[MEAN_INDEX] = INITIAL_REPAIR_ESTIMATE_NS;
    this.#times[ESTIMATE_INDEX] = Math.max(minNs, INITIAL_REPAIR_ESTIMATE_NS);
  }

  /** The time after a NAK within which nearly all retransmissions arrive. */
  get estimateNs(): number {
    return Math.max(this.#times[ESTIMATE_INDEX] as number, MIN_ROUND_TRIPS * (this.#times[RTT_INDEX] as number));
  }

  /**
   * The shortest plausible time from a NAK to its retransmission. Data that arrives sooner after the NAK was already in
   * flight, and is not a retransmission.
   */
  get minPlausibleNs(): number {
    return (this.#times[MEAN_INDEX] as number) / 4;
  }

  /**
   * How long to wait for a reordered frame before treating it as lost. As in TCP (RFC 8985), this is a quarter of the
   * round trip, up to a limit. It is zero while frames arrive in order.
   */
  get reorderingDelayNs(): number {
    return this.#reorderingCountdown > 0 ? Math.min(this.estimateNs / 4, INITIAL_REPAIR_ESTIMATE_NS) : 0;
  }

  /** How long a gap must stay open before it is a loss. It grows when a gap closes by itself, as in RFC 8985. */
  get reorderWindowNs(): number {
    return this.#times[REORDER_WINDOW_INDEX] as number;
  }

  get isPathLong(): boolean {
    return (this.#times[RTT_INDEX] as number) > INITIAL_REPAIR_ESTIMATE_NS;
  }

  /** No retransmission arrives sooner after its NAK. */
  get minRttNs(): number {
    return this.#times[MIN_RTT_INDEX] as number;
  }

  /** Called when a gap has closed by itself, this long after it opened. */
  onLate(lateNs: number): void {
    const windowNs = Math.min(REORDER_MARGIN * lateNs, MAX_REORDER_WINDOW_NS);
    this.#times[REORDER_WINDOW_INDEX] = Math.max(this.reorderWindowNs, windowNs);
  }

  /** Takes the latest round trip. Unlike the time of a repair, it is known before the first loss. */
  onRtt(rttNs: number): void {
    this.#times[RTT_INDEX] = Math.min(rttNs, MAX_REPAIR_NS);
    this.#times[MIN_RTT_INDEX] = Math.min(this.minRttNs || rttNs, rttNs);
  }

  /** Called when a gap was filled without a retransmission. */
  onReordered(): void {
    this.#reorderingCountdown = REORDERING_WINDOW;
    // End the calibration with fast repairs. This path reorders frames, so what looks like a fast repair may be the
    // original frame arriving late.
    this.#fastRepairCount = CALIBRATION_REPAIR_COUNT;
  }

  /** Called when a gap is repaired after exactly one NAK. @param elapsedNs time since that NAK. */
  onRepair(elapsedNs: number): void {
    const times = this.#times;
    const meanNs = times[MEAN_INDEX] as number;
    const deviationNs = times[DEVIATION_INDEX] as number;
    times[REORDER_WINDOW_INDEX] = this.reorderWindowNs * (elapsedNs < this.minRttNs ? 1 : REORDER_DECAY);
    if (elapsedNs < meanNs / 8 && this.#fastRepairCount === CALIBRATION_REPAIR_COUNT) {
      this.onReordered();
    } else if (this.#reorderingCountdown > 0) {
      this.#reorderingCountdown--;
    }
    if (elapsedNs >= meanNs / 2) {
      this.#fastRepairCount = CALIBRATION_REPAIR_COUNT;
      times[MEAN_INDEX] = meanNs + (elapsedNs - meanNs) * MEAN_GAIN;
      times[DEVIATION_INDEX] = deviationNs + (Math.abs(elapsedNs - meanNs) - deviationNs) * DEVIATION_GAIN;
    } else if (this.#fastRepairCount < CALIBRATION_REPAIR_COUNT) {
      this.#calibrateWithFastRepair(elapsedNs);
    } else {
      times[MEAN_INDEX] = meanNs + (elapsedNs - meanNs) * FAST_REPAIR_GAIN;
    }
    this.#setEstimate((times[MEAN_INDEX] as number) + DEVIATION_MULTIPLIER * (times[DEVIATION_INDEX] as number));
  }

  /**
   * Called when a gap is repaired after a repeated NAK. Such a repair can raise the estimate. It is unknown which NAK
   * caused the repair, but the repair took at most the time since the first NAK, so the estimate is not raised above
   * that time. Without this bound, the estimate would keep growing on a path that loses many NAKs.
   *
   * @param elapsedNs time since the first NAK.
   */
  onRepairAfterRepeatedNak(elapsedNs: number): void {
    const { estimateNs } = this;
    this.#setEstimate(Math.max(estimateNs, Math.min(2 * estimateNs, elapsedNs)));
  }

  /**
   * Records a repair that was much faster than the assumed mean. Once there have been `CALIBRATION_REPAIR_COUNT` such
   * repairs, the assumed mean is known to be too high. The duration of the slowest of these repairs then becomes the
   * new mean.
   */
  #calibrateWithFastRepair(elapsedNs: number): void {
    const times = this.#times;
    times[SLOWEST_FAST_REPAIR_INDEX] = Math.max(times[SLOWEST_FAST_REPAIR_INDEX] as number, elapsedNs);
    this.#fastRepairCount++;
    if (this.#fastRepairCount === CALIBRATION_REPAIR_COUNT) {
      times[MEAN_INDEX] = times[SLOWEST_FAST_REPAIR_INDEX];
      times[DEVIATION_INDEX] = times[SLOWEST_FAST_REPAIR_INDEX] / 2;
    }
  }

  #setEstimate(repairNs: number): void {
    this.#times[ESTIMATE_INDEX] = Math.max(this.#minNs, Math.min(repairNs, MAX_REPAIR_NS));
  }
}
