// SPDX-License-Identifier: Apache-2.0
/** Congestion control of an image: how much data its sender may have in flight. Runs in the conductor. */

import { checkArgument, checkOptions, Expect, NS_PER_SECOND, type OptionKinds } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';

/** The state of an image after one update by the conductor, as stream positions. */
export interface RebuildProgress {
  readonly consumptionPosition: number;
  /** All data before this position has arrived. */
  readonly rebuildPosition: number;
  readonly lastStatusMessagePosition: number;
  readonly hasFoundLoss: boolean;
}

/** Chooses the window of an image. @source aeron-driver/CongestionControl */
export interface CongestionControl {
  readonly name: string;
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  /** The receiver window to advertise to the sender, in bytes, as of the last `onTrackRebuild`. */
  readonly windowLength: number;
  /** Updates the window from the image's progress. @returns whether a status message must be sent immediately. */
  onTrackRebuild(progress: RebuildProgress, nowNs: number): boolean;
  /** Whether to measure the round-trip time now. It returns true only once for each measurement that is due. */
  shouldMeasureRtt(nowNs: number): boolean;
  /** Called with each measured round trip. */
  onRttMeasurement(rttNs: number, nowNs: number): void;
}

/** Describes the image for which a congestion control strategy is created. */
export interface CongestionControlRequest {
  readonly channel: UdpChannel;
  readonly streamId: number;
  readonly sessionId: number;
  readonly correlationId: number;
  readonly termLength: number;
  readonly mtuLength: number;
  /** The largest window that the channel or the driver's setting allows, in bytes. It is at most half a term. */
  readonly maxWindowLength: number;
  readonly nowNs: number;
}

/** Creates the strategy of one image. @source aeron-driver/CongestionControlSupplier */
export type CongestionControlSupplier = (request: CongestionControlRequest) => CongestionControl;

/** A window of constant length. @source aeron-driver/StaticWindowCongestionControl */
export class StaticWindowCongestionControl implements CongestionControl {
  readonly name = 'static';
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  readonly windowLength: number;

  constructor(windowLength: number) {
    this.initialWindowLength = windowLength;
    this.maxWindowLength = windowLength;
    this.windowLength = windowLength;
  }

  onTrackRebuild(): boolean {
    return false;
  }

  shouldMeasureRtt(): boolean {
    return false;
  }

  onRttMeasurement(): void {
    // The window is constant.
  }
}

// CUBIC (RFC 8312) for a receiver: the window, counted in MTUs, shrinks by a fifth on loss, and then grows along a
// cubic curve. The curve is flat near the window size at which the loss happened, so the window stays near that size
// for a while before it grows further.
//
//   window = C · (t - k)³ + wMax      t: seconds since the last loss     k: when the curve is back at wMax

const C = 0.4;
const B = 0.2;
const INITIAL_WINDOW_MTUS = 10;
const RTT_TIMEOUT_MULTIPLE = 4;

/** The settings of the CUBIC strategy, and the properties of its stream. Lengths are in bytes. */
export interface CubicOptions {
  readonly mtuLength: number;
  readonly maxWindowLength: number;
  readonly measureRtt: boolean;
  readonly initialRttNs: number;
  /** Whether the window grows at least as fast as that of standard TCP. */
  readonly tcpMode: boolean;
  /** Called with each round-trip time in ns, for the counter `rcv-cc-cubic-rtt`. */
  readonly onRtt: (rttNs: number) => void;
  /** Called when the window has changed, with its length in bytes, for the counter `rcv-cc-cubic-wnd`. */
  readonly onWindow: (windowLength: number) => void;
}

const CUBIC_OPTIONS: OptionKinds<CubicOptions> = {
  mtuLength: Expect.required(Expect.integer(1)),
  maxWindowLength: Expect.required(Expect.integer(1)),
  measureRtt: Expect.required(Expect.boolean),
  initialRttNs: Expect.required(Expect.nonNegativeInteger),
  tcpMode: Expect.required(Expect.boolean),
  onRtt: Expect.required(Expect.function),
  onWindow: Expect.required(Expect.function),
};

/** Adapts the window to loss, like CUBIC in TCP. @source aeron-driver/ext.CubicCongestionControl */
export class CubicCongestionControl implements CongestionControl {
  readonly name = 'cubic';
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  readonly #options: CubicOptions;
  readonly #maxWindowMtus: number;
  #windowMtus: number;
  #wMax: number;
  #k: number;
  #rttNs: number;
  #rttTimeoutNs: number;
  #lastRttMeasuredAtNs = 0;
  #lastLossNs: number;
  #lastUpdateNs: number;

  /** Starts with a window of ten MTUs, or with the maximum if that is smaller. */
  constructor(options: CubicOptions, nowNs: number) {
    checkOptions('options', options, CUBIC_OPTIONS);
    checkArgument('nowNs', nowNs, Expect.number(0, Number.MAX_SAFE_INTEGER));
    this.#options = options;
    this.maxWindowLength = options.maxWindowLength;
    this.#maxWindowMtus = Math.max(1, Math.floor(options.maxWindowLength / options.mtuLength));
    this.#windowMtus = Math.min(INITIAL_WINDOW_MTUS, this.#maxWindowMtus);
    this.initialWindowLength = this.windowLength;
    this.#wMax = this.#maxWindowMtus;
    this.#k = Math.cbrt((this.#wMax * B) / C);
    this.#rttNs = options.initialRttNs;
    this.#rttTimeoutNs = options.initialRttNs * RTT_TIMEOUT_MULTIPLE;
    this.#lastLossNs = nowNs;
    this.#lastUpdateNs = nowNs;
    options.onRtt(0);
    options.onWindow(this.windowLength);
  }

  get windowLength(): number {
    return this.#windowMtus * this.#options.mtuLength;
  }

  onTrackRebuild(progress: RebuildProgress, nowNs: number): boolean {
    if (progress.hasFoundLoss) {
      this.#wMax = this.#windowMtus;
      this.#k = Math.cbrt((this.#wMax * B) / C);
      this.#lastLossNs = nowNs;
      this.#setWindow(Math.max(1, Math.trunc(this.#windowMtus * (1 - B))));
      return true;
    }
    if (this.#windowMtus < this.#maxWindowMtus && this.#lastUpdateNs + this.#options.initialRttNs < nowNs) {
      this.#setWindow(this.#grownWindow(nowNs));
      this.#lastUpdateNs = nowNs;
      return false;
    }
    // With a window of one MTU, the sender must wait after each packet. Send a status message as soon as anything has
    // been consumed.
    return this.#windowMtus === 1 && progress.consumptionPosition > progress.lastStatusMessagePosition;
  }

  shouldMeasureRtt(nowNs: number): boolean {
    if (!this.#options.measureRtt || this.#lastRttMeasuredAtNs + this.#rttTimeoutNs >= nowNs) {
      return false;
    }
    this.#lastRttMeasuredAtNs = nowNs;
    return true;
  }

  /**
   * Stores a measured round-trip time, which determines how fast the window grows in `tcpMode`. The next measurement is
   * due four round trips later.
   */
  onRttMeasurement(rttNs: number, nowNs: number): void {
    this.#lastRttMeasuredAtNs = nowNs;
    this.#rttNs = rttNs;
    this.#rttTimeoutNs = Math.max(rttNs, this.#options.initialRttNs) * RTT_TIMEOUT_MULTIPLE;
    this.#options.onRtt(rttNs);
  }

  #grownWindow(nowNs: number): number {
    const seconds = (nowNs - this.#lastLossNs) / NS_PER_SECOND;
    const cubicWindowMtus = Math.min(this.#maxWindowMtus, this.#wMax + Math.trunc(C * (seconds - this.#k) ** 3));
    if (!this.#options.tcpMode || cubicWindowMtus >= this.#wMax) {
      return Math.max(1, cubicWindowMtus);
    }
    const roundTripsSinceLoss = seconds / (this.#rttNs / NS_PER_SECOND);
    const tcpWindowMtus = Math.trunc(this.#wMax * (1 - B) + ((3 * B) / (2 - B)) * roundTripsSinceLoss);
    return Math.min(this.#maxWindowMtus, Math.max(1, cubicWindowMtus, tcpWindowMtus));
  }

  #setWindow(window: number): void {
    if (window !== this.#windowMtus) {
      this.#windowMtus = window;
      this.#options.onWindow(this.windowLength);
    }
  }
}
