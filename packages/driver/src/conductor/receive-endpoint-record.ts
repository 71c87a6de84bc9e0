// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's record of a receive channel endpoint: its subscriptions, images, destinations and counters. The
 * sockets belong to the receiver: see ReceiveChannelEndpoint in receiver/receive-channel-endpoint.ts. Conductor only.
 */
import { AeronError, type AtomicCounter, assert, type SocketAddress } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { isTagMatch } from '../rules/channel-rules.ts';
import { newChannelCounter, newLocalSocketAddress } from '../status/driver-counters.ts';
import type { BaseDependencies } from './base-dependencies.ts';
import { EndpointRecord } from './endpoint-record.ts';
import type { TrackResource } from './with-cleanup-on-error.ts';

/** @source aeron-driver/ReceiveChannelEndpoint (reference counts, counters) */
export class ReceiveEndpointRecord extends EndpointRecord {
  /** The counter that shows the socket's local address. Undefined if only the endpoint's destinations have sockets. */
  readonly localAddress: AtomicCounter | undefined;
  readonly destinations: ReceiveDestination[] = [];
  /** The address to which the channel's `control` parameter currently resolves. */
  controlAddress: SocketAddress;
  readonly #subscriptionCounts = new Map<string, number>();
  #unboundResponseSubCount = 0;

  constructor(channel: UdpChannel, registrationId: number, dependencies: BaseDependencies, track: TrackResource) {
    const { counters } = dependencies;
    const status = track(newChannelCounter(counters, 'RECEIVE_CHANNEL_STATUS', registrationId, channel.uri));
    super(channel, status, dependencies);
    this.controlAddress = channel.localControl;
    this.localAddress = this.hasDestinationControl
      ? undefined
      : track(newLocalSocketAddress(counters, 'RECEIVE_LOCAL_SOCKET_ADDRESS', registrationId, status.id));
  }

  /** Whether clients can add destinations. */
  get hasDestinationControl(): boolean {
    return this.channel.controlMode === 'manual';
  }

  override get isUnused(): boolean {
    return this.#subscriptionCounts.size === 0 && this.#unboundResponseSubCount === 0 && super.isUnused;
  }

  matchesTag(channel: UdpChannel): boolean {
    return isTagMatch(channel, this.channel, {
      localData: this.controlAddress,
      remoteData: this.channel.remoteData,
    });
  }

  /** Counts a subscription to a stream and session (undefined: all sessions). Returns whether it is the first one. */
  addInterest(streamId: number, sessionId: number | undefined): boolean {
    const key = interestKey(streamId, sessionId);
    const count = (this.#subscriptionCounts.get(key) ?? 0) + 1;
    this.#subscriptionCounts.set(key, count);
    return count === 1;
  }

  /** Reverses `addInterest`. @returns whether it was the last subscription with this stream id and session id. */
  removeInterest(streamId: number, sessionId: number | undefined): boolean {
    const key = interestKey(streamId, sessionId);
    const count = (this.#subscriptionCounts.get(key) ?? 0) - 1;
    assert(count >= 0, `unknown interest: streamId=${streamId} sessionId=${sessionId} channel=${this.channel.uri}`);
    if (count > 0) {
      this.#subscriptionCounts.set(key, count);
    } else {
      this.#subscriptionCounts.delete(key);
    }
    return count === 0;
  }

  /** Counts a response subscription that does not know its session id yet. It keeps the endpoint open. */
  addWaitingResponse(): void {
    this.#unboundResponseSubCount++;
  }

  removeWaitingResponse(): void {
    this.#unboundResponseSubCount--;
    assert(this.#unboundResponseSubCount >= 0, `no response subscription is waiting: channel=${this.channel.uri}`);
  }

  close(): void {
    this.status.close();
    this.localAddress?.close();
    for (const destination of this.destinations) {
      destination.close();
    }
  }
}

function interestKey(streamId: number, sessionId: number | undefined): string {
  return sessionId === undefined ? `${streamId}` : `${streamId}:${sessionId}`;
}

/**
 * The conductor's record of a multi-destination subscription's destination. The receiver owns the socket.
 *
 * @source aeron-driver/ReceiveDestinationTransport
 */
export class ReceiveDestination {
  readonly destinationId: number;
  readonly channel: UdpChannel;
  readonly localAddress: AtomicCounter;
  isClosed = false;
  #isOpen = false;
  #failureReason: string | undefined;

  constructor(destinationId: number, channel: UdpChannel, localAddress: AtomicCounter) {
    this.destinationId = destinationId;
    this.channel = channel;
    this.localAddress = localAddress;
  }

  /** Returns whether the socket is open. @throws AeronError CHANNEL_ENDPOINT if opening it failed. */
  poll(): boolean {
    if (this.#failureReason !== undefined) {
      throw new AeronError('CHANNEL_ENDPOINT', `channel error - ${this.#failureReason}: ${this.channel.uri}`);
    }
    return this.#isOpen;
  }

  onOpened(): void {
    this.#isOpen = true;
  }

  onFailed(problem: string): void {
    this.#failureReason = problem;
  }

  /** Frees the address counter. If a command is still waiting for the socket to open, that command fails. */
  close(): void {
    this.isClosed = true;
    this.#failureReason ??= 'the destination was removed';
    this.localAddress.close();
  }
}
