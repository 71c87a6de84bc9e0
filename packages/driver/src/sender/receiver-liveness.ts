// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the live receivers of one stream: those that sent a status message within the connection timeout. It also
 * tracks the lowest position from which a receiver may still request data. A receiver id uses all 64 bits, so it is
 * stored as two int32 words. Runs in the sender.
 *
 * `StreamReceivers` turns the receivers' reports into the sender limit, and tells the conductor whether the stream is
 * connected.
 *
 * @hot
 */
import { resendWindowLength } from '@aeron/codecs/internal';
import { type AtomicCounter, type CachedClock, type CycleTime, Int64Cell } from '@aeron/core/internal';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import type { FlowControl, ReceiverReport } from '../strategies/flow-control.ts';

/** The limit is per stream. More receivers need not be tracked, because the stream is connected either way. */
export const MAX_LIVE_RECEIVERS = 4096;
const INITIAL_CAPACITY = 4;
/**
 * A receiver that drops its image after a silence of this length has timed out. Otherwise it has unsubscribed, so its
 * missing data is not a delivery failure.
 */
export const RECEIVER_TIMEOUT_NS = 2e9;

/** @source aeron-driver/ReceiverLivenessTracker */
export class ReceiverLiveness {
  /** Called with the last reported position of a receiver that has timed out. */
  onTimeout: ((idLow: number, idHigh: number, position: number) => void) | undefined;
  #receiverIdLowWords = new Int32Array(INITIAL_CAPACITY);
  #receiverIdHighWords = new Int32Array(INITIAL_CAPACITY);
  #lastReportNs = new Float64Array(INITIAL_CAPACITY);
  #positions = new Float64Array(INITIAL_CAPACITY);
  /**
   * The lowest and highest last position of the receivers that timed out or did not fit into the table. The data that
   * they may need is retained, because such a receiver may return and send a NAK.
   */
  #minUntrackedPosition = Number.POSITIVE_INFINITY;
  #maxUntrackedPosition = Number.NEGATIVE_INFINITY;
  #count = 0;
  /** The live receivers that measure the round trip, by the low word of their ids. */
  readonly #measuringIds = new Set<number>();
  /** No tracked receiver's last status message is older than this time. */
  #oldestReportNs = 0;
  /** When a silence was last noticed. A sender that was blocked reads old status messages before the recent ones. */
  #silenceEndNs = Number.NEGATIVE_INFINITY;

  get hasReceivers(): boolean {
    return this.#count > 0;
  }

  get receiverCount(): number {
    return this.#count;
  }

  /** Whether all receivers adapt their windows. One with a fixed window, such as Java's, measures no round trip. */
  get areAllMeasuring(): boolean {
    return this.#measuringIds.size >= this.#count;
  }

  onRttRequest(idLow: number, idHigh: number): void {
    if (this.contains(idLow, idHigh)) {
      this.#measuringIds.add(idLow);
    }
  }

  onStatusMessage(idLow: number, idHigh: number, now: CycleTime, report: { readonly position: number }): void {
    let index = this.#indexOf(idLow, idHigh);
    if (index < 0) {
      if (this.#count === MAX_LIVE_RECEIVERS) {
        this.#addUntrackedPosition(report.position);
        return;
      }
      if (this.#count === this.#receiverIdLowWords.length) {
        this.#grow();
      }
      index = this.#count++;
      this.#receiverIdLowWords[index] = idLow;
      this.#receiverIdHighWords[index] = idHigh;
      this.#oldestReportNs = index === 0 ? now.ns : this.#oldestReportNs;
    } else if (now.ns - (this.#lastReportNs[index] as number) > RECEIVER_TIMEOUT_NS) {
      this.#silenceEndNs = now.ns;
    }
    this.#lastReportNs[index] = now.ns;
    this.#positions[index] = report.position;
  }

  /**
   * Discards the positions of untracked receivers. A unicast stream calls this for each status message, because its
   * current receiver has replaced any earlier ones.
   */
  clearUntrackedPositions(): void {
    this.#minUntrackedPosition = Number.POSITIVE_INFINITY;
    this.#maxUntrackedPosition = Number.NEGATIVE_INFINITY;
  }

  /**
   * Lowers `position` to the lowest position that a receiver has reported.
   *
   * @param resendStart the lowest position that can still be resent. Inactive receivers below that position are
   *   ignored, because their missing data can't be resent.
   */
  clampToSlowest(position: Int64Cell, resendStart: Int64Cell): void {
    if (this.#maxUntrackedPosition < resendStart.value) {
      this.clearUntrackedPositions();
    }
    position.value = Math.min(position.value, this.#minUntrackedPosition);
    for (let i = 0; i < this.#count; i++) {
      position.value = Math.min(position.value, this.#positions[i] as number);
    }
  }

  /** @cold */
  ids(): { readonly idLow: number; readonly idHigh: number }[] {
    return Array.from(this.#receiverIdLowWords.subarray(0, this.#count), (idLow, i) => ({
      idLow,
      idHigh: this.#receiverIdHighWords[i] as number,
    }));
  }

  contains(idLow: number, idHigh: number): boolean {
    return this.#indexOf(idLow, idHigh) >= 0;
  }

  /** Call it for a receiver that ends its stream or requests a SETUP. @cold */
  onImageGone({ receiverIdLow, receiverIdHigh, isEndOfStream, position }: ReceiverReport, now: CycleTime): void {
    const index = this.#indexOf(receiverIdLow, receiverIdHigh);
    const isSilent = index >= 0 && now.ns - (this.#lastReportNs[index] as number) > RECEIVER_TIMEOUT_NS;
    if (isSilent || (index >= 0 && now.ns - this.#silenceEndNs < RECEIVER_TIMEOUT_NS)) {
      this.onTimeout?.(receiverIdLow, receiverIdHigh, isEndOfStream ? position : (this.#positions[index] as number));
    }
  }

  /** Removes a receiver that announced end of stream. @returns whether it was tracked. */
  remove(idLow: number, idHigh: number): boolean {
    const index = this.#indexOf(idLow, idHigh);
    if (index < 0) {
      return false;
    }
    this.#removeAt(index);
    return true;
  }

  /** Removes receivers that have been inactive for `timeoutNs`. */
  onIdle(now: CycleTime, timeoutNs: number): void {
    const thresholdNs = now.ns - timeoutNs;
    if (this.#count === 0 || this.#oldestReportNs > thresholdNs) {
      return;
    }
    let oldestNs = now.ns;
    for (let i = this.#count - 1; i >= 0; i--) {
      const lastNs = this.#lastReportNs[i] as number;
      if (lastNs <= thresholdNs) {
        this.#silenceEndNs = now.ns;
        this.#expireAt(i);
      } else if (lastNs < oldestNs) {
        oldestNs = lastNs;
      }
    }
    this.#oldestReportNs = oldestNs;
  }

  /** Treats the receivers before `position` as timed out. @cold */
  expireBefore(position: number): void {
    for (let i = this.#count - 1; i >= 0; i--) {
      if ((this.#positions[i] as number) < position) {
        this.#expireAt(i);
      }
    }
  }

  #expireAt(index: number): void {
    const position = this.#positions[index] as number;
    this.onTimeout?.(this.#receiverIdLowWords[index] as number, this.#receiverIdHighWords[index] as number, position);
    this.#addUntrackedPosition(position);
    this.#removeAt(index);
  }

  #addUntrackedPosition(position: number): void {
    this.#minUntrackedPosition = Math.min(this.#minUntrackedPosition, position);
    this.#maxUntrackedPosition = Math.max(this.#maxUntrackedPosition, position);
  }

  #indexOf(idLow: number, idHigh: number): number {
    const lowWords = this.#receiverIdLowWords;
    for (let i = 0; i < this.#count; i++) {
      if (lowWords[i] === idLow && this.#receiverIdHighWords[i] === idHigh) {
        return i;
      }
    }
    return -1;
  }

  #removeAt(index: number): void {
    const last = --this.#count;
    this.#measuringIds.delete(this.#receiverIdLowWords[index] as number);
    this.#receiverIdLowWords[index] = this.#receiverIdLowWords[last] as number;
    this.#receiverIdHighWords[index] = this.#receiverIdHighWords[last] as number;
    this.#lastReportNs[index] = this.#lastReportNs[last] as number;
    this.#positions[index] = this.#positions[last] as number;
  }

  /** @cold */
  #grow(): void {
    const capacity = this.#receiverIdLowWords.length * 2;
    const [lowWords, highWords, lastReportNs] = [
      this.#receiverIdLowWords,
      this.#receiverIdHighWords,
      this.#lastReportNs,
    ];
    this.#receiverIdLowWords = new Int32Array(capacity);
    this.#receiverIdHighWords = new Int32Array(capacity);
    this.#lastReportNs = new Float64Array(capacity);
    this.#receiverIdLowWords.set(lowWords);
    this.#receiverIdHighWords.set(highWords);
    this.#lastReportNs.set(lastReportNs);
    const positions = this.#positions;
    this.#positions = new Float64Array(capacity);
    this.#positions.set(positions);
  }
}

export interface StreamReceiversOptions {
  readonly spec: SenderPublicationSpec;
  readonly state: SharedPublicationState;
  readonly flowControl: FlowControl;
  readonly position: AtomicCounter;
  readonly limit: AtomicCounter;
  readonly clock: CachedClock;
  readonly connectionTimeoutNs: number;
}

/**
 * Handles the receivers' status messages for one stream. It is the only writer of the sender limit, and of the shared
 * state that tells the conductor about the receivers.
 */
export class StreamReceivers {
  readonly liveness = new ReceiverLiveness();
  /**
   * Whether the stream has receivers, as last reported to the conductor. This flag is updated from `liveness` at each
   * status message, and each time that the stream is found idle.
   */
  hasReceivers = false;
  readonly #isGroup: boolean;
  readonly #resendWindowLength: number;
  readonly #state: SharedPublicationState;
  readonly #flowControl: FlowControl;
  readonly #position: AtomicCounter;
  readonly #limit: AtomicCounter;
  readonly #clock: CachedClock;
  readonly #connectionTimeoutNs: number;
  readonly #replacedTimeoutNs: number;
  readonly #scratchCell = new Int64Cell();
  #hasRequiredReceivers = false;

  constructor(options: StreamReceiversOptions) {
    this.#isGroup = options.spec.isMulticastSemantics;
    this.#resendWindowLength = resendWindowLength(options.spec.termLength);
    this.#state = options.state;
    this.#flowControl = options.flowControl;
    this.#position = options.position;
    this.#limit = options.limit;
    this.#clock = options.clock;
    this.#connectionTimeoutNs = options.connectionTimeoutNs;
    this.#replacedTimeoutNs = Math.min(options.connectionTimeoutNs, RECEIVER_TIMEOUT_NS);
    this.#publishConnected();
  }

  onStatusMessage(report: ReceiverReport, now: CycleTime): void {
    if (report.isEndOfStream) {
      // Once the stream has ended, this is also how a receiver says that it has everything.
      if (!this.#state.isEndOfStream) {
        this.liveness.onImageGone(report, now);
      }
      this.liveness.remove(report.receiverIdLow, report.receiverIdHigh);
    } else {
      this.liveness.onStatusMessage(report.receiverIdLow, report.receiverIdHigh, now, report);
    }
    if (!this.#isGroup) {
      this.liveness.clearUntrackedPositions();
      if (this.#state.hasUnicastEos !== report.isEndOfStream) {
        // This flag ends the publication's linger early. The flag is cleared if a new receiver connects, because that
        // receiver needs the full linger time.
        this.#state.hasUnicastEos = report.isEndOfStream;
      }
    }
    this.#limit.getInto(this.#scratchCell);
    this.#scratchCell.value = this.#flowControl.onStatusMessage(
      report,
      this.#scratchCell.value,
      this.#clock.coarseNanoTime(),
    );
    this.#limit.updateFrom(this.#scratchCell);
    this.#publishConnected();
  }

  onSetupRequested(report: ReceiverReport): void {
    this.liveness.onImageGone(report, this.#clock.now);
    this.#flowControl.onSetupTriggered(report);
  }

  /** Called when the sender sends a SETUP that a receiver requested. */
  onSetupSent(): void {
    // An overrun receiver rejoins with the same id before it times out. Its receipts must not cover what it has missed.
    this.liveness.expireBefore(this.#position.getPlain() - this.#resendWindowLength);
    this.#limit.getInto(this.#scratchCell);
    this.#scratchCell.value = this.#flowControl.onSetupSent(this.#scratchCell.value, this.#clock.coarseNanoTime());
    this.#limit.updateFrom(this.#scratchCell);
  }

  onError(receiverId: bigint, groupTag: bigint | undefined): void {
    this.#flowControl.onError(receiverId, groupTag);
  }

  /** Drops the receivers that have timed out. @param followsSpies whether the limit follows the sender position. */
  onIdle(now: CycleTime, followsSpies: boolean): void {
    (followsSpies ? this.#position : this.#limit).getInto(this.#scratchCell);
    this.#scratchCell.value = this.#flowControl.onIdle(this.#scratchCell.value, this.#clock.coarseNanoTime());
    this.#limit.updateFrom(this.#scratchCell);
    // The second receiver of a unicast stream has replaced the first, so a flush need not wait long for that one.
    const isReplaced = !this.#isGroup && this.liveness.receiverCount > 1;
    this.liveness.onIdle(now, isReplaced ? this.#replacedTimeoutNs : this.#connectionTimeoutNs);
    this.#publishConnected();
  }

  #publishConnected(): void {
    const { hasRequiredReceivers } = this.#flowControl;
    if (hasRequiredReceivers !== this.#hasRequiredReceivers) {
      this.#hasRequiredReceivers = hasRequiredReceivers;
      this.#state.hasRequiredReceivers = hasRequiredReceivers;
    }
    const { hasReceivers } = this.liveness;
    if (hasReceivers !== this.hasReceivers) {
      this.hasReceivers = hasReceivers;
      this.#state.hasReceivers = hasReceivers;
    }
  }
}
