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
import type { TermBatch } from './term-batch.ts';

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
  addresses(): SocketAddress[];
  send(buffer: AtomicBuffer, offset: number, length: number): number;
  sendTo(buffer: AtomicBuffer, offset: number, length: number, address: SocketAddress): number;
  sendBatch(buffer: AtomicBuffer, offset: number, batch: TermBatch): number;
  sendBatchTo(buffer: AtomicBuffer, offset: number, batch: TermBatch, address: SocketAddress): number;
  retryHandshakesNow(addresses: readonly SocketAddress[]): void;
  removePublication(publication: { readonly spec: SenderPublicationSpec }): void;
}

export class StreamOutput {
  readonly endpoint: OutputEndpoint;
  readonly isResponse: boolean;
  /** Whether a datagram that exceeds the route's MTU is a short send. Otherwise the operating system fragments it. */
  isFragmentationForbidden = false;
  #requesterAddress: SocketAddress | undefined;

  constructor(endpoint: OutputEndpoint, isResponse: boolean) {
    this.endpoint = endpoint;
    this.isResponse = isResponse;
    this.#requesterAddress = undefined;
  }

  /** Sends one datagram. @returns bytes accepted; less than `length` is a short send. */
  send(buffer: AtomicBuffer, offset: number, length: number): number {
    if (length > SMALL_DATAGRAM_BYTES) {
      this.endpoint.dataSocket.setDontFragment?.(this.isFragmentationForbidden);
    }
    if (!this.isResponse) {
      return this.endpoint.send(buffer, offset, length);
    }
    const requester = this.#requesterAddress;
    return requester === undefined ? 0 : this.endpoint.sendTo(buffer, offset, length, requester);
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
    if (!this.isResponse) {
      return this.endpoint.sendBatch(buffer, offset, batch);
    }
    const requester = this.#requesterAddress;
    return requester === undefined ? 0 : this.endpoint.sendBatchTo(buffer, offset, batch, requester);
  }

  /** The longest datagram that the send buffer and the routes to all destinations allow; 0 if unknown. @cold */
  maxRouteLength(): number {
    const socket = this.endpoint.dataSocket;
    const addresses = this.isResponse ? [this.#requesterAddress ?? []].flat() : this.endpoint.addresses();
    const lengths = addresses.map((address) => socket.maxLengthTo?.(address) ?? 0);
    return lengths.length === 0 ? 0 : Math.min(socket.sendBufferLength >> 1, ...lengths);
  }

  /** Called when a receiver requests a SETUP. A response publication sends to that receiver from now on. */
  onSetupRequested(address: string, port: number): void {
    if (this.isResponse && (this.#requesterAddress?.address !== address || this.#requesterAddress.port !== port)) {
      this.#setRequester(address, port);
    }
  }

  /** @cold */
  #setRequester(address: string, port: number): void {
    this.#requesterAddress = { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
  }
}
