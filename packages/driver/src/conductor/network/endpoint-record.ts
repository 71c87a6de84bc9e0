// SPDX-License-Identifier: Apache-2.0
/** What the conductor's records of send and receive channel endpoints have in common. Conductor only. */
import type { AtomicCounter } from '@aeron/core/internal';
import type { SocketBufferLengths } from '../../agents/agent-commands.ts';
import type { UdpChannel } from '../../media/udp-channel.ts';
import type { BaseDependencies } from '../base-dependencies.ts';
import { EndpointStatus } from './endpoint-status.ts';

export abstract class EndpointRecord {
  readonly endpointId: number;
  readonly channel: UdpChannel;
  readonly status: EndpointStatus;
  readonly bufferLengths: SocketBufferLengths;
  /** Whether no stream uses it. */
  abstract readonly isUnused: boolean;

  constructor(channel: UdpChannel, status: AtomicCounter, dependencies: BaseDependencies) {
    this.endpointId = dependencies.nextId();
    this.channel = channel;
    this.status = new EndpointStatus(status, channel.uri);
    this.bufferLengths = bufferLengthsOf(channel, dependencies);
  }

  /**
   * Whether the channel has the tag of this endpoint.
   *
   * @throws AeronError INVALID_ARGUMENT if it does, but contradicts the channel of the endpoint.
   */
  abstract matchesTag(channel: UdpChannel): boolean;
  /** Frees the counters. */
  abstract close(): void;
}

/** The lengths that an endpoint of this channel has: those in the URI, else the settings. */
export function bufferLengthsOf(channel: UdpChannel, { config }: BaseDependencies): SocketBufferLengths {
  return {
    socketSendBufferLength: channel.socketSendBufferLength || config.socketSendBufferLength,
    socketReceiveBufferLength: channel.socketReceiveBufferLength || config.socketReceiveBufferLength,
  };
}
