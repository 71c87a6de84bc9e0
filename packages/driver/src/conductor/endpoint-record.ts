// SPDX-License-Identifier: Apache-2.0
/** The common base of the conductor's records of send and receive channel endpoints. Conductor only. */

import { ChannelEndpointStatus } from '@aeron/codecs/internal';
import { AeronError, type AtomicCounter, StateMachine, type Transitions } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { receiveBufferLengthOf } from '../config/socket-buffer-limits.ts';
import type { SocketBufferLengths } from '../shared/agent-commands.ts';
import type { BaseDependencies } from './base-dependencies.ts';

export abstract class EndpointRecord {
  readonly endpointId: number;
  readonly channel: UdpChannel;
  readonly status: EndpointStatus;
  readonly bufferLengths: SocketBufferLengths;
  /** The number of publications or images that use the endpoint. */
  #refCount = 0;

  constructor(channel: UdpChannel, status: AtomicCounter, dependencies: BaseDependencies) {
    this.endpointId = dependencies.nextId();
    this.channel = channel;
    this.status = new EndpointStatus(status, channel.uri);
    this.bufferLengths = bufferLengthsOf(channel, dependencies);
  }

  /** Whether no stream uses the endpoint. */
  get isUnused(): boolean {
    return this.#refCount === 0;
  }

  incRef(): void {
    this.#refCount++;
  }

  decRef(): void {
    this.#refCount--;
  }

  /**
   * Whether the channel has the tag of this endpoint.
   *
   * @throws AeronError INVALID_ARGUMENT if the tag matches, but the channel's parameters conflict with those of the
   *   endpoint.
   */
  abstract matchesTag(channel: UdpChannel): boolean;
  /** Frees the counters. */
  abstract close(): void;
}

/** The socket buffer lengths for an endpoint of this channel. Values in the URI override the driver's settings. */
export function bufferLengthsOf(channel: UdpChannel, { config, resources }: BaseDependencies): SocketBufferLengths {
  return {
    socketSendBufferLength: channel.socketSendBufferLength || config.socketSendBufferLength,
    socketReceiveBufferLength:
      channel.socketReceiveBufferLength || receiveBufferLengthOf(config, resources.socketBufferLimits),
  };
}

// The state of a channel endpoint. Clients see it in a counter. Conductor only.
//
//     OPENING ──bound──▶ ACTIVE ──unused──▶ CLOSING ──sockets closed──▶ CLOSED
//        └──failed──▶ ERRORED ────────────────────────────────────────────▲

export type EndpointState = 'OPENING' | 'ACTIVE' | 'ERRORED' | 'CLOSING' | 'CLOSED';

const TRANSITIONS: Transitions<EndpointState> = {
  OPENING: ['ACTIVE', 'ERRORED', 'CLOSED'],
  ACTIVE: ['CLOSING', 'CLOSED'],
  ERRORED: ['CLOSED'],
  CLOSING: ['CLOSED'],
  CLOSED: [],
};

/** @source aeron-client/ChannelEndpointStatus */
class EndpointStatus {
  readonly counterId: number;
  readonly #counter: AtomicCounter;
  readonly #state: StateMachine<EndpointState>;
  readonly #channel: string;
  #failureReason = '';

  constructor(counter: AtomicCounter, channel: string) {
    this.counterId = counter.id;
    this.#counter = counter;
    this.#channel = channel;
    this.#state = new StateMachine<EndpointState>(`channel-endpoint-${counter.id}`, TRANSITIONS, 'OPENING');
  }

  get state(): EndpointState {
    return this.#state.current;
  }

  /** Returns whether the sockets are open. @throws AeronError CHANNEL_ENDPOINT if opening them failed. */
  poll(): boolean {
    if (this.state === 'ERRORED' || this.state === 'CLOSED') {
      throw new AeronError('CHANNEL_ENDPOINT', `channel error - ${this.#failureReason}: ${this.#channel}`);
    }
    return this.state === 'ACTIVE';
  }

  /** Marks the endpoint as active. `boundAddress` is undefined if only its destinations have sockets. */
  onOpened(boundAddress: string | undefined): void {
    this.#state.transition('ACTIVE');
    if (boundAddress !== undefined) {
      this.#counter.appendToLabel(boundAddress);
    }
    this.#counter.set(ChannelEndpointStatus.ACTIVE);
  }

  onFailed(problem: string): void {
    this.#failureReason = problem;
    this.#state.transition('ERRORED');
    this.#counter.set(ChannelEndpointStatus.ERRORED);
  }

  /**
   * Updates the status counter after the remote address has changed. The endpoint stays open even if the new address is
   * unreachable, because the address can change again.
   */
  onRemoteAddressChanged(isConnected: boolean): void {
    if (this.state === 'ACTIVE') {
      this.#counter.set(isConnected ? ChannelEndpointStatus.ACTIVE : ChannelEndpointStatus.ERRORED);
    }
  }

  onClosing(): void {
    this.#state.transition('CLOSING');
    this.#counter.set(ChannelEndpointStatus.CLOSING);
  }

  /** Frees the counter. Idempotent. */
  close(): void {
    if (this.state !== 'CLOSED') {
      this.#state.transition('CLOSED');
      this.#counter.close();
    }
  }
}
