// SPDX-License-Identifier: Apache-2.0
/**
 * The receiver's half of an image: writes packets into the log and tracks the end of the stream and its liveness. It
 * shares the log, counters and one slot of state with the conductor's half, conductor/publication-image.ts. Runs in the
 * receiver; a packet allocates nothing.
 *
 * ```
 *        under-run              window                  over-run
 *   ...............|================================|..............   position
 *             last status                    + half a term
 *             message sent
 * ```
 *
 * @hot
 */

import {
  DATA_HEADER_END_OF_STREAM_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_REVOKED_FLAG,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  putEndOfStreamPosition,
  putIsPublicationRevoked,
  putLostPublisherPosition,
  resendWindowLength,
  SETUP_BLOCK_LENGTH,
  type SetupFlyweight,
} from '@aeron/codecs/internal';
import { type CycleTime, Int64Cell, type Job, NS_PER_MS } from '@aeron/core/internal';
import type { FrameTimestamps } from '../shared/frame-timestamps.ts';
import { NO_CHANGE, RECEIVED_LENGTH_CAP, type SharedImageState } from '../shared/shared-image-state.ts';
import { conductorWakeStepLength } from '../shared/stream-wakes.ts';
import type { ImageConnection } from './image-connections.ts';
import { ImageFeedback } from './image-feedback.ts';
import { HEARTBEAT_PACKET, INVALID_PACKET, validatedLengthInTerm } from './packet-validation.ts';
import type { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import type { ReceiveTransport } from './receive-transport.ts';
import type { ReceivedDatagram } from './received-datagram.ts';
import { ReceiverStage } from './receiver-dependencies.ts';
import type { ReceiverImageDependencies } from './receiver-image-dependencies.ts';
import type { DispatchedImage } from './session-states.ts';

/** An image ends once all its packets have been hopelessly far ahead for this long. A stray one is harmless. */
const OVERRUN_TIMEOUT_NS = 50 * NS_PER_MS;

/** @source aeron-driver/PublicationImage */
export class ReceiverImage implements DispatchedImage<ReceivedDatagram> {
  readonly correlationId: number;
  readonly streamId: number;
  readonly sessionId: number;
  readonly stateIndex: number;
  readonly endpoint: ReceiveChannelEndpoint;
  readonly feedback: ImageFeedback;
  readonly job: Job;
  /** Whether the sender is so far ahead that it can't resend what is missing. Only a new image can continue. */
  isOverrun = false;
  wireLength = 0;
  readonly #onDisconnected: (image: ReceiverImage) => void;
  readonly #dependencies: ReceiverImageDependencies;
  readonly #state: SharedImageState;
  readonly #livenessTimeoutNs: number;
  readonly #timestamp: FrameTimestamps | undefined;
  readonly #initialTermId: number;
  readonly #termLength: number;
  readonly #maxWindowLength: number;
  readonly #packetStart = new Int64Cell();
  readonly #packetEnd = new Int64Cell();
  readonly #scratchPosition = new Int64Cell();
  /** A cached copy of the position up to which the log's memory is reserved. */
  readonly #reservedPosition = new Int64Cell();
  /** The change number of the conductor's shared state that the receiver processed last. */
  #lastConductorChange: number;
  #lastPacketTimeNs = 0;
  /** When the first packet arrived that was hopelessly far ahead. Stale if a usable packet has arrived since. */
  #overrunSinceNs = Number.NEGATIVE_INFINITY;
  /** Whether data has arrived in this duty cycle. Subscribers are woken once for all packets of a duty cycle. */
  #hasNewData = false;
  #bytesSinceConductorWake = 0;
  /** Whether the conductor must be woken regardless of `#bytesSinceConductorWake`. */
  #mustWakeConductor = false;
  #isEndOfStream: boolean;
  #isDeactivated: boolean;

  constructor(
    dependencies: ReceiverImageDependencies,
    timestamp: FrameTimestamps | undefined,
    onDisconnected: (image: ReceiverImage) => void,
  ) {
    const { spec, endpoint, connections, receiver, state } = dependencies;
    this.correlationId = spec.correlationId;
    this.streamId = spec.streamId;
    this.sessionId = spec.sessionId;
    this.stateIndex = spec.stateIndex;
    this.endpoint = endpoint;
    this.job = receiver.schedule.add(this, { stage: ReceiverStage.IMAGES });
    this.feedback = new ImageFeedback(dependencies, this.job);
    this.#onDisconnected = onDisconnected;
    this.#dependencies = dependencies;
    this.#state = state;
    this.#livenessTimeoutNs = receiver.config.imageLivenessTimeoutNs;
    this.#timestamp = timestamp;
    this.#initialTermId = spec.initialTermId;
    this.#termLength = spec.termLength;
    this.#maxWindowLength = spec.maxWindowLength;
    this.#lastConductorChange = NO_CHANGE;
    this.#lastPacketTimeNs = endpoint.now.ns;
    this.#isEndOfStream = false;
    this.#isDeactivated = false;
    this.feedback.credit.receivedLength = SETUP_BLOCK_LENGTH;
    this.feedback.credit.hasResponded = endpoint.transports.at(spec.transportIndex)?.secureSocket !== undefined;
    receiver.counters.images.count++;
    state.onPacket(endpoint.now);
    connections.add(spec.transportIndex, spec.controlAddress, this.#lastPacketTimeNs).identity = spec.identity;
  }

  get isEndOfStream(): boolean {
    return this.#isEndOfStream;
  }

  /** Whether packets still arrive and the conductor still needs the image. */
  isConnected(now: CycleTime): boolean {
    return this.#lastPacketTimeNs + this.#livenessTimeoutNs - now.ns >= 0 && !this.#state.isClosing && !this.isOverrun;
  }

  /** Tells subscribers and the conductor of this pass's packets, and sends due control frames. @returns work count. */
  doWork(now: CycleTime): number {
    const { feedback, job } = this;
    if (this.#hasNewData) {
      this.#hasNewData = false;
      this.#dependencies.dataWaitQueue.signal();
      this.#state.putArrivals(this.#dependencies.writer);
      const { watches } = job.schedule;
      if (watches !== undefined) {
        watches.batching.onTransfer(feedback.minRttNs, now);
        watches.batching.hasReceived = true;
      }
    }
    const mayDelayReport = this.#dependencies.receiver.schedule.watches?.isWoken === true;
    if (
      this.#mustWakeConductor ||
      this.#bytesSinceConductorWake > (mayDelayReport ? conductorWakeStepLength(feedback.lastWindowLength) : 0)
    ) {
      this.#mustWakeConductor = false;
      this.#bytesSinceConductorWake = 0;
      this.#state.wakeConductor();
    }
    const change = this.#state.conductorChangeNumber(this.#lastConductorChange);
    const hasChanged = change !== this.#lastConductorChange;
    // A timer that has just fired has an infinite deadline. It does not count as set, and must be set again below.
    const isTimerSet = job.deadlineNs !== Number.POSITIVE_INFINITY && now.ns < job.deadlineNs;
    if (!hasChanged && isTimerSet && now.ns <= feedback.smDeadlineNs && !this.#isEndOfStream && !this.isOverrun) {
      return 0;
    }
    if (!this.isConnected(now)) {
      // so that subscribers that are still reading see that the sender is gone
      feedback.updateActiveTransportCount(now);
      this.#onDisconnected(this);
      return 1;
    }
    this.#lastConductorChange = change;
    this.#checkEndOfStream(hasChanged);
    const workCount = feedback.work(now, hasChanged);
    this.#scheduleNextRun(now);
    return workCount;
  }

  #scheduleNextRun(now: CycleTime): void {
    const { feedback, job } = this;
    let nextRunNs = this.#lastPacketTimeNs + this.#livenessTimeoutNs;
    if (feedback.smDeadlineNs >= now.ns) {
      nextRunNs = Math.min(nextRunNs, feedback.smDeadlineNs);
    }
    if (this.#isEndOfStream && !feedback.isSendingEos) {
      // poll, because there is no wake-up when the last gap is filled
      nextRunNs = Math.min(nextRunNs, now.ns + NS_PER_MS);
    }
    if (nextRunNs + 1 < job.deadlineNs) {
      job.wakeAt(nextRunNs + 1, this.#dependencies.receiver.config.timerSlackNs);
    }
    if (this.#bytesSinceConductorWake > 0) {
      this.#bytesSinceConductorWake = 0;
      this.#state.wakeConductor();
    }
  }

  insertPacket(datagram: ReceivedDatagram, isValidated = false): void {
    const { feedback } = this;
    this.#countReceivedBytes(datagram);
    if (feedback.isRejected || this.#isForged(datagram)) {
      return;
    }
    const { buffer, offset, length } = datagram;
    const { counters } = this.#dependencies.receiver;
    const termCount = (buffer.view.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET, true) - this.#initialTermId) | 0;
    const termBytes = isValidated ? length : validatedLengthInTerm(buffer, offset, length, this.#termLength);
    if (termCount < 0 || termBytes === INVALID_PACKET) {
      counters.invalidPackets.increment();
      return;
    }
    const termOffset = buffer.view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true);
    const position = termCount * this.#termLength + termOffset;
    this.wireLength = (this.wireLength + (termBytes === HEARTBEAT_PACKET ? 0 : length)) | 0;
    // Only the header of padding is written. The rest, which is shorter than a message, may lie beyond the threshold.
    const paddingLength = Math.min(termBytes - length, this.#termLength >> 2);
    if (position + termBytes - Math.max(paddingLength, 0) > feedback.overRunThreshold) {
      counters.flowControlOverRuns.incrementRelease();
      this.#packetStart.value = position;
      this.#onOverrun(datagram, termBytes === HEARTBEAT_PACKET && termOffset === 0);
    } else if (termBytes === HEARTBEAT_PACKET) {
      this.#onHeartbeat(datagram, position);
    } else if (position < feedback.lastSmPosition) {
      counters.flowControlUnderRuns.incrementRelease();
      if (position >= feedback.lastSmPosition - this.#maxWindowLength) {
        // even a duplicate packet proves that the transport is alive
        this.#trackConnection(datagram, this.endpoint.now);
      }
    } else {
      if (position + length > this.#reservedPosition.value) {
        this.#readReservedPosition();
      }
      const connection = this.#onPacket(datagram);
      if (!connection.isAt(datagram.sourceAddress, datagram.sourcePort)) {
        // Detect a changed sender address from data packets too, because a busy stream sends no heartbeats.
        this.#updateSenderAddress(connection, datagram);
      }
      if (position + length <= this.#reservedPosition.value) {
        this.#hasNewData = true;
        this.#timestamp?.writeTo(buffer, offset, length);
        this.#dependencies.writer.insert(datagram, termCount, termOffset, termBytes);
      } else {
        // No memory is reserved for this packet, so drop it. The resulting gap is requested again once the reservation
        // has been extended.
        counters.flowControlOverRuns.incrementRelease();
        this.#mustWakeConductor = true;
      }
      this.#mustWakeConductor ||= position !== this.#packetEnd.value; // the packet opens or fills a gap
      this.#bytesSinceConductorWake += termBytes;
      this.#packetEnd.value = position + termBytes;
      this.#dependencies.hwmPosition.proposeMaxFrom(this.#packetEnd);
      this.job.wake();
    }
  }

  /**
   * Whether inserting several datagrams as one packet has the same effect as inserting them one by one. This is the
   * case if all frames are valid, fit the window, and start at the high-water mark, beyond which the term is empty.
   */
  canInsertAsOnePacket({ buffer, offset, length }: ReceivedDatagram): boolean {
    const termCount = (buffer.view.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET, true) - this.#initialTermId) | 0;
    const position = termCount * this.#termLength + buffer.view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true);
    this.#dependencies.hwmPosition.getInto(this.#scratchPosition);
    if (position + length > this.#reservedPosition.value) {
      this.#readReservedPosition();
    }
    return (
      position === this.#scratchPosition.value &&
      position + length <= Math.min(this.feedback.overRunThreshold, this.#reservedPosition.value) &&
      this.#timestamp === undefined &&
      validatedLengthInTerm(buffer, offset, length, this.#termLength) === length
    );
  }

  onSetup(datagram: ReceivedDatagram, setup: SetupFlyweight): void {
    if (this.#isForged(datagram)) {
      return;
    }
    this.#countReceivedBytes(datagram);
    const connection = this.#trackConnection(datagram, this.endpoint.now);
    if (setup.initialTermId === this.#initialTermId && setup.termLength === this.#termLength) {
      this.#updateSenderAddress(connection, datagram);
    }
  }

  onRttMeasurement(datagram: ReceivedDatagram): void {
    if (!this.#isForged(datagram)) {
      this.feedback.onRttMeasurement(datagram);
    }
  }

  onRttRequest(datagram: ReceivedDatagram): void {
    if (!this.#isForged(datagram)) {
      this.feedback.onRttRequest(datagram);
    }
  }

  /** Called for a new destination. If it has an explicit control address, control frames are sent there from now on. */
  addDestination(transport: ReceiveTransport): void {
    const address = transport.isMulticast ? transport.channel.remoteControl : transport.explicitControlAddress;
    if (address !== undefined) {
      this.#dependencies.connections.add(transport.index, address, this.endpoint.now.ns);
    }
  }

  removeDestination(transportIndex: number): void {
    this.#dependencies.connections.remove(transportIndex);
    this.feedback.updateActiveTransportCount(this.endpoint.now);
  }

  /** Stops accepting packets, and tells the sender not to wait for this receiver, even if the image has a gap. */
  deactivate(): void {
    const { state } = this.#dependencies;
    if (!this.#isDeactivated) {
      this.#isDeactivated = true;
      this.feedback.startSendingEos();
      state.isDeactivated = true;
    }
  }

  /**
   * Releases pages to the file system, provided that no packet has reached them yet. Only the receiver can do that
   * safely, because it is the agent that writes to these pages.
   *
   * @cold
   */
  discardAhead(start: number, end: number): void {
    const { log, hwmPosition } = this.#dependencies;
    if (hwmPosition.get() <= start) {
      log.discard(start, end);
    }
  }

  /** Releases the log. Do not use the image afterwards. */
  release(): void {
    this.#dependencies.receiver.counters.images.count--;
    this.job.close();
    this.#dependencies.log.unmap();
  }

  /**
   * Once the whole stream has been received, starts sending end-of-stream status messages to the publication.
   *
   * @param hasChanged whether the conductor has changed the image state since the last pass.
   */
  #checkEndOfStream(hasChanged: boolean): void {
    const { feedback } = this;
    if (feedback.isSendingEos || !(hasChanged || this.#isEndOfStream)) {
      return;
    }
    if (this.#state.isSendingEos || (this.#isEndOfStream && this.#hasNoGaps())) {
      feedback.startSendingEos();
    }
  }

  /**
   * Whether the frame was sent with a different security key than the one that owns the stream. Such a frame is counted
   * as invalid. Cluster members are exempt, because they are trusted and may change their key name.
   */
  #isForged({ sender, transportIndex }: ReceivedDatagram): boolean {
    if (sender === undefined || sender.role === 'member') {
      return false;
    }
    const owner = this.#dependencies.connections.at(transportIndex)?.identity;
    if (owner === undefined || owner === sender.identity) {
      return false;
    }
    this.#dependencies.receiver.counters.invalidPackets.increment();
    return true;
  }

  #countReceivedBytes({ length }: ReceivedDatagram): void {
    const { credit } = this.feedback;
    if (credit.receivedLength < RECEIVED_LENGTH_CAP) {
      credit.receivedLength += length;
      this.#state.receivedLength = credit.receivedLength;
    } else {
      // Stop limiting the feedback to this unverified address. The sender has already sent more bytes than this
      // receiver will ever send back, so amplification is impossible.
      credit.hasResponded = true;
    }
  }

  /** @cold */
  #readReservedPosition(): void {
    this.#reservedPosition.value = this.#state.reservedPosition || Number.POSITIVE_INFINITY;
  }

  #hasNoGaps(): boolean {
    return this.#dependencies.rebuildPosition.get() === this.#dependencies.hwmPosition.get();
  }

  #onHeartbeat(datagram: ReceivedDatagram, position: number): void {
    const { receiver, hwmPosition } = this.#dependencies;
    if (position < this.feedback.lastSmPosition - this.#termLength) {
      receiver.counters.flowControlUnderRuns.incrementRelease();
      return;
    }
    const connection = this.#onPacket(datagram);
    this.#updateSenderAddress(connection, datagram);
    const flags = datagram.buffer.getUint8(datagram.offset + DATA_HEADER_FLAGS_OFFSET);
    if ((flags & DATA_HEADER_END_OF_STREAM_FLAG) !== 0) {
      const lostPosition = -datagram.buffer.getRoundedInt64(datagram.offset + DATA_HEADER_RESERVED_VALUE_OFFSET);
      if (lostPosition > 0) {
        putLostPublisherPosition(this.#dependencies.log.metadata, lostPosition);
      }
      connection.eosPosition = position;
      connection.isEos = true;
      this.#onEos((flags & DATA_HEADER_REVOKED_FLAG) !== 0);
    }
    hwmPosition.proposeMaxRelease(position);
    this.#mustWakeConductor = true;
    this.job.wake();
    receiver.counters.heartbeatsReceived.incrementRelease();
  }

  /**
   * Handles a packet at `#packetStart`, which is beyond the window.
   *
   * A sender may send the padding at the end of a term as soon as the padding's header fits the window. So even a
   * correct sender can get more than half a term ahead. Its heartbeats must still keep the image alive and reveal lost
   * data, as long as the sender can resend that data.
   */
  #onOverrun(datagram: ReceivedDatagram, isHeartbeatAtTermStart: boolean): void {
    const { hwmPosition, rebuildPosition } = this.#dependencies;
    const { now, transports } = this.endpoint;
    rebuildPosition.getInto(this.#scratchPosition);
    if (this.#packetStart.value - this.#scratchPosition.value <= resendWindowLength(this.#termLength)) {
      if (isHeartbeatAtTermStart) {
        this.#onPacket(datagram);
        hwmPosition.proposeMaxRelease(this.feedback.overRunThreshold);
        this.#mustWakeConductor = true;
        this.job.wake();
      }
    } else if (this.#overrunSinceNs < this.#lastPacketTimeNs) {
      this.#overrunSinceNs = now.ns;
    } else if (now.ns - this.#overrunSinceNs >= OVERRUN_TIMEOUT_NS && !transports.isMultiDestination) {
      // With several destinations, a replay can still deliver what the live stream has passed.
      this.isOverrun = true;
      this.job.wake();
    }
  }

  /** Marks the end of the stream once every transport has reported it. */
  #onEos(isRevoked: boolean): void {
    const { connections, log, state, receiver } = this.#dependencies;
    if (this.#isEndOfStream || !connections.areAllEos(this.endpoint.transports)) {
      return;
    }
    const eosPosition = connections.eosPosition();
    if (isRevoked) {
      putIsPublicationRevoked(log.metadata, true);
      state.isRevoked = true;
      receiver.counters.publicationImagesRevoked.incrementRelease();
      if (receiver.events.isOn.PUBLICATION_IMAGE_REVOKE) {
        this.#logRevoke(eosPosition);
      }
    }
    putEndOfStreamPosition(log.metadata, eosPosition);
    this.#isEndOfStream = true;
    this.#hasNewData = true;
    state.endStream();
  }

  /** @cold */
  #logRevoke(revokedPos: number): void {
    const { receiver, spec } = this.#dependencies;
    const { sessionId, streamId } = spec;
    const channel = this.endpoint.channel.uri;
    receiver.events.log('PUBLICATION_IMAGE_REVOKE', { revokedPos, sessionId, streamId, channel });
  }

  #onPacket(datagram: ReceivedDatagram): ImageConnection {
    const { now } = this.endpoint;
    if (now.ns !== this.#lastPacketTimeNs) {
      this.#lastPacketTimeNs = now.ns;
      this.#dependencies.state.onPacket(now);
    }
    return this.#trackConnection(datagram, now);
  }

  #trackConnection(datagram: ReceivedDatagram, now: CycleTime): ImageConnection {
    const { connections } = this.#dependencies;
    const { transportIndex } = datagram;
    const connection =
      connections.at(transportIndex) ??
      connections.add(transportIndex, this.endpoint.controlAddressOf(datagram), now.ns);
    connection.identity ??= datagram.sender?.identity;
    connection.lastActivityNs = now.ns;
    connection.lastFrameNs = now.ns;
    if (connection.candidateAddress !== undefined) {
      connection.cancelChangeIfOldAddress(datagram.sourceAddress, datagram.sourcePort);
    }
    return connection;
  }

  /** Redirects the feedback when a unicast sender changes its address. Multicast feedback always goes to the group. */
  #updateSenderAddress(
    connection: ImageConnection,
    { transportIndex, sourceAddress, sourcePort, sender }: ReceivedDatagram,
  ): void {
    if (this.endpoint.transports.at(transportIndex)?.isMulticast === false) {
      const { controlAddress } = connection;
      connection.detectAddressChange(sourceAddress, sourcePort, this.endpoint.now.ns);
      if (connection.controlAddress !== controlAddress && sender === undefined) {
        this.feedback.credit.hasResponded = false;
      }
    }
  }
}
