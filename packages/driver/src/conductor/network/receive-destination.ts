// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's record of a destination of a multi-destination subscription. The receiver has the socket: see receiver/receive-transport.ts.
 * Conductor only.
 */
import { AeronError, type AtomicCounter } from '@aeron/core/internal';
import type { UdpChannel } from '../../media/udp-channel.ts';

/** @source aeron-driver/ReceiveDestinationTransport */
export class ReceiveDestination {
  readonly destinationId: number;
  readonly channel: UdpChannel;
  readonly localAddress: AtomicCounter;
  isClosed = false;
  #isOpen = false;
  #problem: string | undefined;

  constructor(destinationId: number, channel: UdpChannel, localAddress: AtomicCounter) {
    this.destinationId = destinationId;
    this.channel = channel;
    this.localAddress = localAddress;
  }

  /** @returns whether the socket is open. @throws AeronError CHANNEL_ENDPOINT if it can't be opened. */
  poll(): boolean {
    if (this.#problem !== undefined) {
      throw new AeronError('CHANNEL_ENDPOINT', `channel error - ${this.#problem}: ${this.channel.uri}`);
    }
    return this.#isOpen;
  }

  onOpened(): void {
    this.#isOpen = true;
  }

  onFailed(problem: string): void {
    this.#problem = problem;
  }

  /** Frees the counter. A command that still waits for the socket fails. */
  close(): void {
    this.isClosed = true;
    this.#problem ??= 'the destination was removed';
    this.localAddress.close();
  }
}
