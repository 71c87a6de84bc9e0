// SPDX-License-Identifier: Apache-2.0
/**
 * The transports of one receive channel endpoint, by index. A plain channel has one, with index 0. A multi-destination subscription has one
 * per destination, and reuses the indexes of removed ones. Sockets open asynchronously; `settle` reports the result. Runs in the receiver.
 */

import { AeronError, type DatagramSocket } from '@aeron/core/internal';
import type { ReceiverCommand } from '../agents/agent-commands.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { TransportSlots } from './image-connections.ts';
import { ReceiveTransport, type TransportOptions, transportSocketOptions } from './receive-transport.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';

export type OpenEndpointCommand = Extract<ReceiverCommand, { kind: 'open-receive-endpoint' }>;

/** Maximum number of destinations of one multi-destination subscription. */
export const MAX_RECEIVE_DESTINATIONS = 1024;

/** @source aeron-driver/MultiRcvDestination */
export class TransportTable implements TransportSlots {
  /** Whether commands add and remove transports. */
  readonly isMultiDestination: boolean;
  /** By index. Only this class changes it. */
  readonly all: (ReceiveTransport | undefined)[] = [];
  readonly #dependencies: ReceiverDependencies;
  readonly #command: OpenEndpointCommand;
  readonly #onReadable: () => void;
  #openingCount = 0;

  /** @param onReadable called when a datagram arrives at one of the sockets. */
  constructor(command: OpenEndpointCommand, dependencies: ReceiverDependencies, onReadable: () => void) {
    this.#onReadable = onReadable;
    this.isMultiDestination = command.channel.controlMode === 'manual';
    this.#dependencies = dependencies;
    this.#command = command;
  }

  get transportCount(): number {
    return this.all.length;
  }

  /** Whether a socket is still opening. */
  get isOpening(): boolean {
    return this.#openingCount > 0;
  }

  at(index: number): ReceiveTransport | undefined {
    return this.all[index];
  }

  hasTransport(index: number): boolean {
    return this.all[index] !== undefined;
  }

  /** The transport of a destination; -1 for the endpoint itself. */
  ofDestination(destinationId: number): ReceiveTransport | undefined {
    return this.all.find((transport) => transport?.destinationId === destinationId);
  }

  /**
   * Starts to open a socket.
   *
   * @throws Error of the operating system, or AeronError INSUFFICIENT_CAPACITY when there are too many.
   */
  open(destinationId: number, channel: UdpChannel): ReceiveTransport {
    const free = this.all.indexOf(undefined);
    const index = free < 0 ? this.all.length : free;
    if (index >= MAX_RECEIVE_DESTINATIONS) {
      throw new AeronError('INSUFFICIENT_CAPACITY', `too many destinations: max=${MAX_RECEIVE_DESTINATIONS}`);
    }
    const { datagrams, security, time } = this.#dependencies;
    const sockets = security?.sockets(channel.security ?? this.#command.channel.security, false) ?? datagrams;
    const options = this.#options(destinationId, channel);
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
  settle(onOpen: (transport: ReceiveTransport) => void, onFailed: (transport: ReceiveTransport) => void): void {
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

  #options(destinationId: number, channel: UdpChannel): TransportOptions {
    const { config, ports } = this.#dependencies;
    return {
      destinationId,
      channel,
      defaultTtl: config.socketMulticastTtl,
      bindAddress: ports.acquire(channel, channel.remoteData),
      sendBufferLength: this.#command.socketSendBufferLength,
      receiveBufferLength: this.#command.socketReceiveBufferLength,
    };
  }
}
