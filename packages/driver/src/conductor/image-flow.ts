// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of an image, in every duty cycle of the conductor: determines the rebuild position, the gaps and the
 * subscriber positions, and decides on the next status message. Zeroes terms before they are reused, but retains one
 * term of data behind the slowest subscriber.
 *
 *     cleaned ┐   one term     slowest      fastest       complete         highest
 *     ────────┴──────────────────┼────────────┼─────────────┼─ gap ┄┄┄┄┄┄────┼────▶ position
 *                          status message                rcv-pos           rcv-hwm
 *
 * @hot
 */

import { FRAME_ALIGNMENT, indexByPosition, TermCleaner } from '@aeron/codecs/internal';
import { type AtomicBuffer, type AtomicCounter, type CycleTime, Int64Cell } from '@aeron/core/internal';
import { RECEIVED_LENGTH_CAP, type SharedImageState } from '../shared/shared-image-state.ts';
import type { CongestionControl } from '../strategies/congestion-control.ts';
import type { ImageLossDetector } from '../strategies/image-loss-detector.ts';
import { ArrivalTracker } from './arrival-tracker.ts';
import type { LogUsage } from './log-memory.ts';
import type { LogReservation } from './log-reservation.ts';
import { SubscribedFlow } from './subscribed-flow.ts';

/** The minimum subscriber progress for which an early status message is sent. Less would not free a memory page. */
const MIN_REPORTED_PROGRESS_BYTES = 4096;
/** A sender counts as idle after this long without activity. The image's gaps are then scanned less often. */
const SENDER_IDLE_NS = 20_000_000;
/** While a sender is idle, the interval between scans for gaps doubles, up to this maximum. */
const MAX_SCAN_INTERVAL_NS = 200_000_000;
/**
 * The maximum bytes of memory that an image may use per received byte. Without this limit, a sender could exhaust the
 * memory by sending padding or leaving gaps.
 */
const MAX_USED_TO_RECEIVED_RATIO = 4;
/** The maximum ratio of reserved to used memory. Applies to the images of a peer that is close to its memory quota. */
const MAX_RESERVED_TO_USED_RATIO = 4;
/** An image's minimum receiver window, however much memory other streams use. It holds two maximum-length frames. */
export const MIN_IMAGE_WINDOW_LENGTH = 128 * 1024;
/** Memory is reserved this far past the high-water mark if the sender won't wait for this receiver, as in multicast. */
const MULTICAST_LOOKAHEAD_BYTES = 2 * 1024 * 1024;

export interface ImageFlowFields {
  readonly terms: readonly AtomicBuffer[];
  readonly termLength: number;
  readonly initialTermId: number;
  readonly joinPosition: number;
  /** The `rcv-hwm` counter, which the receiver writes. */
  readonly hwmPosition: AtomicCounter;
  /** The `rcv-pos` counter, which the conductor writes. */
  readonly rebuildPosition: AtomicCounter;
  readonly state: SharedImageState;
  readonly congestionControl: CongestionControl;
  readonly lossDetector: ImageLossDetector;
  readonly reservation?: LogReservation | undefined;
}

/** @source aeron-driver/PublicationImage (trackRebuild) */
export class ImageFlow extends SubscribedFlow implements LogUsage {
  private readonly terms: readonly AtomicBuffer[];
  private readonly termLength: number;
  private readonly hwmPosition: AtomicCounter;
  private readonly rebuildCounter: AtomicCounter;
  private readonly state: SharedImageState;
  private readonly congestionControl: CongestionControl;
  private readonly lossDetector: ImageLossDetector;
  /** The input of the loss detector's scan, reused in each update to avoid allocation. */
  private readonly lossScanInput: {
    rebuildPosition: number;
    hwmPosition: number;
    isScanTruncated: boolean;
    initialTermId: number;
  };
  /** The congestion control's input, reused in each update to avoid allocation. */
  private readonly progress: ArrivalTracker;
  /** The last seen value of `rcv-hwm`. */
  private readonly highWaterMark = new Int64Cell();
  /** The value of `rcv-pos` during an update. */
  private readonly rebuildPositionCell = new Int64Cell();
  private readonly smPosition = new Int64Cell();
  private smWindowLength: number;
  private readonly cleaner: TermCleaner;
  private fastestPosition = 0;
  /** Whether the next update sends a status message even after little progress, so both ends can free memory. */
  private isStatusMessageRequested = false;
  /** Whether the next update sends a status message after any progress. */
  private isExactPositionRequested = false;
  private rttChangeNumber: number;
  private readonly reservation: LogReservation | undefined;
  /** The end of the memory reservation, as last passed to the receiver. */
  private readonly reservedPosition = new Int64Cell();
  /** How far ahead of the high-water mark memory should be reserved. */
  private lookaheadBytes: number;
  /**
   * The window that congestion control proposed for the last status message. The window that was sent may be smaller,
   * because the memory reservation limits it.
   */
  private targetWindowLength: number;
  /** When the last packet arrived (receiver's clock), and when a gap scan last saw progress (conductor's clock). */
  private readonly lastPacketNs = new Int64Cell();
  private readonly lastProgressNs = new Int64Cell();
  private readonly nextScanNs = new Int64Cell();
  private isSenderIdle = false;
  private hasHwmMoved = false;
  /** Whether the last update found no gap, or advanced the rebuild position. */
  private hasProgressed = true;

  constructor(fields: ImageFlowFields) {
    super();
    const { joinPosition, initialTermId } = fields;
    this.terms = fields.terms;
    this.termLength = fields.termLength;
    this.hwmPosition = fields.hwmPosition;
    this.rebuildCounter = fields.rebuildPosition;
    this.state = fields.state;
    this.congestionControl = fields.congestionControl;
    this.lossDetector = fields.lossDetector;
    this.lossScanInput = {
      rebuildPosition: joinPosition,
      hwmPosition: joinPosition,
      isScanTruncated: false,
      initialTermId,
    };
    this.progress = new ArrivalTracker(joinPosition);
    this.highWaterMark.value = joinPosition;
    this.smPosition.value = joinPosition;
    this.reservation = fields.reservation;
    this.lookaheadBytes = fields.congestionControl.initialWindowLength;
    this.targetWindowLength = fields.congestionControl.initialWindowLength;
    this.reservedPosition.value = Number.POSITIVE_INFINITY;
    this.slowest = joinPosition;
    this.reservation?.begin(joinPosition);
    this.extendReservation(this.targetWindowLength);
    this.smWindowLength = Math.min(this.targetWindowLength, this.reservedPosition.value - joinPosition);
    this.cleaner = new TermCleaner('image', this.terms, joinPosition);
    this.fastestPosition = joinPosition;
    this.rttChangeNumber = fields.state.rttChangeNumber;
    fields.hwmPosition.set(joinPosition);
    fields.rebuildPosition.set(joinPosition);
  }

  override get windowLength(): number {
    return this.smWindowLength;
  }

  /** The furthest position that any subscriber has reached. */
  override get consumerPosition(): number {
    return this.fastestPosition;
  }

  override get endPosition(): number {
    return this.rebuildPosition;
  }

  protected override get readableEnd(): number {
    return Math.min(this.highWaterMark.value, this.reservedPosition.value);
  }

  protected override get maxKeptLength(): number {
    return (this.reservation?.isStarved ? this.smWindowLength : this.termLength) / 2;
  }

  /** The position up to which the image has no gaps. */
  get rebuildPosition(): number {
    return this.rebuildCounter.getPlain();
  }

  /** Whether there are no gaps in the received data. */
  get isComplete(): boolean {
    return this.rebuildCounter.getPlain() === this.hwmPosition.get();
  }

  /** Updates the positions and the window. Returns 1 if it scheduled a status message, and otherwise 0. */
  update(now: CycleTime): number {
    this.hasHwmMoved = this.hwmPosition.getInto(this.highWaterMark);
    this.hasMoved = this.hasHwmMoved;
    this.rebuildCounter.getInto(this.rebuildPositionCell);
    this.trackSubscribers();
    const { slowest } = this;
    this.trackRtt(now);
    // A subscriber that lags can advance at any time without waking the conductor, so the image still counts as active.
    this.hasMoved ||= slowest < (this.isSenderIdle ? this.rebuildPositionCell : this.highWaterMark).value;
    this.advance(now);
    const { congestionControl, progress } = this;
    progress.consumptionPosition = slowest;
    progress.rebuildPosition = this.rebuildPositionCell.value;
    progress.lastStatusMessagePosition = this.smPosition.value;
    progress.hasFoundLoss = this.lossDetector.hasFoundLoss && !this.isSenderIdle;
    progress.update(this.state);
    const isStatusMessageForced = congestionControl.onTrackRebuild(progress, now.ns);
    const targetWindow = congestionControl.windowLength;
    if (this.highWaterMark.value + Math.max(this.lookaheadBytes, targetWindow) > this.reservedPosition.value) {
      this.extendReservation(targetWindow);
    }
    const window =
      slowest + targetWindow <= this.reservedPosition.value
        ? targetWindow
        : Math.max(this.reservedPosition.value - slowest, 0) | 0;
    const stepBytes = this.isStatusMessageRequested ? Math.min(MIN_REPORTED_PROGRESS_BYTES, window >> 2) : window >> 2;
    const minProgressBytes = this.isExactPositionRequested ? 0 : stepBytes;
    this.isExactPositionRequested = false;
    this.isStatusMessageRequested = false;
    const hasWindowChanged = targetWindow !== this.targetWindowLength || window > this.smWindowLength;
    const shouldSendStatusMessage =
      isStatusMessageForced || slowest > this.smPosition.value + minProgressBytes || hasWindowChanged;
    if (!shouldSendStatusMessage) {
      return 0;
    }
    this.hasMoved = true;
    this.cleaner.clean(slowest - this.termLength - this.cleaner.position);
    this.smPosition.value = slowest;
    this.smWindowLength = window;
    this.targetWindowLength = targetWindow;
    this.state.scheduleStatusMessage(this.smPosition, window);
    return 1;
  }

  /**
   * Once the subscribers have caught up, reports their exact position. If this receiver then fails, the publisher knows
   * that it has missed nothing.
   */
  onTick(): void {
    this.isExactPositionRequested = this.slowestPositionCappedAt(this.rebuildPosition) === this.hwmPosition.get();
  }

  /** Returns the lowest position that a subscriber may still read. Also requests an early status message. */
  neededPosition(): number {
    this.isStatusMessageRequested = true;
    return this.neededPositionCappedAt(this.state.sentSmPosition);
  }

  writtenPosition(): number {
    return this.hwmPosition.get();
  }

  maxWritablePosition(): number {
    return this.smPosition.value + this.termLength / 2;
  }

  onDiscarded(start: number, end: number): void {
    this.cleaner.skip(start, end);
  }

  /** Whether the image had a gap at the last update. */
  get hasGap(): boolean {
    return this.rebuildPositionCell.value < this.highWaterMark.value;
  }

  /**
   * Whether the conductor must poll this image instead of waiting to be woken. Polling is needed while there is a gap,
   * because NAK timers are short. Polling is also needed while there is unread data and the window is small, because
   * subscribers signal their progress too rarely for a window that congestion control has reduced.
   */
  needsPolling(consumedStepLength: number): boolean {
    const isWindowSmall = this.smWindowLength < 4 * consumedStepLength || !this.hasSubscribers;
    if (this.isSenderIdle) {
      return isWindowSmall && this.slowest < this.rebuildPositionCell.value;
    }
    return (
      this.rebuildPositionCell.value < this.highWaterMark.value ||
      (isWindowSmall && this.slowest < this.highWaterMark.value)
    );
  }

  /** Whether all subscribers have consumed all data up to the rebuild position. */
  isDrained(): boolean {
    return this.haveSubscribersReached(this.rebuildCounter.getPlain());
  }

  /** A new subscriber starts at the slowest one's position, but not before the position in the last status message. */
  override joinPosition(): number {
    return Math.max(
      alignDownToFrame(this.slowestPositionCappedAt(this.rebuildCounter.getPlain())),
      this.smPosition.value,
    );
  }

  /**
   * Sets `slowest` to the position of the slowest subscriber, but no lower than the position of the last status
   * message.
   *
   * If all subscribers are untethered and resting, all data up to the rebuild position counts as consumed, so that the
   * sender continues without them.
   */
  private trackSubscribers(): void {
    this.slowest = (this.hasSubscribers ? this.highWaterMark : this.rebuildPositionCell).value;
    this.fastest = this.fastestPosition;
    this.scanSubscribers();
    // A subscriber can write any value to its position counter, so clamp the values to received data and align them to
    // frames.
    this.fastestPosition = Math.min(this.fastest, this.highWaterMark.value);
    this.slowest = Math.max(alignDownToFrame(this.slowest), this.smPosition.value);
  }

  /** Advances the rebuild position, and scans for gaps beyond that position. */
  private advance(now: CycleTime): void {
    const { lossScanInput, termLength, rebuildPositionCell } = this;
    // Scan only within the memory reservation, because even reading an unwritten part of a sparse log allocates a page.
    const hwm = Math.min(this.highWaterMark.value, this.reservedPosition.value);
    const fastest = alignDownToFrame(this.fastestPosition);
    const position = Math.max(rebuildPositionCell.value, fastest);
    if (position >= hwm) {
      // There is no gap. This is the usual case for an idle stream.
      this.isSenderIdle = false;
      this.hasProgressed = true;
      this.lossDetector.onComplete(now);
      rebuildPositionCell.value = position;
      this.rebuildCounter.proposeMaxFrom(rebuildPositionCell);
      return;
    }
    if (!this.isScanDue(now)) {
      return;
    }
    this.hasMoved = true;
    lossScanInput.rebuildPosition = position;
    lossScanInput.hwmPosition = hwm;
    lossScanInput.isScanTruncated = hwm < this.highWaterMark.value;
    const term = this.terms[indexByPosition(position, termLength)] as AtomicBuffer;
    const rebuildOffset = this.lossDetector.scan(term, lossScanInput, now);
    const termStart = position - (position & (termLength - 1));
    if (rebuildOffset < termLength && hwm > termStart + termLength) {
      lossScanInput.rebuildPosition = termStart + termLength;
      const nextTerm = this.terms[indexByPosition(termStart + termLength, termLength)] as AtomicBuffer;
      this.lossDetector.scanNextTerm?.(nextTerm, lossScanInput, now);
    }
    rebuildPositionCell.value = termStart + rebuildOffset;
    this.hasProgressed = rebuildPositionCell.value > position;
    this.rebuildCounter.proposeMaxFrom(rebuildPositionCell);
  }

  private isScanDue(now: CycleTime): boolean {
    const { lastProgressNs, nextScanNs } = this;
    if (this.state.readLastPacketTime(this.lastPacketNs) || this.hasProgressed || this.hasHwmMoved) {
      lastProgressNs.value = now.ns;
    }
    const idleNs = now.ns - lastProgressNs.value;
    this.isSenderIdle = idleNs > SENDER_IDLE_NS;
    if (this.isSenderIdle && now.ns < nextScanNs.value) {
      return false;
    }
    nextScanNs.value = now.ns + Math.min(idleNs, MAX_SCAN_INTERVAL_NS);
    return true;
  }

  /** @cold */
  private extendReservation(windowLength: number): void {
    const { reservation, state } = this;
    if (reservation === undefined || reservation.end === Number.POSITIVE_INFINITY || state.isRejected) {
      return;
    }
    const { receivedLength } = state;
    const allowedBytes =
      receivedLength < RECEIVED_LENGTH_CAP ? MAX_USED_TO_RECEIVED_RATIO * receivedLength : Number.POSITIVE_INFINITY;
    const { initialWindowLength } = this.congestionControl;
    const isSenderBeyondWindow = this.highWaterMark.value > this.smPosition.value + this.targetWindowLength;
    // The reservation follows the current window, so an idle stream reserves nothing for growth.
    this.lookaheadBytes = isSenderBeyondWindow
      ? Math.max(windowLength, Math.min(MULTICAST_LOOKAHEAD_BYTES, this.termLength / 2))
      : windowLength;
    reservation.onWritten(Math.min(this.highWaterMark.value, reservation.end));
    // Grow the window only as data arrives. Otherwise many idle streams could use up their peer's memory quota.
    const trafficLimit = reservation.owner.isWellUnderQuota(windowLength)
      ? Number.POSITIVE_INFINITY
      : MAX_RESERVED_TO_USED_RATIO * reservation.usedLength;
    // The stream is short of memory only if it can't have its initial window. Growth uses the memory that is left.
    const neededLength = Math.min(
      windowLength,
      Math.max(initialWindowLength, MIN_IMAGE_WINDOW_LENGTH),
      MIN_IMAGE_WINDOW_LENGTH + trafficLimit / 2,
    );
    const maxLength = Math.min(initialWindowLength + allowedBytes, trafficLimit);
    reservation.extend(this.slowest + neededLength, this.highWaterMark.value + this.lookaheadBytes, maxLength);
    if (reservation.end !== this.reservedPosition.value) {
      this.reservedPosition.value = reservation.end;
      state.reservedPosition = reservation.end;
    }
  }

  private trackRtt(now: CycleTime): void {
    const { state, congestionControl } = this;
    const latestRttChangeNumber = state.rttChangeNumber;
    if (latestRttChangeNumber !== this.rttChangeNumber) {
      this.rttChangeNumber = latestRttChangeNumber;
      this.progress.senderFlags = state.senderFlags;
      this.lossDetector.onRtt?.(state.rttNs);
      congestionControl.onRttMeasurement(state.rttNs, now.ns);
    }
    if (congestionControl.shouldMeasureRtt(now.ns)) {
      state.requestRtt();
    }
  }
}

function alignDownToFrame(position: number): number {
  return position - (position & (FRAME_ALIGNMENT - 1));
}
