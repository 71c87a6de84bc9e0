// SPDX-License-Identifier: Apache-2.0
/**
 * The highest rate that lasting loss allows on a path. Unlike a window, it works without a queue, and below one frame
 * for each round trip. Each lost byte lowers it, and each sent byte raises it a little, so it settles where the loss
 * equals a tolerated part. It is a pure state machine. See docs/internals/transport.md#congestion-control.
 *
 * @hot
 */
import { NS_PER_SECOND } from '@aeron/core/internal';

/** The tolerated loss. With few frames in flight it is higher, so that random loss does not stop a stream. */
export const HEAVY_LOSS_RATIO = 1 / 10;
const MAX_LOSS_RATIO = 0.22;
/** Among siblings, a path with the typical rate tolerates this loss. A slower one tolerates more, so the rates meet. */
const SHARED_LOSS_RATIO = 1 / 30;
const FAIRNESS_EXPONENT = 3;
/** All siblings together keep 64 kbit/s, and each of them a frame in two seconds. */
const MIN_BYTES_PER_NS = 8000 / NS_PER_SECOND;
const MAX_FRAME_INTERVAL_NS = 2 * NS_PER_SECOND;
/** A single loss changes the rate by at most one part in this many. */
const MIN_SCALE_FRAMES = 6;
/** After this many more frames without loss, the rate rises quickly. */
const LOSS_FREE_FRAMES = 24;
const UNLIMITED = Number.POSITIVE_INFINITY;

/** The paths of one sender, which may well share its uplink. */
export class SiblingPaths {
  /** The paths that hold streams back. */
  busyCount = 0;
  /** The paths with a loss limit, and the sum of the logarithms of these limits. */
  lossyCount = 0;
  logRateSum = 0;
}

export class LossLimit {
  bytesPerNs = UNLIMITED;
  readonly #mtuLength: number;
  readonly #siblings: SiblingPaths;
  #lossFreeLength = 0;

  /** @cold */
  constructor(mtuLength: number, siblings: SiblingPaths) {
    this.#mtuLength = mtuLength;
    this.#siblings = siblings;
  }

  /**
   * @param ceiling above this rate, the limit has no effect and is removed.
   * @param delayNs how long a loss takes to become known. The rate must not change much faster.
   */
  onProgress(deliveredLength: number, lostLength: number, ceiling: number, delayNs: number): void {
    const mtuLength = this.#mtuLength;
    const { lossyCount, logRateSum } = this.#siblings;
    const rate = Math.min(this.bytesPerNs, ceiling);
    const scaleLength = 2 * rate * delayNs + MIN_SCALE_FRAMES * mtuLength;
    let lossRatio = Math.min(HEAVY_LOSS_RATIO + (2 * mtuLength) / scaleLength, MAX_LOSS_RATIO);
    this.#lossFreeLength = lostLength > 0 ? 0 : this.#lossFreeLength + deliveredLength;
    if (lossyCount > 1 && this.bytesPerNs !== UNLIMITED) {
      const sharedRatio = SHARED_LOSS_RATIO * (Math.exp(logRateSum / lossyCount) / rate) ** FAIRNESS_EXPONENT;
      lossRatio = Math.min(sharedRatio, MAX_LOSS_RATIO);
    }
    // Among many siblings, some always have luck.
    if (this.#lossFreeLength > scaleLength + LOSS_FREE_FRAMES * mtuLength * Math.min(Math.max(lossyCount, 1), 4)) {
      lossRatio = 1;
    }
    const change = (lossRatio * (deliveredLength + lostLength) - lostLength) / scaleLength;
    const nextRate = rate * Math.exp(Math.min(Math.max(change, -1), 1));
    this.set(nextRate > ceiling ? UNLIMITED : nextRate);
  }

  /** Without an argument, it removes the limit. */
  set(bytesPerNs = UNLIMITED): void {
    const siblings = this.#siblings;
    if (this.bytesPerNs !== UNLIMITED) {
      siblings.lossyCount--;
      siblings.logRateSum -= Math.log(this.bytesPerNs);
    }
    const minRate = Math.max(MIN_BYTES_PER_NS / (siblings.lossyCount + 1), this.#mtuLength / MAX_FRAME_INTERVAL_NS);
    this.bytesPerNs = Math.max(bytesPerNs, minRate);
    if (bytesPerNs !== UNLIMITED) {
      siblings.lossyCount++;
      siblings.logRateSum += Math.log(this.bytesPerNs);
    }
  }
}
