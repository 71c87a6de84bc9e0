// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the control frames of an image: status messages, NAKs, round-trip measurements, response setups and rejections.
 * The conductor writes their content into the shared image state, and this class decides when to send them. Runs in the
 * receiver.
 *
 * @hot
 */
import {
  computePosition,
  LIMITS,
  putActiveTransportCount,
  RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET,
  RTT_MEASUREMENT_FLAGS_OFFSET,
  RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET,
  RTT_MEASUREMENT_REPLY_FLAG,
  STATUS_MESSAGE_END_OF_STREAM_FLAG,
} from '@aeron/codecs/internal';
import { type AtomicCounter, type CycleTime, type Job, NS_PER_SECOND } from '@aeron/core/internal';
import { timestampUse } from '../channels/rtt-timestamp.ts';
import { NO_CHANGE, WRITE_IN_PROGRESS } from '../shared/shared-image-state.ts';
import { GAP_RING_CAPACITY } from '../shared/state-table.ts';
import type { Frame } from './receive-channel-endpoint.ts';
import type { ReceivedDatagram } from './received-datagram.ts';
import type { ReceiverImageDependencies } from './receiver-image-dependencies.ts';

/** A deadline that is always in the past. */
const PAST_DEADLINE_NS = -1;
/** The interval between probes: round-trip measurements that verify that the sender's address is not forged. */
const PROBE_INTERVAL_NS = 200_000_000;
/**
 * While an image's status messages do not change, the interval between them keeps doubling, up to this time multiplied
 * by the number of images in the driver. See docs/internals/transport.md#loss-and-flow-control.
 */
const SM_INTERVAL_PER_STREAM_NS = 2_000_000;
const MAX_SM_INTERVAL_NS = 1_000_000_000;
const MIN_SM_COUNT_PER_LIVENESS = 10;
/** Limits the status message interval to 8 times the configured value. */
const MAX_BACKOFF_DOUBLINGS = 3;

/** @source aeron-driver/PublicationImage (what it sends) */
export class ImageFeedback {
  /** Position in the last status message. */
  lastSmPosition = 0;
  /** Packets that end beyond this position do not fit into the log. It is `lastSmPosition` plus half a term. */
  overRunThreshold = 0;
  /** The receiver window length in the last status message. */
  lastWindowLength = 0;
  /** The next status message is due after this time. */
  smDeadlineNs = 0;
  isSendingEos = false;
  /** The shortest round trip, up to a second; 0 before the first measurement. */
  minRttNs = 0;
  readonly credit = new FeedbackCredit();
  readonly #dependencies: ReceiverImageDependencies;
  readonly #job: Job;
  readonly #startPosition: number = 0;
  #lastSmChangeNumber: number;
  /** How many times in a row the same status message has been resent. Capped at `MAX_BACKOFF_DOUBLINGS`. */
  #repeatCount = 0;
  #lastLossChangeNumber: number;
  #lastRttRequestCount: number;
  #nextProbeNs = PAST_DEADLINE_NS;
  /**
   * The timestamp in the last request for a round-trip measurement. Only a recipient of that request knows the exact
   * value, so a reply that echoes the value proves that this driver's frames reach the sender's address.
   */
  #probeTimestampNs = Number.NaN;
  /**
   * The timestamp in the request before the last one. A reply with this timestamp is accepted too, because a round trip
   * can exceed the probe interval.
   */
  #previousProbeTimestampNs = Number.NaN;
  #isSmEnabled: boolean;
  #rejectionReason: string | undefined;
  #responseSessionId: number | undefined;

  constructor(dependencies: ReceiverImageDependencies, job: Job) {
    this.#job = job;
    const { activeTermId, termOffset, termLength, initialTermId } = dependencies.spec;
    const position = computePosition(activeTermId, termOffset, termLength, initialTermId);
    this.#dependencies = dependencies;
    this.#startPosition = position;
    this.lastSmPosition = position;
    this.overRunThreshold = position + termLength / 2;
    this.#lastSmChangeNumber = NO_CHANGE;
    this.#lastLossChangeNumber = NO_CHANGE;
    this.#lastRttRequestCount = NO_CHANGE;
    this.smDeadlineNs = PAST_DEADLINE_NS; // send the first status message immediately, because it opens the window
    this.#isSmEnabled = true;
    this.#rejectionReason = undefined;
    this.#responseSessionId = undefined;
  }

  get isRejected(): boolean {
    return this.#rejectionReason !== undefined;
  }

  /** Sets the end-of-stream flag in all further status messages. */
  startSendingEos(): void {
    this.isSendingEos = true;
    this.smDeadlineNs = PAST_DEADLINE_NS;
    this.#job.wake();
  }

  /** Stops status messages, because a newer image of the same session sends them. */
  stopStatusMessages(): void {
    this.#isSmEnabled = false;
  }

  /**
   * Starts to send RSP_SETUP frames: one now, and then one in each status message interval. If `responseSessionId` is
   * undefined, no more of these frames are sent.
   */
  setResponseSession(responseSessionId: number | undefined): void {
    this.#responseSessionId = responseSessionId;
    if (responseSessionId !== undefined) {
      this.smDeadlineNs = PAST_DEADLINE_NS;
      this.#job.wake();
    }
  }

  /** Sends error frames instead of status messages from now on. */
  reject(reason: string): void {
    this.#rejectionReason = reason;
    this.#dependencies.state.isRejected = true;
  }

  /**
   * Sends any pending feedback. @param hasChanged whether the conductor changed the image state. @returns work count.
   */
  work(now: CycleTime, hasChanged: boolean): number {
    const isStatusMessageDue = this.#isSmEnabled && this.smDeadlineNs - now.ns < 0;
    if (hasChanged) {
      return this.#sendStatusOrRejection(now, isStatusMessageDue) + this.#processLoss() + this.#measureRtt();
    }
    return isStatusMessageDue ? this.#sendStatusOrRejection(now, true) : 0;
  }

  /**
   * Sends a receipt: a status message whose position covers all received data, whether or not it was consumed. Its
   * receiver window ends at the same position as that of the last status message, so flow control is unaffected. Only
   * this implementation's senders request receipts: see sender/receipt-round.ts.
   *
   * @cold
   */
  sendReceipt(): void {
    if (this.#isSmEnabled && !this.isRejected) {
      const { spec, endpoint, receiver, rebuildPosition } = this.#dependencies;
      const position = rebuildPosition.get();
      const statusMessage = Object.assign(endpoint.frames.statusMessage, {
        sessionId: spec.sessionId,
        streamId: spec.streamId,
        consumptionTermId: (spec.initialTermId + Math.floor(position / spec.termLength)) | 0,
        consumptionTermOffset: position & (spec.termLength - 1),
        receiverWindowLength: Math.max(this.lastSmPosition + this.lastWindowLength - position, 0),
        flags: this.isSendingEos ? STATUS_MESSAGE_END_OF_STREAM_FLAG : 0,
      });
      this.#send(statusMessage, receiver.counters.statusMessagesSent);
    }
  }

  /**
   * Sends a final status message before the socket closes, so that the sender stops waiting for this receiver. @cold
   */
  sendLastStatusMessage(): void {
    this.isSendingEos = true;
    this.sendReceipt();
  }

  /** Takes what a sender's request asks for, besides the reply. */
  onRttRequest(datagram: ReceivedDatagram): void {
    const use = timestampUse(datagram);
    if (use === 'receipt') {
      this.sendReceipt();
    } else if (use === 'round-trip') {
      const { buffer, offset } = datagram;
      this.#dependencies.state.wantedWindowLength = buffer.getInt32(offset + RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET);
    }
  }

  /** Passes the measured round-trip time to congestion control, unless the reply's timestamps are implausible. */
  onRttMeasurement({ buffer, offset }: ReceivedDatagram): void {
    const { receiver, state } = this.#dependencies;
    const echoTimestampNs = buffer.getRoundedInt64Unaligned(offset + RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET);
    const receptionDeltaNs = buffer.getRoundedInt64Unaligned(offset + RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET);
    this.credit.hasResponded ||=
      echoTimestampNs === this.#probeTimestampNs || echoTimestampNs === this.#previousProbeTimestampNs;
    const sinceSentNs = receiver.clock.nanoTime() - echoTimestampNs;
    const isDeltaPlausible = receptionDeltaNs >= 0 && receptionDeltaNs <= sinceSentNs;
    if (isDeltaPlausible && sinceSentNs <= receiver.config.imageLivenessTimeoutNs) {
      state.senderFlags = buffer.getUint8(offset + RTT_MEASUREMENT_FLAGS_OFFSET);
      state.onRtt(sinceSentNs - receptionDeltaNs);
      this.minRttNs = Math.min(this.minRttNs || NS_PER_SECOND, sinceSentNs) | 0;
    }
  }

  #sendStatusOrRejection(now: CycleTime, hasTimedOut: boolean): number {
    const changeNumber = this.#dependencies.state.readStatusMessage();
    if (this.#rejectionReason !== undefined) {
      return hasTimedOut ? this.#sendRejection(this.#rejectionReason, now) : 0;
    }
    if (changeNumber === this.#lastSmChangeNumber && !hasTimedOut) {
      return 0;
    }
    if (hasTimedOut && this.#responseSessionId !== undefined) {
      this.#sendResponseSetup(this.#responseSessionId);
    }
    if (changeNumber !== WRITE_IN_PROGRESS) {
      this.#sendStatusMessage(changeNumber, now);
    }
    return 1;
  }

  #sendStatusMessage(changeNumber: number, now: CycleTime): void {
    const { spec, state, endpoint, receiver, writer } = this.#dependencies;
    const { termLength } = spec;
    const hasConductorUpdate = changeNumber !== NO_CHANGE;
    const position = hasConductorUpdate ? state.smPosition : this.#startPosition;
    const { statusMessage } = endpoint.frames;
    statusMessage.sessionId = spec.sessionId;
    statusMessage.streamId = spec.streamId;
    // Computed inline, because passing the position to a helper function would allocate.
    statusMessage.consumptionTermId = (spec.initialTermId + Math.floor(position / termLength)) | 0;
    statusMessage.consumptionTermOffset = position & (termLength - 1);
    statusMessage.receiverWindowLength = hasConductorUpdate ? state.smWindowLength : spec.initialWindowLength;
    statusMessage.flags = this.isSendingEos ? STATUS_MESSAGE_END_OF_STREAM_FLAG : 0;
    this.#send(statusMessage, receiver.counters.statusMessagesSent);
    this.lastSmPosition = position;
    writer.floor.value = position;
    state.putSentSmPosition(writer.floor);
    this.lastWindowLength = statusMessage.receiverWindowLength;
    this.overRunThreshold = position + termLength / 2;
    const isRepeated =
      changeNumber === this.#lastSmChangeNumber && !this.isSendingEos && this.#responseSessionId === undefined;
    this.#repeatCount = isRepeated ? Math.min(this.#repeatCount + 1, MAX_BACKOFF_DOUBLINGS) : 0;
    this.#lastSmChangeNumber = changeNumber;
    const { statusMessageTimeoutNs, imageLivenessTimeoutNs, timerSlackNs } = receiver.config;
    const backoffNs = Math.min(
      statusMessageTimeoutNs * (1 << this.#repeatCount),
      receiver.counters.images.count * SM_INTERVAL_PER_STREAM_NS,
      imageLivenessTimeoutNs / MIN_SM_COUNT_PER_LIVENESS,
      MAX_SM_INTERVAL_NS,
    );
    this.smDeadlineNs =
      now.ns + receiver.schedule.alignedIntervalNs(Math.max(backoffNs, statusMessageTimeoutNs), timerSlackNs);
    this.updateActiveTransportCount(now);
  }

  /** Publishes the number of active transports to clients and the conductor. */
  updateActiveTransportCount(now: CycleTime): void {
    const { connections, receiver, log, state } = this.#dependencies;
    const count = connections.countActive(now, receiver.config.imageLivenessTimeoutNs);
    if (state.activeTransportCount !== count) {
      state.activeTransportCount = count;
      putActiveTransportCount(log.metadata, count);
    }
  }

  /** @cold */
  #sendRejection(reason: string, now: CycleTime): number {
    const { spec, endpoint, receiver } = this.#dependencies;
    this.#send(endpoint.frames.rejection(spec.sessionId, spec.streamId, reason), receiver.counters.errorFramesSent);
    this.smDeadlineNs = now.ns + receiver.config.statusMessageTimeoutNs;
    return 1;
  }

  #sendResponseSetup(responseSessionId: number): void {
    const { spec, endpoint } = this.#dependencies;
    const { responseSetup } = endpoint.frames;
    responseSetup.sessionId = spec.sessionId;
    responseSetup.streamId = spec.streamId;
    responseSetup.responseSessionId = responseSessionId;
    this.#send(responseSetup, undefined);
  }

  #processLoss(): number {
    return this.#processPendingLoss() + this.#sendNaks();
  }

  /** Sends one NAK for each gap that the conductor has queued, so that all of them are requested at once. */
  #sendNaks(): number {
    const { state } = this.#dependencies;
    let count = 0;
    while (count < GAP_RING_CAPACITY && state.takeGap()) {
      if (!state.isRevoked) {
        this.#sendNak();
      }
      count++;
    }
    return count;
  }

  #processPendingLoss(): number {
    const { state, spec } = this.#dependencies;
    const changeNumber = state.readLoss();
    if (changeNumber === this.#lastLossChangeNumber || state.isRevoked) {
      return 0;
    }
    if (changeNumber !== WRITE_IN_PROGRESS) {
      this.#lastLossChangeNumber = changeNumber;
      if (spec.isReliable) {
        this.#sendNak();
      } else {
        this.#fillGap();
      }
    }
    return 1;
  }

  #sendNak(): void {
    const { spec, state, endpoint, receiver, connections, naksSent } = this.#dependencies;
    const { nak } = endpoint.frames;
    nak.sessionId = spec.sessionId;
    nak.streamId = spec.streamId;
    nak.termId = state.lossTermId;
    nak.termOffset = state.lossTermOffset;
    nak.length = state.lossLength;
    if (this.#send(nak, receiver.counters.naksSent, true)) {
      naksSent.incrementRelease();
      if (receiver.events.isOn.NAK_SENT) {
        endpoint.logNak(nak, connections);
      }
    }
  }

  #fillGap(): void {
    const { state, writer, receiver } = this.#dependencies;
    if (writer.tryPad(state.lossTermId, state.lossTermOffset, state.lossLength)) {
      receiver.counters.lossGapFills.incrementRelease();
      this.#dependencies.dataWaitQueue.signal();
    }
  }

  #measureRtt(): number {
    const request = this.#dependencies.state.rttRequestCount;
    if (request === this.#lastRttRequestCount) {
      return 0;
    }
    this.#lastRttRequestCount = request;
    this.#sendRttRequest();
    return 1;
  }

  /** Sends a frame unless that would exceed the feedback limit of an unverified address. @returns whether it did. */
  #send(frame: Frame, counter: AtomicCounter | undefined, isNak = false): boolean {
    const { endpoint, connections, receiver } = this.#dependencies;
    if (this.credit.take(frame.frameLength, isNak)) {
      endpoint.send(frame, connections);
      counter?.incrementRelease();
      return true;
    }
    receiver.counters.feedbackThrottled.incrementRelease();
    if (endpoint.now.ns > this.#nextProbeNs) {
      this.#nextProbeNs = endpoint.now.ns + PROBE_INTERVAL_NS;
      this.#sendRttRequest();
    }
    return false;
  }

  #sendRttRequest(): void {
    const { spec, endpoint, receiver, connections } = this.#dependencies;
    const { rtt, buffer } = endpoint.frames;
    rtt.sessionId = spec.sessionId;
    rtt.streamId = spec.streamId;
    rtt.flags = RTT_MEASUREMENT_REPLY_FLAG;
    rtt.receptionDeltaNs = 0;
    if (this.credit.take(rtt.frameLength, false)) {
      const timestampOffset = rtt.offset + RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET;
      buffer.putInt64Unaligned(timestampOffset, receiver.clock.nanoTime());
      this.#previousProbeTimestampNs = this.#probeTimestampNs;
      this.#probeTimestampNs = buffer.getRoundedInt64Unaligned(timestampOffset);
      endpoint.send(rtt, connections);
    }
  }
}

// An attacker can send a SETUP with a forged source address. An image therefore limits its feedback to an address until
// that address has proved that it receives this driver's frames, as QUIC does. The proof is a handshake, or the reply
// to a round-trip measurement. Until then, the image has a credit: the number of bytes that it may still send to the
// address. Runs in the receiver.

const { perPeer: FEEDBACK_RATIO } = LIMITS.FEEDBACK;
/** NAKs get a lower byte limit than other feedback to an unverified address, to leave room for status messages. */
const MAX_NAK_AMPLIFICATION = FEEDBACK_RATIO - 1;

class FeedbackCredit {
  receivedLength = 0;
  /** Whether the sender has proved that it receives the frames that this driver sends to its address. */
  hasResponded = false;
  #sentLength = 0;

  /**
   * Deducts a frame's length from the bytes that may still be sent to the address, if enough bytes are left.
   * @returns whether the frame may be sent.
   */
  take(length: number, isNak: boolean): boolean {
    if (this.hasResponded) {
      return true;
    }
    if (this.#sentLength + length > (isNak ? MAX_NAK_AMPLIFICATION : FEEDBACK_RATIO) * this.receivedLength) {
      return false;
    }
    this.#sentLength += length;
    return true;
  }
}
