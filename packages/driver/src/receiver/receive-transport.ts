// SPDX-License-Identifier: Apache-2.0
/**
 * One socket of a receive channel endpoint. A plain channel has one. A multi-destination subscription has one per
 * destination. Runs in the receiver.
 */
import {
  AeronError,
  type CycleTime,
  type DatagramOptions,
  type DatagramSocket,
  isLoopback,
  type SocketAddress,
  withFields,
} from '@aeron/core/internal';
import { wildcardAddress } from '../channels/ip-addresses.ts';
import { MulticastMembership } from '../channels/path-problems.ts';
import { describeSendFailure } from '../channels/socket-problem.ts';
import { RE_RESOLUTION_TIMEOUT_NS, type UdpChannel } from '../channels/udp-channel.ts';
import { SecureSocket } from '../security/secure-socket.ts';
import type { ReceiverCommand } from '../shared/agent-commands.ts';
import type { TransportSlots } from './image-connections.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';

/** The interval between SETUP requests, for a channel that has a `control` parameter. */
const SETUP_REQUEST_INTERVAL_NS = 1_000_000_000;

export interface TransportOptions {
  /** The id of the destination that this transport serves; -1 if it is the endpoint's own socket. */
  readonly destinationId: number;
  readonly channel: UdpChannel;
  /** If the channel specifies port 0, the port is the one that `WildcardPortManager` assigned. */
  readonly bindAddress: SocketAddress;
  /** In bytes; 0 keeps the default of the operating system. */
  readonly sendBufferLength: number;
  readonly receiveBufferLength: number;
  /** Default for channels without `ttl`; 0 keeps the default of the operating system. */
  readonly defaultTtl: number;
  /** The type of service of the endpoint, which its destinations share. */
  readonly tos?: number | undefined;
}

/** @source aeron-driver/UdpChannelTransport, aeron-driver/ReceiveDestinationTransport */
export class ReceiveTransport {
  readonly index: number;
  readonly destinationId: number;
  readonly channel: UdpChannel;
  readonly isMulticast: boolean;
  readonly bindAddress: SocketAddress;
  /** The multicast time-to-live; 0 if not set. */
  readonly multicastTtl: number;
  readonly socket: DatagramSocket;
  /** The same object as `socket` if the channel uses security keys, and otherwise undefined. */
  readonly secureSocket: SecureSocket | undefined;
  /** Current address of the `control` parameter; undefined without one. */
  explicitControlAddress: SocketAddress | undefined;
  /** Whether `pollOpening` has already reported the socket as open. */
  isOpen = false;
  lastActivityNs = 0;
  lastResolutionNs: number;
  nextSetupRequestNs = 0;
  readonly #membership: MulticastMembership | undefined;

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
    this.explicitControlAddress = channel.hasExplicitControl ? channel.localControl : undefined;
    this.lastActivityNs = nowNs;
    this.lastResolutionNs = nowNs;
    this.#membership = channel.isMulticast ? new MulticastMembership(channel.uri) : undefined;
  }

  /** See `MulticastMembership.rejoinIfNeeded`. It does nothing for unicast. */
  renewMembership(): Error | undefined {
    return this.isOpen ? this.#membership?.rejoinIfNeeded([this.socket]) : undefined;
  }

  /**
   * Whether to resolve the name of the control address again.
   *
   * @param isMissingStream whether no data arrives for one of the subscribed streams. Its sender may have moved, even
   *   though other streams still come from the old address.
   */
  needsReResolution(nowNs: number, isMissingStream: boolean): boolean {
    const sinceNs = isMissingStream ? this.lastResolutionNs : Math.max(this.lastActivityNs, this.lastResolutionNs);
    return this.explicitControlAddress !== undefined && sinceNs + RE_RESOLUTION_TIMEOUT_NS - nowNs < 0;
  }

  /** Whether the next SETUP request to the control address is due. */
  needsSetupRequest(now: CycleTime): boolean {
    return this.isOpen && this.explicitControlAddress !== undefined && this.nextSetupRequestNs - now.ns < 0;
  }

  onSetupRequested(nowNs: number): void {
    this.nextSetupRequestNs = nowNs + SETUP_REQUEST_INTERVAL_NS;
  }
}

/**
 * Returns the options for opening the socket. A multicast socket is bound to the wildcard address and joins the group.
 * A unicast socket is bound to the address of the endpoint. Control frames use the same socket, so senders see the
 * address to reply to.
 */
function transportSocketOptions(options: TransportOptions): DatagramOptions {
  const { channel, bindAddress, sendBufferLength, receiveBufferLength } = options;
  const commonOptions = {
    isBulkReceiver: true,
    sendBufferLength,
    receiveBufferLength,
    tos: options.tos,
  };
  if (channel.path !== undefined && !isLoopback(bindAddress.address)) {
    // Bind to the wildcard address. The paths that this channel keeps open to servers may use several interfaces, and
    // must survive a change of this machine's address.
    return { bind: { ...bindAddress, address: wildcardAddress(bindAddress.family) }, ...commonOptions };
  }
  if (!channel.isMulticast) {
    return { bind: bindAddress, ...commonOptions };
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
    ...commonOptions,
  };
}

function multicastTtl({ channel, defaultTtl }: TransportOptions): number {
  return channel.multicastTtl > 0 ? channel.multicastTtl : defaultTtl;
}

/** The error for a datagram that could not be sent. */
export function sendError(error: unknown, { address, port }: SocketAddress): AeronError {
  const cause = describeSendFailure(error);
  return new AeronError('SEND_FAILED', `failed to send datagram to ${address}:${port}, cause: ${cause}`, {
    cause: error,
  });
}

// The transports of one receive channel endpoint, by index. A plain channel has one, with index 0. A multi-destination
// subscription has one per destination, and reuses the indexes of removed ones. Sockets open asynchronously;
// `pollOpening` reports the result. Runs in the receiver.

export type OpenEndpointCommand = Extract<ReceiverCommand, { kind: 'open-receive-endpoint' }>;

/** Maximum number of destinations of one multi-destination subscription. */
export const MAX_RECEIVE_DESTINATIONS = 1024;

/** @source aeron-driver/MultiRcvDestination */
export class TransportTable implements TransportSlots {
  /** Whether the channel has `control-mode=manual`, so that commands add and remove its transports. */
  readonly isMultiDestination: boolean;
  /** The transports, by index. Only this class modifies the array. */
  readonly all: (ReceiveTransport | undefined)[] = [];
  readonly #dependencies: ReceiverDependencies;
  readonly #command: OpenEndpointCommand;
  readonly #onReadable: () => void;
  #openingCount = 0;

  constructor(command: OpenEndpointCommand, dependencies: ReceiverDependencies, onReadable: () => void) {
    this.#onReadable = onReadable;
    this.isMultiDestination = command.channel.controlMode === 'manual';
    this.#dependencies = dependencies;
    this.#command = command;
  }

  get transportCount(): number {
    return this.all.length;
  }

  get isOpening(): boolean {
    return this.#openingCount > 0;
  }

  at(index: number): ReceiveTransport | undefined {
    return this.all[index];
  }

  hasTransport(index: number): boolean {
    return this.all[index] !== undefined;
  }

  /** Returns the transport of a destination. Pass -1 to get the endpoint's own transport. */
  ofDestination(destinationId: number): ReceiveTransport | undefined {
    return this.all.find((transport) => transport?.destinationId === destinationId);
  }

  /**
   * Starts to open a socket.
   *
   * @throws Error of the operating system, or AeronError INSUFFICIENT_CAPACITY if the endpoint has too many
   * destinations.
   */
  open(destinationId: number, channel: UdpChannel): ReceiveTransport {
    const freeIndex = this.all.indexOf(undefined);
    const index = freeIndex < 0 ? this.all.length : freeIndex;
    if (index >= MAX_RECEIVE_DESTINATIONS) {
      throw new AeronError('INSUFFICIENT_CAPACITY', withFields`too many destinations: max=${MAX_RECEIVE_DESTINATIONS}`);
    }
    const { datagrams, security, time } = this.#dependencies;
    const sockets = security?.sockets(channel.security ?? this.#command.channel.security, false) ?? datagrams;
    const options = this.#transportOptions(destinationId, channel);
    let socket: DatagramSocket;
    try {
      socket = sockets.open({ ...transportSocketOptions(options), onReadable: this.#onReadable });
    } catch (error) {
      this.#dependencies.ports.release(options.bindAddress);
      throw error;
    }
    const transport = new ReceiveTransport(socket, index, options, time.nanoTime());
    this.all[index] = transport;
    this.#openingCount++;
    return transport;
  }

  /** Reports each socket that has opened or failed since the last call. */
  pollOpening(onOpen: (transport: ReceiveTransport) => void, onFailed: (transport: ReceiveTransport) => void): void {
    for (let i = 0; this.#openingCount > 0 && i < this.all.length; i++) {
      const transport = this.all[i];
      if (transport === undefined || transport.isOpen) {
        continue;
      }
      if (transport.socket.state === 'open') {
        this.#openingCount--;
        transport.isOpen = true;
        onOpen(transport);
      } else if (transport.socket.state !== 'opening') {
        this.close(transport);
        onFailed(transport);
      }
    }
  }

  close(transport: ReceiveTransport): void {
    if (this.all[transport.index] === transport) {
      this.all[transport.index] = undefined;
      this.#openingCount -= transport.isOpen ? 0 : 1;
      transport.isOpen = false;
      transport.socket.close();
      this.#dependencies.ports.release(transport.bindAddress);
    }
  }

  closeAll(): void {
    for (const transport of this.all) {
      if (transport !== undefined) {
        this.close(transport);
      }
    }
  }

  #transportOptions(destinationId: number, channel: UdpChannel): TransportOptions {
    const { config, ports } = this.#dependencies;
    return {
      destinationId,
      channel,
      defaultTtl: config.socketMulticastTtl,
      tos: this.#command.channel.tos,
      bindAddress: ports.acquire(channel, channel.remoteData),
      sendBufferLength: this.#command.socketSendBufferLength,
      receiveBufferLength: this.#command.socketReceiveBufferLength,
    };
  }
}
