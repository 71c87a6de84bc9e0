// SPDX-License-Identifier: Apache-2.0
/**
 * The sockets, destinations and publications of one send channel. Runs in the sender. An error while sending is
 * reported to the conductor and counts as nothing sent; it never aborts the duty cycle. The conductor's half is
 * conductor/send-endpoint-record.ts.
 *
 *     opening ──▶ open ──▶ closed        nothing is sent or read before it is open
 *        └──────────▶ failed
 *
 * @hot
 * @source aeron-driver/SendChannelEndpoint
 */

import {
  AeronError,
  AtomicBuffer,
  type Clock,
  type DatagramHandler,
  type DatagramSocket,
  type Job,
  type SocketAddress,
} from '@aeron/core/internal';
import { describeSendFailure } from '../channels/socket-problem.ts';
import { RE_RESOLUTION_TIMEOUT_NS, type UdpChannel } from '../channels/udp-channel.ts';
import { SecureSocket } from '../security/secure-socket.ts';
import { type ConductorOutbox, ERROR_INTERVAL_NS } from '../shared/driver-queues.ts';
import type { FrameTimestamps } from '../shared/frame-timestamps.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { LossGenerator } from '../strategies/loss-generator.ts';
import type { EndpointSockets } from './endpoint-sockets.ts';
import { type DestinationSocket, type MultiDestination, NO_DESTINATION } from './multi-destination.ts';
import type { ReplyPath, ReplyPaths } from './reply-paths.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { SenderPublication } from './sender-publication.ts';
import { type SenderShared, SenderStage } from './sender-shared.ts';
import { StreamDestinations } from './stream-destinations.ts';
import type { SendTarget } from './stream-output.ts';
import { TermBatch } from './term-batch.ts';

/**
 * Maximum number of control datagrams that one endpoint processes in a pass. It may process more if it has many
 * publications or receivers, because their feedback would otherwise pile up in the socket.
 */
const MAX_CONTROL_DATAGRAMS_PER_POLL = 16;
const CONTROL_DATAGRAMS_PER_RECEIVER = 8;
const MAX_GROUP_CONTROL_DATAGRAMS_PER_POLL = 8192;
/** Silence for this long may mean that this machine's address or route has changed. */
const REROUTE_AFTER_NS = 1_500_000_000;
/** Once an endpoint has retransmitted this many bytes in a pass, its remaining control datagrams wait for the next. */
export const MAX_RETRANSMIT_LENGTH_PER_POLL = 256 * 1024;

export interface SendChannelEndpointOptions extends SenderShared {
  /** The function that the endpoint's job runs, to read control frames. */
  readonly poll: (endpoint: SendChannelEndpoint) => number;
  readonly paths: ReplyPaths<SendChannelEndpoint>;
  readonly endpointId: number;
  readonly channel: UdpChannel;
  readonly sockets: EndpointSockets;
  readonly destinations: MultiDestination | undefined;
  readonly multicastTtl: number;
  readonly timestamp: FrameTimestamps | undefined;
  readonly dataLoss: LossGenerator | undefined;
  readonly controlLoss: LossGenerator | undefined;
}

export class SendChannelEndpoint implements DestinationSocket {
  readonly endpointId: number;
  readonly channel: UdpChannel;
  readonly destinations: MultiDestination | undefined;
  readonly multicastTtl: number;
  readonly controlLoss: LossGenerator | undefined;
  readonly sockets: EndpointSockets;
  /** The scheduler job that reads the control socket. */
  readonly job: Job;
  /** The reply paths of the whole sender, which all endpoints share. */
  readonly paths: ReplyPaths<SendChannelEndpoint>;
  readonly acceptsPaths: boolean;
  isOpen = false;
  /**
   * The reply path, if the channel has a `path-id`. Once the receiver has opened the path, data is sent along it,
   * instead of from this endpoint's socket to the channel's address.
   */
  readonly #path: ReplyPath<SendChannelEndpoint> | undefined;
  readonly #publications: SenderPublication[] = [];
  readonly #publicationsByStream = new Map<number, Map<number, SenderPublication>>();
  readonly #clock: Clock;
  readonly #outbox: ConductorOutbox;
  readonly #timestamp: FrameTimestamps | undefined;
  readonly #dataLoss: LossGenerator | undefined;
  readonly #events: DriverEvents;
  /** The destination, if there is only one. */
  #address: SocketAddress;
  /** The address to which the socket is being reconnected. */
  #nextAddress: SocketAddress | undefined = undefined;
  /** Whether the last reconnect failed, so that the socket has no valid destination. */
  #isDisconnected = false;
  #lastResolutionNs: number;
  #lastErrorNs = Number.NEGATIVE_INFINITY;
  /** A scratch batch for loss simulation. It holds a run of consecutive datagrams that are not dropped. */
  readonly #undroppedBatch: TermBatch;
  #receivedCount = 0;
  #receivedBytes: Uint8Array | undefined = undefined;
  #receivedBuffer: AtomicBuffer | undefined = undefined;

  constructor(options: SendChannelEndpointOptions) {
    this.endpointId = options.endpointId;
    this.channel = options.channel;
    this.destinations = options.destinations;
    this.multicastTtl = options.multicastTtl;
    this.controlLoss = options.controlLoss;
    this.sockets = options.sockets;
    this.#clock = options.clock;
    this.#outbox = options.outbox;
    this.#timestamp = options.timestamp;
    this.#dataLoss = options.dataLoss;
    this.#events = options.events;
    this.#address = options.channel.remoteData;
    this.#lastResolutionNs = options.clock.nanoTime();
    this.#undroppedBatch = new TermBatch(options.sockets.data.maxBatchSize);
    const { path, acceptsPaths = false } = options.channel;
    const keyName = options.sockets.data instanceof SecureSocket ? path?.keyName : '';
    this.paths = options.paths;
    this.acceptsPaths = acceptsPaths;
    this.#path = path === undefined || keyName === undefined ? undefined : this.paths.take(keyName, path.id, this);
    const work = { doWork: options.poll.bind(undefined, this) };
    this.job = options.schedule.add(work, { stage: SenderStage.CONTROL, repeats: false, needsWakeUps: true });
  }

  /**
   * Sends one datagram.
   *
   * @param target undefined for the channel's address, or for all its destinations.
   * @returns bytes accepted; less than `length` if the datagram must be sent again.
   */
  send(buffer: AtomicBuffer, offset: number, length: number, target: SendTarget): number {
    const address = this.#addressOf(target);
    const destinations = target instanceof StreamDestinations ? target : target === undefined && this.destinations;
    if (!this.isOpen) {
      return 0;
    }
    if (this.#isDroppedBySimulation(buffer, offset, length, address)) {
      return length;
    }
    this.#timestamp?.writeTo(buffer, offset, length);
    return destinations
      ? destinations.send(this, buffer, offset, length)
      : this.sendDatagram(buffer, offset, length, address);
  }

  /** Maximum number of datagrams that one call can send. */
  get maxBatchSize(): number {
    return this.sockets.data.maxBatchSize;
  }

  /** The socket that sends this endpoint's datagrams. */
  get dataSocket(): DatagramSocket {
    return this.#path?.socket ?? this.sockets.data;
  }

  /** The address to which an endpoint without destinations sends. @cold */
  get address(): SocketAddress | undefined {
    return this.#path?.socket === undefined ? this.#address : this.#path.target;
  }

  /** Sends a batch of datagrams. @returns how many leading datagrams of the batch were accepted. */
  sendBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch, target: SendTarget): number {
    if (!this.isOpen) {
      return 0;
    }
    if (batch.count === 1 && !(target instanceof StreamDestinations)) {
      const length = batch.lengths[0] as number;
      return this.send(buffer, offset, length, target) === length ? 1 : 0;
    }
    return this.#dataLoss === undefined
      ? this.#sendEntireBatch(buffer, offset, batch, target)
      : this.#sendWithSimulatedLoss(buffer, offset, batch, target);
  }

  /** Sends a batch to one address, or along the reply path. @returns the number of datagrams accepted. */
  sendDatagrams(buffer: AtomicBuffer, offset: number, batch: TermBatch, channelAddress: SocketAddress): number {
    const path = this.#path;
    const address = path?.socket === undefined ? channelAddress : path.target;
    if (address === undefined || (path?.socket !== undefined && !path.isValidated)) {
      return batch.count; // The address is unknown or unvalidated, so drop the batch as if the network had lost it.
    }
    if (this.#events.isOn.FRAME_OUT) {
      this.#logBatch(buffer, offset, batch, address);
    }
    try {
      const { padded, lengths, count } = batch;
      return padded === undefined
        ? this.dataSocket.sendBatch(buffer.bytes, offset, lengths, count, address)
        : this.dataSocket.sendBatch(padded.buffer.bytes, 0, padded.lengths, count, address);
    } catch (error) {
      this.#onSendError(error, address);
      return 0;
    }
  }

  sendDatagram(buffer: AtomicBuffer, offset: number, length: number, channelAddress: SocketAddress): number {
    const path = this.#path;
    const address = path?.socket === undefined ? channelAddress : path.target;
    if (address === undefined || (path?.socket !== undefined && !path.trySpendCredit(length))) {
      return length;
    }
    if (this.#events.isOn.FRAME_OUT) {
      this.#events.logFrame('FRAME_OUT', address.address, address.port, buffer, offset, length);
    }
    try {
      return this.dataSocket.send(buffer.bytes, offset, length, address);
    } catch (error) {
      this.#onSendError(error, address);
      return 0;
    }
  }

  /**
   * Delivers the control datagrams that have arrived. Stops at a maximum number of datagrams or of retransmitted bytes.
   *
   * @param counters the sender's counters, which track the retransmitted bytes.
   * @returns bytes received.
   */
  poll(handler: DatagramHandler, counters: SenderCounters): number {
    const lengthBefore = counters.retransmittedLength;
    const control = this.sockets.control;
    let bytesReceived = 0;
    let limit = MAX_CONTROL_DATAGRAMS_PER_POLL;
    for (let i = 0; i < limit; i++) {
      const countBefore = this.#receivedCount;
      const length = control.poll(handler, 0, 1);
      bytesReceived += length;
      // compare datagram counts, not bytes, because a datagram may be empty
      const hasReceived = this.#receivedCount !== countBefore;
      if (!hasReceived && length === 0) {
        return bytesReceived;
      }
      if (!hasReceived || counters.retransmittedLength - lengthBefore >= MAX_RETRANSMIT_LENGTH_PER_POLL) {
        break;
      }
      limit = i + 1 === MAX_CONTROL_DATAGRAMS_PER_POLL ? this.#extendedPollLimit(counters) : limit;
    }
    this.job.wake(); // the socket may not be empty yet
    return bytesReceived;
  }

  /** Counts and wraps a received datagram. The wrapper is reused for as long as the transport passes the same array. */
  onDatagram(bytes: Uint8Array): AtomicBuffer {
    this.#receivedCount = (this.#receivedCount + 1) | 0;
    return this.#receivedBytes === bytes && this.#receivedBuffer !== undefined
      ? this.#receivedBuffer
      : this.#wrap(bytes);
  }

  publicationOf(sessionId: number, streamId: number): SenderPublication | undefined {
    return this.#publicationsByStream.get(streamId)?.get(sessionId);
  }

  /**
   * Tells all publications that a receiver is about to join. Called for a new dynamic destination, since it is not
   * known which streams that destination wants. @cold
   */
  expectReceiver(): void {
    for (const publication of this.#publications) {
      publication.expectReceiver();
    }
  }

  /** Called for a new manual destination. @cold */
  onDestinationAdded(): void {
    for (const publication of this.#publications) {
      publication.onDestinationAdded();
    }
  }

  /** Retries the handshakes with these addresses immediately. Does nothing without security keys. @cold */
  retryHandshakesNow(addresses: readonly SocketAddress[]): void {
    const { data } = this.sockets;
    if (data instanceof SecureSocket) {
      addresses.forEach((address) => void data.retryHandshakeNow(address));
    }
  }

  /** @cold */
  addPublication(publication: SenderPublication): void {
    const { streamId, sessionId, owner } = publication.spec;
    const isEndpointReused = this.#publicationsByStream.size > 0 && this.isOpen && this.#address.port !== 0;
    if (isEndpointReused && owner === undefined && this.destinations === undefined) {
      // A new stream must not inherit the handshake backoff of an earlier one, whose receiver may have been restarting.
      this.retryHandshakesNow([this.#address]);
    }
    let bySession = this.#publicationsByStream.get(streamId);
    if (bySession === undefined) {
      bySession = new Map();
      this.#publicationsByStream.set(streamId, bySession);
    }
    bySession.set(sessionId, publication);
    this.#publications.push(publication);
  }

  /** @cold */
  removePublication(publication: SenderPublication): void {
    const { streamId, sessionId } = publication.spec;
    const bySession = this.#publicationsByStream.get(streamId);
    if (bySession?.get(sessionId) === publication) {
      bySession.delete(sessionId);
      if (bySession.size === 0) {
        this.#publicationsByStream.delete(streamId);
      }
    }
    const index = this.#publications.indexOf(publication);
    if (index >= 0) {
      this.#publications.splice(index, 1);
    }
  }

  /**
   * Asks the conductor to re-resolve the host names of destinations whose receivers are inactive, and lets a
   * connected socket follow a change of its route.
   *
   * @cold
   */
  checkReResolution(nowNs: number): void {
    const { channel, destinations } = this;
    const warning = this.isOpen ? this.sockets.renewMembership() : undefined;
    if (warning !== undefined) {
      this.#outbox.onError(warning);
    }
    if (destinations !== undefined) {
      destinations.checkReResolution((destinationId, endpoint, address) =>
        this.#requestResolution(destinationId, endpoint, address),
      );
      return;
    }
    const hasUnicastEndpoint = channel.controlMode === 'none' && channel.hasExplicitEndpoint && !channel.isMulticast;
    const lastContactNs = this.#publications.reduce((ns, each) => Math.max(ns, each.lastStatusMessageNs), -Infinity);
    if (hasUnicastEndpoint && this.isOpen && this.sockets.isConnected && lastContactNs + REROUTE_AFTER_NS < nowNs) {
      this.sockets.data.reroute?.();
    }
    if (
      !hasUnicastEndpoint ||
      channel.endpointText === undefined ||
      this.#lastResolutionNs + RE_RESOLUTION_TIMEOUT_NS >= nowNs
    ) {
      return;
    }
    if (lastContactNs + RE_RESOLUTION_TIMEOUT_NS < nowNs || this.#isDisconnected) {
      this.#lastResolutionNs = nowNs;
      // While disconnected, omit the old address, so that the conductor treats any resolved address as changed.
      this.#requestResolution(NO_DESTINATION, channel.endpointText, this.#isDisconnected ? undefined : this.#address);
    }
  }

  /**
   * Called when a host name resolves to a new address. A connected socket then reconnects asynchronously; see
   * `isReconnectPending`.
   *
   * @cold
   */
  onResolved(endpoint: string, address: SocketAddress): void {
    if (this.destinations !== undefined) {
      this.destinations.onResolved(endpoint, address);
    } else if (endpoint === this.channel.endpointText && this.sockets.isConnected) {
      this.#nextAddress = address;
      this.sockets.data.reconnect(address);
    } else if (endpoint === this.channel.endpointText) {
      this.#address = address;
    }
  }

  /** Whether the socket is reconnecting to another address. `checkReconnected` reports the result. */
  get isReconnectPending(): boolean {
    return this.#nextAddress !== undefined;
  }

  /**
   * Reports the result of a finished reconnect to the conductor.
   *
   * @cold
   */
  checkReconnected(): 'pending' | 'moved' | 'failed' {
    const { isReconnecting, reconnectError } = this.sockets.data;
    if (this.#nextAddress === undefined || isReconnecting) {
      return 'pending';
    }
    const isConnected = reconnectError === undefined;
    if (isConnected) {
      this.#address = this.#nextAddress;
    } else {
      const message = `re-resolve endpoint channel error - ${describeSendFailure(reconnectError)}: ${this.channel.uri}`;
      this.#outbox.onError(new AeronError('CHANNEL_ENDPOINT', message, { cause: reconnectError }));
    }
    this.#isDisconnected = !isConnected;
    this.#nextAddress = undefined;
    this.#outbox.send({ kind: 'send-endpoint-moved', endpointId: this.endpointId, isConnected });
    return isConnected ? 'moved' : 'failed';
  }

  /** @cold */
  close(): void {
    this.isOpen = false;
    this.job.close();
    if (this.#path !== undefined) {
      this.paths.release(this.#path, this);
    } else if (this.acceptsPaths) {
      this.paths.onSocketClosed(this.sockets.control);
    }
    this.sockets.close();
  }

  #extendedPollLimit(counters: SenderCounters): number {
    let receiverCount = 0;
    for (let i = 0; i < this.#publications.length; i++) {
      const publication = this.#publications[i] as SenderPublication;
      receiverCount += publication.spec.isMulticastSemantics ? publication.receiverCount : 0;
    }
    return Math.max(
      this.acceptsPaths ? counters.publicationCount : this.#publications.length,
      Math.min(receiverCount * CONTROL_DATAGRAMS_PER_RECEIVER, MAX_GROUP_CONTROL_DATAGRAMS_PER_POLL),
    );
  }

  #addressOf(target: SendTarget): SocketAddress {
    return target === undefined || target instanceof StreamDestinations ? this.#address : target;
  }

  #sendEntireBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch, target: SendTarget): number {
    this.#timestamp?.writeTo(buffer, offset, batch.lengthOf(batch.count));
    return target instanceof StreamDestinations
      ? target.sendBatch(this, buffer, offset, batch)
      : this.sendDatagrams(buffer, offset, batch, target ?? this.#address);
  }

  /** Applies simulated loss to each datagram, and sends each run of surviving datagrams as one batch. */
  #sendWithSimulatedLoss(buffer: AtomicBuffer, offset: number, batch: TermBatch, target: SendTarget): number {
    const undroppedBatch = this.#undroppedBatch;
    const address = this.#addressOf(target);
    let datagramOffset = offset;
    let undroppedOffset = offset;
    undroppedBatch.count = 0;
    for (let i = 0; i < batch.count; i++) {
      const length = batch.lengths[i] as number;
      const isLost = this.#isDroppedBySimulation(buffer, datagramOffset, length, address);
      if (!isLost) {
        undroppedBatch.lengths[undroppedBatch.count++] = length;
      }
      datagramOffset += length;
      if (isLost || i + 1 === batch.count) {
        const sentCount =
          undroppedBatch.count === 0 ? 0 : this.#sendEntireBatch(buffer, undroppedOffset, undroppedBatch, target);
        if (sentCount !== undroppedBatch.count) {
          return i + (isLost ? 0 : 1) - undroppedBatch.count + sentCount;
        }
        undroppedOffset = datagramOffset;
        undroppedBatch.count = 0;
      }
    }
    return batch.count;
  }

  /** @cold */
  #logBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch, { address, port }: SocketAddress): void {
    let datagramOffset = offset;
    for (let i = 0; i < batch.count; i++) {
      const length = batch.lengths[i] as number;
      this.#events.logFrame('FRAME_OUT', address, port, buffer, datagramOffset, length);
      datagramOffset += length;
    }
  }

  #isDroppedBySimulation(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    { address, port }: SocketAddress,
  ): boolean {
    return this.#dataLoss?.shouldDropFrame(buffer, offset, length, address, port) ?? false;
  }

  /** @cold */
  #wrap(bytes: Uint8Array): AtomicBuffer {
    const buffer = new AtomicBuffer(bytes);
    this.#receivedBytes = bytes;
    this.#receivedBuffer = buffer;
    return buffer;
  }

  /** @cold */
  #requestResolution(destinationId: number, endpoint: string, address: SocketAddress | undefined): void {
    const { endpointId } = this;
    this.#outbox.send({ kind: 're-resolve', side: 'send', endpointId, destinationId, endpoint, address });
  }

  /** @cold */
  #onSendError(error: unknown, { address, port }: SocketAddress): void {
    const nowNs = this.#clock.nanoTime();
    if (nowNs - this.#lastErrorNs >= ERROR_INTERVAL_NS) {
      this.#lastErrorNs = nowNs;
      const message = `failed to send datagram to ${address}:${port}: ${describeSendFailure(error)}`;
      this.#outbox.onError(new AeronError('CHANNEL_ENDPOINT', message, { cause: error, category: 'WARN' }), true);
    }
  }
}
