// SPDX-License-Identifier: Apache-2.0
/**
 * The highest rate that lasting loss allows on a path. Unlike a window, it works without a queue, and below one frame
 * for each round trip. Each lost byte lowers it, and each sent byte raises it a little, so it settles where the loss
 * equals a tolerated part. It is a pure state machine. See docs/internals/transport.md#congestion-control.
 *
 * @hot
 */
import { NS_PER_MS, NS_PER_SECOND } from '@aeron/core/internal';

/** The tolerated loss. With few frames in flight it is higher, so that random loss does not stop a stream. */
export const HEAVY_LOSS_RATIO = 1 / 10;
const MAX_LOSS_RATIO = 0.22;
/** Siblings behind a full queue tolerate only this loss. */
const SHARED_LOSS_RATIO = 1 / 30;
const MIN_QUEUE_NS = 2 * NS_PER_MS;
/** A path that is slower than its siblings tolerates more loss, and a faster one less, so that their rates meet. */
const FAIRNESS_EXPONENT = 3;
/**
 * A path keeps 96 kbit/s, which carries the heartbeats of a cluster through any random loss. All siblings together keep
 * that for a few of them, or for less than one behind a full queue. Each keeps at least a frame in two seconds.
 */
const MIN_BYTES_PER_NS = 12_000 / NS_PER_SECOND;
const MAX_FLOOR_COUNT = 5;
const MAX_FRAME_INTERVAL_NS = 2 * NS_PER_SECOND;
/** A single loss changes the rate by at most one part in this many. */
const MIN_SCALE_FRAMES = 6;
/** After this many more frames without loss, the rate rises quickly. */
const LOSS_FREE_FRAMES = 12;
/** A lost byte cancels this many of them. */
const LOSS_PENALTY = 16;
/** A path that has fallen far behind catches up quickly after this many frames without loss. */
const CATCH_UP_FRAMES = 1;
const CATCH_UP_RATIO = 3;
/** A limit begins when loss would have lowered the rate by a third, so that a short burst of loss sets none. */
const LOG_MARGIN = 0.4;
const UNLIMITED = Number.POSITIVE_INFINITY;

/** The paths of one sender, which may well share its uplink. */
export class SiblingPaths {
  /** The paths that hold streams back. */
  busyCount = 0;
  /** The paths with a loss limit, and the sum of the logarithms of these limits. */
  lossyCount = 0;
  logRateSum = 0;
  /** The part of their recent reports that showed a full queue. */
  fullRatio = 0;
}

export class LossLimit {
  bytesPerNs = UNLIMITED;
  /** Whether the loss is known only from NAKs. */
  isLossLate = false;
  readonly #mtuLength: number;
  readonly siblings: SiblingPaths;
  #lossFreeLength = 0;
  /** While there is no limit: the logarithm of how far loss has lowered the rate  */
  #logPart = 0;
  #minRttNs = Number.POSITIVE_INFINITY;
  #maxRttNs = 0;
  /** It follows a shorter round trip at once, and a longer one slowly, so jitter does not raise it far. */
  #standingRttNs = 0;

  /** @cold */
  constructor(mtuLength: number, siblings: SiblingPaths) {
    this.#mtuLength = mtuLength;
    this.siblings = siblings;
  }

  /** If not, progress without loss changes nothing. */
  get isActive(): boolean {
    return this.bytesPerNs !== UNLIMITED || this.#logPart < 0;
  }

  onRtt(rttNs: number): void {
    this.#minRttNs = Math.min(this.#minRttNs, rttNs);
    this.#maxRttNs = Math.max(this.#maxRttNs - (this.#maxRttNs - rttNs) / 16, rttNs);
    this.#standingRttNs = Math.min(this.#standingRttNs + (rttNs - this.#standingRttNs) / 4, rttNs);
  }

  /**
   * @param windowRate the rate that the window allows. At twice as much, the limit is removed.
   * @param delayNs how long a loss takes to become known. The rate must not change much faster.
   * @param elapsedNs the time since the last progress.
   */
  onProgress(
    deliveredLength: number,
    lostLength: number,
    windowRate: number,
    delayNs: number,
    elapsedNs: number,
  ): void {
    const rate = Math.min(this.bytesPerNs, windowRate);
    const scaleLength = 2 * rate * delayNs + MIN_SCALE_FRAMES * this.#mtuLength;
    // A little loss may be random, or old. But siblings have no other signal.
    const penalty =
      this.siblings.busyCount > 1 ? this.#lossFreeLength * Math.sign(lostLength) : LOSS_PENALTY * lostLength;
    this.#lossFreeLength = Math.max(this.#lossFreeLength - penalty + (lostLength > 0 ? 0 : deliveredLength), 0);
    const toleratedLength = this.#toleratedRatio(rate, scaleLength) * (deliveredLength + lostLength);
    const change = Math.min(
      Math.max((toleratedLength - lostLength) / scaleLength, -Math.min(elapsedNs / delayNs / 2, 1)),
      1,
    );
    if (this.bytesPerNs !== UNLIMITED) {
      const nextRate = this.bytesPerNs * Math.exp(change);
      this.set(nextRate > 2 * windowRate ? UNLIMITED : nextRate);
      return;
    }
    this.#logPart = Math.min(this.#logPart + change, 0);
    if (this.#logPart < -LOG_MARGIN) {
      this.#logPart = 0;
      this.set(windowRate);
    }
  }

  /** Without an argument, it removes the limit. */
  set(bytesPerNs = UNLIMITED): void {
    const siblings = this.siblings;
    if (this.bytesPerNs !== UNLIMITED) {
      siblings.lossyCount--;
      siblings.logRateSum -= Math.log(this.bytesPerNs);
    }
    const floorCount = siblings.fullRatio > 0.5 ? 2 / 3 : MAX_FLOOR_COUNT;
    const minRate = Math.max(
      MIN_BYTES_PER_NS * Math.min(floorCount / (siblings.lossyCount + 1), 1),
      this.#mtuLength / MAX_FRAME_INTERVAL_NS,
    );
    this.bytesPerNs = Math.max(bytesPerNs, minRate);
    if (bytesPerNs !== UNLIMITED) {
      siblings.lossyCount++;
      siblings.logRateSum += Math.log(this.bytesPerNs);
    }
  }

  #toleratedRatio(rate: number, scaleLength: number): number {
    const mtuLength = this.#mtuLength;
    const { busyCount, lossyCount, logRateSum } = this.siblings;
    // Among many siblings, some always have luck.
    const riseLength = scaleLength + LOSS_FREE_FRAMES * mtuLength * Math.min(Math.max(lossyCount, 1), 8);
    if (this.#lossFreeLength > riseLength) {
      this.#lossFreeLength = Math.min(this.#lossFreeLength, 2 * riseLength);
      return 1;
    }
    const queueNs = this.#standingRttNs - this.#minRttNs;
    const isQueueFull = queueNs > MIN_QUEUE_NS && 2 * queueNs > this.#maxRttNs - this.#minRttNs;
    const ownRatio = Math.min(HEAVY_LOSS_RATIO + (2 * mtuLength) / scaleLength, MAX_LOSS_RATIO);
    this.siblings.fullRatio += (Number(isQueueFull) - this.siblings.fullRatio) / 32;
    // A path that started behind the queue of others can't see it.
    if (busyCount < 2 || !(isQueueFull || this.siblings.fullRatio > 0.5)) {
      return ownRatio;
    }
    const lag = lossyCount > 1 ? Math.exp(logRateSum / lossyCount) / rate : 1;
    const maxRatio = this.#lossFreeLength > CATCH_UP_FRAMES * mtuLength ? CATCH_UP_RATIO : MAX_LOSS_RATIO;
    const ratio = Math.max(SHARED_LOSS_RATIO, ownRatio / busyCount) * lag ** FAIRNESS_EXPONENT;
    return Math.min(Math.max(ratio, isQueueFull ? 0 : SHARED_LOSS_RATIO), maxRatio);
  }
}
