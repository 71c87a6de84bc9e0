// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the frames of one publication to the destinations of its endpoint. A response publication sends to the client
 * that most recently requested a SETUP, and sends nothing before the first request.
 *
 * @hot
 */
import type { AtomicBuffer, DatagramSocket, SocketAddress } from '@aeron/core/internal';
import { SMALL_DATAGRAM_BYTES } from '../channels/path-problems.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { EndpointSockets } from './endpoint-sockets.ts';
import type { MultiDestination } from './multi-destination.ts';
import type { StreamDestinations } from './stream-destinations.ts';
import type { TermBatch } from './term-batch.ts';

/** Where a datagram goes. Undefined means wherever the channel sends. */
export type SendTarget = SocketAddress | StreamDestinations | undefined;

/** The part of `SendChannelEndpoint` that its publications use. */
export interface OutputEndpoint {
  readonly channel: UdpChannel;
  readonly sockets: EndpointSockets;
  readonly destinations: MultiDestination | undefined;
  readonly isOpen: boolean;
  readonly acceptsPaths: boolean;
  readonly multicastTtl: number;
  readonly maxBatchSize: number;
  readonly dataSocket: DatagramSocket;
  readonly address: SocketAddress | undefined;
  send(buffer: AtomicBuffer, offset: number, length: number, target: SendTarget): number;
  sendBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch, target: SendTarget): number;
  retryHandshakesNow(addresses: readonly SocketAddress[]): void;
  removePublication(publication: { readonly spec: SenderPublicationSpec }): void;
}

export class StreamOutput {
  readonly endpoint: OutputEndpoint;
  readonly isResponse: boolean;
  /** Defined if the channel has several destinations. */
  readonly destinations: StreamDestinations | undefined;
  /** Whether a datagram that exceeds the route's MTU is a short send. Otherwise the operating system fragments it. */
  isFragmentationForbidden = false;
  /** The bytes of all data packets that were sent, including retransmissions, modulo 2^32. */
  wireLength = 0;
  #requesterAddress: SocketAddress | undefined;

  constructor(endpoint: OutputEndpoint, isResponse: boolean, destinations: StreamDestinations | undefined) {
    this.destinations = destinations;
    this.endpoint = endpoint;
    this.isResponse = isResponse;
    this.#requesterAddress = undefined;
  }

  /** Sends one datagram of data. @returns bytes accepted; less than `length` is a short send. */
  send(buffer: AtomicBuffer, offset: number, length: number): number {
    if (length > SMALL_DATAGRAM_BYTES) {
      this.endpoint.dataSocket.setDontFragment?.(this.isFragmentationForbidden);
    }
    const target = this.#requesterAddress ?? this.destinations;
    const sentLength = this.#canSend ? this.endpoint.send(buffer, offset, length, target) : 0;
    this.wireLength = (this.wireLength + sentLength) | 0;
    return sentLength;
  }

  /**
   * Sends a control frame to all destinations, including those that don't get the stream's data. A response stream has
   * no address until its requester contacts it. Until then this returns `length`, so that no short send is counted.
   */
  sendControl(buffer: AtomicBuffer, offset: number, length: number): number {
    return this.#canSend ? this.endpoint.send(buffer, offset, length, this.#requesterAddress) : length;
  }

  /** Replies to a control frame. Of several destinations, only its source gets the reply. */
  sendReply(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): number {
    return this.destinations === undefined
      ? this.sendControl(buffer, offset, length)
      : this.endpoint.send(buffer, offset, length, source);
  }

  /** Sends a datagram that must not be fragmented. @cold */
  sendProbe(buffer: AtomicBuffer, length: number, address: SocketAddress): void {
    const socket = this.endpoint.dataSocket;
    socket.setDontFragment?.(true);
    this.endpoint.send(buffer, 0, length, address);
    socket.setDontFragment?.(this.isFragmentationForbidden);
  }

  /** Maximum number of datagrams that one call can send. */
  get maxBatchSize(): number {
    return this.endpoint.maxBatchSize;
  }

  /** Maximum number of bytes to send in one pass. */
  get burstLength(): number {
    return this.endpoint.sockets.data.burstLength;
  }

  /** Sends a batch of datagrams. @returns how many were accepted. Fewer than `batch.count` is a short send. */
  sendBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch): number {
    this.endpoint.dataSocket.setDontFragment?.(this.isFragmentationForbidden);
    const target = this.#requesterAddress ?? this.destinations;
    return this.#canSend ? this.endpoint.sendBatch(buffer, offset, batch, target) : 0;
  }

  /** The addresses that get the stream's data. @cold */
  addresses(): SocketAddress[] {
    const address = this.isResponse ? this.#requesterAddress : this.endpoint.address;
    return this.destinations?.addresses() ?? (address === undefined ? [] : [address]);
  }

  /** The longest datagram that the send buffer and the route allow; 0 if unknown. @cold */
  routeLengthTo(address: SocketAddress): number {
    const socket = this.endpoint.dataSocket;
    return Math.min(socket.sendBufferLength >> 1, socket.maxLengthTo?.(address) ?? 0);
  }

  /** A response publication sends to this address from now on. */
  setRequester(address: string, port: number): void {
    if (this.isResponse && (this.#requesterAddress?.address !== address || this.#requesterAddress.port !== port)) {
      this.#moveRequester(address, port);
    }
  }

  get #canSend(): boolean {
    return !this.isResponse || this.#requesterAddress !== undefined;
  }

  /** @cold */
  #moveRequester(address: string, port: number): void {
    this.#requesterAddress = { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
  }
}
