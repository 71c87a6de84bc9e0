// SPDX-License-Identifier: Apache-2.0
/**
 * The default receiver window. Runs in the conductor. See docs/internals/transport.md#congestion-control.
 *
 *     window = limit on data in flight + backlog
 *
 * A sender that controls congestion asks for the limit. For any other, the path model decides it.
 *
 * The backlog has arrived but is unread, or waits behind a gap. It has left the network and the socket buffer.
 *
 * @hot
 */
import { NS_PER_MS } from '@aeron/core/internal';
import { SENDER_CONTROLS_FLAG, SENDER_PACES_FLAG } from '../channels/rtt-timestamp.ts';
import type { CongestionControl, RebuildProgress } from './congestion-control.ts';
import { PathModel } from './path-model.ts';

/** The window moves at least in quarters, so that the loss of one status message does not stall the sender. */
const STEPS_PER_WINDOW = 4;
/** A window that limits its stream moves this often. The small steps spread out the data of any sender. */
const STEP_NS = NS_PER_MS;
const MIN_WINDOW_MTUS = 4;
/** A sender that controls congestion gets at least this limit, which keeps status messages rare on a slow link. */
const MIN_WANTED_LENGTH = 64 * 1024;
/** Only the repair of loss then needs the round trip. */
const CONTROLLED_RTT_INTERVAL_NS = 100 * NS_PER_MS;
const MIN_RTT_INTERVAL_NS = 10 * NS_PER_MS;
const MEASUREMENTS_PER_ROUND_TRIP = 3;
/** In a group, the sender reads the feedback of all receivers. So each of them sends less. */
const GROUP_STEPS_PER_WINDOW = 8;
const GROUP_MIN_STEP_LENGTH = 8 * 1024;
const GROUP_RTT_INTERVAL_NS = 50 * NS_PER_MS;
/** Java Aeron sends each reply to the whole group. A window that does not limit its stream needs few of them. */
const SHARED_REPLY_INTERVAL_NS = 2000 * NS_PER_MS;

/** What the receiver has observed since the last update, in addition to the positions. */
export interface PathProgress extends RebuildProgress {
  /** The end of the received data, minus the length of its gaps. */
  readonly arrivedPosition: number;
  /** The bytes that arrived for the first time, without padding. */
  readonly deliveredLength: number;
  /** The length of the gaps that newly count as lost. */
  readonly lostLength: number;
  /** The flags of the sender's last RTT reply. */
  readonly senderFlags: number;
  readonly wantedWindowLength: number;
}

/** Lengths are in bytes. */
export interface PathWindowOptions {
  readonly mtuLength: number;
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  /** The part of the window that may wait in the socket's receive buffer. */
  readonly socketBufferLength: number;
  readonly isGroup: boolean;
  /** Whether the user has set the initial window, which is then also the smallest. */
  readonly isWindowSet: boolean;
  /** Whether the user has set how far the window may grow. */
  readonly isGrowthSet: boolean;
}

export class PathWindow implements CongestionControl {
  readonly name = 'adaptive';
  readonly initialWindowLength: number;
  readonly maxWindowLength: number;
  windowLength: number;
  readonly #options: PathWindowOptions;
  readonly #model: PathModel;
  readonly #minLength: number;
  /** The limit that is part of `windowLength`. */
  #reportedLimit: number;
  /** The bytes that must still arrive before the next measurement of the round trip. An idle stream measures none. */
  #lengthUntilRtt = 0;
  #senderFlags = 0;
  #lastRttNs = Number.NEGATIVE_INFINITY;

  /** @cold */
  constructor(options: PathWindowOptions) {
    const { mtuLength, initialWindowLength, maxWindowLength, socketBufferLength, isGroup } = options;
    const minLength = Math.max(MIN_WINDOW_MTUS * mtuLength, isGroup ? STEPS_PER_WINDOW * GROUP_MIN_STEP_LENGTH : 0);
    this.initialWindowLength = initialWindowLength;
    this.maxWindowLength = maxWindowLength;
    this.windowLength = initialWindowLength;
    this.#reportedLimit = initialWindowLength;
    this.#options = options;
    this.#minLength = options.isWindowSet ? initialWindowLength : Math.min(minLength, initialWindowLength);
    this.#model = new PathModel({
      mtuLength,
      minLength: this.#minLength,
      initialLength: initialWindowLength,
      maxLength: maxWindowLength,
      socketBufferLength: Math.max(socketBufferLength, initialWindowLength),
    });
  }

  onTrackRebuild(progress: PathProgress, nowNs: number): boolean {
    const { consumptionPosition, deliveredLength } = progress;
    const { isGroup, isGrowthSet } = this.#options;
    const model = this.#model;
    model.onProgress(deliveredLength, progress.lostLength, nowNs);
    this.#lengthUntilRtt = Math.max(this.#lengthUntilRtt - deliveredLength, 0);
    this.#senderFlags = progress.senderFlags;
    const limit = this.#isSenderInControl ? this.#wantedLimit(progress.wantedWindowLength) : this.#modelLimit();
    const stepLength = this.#stepLength(limit);
    // Java Aeron sends a group as much as its largest window allows, which would overflow the others' socket buffers.
    const mayGrow = !isGroup || isGrowthSet || (progress.senderFlags & SENDER_PACES_FLAG) !== 0;
    const maxLength = mayGrow ? this.maxWindowLength : this.initialWindowLength;
    const backlogLength = Math.min(Math.max(progress.arrivedPosition - consumptionPosition, 0), maxLength) | 0;
    // Each change of the window costs a status message, so it waits until the change is worth one.
    const length = Math.min(limit + backlogLength, maxLength);
    const hasSettled = limit !== this.#reportedLimit && limit === this.initialWindowLength;
    const movedLength = consumptionPosition - progress.lastStatusMessagePosition;
    const isStatusMessageDue = movedLength + length - this.windowLength >= stepLength;
    if (isStatusMessageDue || hasSettled || length === maxLength || this.windowLength - length >= stepLength) {
      this.windowLength = length;
      this.#reportedLimit = limit;
    }
    return isStatusMessageDue;
  }

  shouldMeasureRtt(nowNs: number): boolean {
    if (this.#lengthUntilRtt > 0) {
      return false;
    }
    const { limit, minRttNs } = this.#model;
    if (nowNs - this.#lastRttNs < Math.max(this.#rttIntervalNs, minRttNs / MEASUREMENTS_PER_ROUND_TRIP)) {
      return false;
    }
    this.#lastRttNs = nowNs;
    this.#lengthUntilRtt =
      (Math.min(this.#isSenderInControl ? MIN_WANTED_LENGTH : limit, this.initialWindowLength) / STEPS_PER_WINDOW) | 0;
    return true;
  }

  onRttMeasurement(rttNs: number, nowNs: number): void {
    this.#model.onRtt(rttNs, nowNs);
  }

  get #isSenderInControl(): boolean {
    return (this.#senderFlags & SENDER_CONTROLS_FLAG) !== 0;
  }

  get #rttIntervalNs(): number {
    if (this.#isSenderInControl) {
      return CONTROLLED_RTT_INTERVAL_NS;
    }
    const { isLimited, isCautious, minRttNs } = this.#model;
    const isReplyCostly = this.#senderFlags === 0 && minRttNs > 0 && !isLimited && !isCautious;
    const groupIntervalNs = isReplyCostly ? SHARED_REPLY_INTERVAL_NS : GROUP_RTT_INTERVAL_NS;
    return this.#options.isGroup ? groupIntervalNs : MIN_RTT_INTERVAL_NS;
  }

  /** The sender does not know the socket's buffer, which must hold what is not on the wire. */
  #wantedLimit(wantedLength: number): number {
    const { initialWindowLength, socketBufferLength, isWindowSet } = this.#options;
    const { bytesPerNs, rttNs } = this.#model;
    if (wantedLength <= 0 || bytesPerNs * rttNs < 1) {
      return initialWindowLength;
    }
    const maxLength = Math.max(socketBufferLength, initialWindowLength) + 2 * bytesPerNs * rttNs;
    return Math.max(Math.min(wantedLength, maxLength), isWindowSet ? initialWindowLength : MIN_WANTED_LENGTH) | 0;
  }

  #modelLimit(): number {
    const { limit, lossLimit, rttNs } = this.#model;
    return Math.min(limit, Math.max(lossLimit.bytesPerNs * Math.max(rttNs, STEP_NS), this.#minLength)) | 0;
  }

  /** How far the end of the window moves before a status message tells the sender. */
  #stepLength(limit: number): number {
    const { isLimited, bytesPerNs } = this.#model;
    const { isGroup, mtuLength } = this.#options;
    const maxLength = limit / STEPS_PER_WINDOW;
    if (!isLimited || this.#isSenderInControl) {
      return maxLength | 0;
    }
    const minLength = isGroup ? Math.max(limit / GROUP_STEPS_PER_WINDOW, GROUP_MIN_STEP_LENGTH) : 2 * mtuLength;
    return Math.min(Math.max(bytesPerNs * STEP_NS, minLength), maxLength) | 0;
  }
}
