// SPDX-License-Identifier: Apache-2.0
/**
 * One socket of a receive channel endpoint. A plain channel has one. A multi-destination subscription has one per destination. Runs in the
 * receiver.
 */

import {
  AeronError,
  type CycleTime,
  type DatagramOptions,
  type DatagramSocket,
  type SocketAddress,
} from '@aeron/core/internal';
import type { UdpChannel } from '../media/udp-channel.ts';
import { DESTINATION_TIMEOUT_NS } from '../media/udp-channel.ts';
import { SecureSocket } from '../security/secure-socket.ts';

/** Interval of SETUP requests to an explicit control address. */
const SETUP_REQUEST_INTERVAL_NS = 1_000_000_000;

export interface TransportOptions {
  /** -1 for the transport of the endpoint itself. */
  readonly destinationId: number;
  readonly channel: UdpChannel;
  /** Bind address; a port 0 of the channel has been replaced. */
  readonly bindAddress: SocketAddress;
  /** In bytes; 0 keeps the default of the operating system. */
  readonly sendBufferLength: number;
  readonly receiveBufferLength: number;
  /** Default for channels without `ttl`; 0 keeps the default of the operating system. */
  readonly defaultTtl: number;
}

/** @source aeron-driver/UdpChannelTransport, aeron-driver/ReceiveDestinationTransport */
export class ReceiveTransport {
  readonly index: number;
  readonly destinationId: number;
  readonly channel: UdpChannel;
  readonly isMulticast: boolean;
  readonly bindAddress: SocketAddress;
  /** 0 if not set. */
  readonly multicastTtl: number;
  readonly socket: DatagramSocket;
  /** The same socket, if the channel has keys. */
  readonly secureSocket: SecureSocket | undefined;
  /** Current address of the `control` parameter; undefined without one. */
  explicitControl: SocketAddress | undefined;
  /** Whether its opening has been reported. */
  isOpen = false;
  lastActivityNs = 0;
  lastResolutionNs: number;
  nextSetupRequestNs = 0;

  constructor(socket: DatagramSocket, index: number, options: TransportOptions, nowNs: number) {
    const { channel } = options;
    this.socket = socket;
    this.secureSocket = socket instanceof SecureSocket ? socket : undefined;
    this.index = index;
    this.destinationId = options.destinationId;
    this.channel = channel;
    this.isMulticast = channel.isMulticast;
    this.bindAddress = options.bindAddress;
    this.multicastTtl = multicastTtl(options);
    this.explicitControl = channel.hasExplicitControl ? channel.localControl : undefined;
    this.lastActivityNs = nowNs;
    this.lastResolutionNs = nowNs;
  }

  /**
   * Whether to resolve the name of the control address again.
   *
   * @param isMissingStream whether a subscribed stream does not arrive. It may have moved although other streams still come from there.
   */
  needsReResolution(nowNs: number, isMissingStream: boolean): boolean {
    const sinceNs = isMissingStream ? this.lastResolutionNs : Math.max(this.lastActivityNs, this.lastResolutionNs);
    return this.explicitControl !== undefined && sinceNs + DESTINATION_TIMEOUT_NS - nowNs < 0;
  }

  /** Whether the next SETUP request to the control address is due. */
  needsSetupRequest(now: CycleTime): boolean {
    return this.isOpen && this.explicitControl !== undefined && this.nextSetupRequestNs - now.ns < 0;
  }

  onSetupRequested(nowNs: number): void {
    this.nextSetupRequestNs = nowNs + SETUP_REQUEST_INTERVAL_NS;
  }
}

/**
 * Opens the socket. A multicast socket is bound to the wildcard address and joins the group. A unicast socket is bound to the address of the
 * endpoint. Control frames use the same socket, so senders see the address to reply to.
 */
export function transportSocketOptions(options: TransportOptions): DatagramOptions {
  const { channel, bindAddress, sendBufferLength, receiveBufferLength } = options;
  const common = {
    isBulkReceiver: true,
    sendBufferLength,
    receiveBufferLength,
  };
  if (!channel.isMulticast) {
    return { bind: bindAddress, ...common };
  }
  const { family, port } = bindAddress;
  const wildcard = family === 'IPv6' ? '::' : '0.0.0.0';
  const ttl = multicastTtl(options);
  return {
    bind: { family, address: wildcard, port },
    reuseAddress: true,
    multicast: {
      group: channel.remoteData,
      interfaceAddress: channel.interfaceAddress ?? wildcard,
      ...(channel.interfaceName !== undefined && { interfaceName: channel.interfaceName }),
      ...(ttl > 0 && { ttl }),
    },
    ...common,
  };
}

function multicastTtl({ channel, defaultTtl }: TransportOptions): number {
  return channel.multicastTtl > 0 ? channel.multicastTtl : defaultTtl;
}

/** The error for a datagram that could not be sent. */
export function sendError(error: unknown, { address, port }: SocketAddress): AeronError {
  const cause = error instanceof Error ? error.message : String(error);
  return new AeronError('AERON', `failed to send datagram to ${address}:${port}, cause: ${cause}`, {
    category: 'WARN',
    cause: error,
  });
}
