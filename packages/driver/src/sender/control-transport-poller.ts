// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the control frames that receivers send to a send channel endpoint: status messages, NAKs, RTT measurements,
 * errors and response setups. Runs in the sender. Any host can send these frames, so each one is validated and counted,
 * and a frame for an unknown stream is dropped. The frames that this driver's receiver sends are built in
 * receiver/control-frames.ts.
 *
 * @source aeron-driver/ControlTransportPoller, aeron-driver/SendChannelEndpoint
 */
import {
  ERROR_FRAME_RECEIVER_ID_OFFSET,
  ErrorFlyweight,
  FRAME_HEADER_TYPE_OFFSET,
  FrameType,
  isErrorFrameValid,
  isFrameValid,
  isGroupTagValid,
  isNakValid,
  isStatusMessageValid,
  NakFlyweight,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  STATUS_MESSAGE_GROUP_TAG_OFFSET,
  STATUS_MESSAGE_RECEIVER_ID_OFFSET,
  StatusMessageFlyweight,
  TERM_MAX_LENGTH,
} from '@aeron/codecs/internal';
import type { AtomicBuffer, CycleTime, DatagramHandler, SocketAddress } from '@aeron/core/internal';
import type { ConductorCommand } from '../shared/agent-commands.ts';
import type { ConductorOutbox } from '../shared/driver-queues.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { ReceiverReport } from '../strategies/flow-control.ts';
import { NO_DESTINATION } from './multi-destination.ts';
import type { SendChannelEndpoint } from './send-channel-endpoint.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { SenderPublication } from './sender-publication.ts';

/** Minimum interval between two RSP_SETUP events for the same session. */
const RESPONSE_SETUP_INTERVAL_NS = 100_000_000;
const NO_CORRELATION_ID = -1;
const NO_GROUP_TAG = -1n;
const WORD_LENGTH = 4;

export class ControlTransportPoller {
  readonly #counters: SenderCounters;
  readonly #outbox: ConductorOutbox;
  readonly #events: DriverEvents;
  readonly #statusMessage = new StatusMessageFlyweight();
  readonly #nak = new NakFlyweight();
  readonly #error = new ErrorFlyweight();
  readonly #rtt = new RttMeasurementFlyweight();
  readonly #responseSetup = new ResponseSetupFlyweight();
  readonly #report: ReceiverReport = {
    position: 0,
    windowLength: 0,
    receiverIdLow: 0,
    receiverIdHigh: 0,
    hasGroupTag: false,
    groupTagLow: 0,
    groupTagHigh: 0,
    isEndOfStream: false,
    isRemoved: false,
  };

  readonly #handler: DatagramHandler;
  /** The endpoint, source address and arrival time of the datagram that is being processed. */
  #endpoint: SendChannelEndpoint | undefined = undefined;
  #sourceAddress = '';
  #sourcePort = 0;
  #nowNs = 0;

  constructor(counters: SenderCounters, outbox: ConductorOutbox, events: DriverEvents) {
    this.#events = events;
    this.#counters = counters;
    this.#outbox = outbox;
    this.#handler = (bytes, offset, length, sourceAddress, sourcePort) => {
      this.#sourceAddress = sourceAddress;
      this.#sourcePort = sourcePort;
      this.#onDatagram(this.#endpoint as SendChannelEndpoint, bytes, offset, length);
    };
  }

  /** Processes the control frames that have arrived at an endpoint. @returns bytes received. */
  poll(endpoint: SendChannelEndpoint, now: CycleTime): number {
    this.#endpoint = endpoint;
    this.#nowNs = now.ns;
    return endpoint.poll(this.#handler, this.#counters);
  }

  #onDatagram(socketOwner: SendChannelEndpoint, bytes: Uint8Array, offset: number, length: number): void {
    const buffer = socketOwner.onDatagram(bytes);
    if (this.#events.isOn.FRAME_IN) {
      this.#events.logFrame('FRAME_IN', this.#sourceAddress, this.#sourcePort, buffer, offset, length);
    }
    if (!isFrameValid(buffer, offset, length)) {
      this.#counters.onInvalidPacket();
      this.#outbox.onInvalidPacket(bytes, offset, length, this.#sourceAddress, this.#nowNs);
      return;
    }
    const type = buffer.getUint16(offset + FRAME_HEADER_TYPE_OFFSET);
    const endpoint = socketOwner.acceptsPaths
      ? this.#routeToPathEndpoint(socketOwner, type, buffer, offset)
      : socketOwner;
    if (endpoint === undefined) {
      return;
    }
    switch (type) {
      case FrameType.SM:
        if (!this.#isDroppedBySimulatedLoss(endpoint, buffer, offset, length)) {
          this.#onStatusMessage(endpoint, this.#statusMessage.wrap(buffer, offset));
        }
        break;
      case FrameType.NAK:
        if (!this.#isDroppedBySimulatedLoss(endpoint, buffer, offset, length)) {
          this.#onNak(endpoint, this.#nak.wrap(buffer, offset));
        }
        break;
      case FrameType.RTTM:
        if (!this.#isDroppedBySimulatedLoss(endpoint, buffer, offset, length)) {
          this.#onRttMeasurement(endpoint, this.#rtt.wrap(buffer, offset));
        }
        break;
      case FrameType.ERR:
        this.#onError(endpoint, this.#error.wrap(buffer, offset));
        break;
      case FrameType.RSP_SETUP:
        this.#onResponseSetup(endpoint, this.#responseSetup.wrap(buffer, offset));
        break;
      default: // frame types that are meant only for receivers are ignored
    }
  }

  #routeToPathEndpoint({ paths, sockets }: SendChannelEndpoint, type: number, buffer: AtomicBuffer, offset: number) {
    if (type === FrameType.RTTM) {
      paths.onEcho(this.#sourceAddress, this.#sourcePort, this.#rtt.wrap(buffer, offset));
    }
    const status = type === FrameType.SM ? this.#statusMessage.wrap(buffer, offset) : undefined;
    return paths.route(sockets.control, this.#sourceAddress, this.#sourcePort, status);
  }

  #isDroppedBySimulatedLoss(
    endpoint: SendChannelEndpoint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): boolean {
    const { controlLoss } = endpoint;
    return controlLoss?.shouldDropFrame(buffer, offset, length, this.#sourceAddress, this.#sourcePort) ?? false;
  }

  #onStatusMessage(endpoint: SendChannelEndpoint, message: StatusMessageFlyweight): void {
    const publication = endpoint.publicationOf(message.sessionId, message.streamId);
    if (!isStatusMessageValid(message, publication?.termLength ?? TERM_MAX_LENGTH)) {
      this.#counters.onInvalidPacket();
      return;
    }
    this.#counters.statusMessagesReceived.incrementRelease();
    const isSetupRequest = message.sendSetupFlag;
    const report = this.#toReceiverReport(message);
    publication?.setReportPosition(report, message.consumptionTermId, message.consumptionTermOffset);
    if (publication !== undefined && !isSetupRequest && !publication.isPositionPlausible(report)) {
      this.#counters.statusMessagesRejected.incrementRelease();
      return;
    }
    const { receiverIdLow: idLow, receiverIdHigh: idHigh } = report;
    const changeCount = endpoint.destinations?.changeCount;
    const destination = endpoint.destinations?.onStatusMessage(idLow, idHigh, this.#sourceAddress, this.#sourcePort);
    if (endpoint.destinations?.changeCount !== changeCount) {
      endpoint.expectReceiver();
    }
    if (publication === undefined) {
      return;
    }
    report.isRemoved = endpoint.destinations?.wasRemoved(idLow, idHigh) === true;
    if (isSetupRequest) {
      publication.onSetupRequested(report, this.#sourceAddress, this.#sourcePort, destination);
    } else {
      publication.onStatusMessage(report, this.#sourceAddress, this.#sourcePort, destination);
    }
  }

  #toReceiverReport(message: StatusMessageFlyweight): ReceiverReport {
    const report = this.#report;
    const { buffer, offset } = message;
    report.windowLength = message.receiverWindowLength;
    report.receiverIdLow = buffer.getInt32(offset + STATUS_MESSAGE_RECEIVER_ID_OFFSET);
    report.receiverIdHigh = buffer.getInt32(offset + STATUS_MESSAGE_RECEIVER_ID_OFFSET + WORD_LENGTH);
    report.hasGroupTag = message.hasGroupTag && isGroupTagValid(message);
    if (report.hasGroupTag) {
      report.groupTagLow = buffer.getInt32(offset + STATUS_MESSAGE_GROUP_TAG_OFFSET);
      report.groupTagHigh = buffer.getInt32(offset + STATUS_MESSAGE_GROUP_TAG_OFFSET + WORD_LENGTH);
    }
    report.isEndOfStream = message.endOfStreamFlag;
    return report;
  }

  #onNak(endpoint: SendChannelEndpoint, nak: NakFlyweight): void {
    if (this.#events.isOn.NAK_RECEIVED) {
      this.#logNak(endpoint, nak);
    }
    const publication = endpoint.publicationOf(nak.sessionId, nak.streamId);
    if (publication === undefined) {
      return;
    }
    if (!isNakValid(nak, publication.termLength)) {
      this.#counters.onInvalidPacket();
      return;
    }
    this.#counters.naksReceived.incrementRelease();
    publication.onNak(nak, this.#sourceAddress);
  }

  #logNak({ channel }: SendChannelEndpoint, nak: NakFlyweight): void {
    this.#events.log('NAK_RECEIVED', {
      address: this.#sourceAddress,
      port: this.#sourcePort,
      sessionId: nak.sessionId,
      streamId: nak.streamId,
      termId: nak.termId,
      termOffset: nak.termOffset,
      nakLength: nak.length,
      channel: channel.uri,
    });
  }

  #onRttMeasurement(endpoint: SendChannelEndpoint, rtt: RttMeasurementFlyweight): void {
    const publication = endpoint.publicationOf(rtt.sessionId, rtt.streamId);
    if (rtt.replyFlag) {
      publication?.onRttRequest(rtt, this.#source());
    } else {
      publication?.onRttReply(rtt);
    }
  }

  #onError(endpoint: SendChannelEndpoint, error: ErrorFlyweight): void {
    if (!isErrorFrameValid(error)) {
      this.#counters.onInvalidPacket();
      return;
    }
    this.#counters.errorFramesReceived.incrementRelease();
    const publication = endpoint.publicationOf(error.sessionId, error.streamId);
    if (publication === undefined) {
      return;
    }
    const { buffer, offset } = error;
    const idLow = buffer.getInt32(offset + ERROR_FRAME_RECEIVER_ID_OFFSET);
    const idHigh = buffer.getInt32(offset + ERROR_FRAME_RECEIVER_ID_OFFSET + WORD_LENGTH);
    publication.onReceiverError(error.receiverId, error.groupTagFlag ? error.groupTag : undefined);
    if (publication.isReceiverLive(idLow, idHigh) || publication.takeRejection()) {
      const destinationId =
        endpoint.destinations?.destinationIdOf(idLow, idHigh, this.#sourceAddress, this.#sourcePort) ?? NO_DESTINATION;
      // Remove the receiver only if the error was queued for the conductor. Otherwise the receiver repeats its error
      // frame, and the error is reported then.
      if (this.#outbox.offer(this.#publicationError(publication, error, destinationId))) {
        publication.removeReceiver(idLow, idHigh);
      }
    }
  }

  #publicationError(
    { spec }: SenderPublication,
    error: ErrorFlyweight,
    destinationId: number,
  ): Extract<ConductorCommand, { kind: 'publication-error' }> {
    return {
      kind: 'publication-error',
      registrationId: spec.registrationId,
      destinationId,
      sessionId: spec.sessionId,
      streamId: spec.streamId,
      receiverId: error.receiverId,
      groupTag: error.groupTagFlag ? error.groupTag : NO_GROUP_TAG,
      sourceAddress: this.#source(),
      errorCode: error.errorCode,
      message: error.buffer.getUtf8(error.messageOffset, error.messageLength),
    };
  }

  #source(): SocketAddress {
    const address = this.#sourceAddress;
    return { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port: this.#sourcePort };
  }

  #onResponseSetup(endpoint: SendChannelEndpoint, setup: ResponseSetupFlyweight): void {
    const publication = endpoint.publicationOf(setup.sessionId, setup.streamId);
    const responseCorrelationId = publication?.spec.responseCorrelationId ?? NO_CORRELATION_ID;
    if (publication === undefined || responseCorrelationId === NO_CORRELATION_ID) {
      return;
    }
    const { responseSessionId } = setup;
    const isRecentDuplicate =
      publication.responseSessionId === responseSessionId &&
      this.#nowNs - publication.responseSetupNs < RESPONSE_SETUP_INTERVAL_NS;
    if (
      !isRecentDuplicate &&
      this.#outbox.offer({ kind: 'response-setup', responseCorrelationId, responseSessionId })
    ) {
      publication.responseSessionId = responseSessionId;
      publication.responseSetupNs = this.#nowNs;
    }
  }
}
