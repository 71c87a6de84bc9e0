// SPDX-License-Identifier: Apache-2.0
/**
 * The default receiver window. Runs in the conductor. See docs/internals/transport.md#the-receiver-window.
 *
 *     window = initial window + data in flight + backlog
 *
 * Data is in flight while it crosses the network, and while it waits for a thread in the socket buffer. The backlog has
 * been received but not yet read, so it needs no space in the socket buffer.
 *
 * @hot
 */
import { NS_PER_SECOND } from '@aeron/core/internal';
import type { CongestionControl, RebuildProgress } from './congestion-control.ts';

/** Each change of the window costs a status message, so it changes in quarters, like the status message position. */
const STEPS_PER_WINDOW = 4;
/** The throughput is measured over this many round trips, but for at least `MIN_PERIOD_NS`. */
const ROUND_TRIPS_PER_PERIOD = 2;
const MIN_PERIOD_NS = 10_000_000;
/** The interval between measurements of the round-trip time while data is flowing. */
const RTT_MEASUREMENT_INTERVAL_NS = 50_000_000;
/**
 * Normally only a shorter measurement replaces the stored round-trip time. Once the stored value is this old, any
 * measurement replaces that value, because the route may have changed.
 */
const RTT_LIFETIME_NS = 10 * NS_PER_SECOND;
/** How long a thread at either end may wait for a core. On a short path, this wait exceeds the round trip by far. */
const SCHEDULING_DELAY_NS = 4_000_000;
/** Data in flight is limited to this multiple of the measured bandwidth-delay product, so throughput can grow. */
const IN_FLIGHT_GAIN = 2;
/** After a loss, the limit on data in flight recovers by this fraction of the initial window in each period. */
const RECOVERY_FRACTION = 1 / 4;

/** The bounds of an adaptive window, in bytes. */
export interface WindowBounds {
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  /** The part of the window that may wait in the socket's receive buffer. */
  readonly socketBufferLength: number;
}

export class AdaptiveWindow implements CongestionControl {
  readonly name = 'adaptive';
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  windowLength: number;
  /** The space in the socket buffer beyond the initial window. */
  readonly #spareBufferLength: number;
  #inFlightLimit = 0;
  /** The upper bound of `#inFlightLimit`. A loss lowers it, because a burst may have overflowed a queue. */
  #maxInFlightLimit: number;
  /** The window without the backlog. */
  #baseLength: number;
  /** The shortest recent round-trip time. Longer ones include time spent in queues, which the window need not cover. */
  #rttNs = 0;
  #rttExpiryNs = 0;
  #nextRttMeasurementNs = 0;
  #periodStartNs = Number.NEGATIVE_INFINITY;
  #periodStartPosition = 0;
  #hasLossInPeriod = false;
  /** Whether more than half an initial window of data arrived in the last measuring period. */
  #isDataFlowing = false;

  /** @cold */
  constructor({ initialWindowLength, maxWindowLength, socketBufferLength }: WindowBounds) {
    this.initialWindowLength = initialWindowLength;
    this.maxWindowLength = maxWindowLength;
    this.windowLength = initialWindowLength;
    this.#baseLength = initialWindowLength;
    this.#spareBufferLength = Math.max(socketBufferLength - initialWindowLength, 0);
    this.#maxInFlightLimit = maxWindowLength;
  }

  onTrackRebuild({ consumptionPosition, rebuildPosition, hasFoundLoss }: RebuildProgress, nowNs: number): boolean {
    this.#hasLossInPeriod ||= hasFoundLoss;
    if (nowNs - this.#periodStartNs >= Math.max(MIN_PERIOD_NS, ROUND_TRIPS_PER_PERIOD * this.#rttNs)) {
      this.#endPeriod(rebuildPosition, nowNs);
    }
    const unreadLength = Math.min(Math.max(rebuildPosition - consumptionPosition, 0), this.maxWindowLength) | 0;
    const windowLength = this.#baseLength + roundDownToStep(unreadLength, this.#baseLength);
    this.windowLength = Math.min(windowLength, this.maxWindowLength);
    return false;
  }

  shouldMeasureRtt(nowNs: number): boolean {
    const isDue = this.#isDataFlowing && nowNs >= this.#nextRttMeasurementNs;
    if (isDue) {
      this.#nextRttMeasurementNs = nowNs + RTT_MEASUREMENT_INTERVAL_NS;
    }
    return isDue;
  }

  onRttMeasurement(rttNs: number, nowNs: number): void {
    if (rttNs <= this.#rttNs || nowNs >= this.#rttExpiryNs) {
      this.#rttNs = rttNs;
      this.#rttExpiryNs = nowNs + RTT_LIFETIME_NS;
    }
  }

  #endPeriod(position: number, nowNs: number): void {
    const { initialWindowLength, maxWindowLength } = this;
    const bytesPerNs = (position - this.#periodStartPosition) / (nowNs - this.#periodStartNs);
    this.#isDataFlowing = bytesPerNs > 0 && position - this.#periodStartPosition > initialWindowLength / 2;
    this.#maxInFlightLimit = this.#hasLossInPeriod
      ? this.#inFlightLimit >> 1
      : Math.min(this.#maxInFlightLimit + initialWindowLength * RECOVERY_FRACTION, maxWindowLength) | 0;
    const networkLength = IN_FLIGHT_GAIN * bytesPerNs * this.#rttNs;
    const bufferedLength = Math.min(IN_FLIGHT_GAIN * bytesPerNs * SCHEDULING_DELAY_NS, this.#spareBufferLength);
    // Shrink slowly, because a short pause of the sender does not mean that the path is slower.
    const targetLength = Math.max(networkLength + bufferedLength, this.#inFlightLimit - (this.#inFlightLimit >> 3) - 1);
    this.#inFlightLimit = Math.min(targetLength, this.#maxInFlightLimit) | 0;
    this.#baseLength = initialWindowLength + roundDownToStep(this.#inFlightLimit, initialWindowLength);
    this.#hasLossInPeriod = false;
    this.#periodStartNs = nowNs;
    this.#periodStartPosition = position;
  }
}

function roundDownToStep(length: number, windowLength: number): number {
  return length - (length % Math.ceil(windowLength / STEPS_PER_WINDOW));
}
