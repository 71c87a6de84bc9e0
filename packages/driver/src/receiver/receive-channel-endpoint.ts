// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoint holds the sockets of one receive channel. It passes incoming frames to the dispatcher, and images send
 * their feedback through the endpoint. It runs in the receiver, and allocates nothing for a packet of a known session.
 * The conductor's half is conductor/receive-endpoint-record.ts.
 *
 * @hot
 */

import {
  FRAME_ALIGNMENT,
  FRAME_HEADER_TYPE_OFFSET,
  FrameType,
  isFrameValid,
  isSetupValid,
  isTrusted,
  type NakFlyweight,
  RTT_MEASUREMENT_BLOCK_LENGTH,
  RTT_MEASUREMENT_RECEIVER_ID_OFFSET,
  RttMeasurementFlyweight,
  SetupFlyweight,
  STATUS_MESSAGE_SEND_SETUP_FLAG,
} from '@aeron/codecs/internal';
import {
  type CycleTime,
  type DatagramBatchHandler,
  type DatagramHandler,
  type Job,
  NS_PER_MS,
  type SocketAddress,
} from '@aeron/core/internal';
import { probeLengthOf, putTimestamp, RECEIVED_LENGTH_FLAG, stampOf, timestampUse } from '../channels/rtt-timestamp.ts';
import { DESTINATION_TIMEOUT_NS, routeIdOf, type UdpChannel } from '../channels/udp-channel.ts';
import { SameUserSocket } from '../security/same-user-socket.ts';
import type { SetupRejection } from '../shared/agent-commands.ts';
import { ACCEPTS_PADDING_FLAG, PADDED_HEADER_LENGTH } from '../shared/padded-datagram.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import { type EndpointLoss, NO_LOSS_GENERATORS } from '../strategies/loss-generator.ts';
import { ControlFrames } from './control-frames.ts';
import { DataPacketDispatcher, type DispatcherDependencies } from './data-packet-dispatcher.ts';
import type { ImageConnections } from './image-connections.ts';
import { canMergeIntoOnePacket, mergePaddedDatagrams } from './packet-validation.ts';
import { type OpenEndpointCommand, type ReceiveTransport, sendError, TransportTable } from './receive-transport.ts';
import { ReceivedDatagram } from './received-datagram.ts';
import { type ReceiverDependencies, ReceiverStage } from './receiver-dependencies.ts';

/** The maximum bytes read per socket and duty cycle is this value or the receive buffer size, whichever is larger. */
const MIN_READ_BUDGET_BYTES = 128 * 1024;
/**
 * A rejected stream counts as this many streams against the peer's quota of new streams. The cost is high because the
 * conductor has to process each resent SETUP.
 */
const REJECTED_STREAM_COST = 8;

/** The location of one outgoing frame in the buffer of `ControlFrames`. */
export interface Frame {
  readonly offset: number;
  readonly frameLength: number;
}

/** @source aeron-driver/ReceiveChannelEndpoint */
export class ReceiveChannelEndpoint implements DispatcherDependencies {
  readonly endpointId: number;
  readonly channel: UdpChannel;
  readonly frames: ControlFrames;
  readonly transports: TransportTable;
  readonly dispatcher: DataPacketDispatcher;
  /** The scheduler job that reads the sockets. */
  readonly job: Job;
  readonly now: CycleTime;
  readonly #dependencies: ReceiverDependencies;
  readonly #events: DriverEvents;
  readonly #loss: EndpointLoss;
  readonly #receiverIdLow: number;
  readonly #receiverIdHigh: number;
  readonly #datagram: ReceivedDatagram;
  readonly #setup: SetupFlyweight;
  readonly #rtt: RttMeasurementFlyweight;
  /** Number of received datagrams, modulo 2^32. */
  #datagramCount = 0;

  constructor(command: OpenEndpointCommand, dependencies: ReceiverDependencies, loss: EndpointLoss | undefined) {
    const { channel, endpointId, receiverId } = command;
    this.endpointId = endpointId;
    this.channel = channel;
    const groupTag = channel.path?.id ?? channel.groupTag ?? dependencies.config.receiverGroupTag;
    this.frames = new ControlFrames(receiverId, groupTag);
    this.now = dependencies.time.now;
    this.job = dependencies.schedule.add(this, { stage: ReceiverStage.SOCKETS, repeats: false, needsWakeUps: true });
    this.transports = new TransportTable(command, dependencies, this.job.wake.bind(this.job, undefined));
    this.dispatcher = new DataPacketDispatcher(this, dependencies.config.streamSessionLimit);
    this.#dependencies = dependencies;
    this.#events = dependencies.events;
    this.#loss = loss ?? NO_LOSS_GENERATORS;
    this.#receiverIdLow = Number(BigInt.asIntN(32, receiverId));
    this.#receiverIdHigh = Number(BigInt.asIntN(32, receiverId >> 32n));
    this.#datagram = new ReceivedDatagram();
    this.#setup = new SetupFlyweight();
    this.#rtt = new RttMeasurementFlyweight();
  }

  /** Polls all sockets, and reads a bounded number of datagrams from each. @returns the bytes received. */
  doWork(): number {
    const { all } = this.transports;
    const limit = this.#dependencies.config.receiverIoVectorCapacity;
    let total = 0;
    for (let i = 0; i < all.length; i++) {
      const transport = all[i];
      let length = 0;
      let hasHitPollLimit = transport?.isOpen === true;
      // Halve the buffer length, because Linux reports twice the length that was set.
      const maxLength = Math.max(MIN_READ_BUDGET_BYTES, (transport?.socket.receiveBufferLength ?? 0) >> 1);
      // A poll that reaches its limit means that more datagrams are waiting. Keep reading, because the receive buffer
      // might overflow before the next pass. The loop limits the number of datagrams as well as the bytes, because
      // empty datagrams add no bytes.
      for (
        let count = 0;
        hasHitPollLimit && length < maxLength && count * FRAME_ALIGNMENT < maxLength;
        count += limit
      ) {
        const countBefore = this.#datagramCount;
        length += (transport as ReceiveTransport).socket.poll(this.#onDatagram, i, limit, this.#onBatch);
        hasHitPollLimit = ((this.#datagramCount - countBefore) | 0) >= limit;
      }
      if (hasHitPollLimit || transport?.secureSocket?.hasBacklog === true) {
        this.job.wake();
      }
      total += length;
    }
    if (total > 0) {
      this.#dependencies.counters.bytesReceived.addRelease(total);
    }
    return total;
  }

  /** Processes timers. @returns work count. */
  onTimers(now: CycleTime): number {
    let workCount = this.dispatcher.expirePendingSetups(now);
    if (this.dispatcher.hasInterest) {
      for (let i = 0; i < this.transports.transportCount; i++) {
        const transport = this.transports.at(i);
        if (transport?.needsSetupRequest(now)) {
          this.requestAllSetups(transport);
          workCount++;
        }
      }
    }
    return workCount;
  }

  /** Sends a frame to the control address of each connection. */
  send(frame: Frame, connections: ImageConnections): void {
    const { transports } = this;
    const count = transports.isMultiDestination ? connections.length : 1;
    const activeSinceNs = this.now.ns - DESTINATION_TIMEOUT_NS;
    let hasSentAll = true;
    for (let i = 0; i < count; i++) {
      const connection = connections.at(i);
      const transport = transports.at(i);
      if (connection === undefined || transport === undefined) {
        continue;
      }
      if (!transports.isMultiDestination || connection.lastActivityNs > activeSinceNs) {
        hasSentAll = this.#sendTo(transport, frame, connection.controlAddress) && hasSentAll;
      }
    }
    if (!hasSentAll) {
      this.#dependencies.counters.shortSends.increment();
    }
  }

  /**
   * Logs an outgoing NAK, once for each sender.
   *
   * @cold
   */
  logNak(nak: NakFlyweight, connections: ImageConnections): void {
    const count = this.transports.isMultiDestination ? connections.length : 1;
    for (let i = 0; i < count; i++) {
      const target = connections.at(i)?.controlAddress;
      if (target !== undefined) {
        this.#events.log('NAK_SENT', {
          address: target.address,
          port: target.port,
          sessionId: nak.sessionId,
          streamId: nak.streamId,
          termId: nak.termId,
          termOffset: nak.termOffset,
          nakLength: nak.length,
          channel: this.channel.uri,
        });
      }
    }
  }

  /** Requests the SETUP of one session from the control address, if the channel has one. */
  requestSessionSetup(streamId: number, sessionId: number): void {
    const transport = this.transports.isMultiDestination ? undefined : this.transports.at(0);
    if (transport?.explicitControlAddress !== undefined) {
      this.#requestSetup(transport, transport.explicitControlAddress, streamId, sessionId);
    }
  }

  /** Requests the SETUPs of all sessions from the control address, if the channel has one. */
  requestAllSetups(transport: ReceiveTransport): void {
    if (transport.explicitControlAddress !== undefined) {
      transport.onSetupRequested(this.now.ns);
      this.#requestSetup(transport, transport.explicitControlAddress, 0, 0);
    }
  }

  /**
   * Sends a probe that opens or renews a path through NAT and firewalls. A failed send only increments a counter,
   * because it is normal that some targets have no route from this machine. @cold
   */
  probePath(target: SocketAddress): void {
    const transport = this.transports.at(0);
    if (transport?.isOpen && transport.bindAddress.family === target.family) {
      transport.secureSocket?.suppressUnreachableWarning(target);
      try {
        this.#transmit(transport, this.#setupRequest(0, routeIdOf(target)), target);
      } catch {
        this.#dependencies.counters.shortSends.increment();
      }
    }
  }

  /** @cold */
  admitSession(datagram: ReceivedDatagram): boolean {
    return this.#dependencies.newStreams.consume(datagram.identity, this.now.ns / NS_PER_MS);
  }

  /** Called if the conductor created no image for a SETUP. @cold */
  onSetupRejected(streamId: number, sessionId: number, rejection: SetupRejection | undefined): void {
    const { newStreams } = this.#dependencies;
    const identity = this.dispatcher.setupSenderOf(streamId, sessionId);
    if (identity !== undefined && !isTrusted(identity)) {
      newStreams.forceAcquire(
        identity,
        Math.min(REJECTED_STREAM_COST - 1, newStreams.perPeer - newStreams.usedBy(identity)),
      );
    }
    this.dispatcher.removeSession(streamId, sessionId, 'INIT_IN_PROGRESS');
    const transport = rejection && this.transports.at(rejection.transportIndex);
    if (rejection !== undefined && transport !== undefined) {
      this.#sendOrCountFailure(
        transport,
        this.frames.rejection(sessionId, streamId, rejection.reason),
        rejection.controlAddress,
      );
      this.#dependencies.counters.errorFramesSent.incrementRelease();
    }
  }

  elicitSetup(datagram: ReceivedDatagram, streamId: number, sessionId: number): void {
    const transport = this.transports.at(datagram.transportIndex);
    if (transport !== undefined) {
      this.#requestSetup(transport, this.controlAddressOf(datagram), streamId, sessionId);
    }
  }

  /** @cold */
  createImage(datagram: ReceivedDatagram, setup: SetupFlyweight): boolean {
    const { transportIndex } = datagram;
    const wasQueued = this.#dependencies.outbox.offer({
      kind: 'create-image',
      endpointId: this.endpointId,
      transportIndex,
      streamId: setup.streamId,
      sessionId: setup.sessionId,
      setupFlags: setup.flags,
      initialTermId: setup.initialTermId,
      activeTermId: setup.activeTermId,
      termOffset: setup.termOffset,
      termLength: setup.termLength,
      mtuLength: setup.mtuLength,
      controlAddress: this.controlAddressOf(datagram),
      sourceAddress: datagram.source,
      identity: datagram.identity,
    });
    const transport = this.transports.at(transportIndex);
    if (wasQueued && transport?.isMulticast && transport.multicastTtl < setup.ttl) {
      this.#dependencies.counters.possibleTtlAsymmetry.incrementRelease();
    }
    return wasQueued;
  }

  replyToRttMeasurement(datagram: ReceivedDatagram, wireLength?: number): void {
    const transport = this.transports.at(datagram.transportIndex);
    if (transport !== undefined) {
      const { rtt } = this.frames;
      const request = this.#rtt.wrap(datagram.buffer, datagram.offset);
      rtt.sessionId = request.sessionId;
      rtt.streamId = request.streamId;
      const hasCount = wireLength !== undefined && timestampUse(request) === 'round-trip';
      // A longer request is an MTU probe.
      rtt.flags = datagram.length > RTT_MEASUREMENT_BLOCK_LENGTH ? ACCEPTS_PADDING_FLAG : 0;
      rtt.flags |= hasCount ? RECEIVED_LENGTH_FLAG : 0;
      putTimestamp(rtt, stampOf(request), probeLengthOf(request));
      rtt.receptionDeltaNs = hasCount ? wireLength : 0;
      this.#sendOrCountFailure(transport, rtt, this.controlAddressOf(datagram));
    }
  }

  /**
   * The address for replies to the sender of a datagram: the control address of a multicast group, otherwise the source
   * address.
   *
   * @cold
   */
  controlAddressOf(datagram: ReceivedDatagram): SocketAddress {
    const transport = this.transports.at(datagram.transportIndex);
    return transport?.isMulticast ? transport.channel.remoteControl : datagram.source;
  }

  #requestSetup(transport: ReceiveTransport, target: SocketAddress, streamId: number, sessionId: number): void {
    this.#sendOrCountFailure(transport, this.#setupRequest(streamId, sessionId), target);
  }

  #setupRequest(streamId: number, sessionId: number): Frame {
    const { statusMessage } = this.frames;
    statusMessage.flags = STATUS_MESSAGE_SEND_SETUP_FLAG;
    statusMessage.sessionId = sessionId;
    statusMessage.streamId = streamId;
    statusMessage.consumptionTermId = 0;
    statusMessage.consumptionTermOffset = 0;
    statusMessage.receiverWindowLength = 0;
    return statusMessage;
  }

  #sendOrCountFailure(transport: ReceiveTransport, frame: Frame, target: SocketAddress): void {
    if (!this.#sendTo(transport, frame, target)) {
      this.#dependencies.counters.shortSends.increment();
    }
  }

  /** @returns whether the frame was sent. A frame dropped by simulated loss counts as sent. */
  #sendTo(transport: ReceiveTransport, frame: Frame, target: SocketAddress): boolean {
    const { buffer } = this.frames;
    const { offset, frameLength } = frame;
    try {
      const { control } = this.#loss;
      return (
        control?.shouldDropFrame(buffer, offset, frameLength, target.address, target.port) ||
        this.#transmit(transport, frame, target) === frameLength
      );
    } catch (error) {
      this.#dependencies.outbox.onError(sendError(error, target), true);
      return false;
    }
  }

  /** Sends a frame on a socket. @returns the number of bytes accepted. */
  #transmit({ socket }: ReceiveTransport, { offset, frameLength }: Frame, target: SocketAddress): number {
    const { buffer } = this.frames;
    if (this.#events.isOn.FRAME_OUT) {
      this.#events.logFrame('FRAME_OUT', target.address, target.port, buffer, offset, frameLength);
    }
    return socket.send(buffer.bytes, offset, frameLength, target);
  }

  /** Never throws, because after an exception the socket would redeliver the datagram. */
  readonly #onDatagram: DatagramHandler = (bytes, offset, length, sourceAddress, sourcePort, transportIndex) => {
    const datagram = this.#datagram;
    this.#datagramCount = (this.#datagramCount + 1) | 0;
    try {
      datagram.wrap(bytes, offset, length);
      datagram.removePadding();
      datagram.transportIndex = transportIndex;
      datagram.sourceAddress = sourceAddress;
      datagram.sourcePort = sourcePort;
      datagram.sender = this.transports.all[transportIndex]?.secureSocket?.sender;
      if (this.#events.isOn.FRAME_IN) {
        this.#events.logFrame('FRAME_IN', sourceAddress, sourcePort, datagram.buffer, datagram.offset, datagram.length);
      }
      this.#dispatch(datagram);
    } catch (error) {
      this.#dependencies.outbox.onError(error, true);
    }
  };

  /**
   * Handles a batch of up to 64 datagrams as one packet. Such batches arrive under load. It returns false to have the
   * datagrams delivered one by one, for example while the event log or a loss generator must see each of them.
   */
  readonly #onBatch: DatagramBatchHandler = (bytes, offset, length, address, port, transportIndex, segmentLength) => {
    const datagram = this.#datagram;
    try {
      datagram.wrap(bytes, offset, length);
      datagram.transportIndex = transportIndex;
      datagram.sourceAddress = address;
      datagram.sourcePort = port;
      datagram.sender = this.transports.all[transportIndex]?.secureSocket?.sender;
      if (this.#events.isOn.FRAME_IN || this.#loss.data !== undefined) {
        return false;
      }
      const mergedLength = mergePaddedDatagrams(datagram.buffer, offset, length, segmentLength);
      if (mergedLength > 0) {
        datagram.wrap(bytes, offset + PADDED_HEADER_LENGTH, mergedLength);
        this.#dispatch(datagram);
      } else if (
        canMergeIntoOnePacket(datagram.buffer, offset, length, segmentLength) &&
        this.dispatcher.onBatch(datagram)
      ) {
        this.#noteActivity(datagram);
      } else {
        return false;
      }
    } catch (error) {
      this.#dependencies.outbox.onError(error, true);
    }
    this.#datagramCount = (this.#datagramCount + 1) | 0;
    return true;
  };

  #dispatch(datagram: ReceivedDatagram): void {
    const { buffer, offset, length } = datagram;
    const { counters } = this.#dependencies;
    if (!isFrameValid(buffer, offset, length)) {
      counters.invalidPackets.increment();
      this.#dependencies.outbox.onInvalidPacket(buffer.bytes, offset, length, datagram.sourceAddress, this.now.ns);
      return;
    }
    const type = buffer.view.getUint16(offset + FRAME_HEADER_TYPE_OFFSET, true);
    const isData = type === FrameType.DATA || type === FrameType.PAD;
    if (!isData && type !== FrameType.SETUP && type !== FrameType.RTTM) {
      return;
    }
    const { sourceAddress, sourcePort } = datagram;
    if (this.#loss.data?.shouldDropFrame(buffer, offset, length, sourceAddress, sourcePort)) {
      return;
    }
    if (isData) {
      this.#noteActivity(datagram);
      this.dispatcher.onData(datagram);
    } else if (type === FrameType.SETUP) {
      this.#onSetup(datagram);
    } else {
      this.#onRttMeasurement(datagram);
    }
  }

  #onSetup(datagram: ReceivedDatagram): void {
    const setup = this.#setup.wrap(datagram.buffer, datagram.offset);
    // Also reject a SETUP whose active term precedes its initial term.
    if (!isSetupValid(setup) || ((setup.activeTermId - setup.initialTermId) | 0) < 0) {
      this.#dependencies.counters.invalidPackets.increment();
      return;
    }
    const socket = this.transports.at(datagram.transportIndex)?.socket;
    if (socket instanceof SameUserSocket && socket.holdSetup(setup, datagram.source)) {
      return;
    }
    this.#noteActivity(datagram);
    this.dispatcher.onSetup(datagram, setup);
  }

  #onRttMeasurement(datagram: ReceivedDatagram): void {
    const receiverIdOffset = datagram.offset + RTT_MEASUREMENT_RECEIVER_ID_OFFSET;
    const low = datagram.buffer.getInt32(receiverIdOffset);
    const high = datagram.buffer.getInt32(receiverIdOffset + 4);
    const isForAllReceivers = low === 0 && high === 0;
    const { streamId, sessionId, replyFlag } = this.#rtt.wrap(datagram.buffer, datagram.offset);
    if (this.channel.path !== undefined && streamId === 0 && sessionId === 0 && replyFlag) {
      this.replyToRttMeasurement(datagram); // the sender is validating this reply path; see sender/reply-paths.ts
    } else if (isForAllReceivers || (low === this.#receiverIdLow && high === this.#receiverIdHigh)) {
      this.#noteActivity(datagram);
      this.dispatcher.onRttMeasurement(datagram);
    }
  }

  #noteActivity(datagram: ReceivedDatagram): void {
    const transport = this.transports.all[datagram.transportIndex];
    if (transport !== undefined) {
      transport.lastActivityNs = this.now.ns;
    }
  }
}
