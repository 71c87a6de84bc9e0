// SPDX-License-Identifier: Apache-2.0
/**
 * The base of a socket that wraps another one, and reports that one's state and limits as its own.
 *
 * @hot
 */
import type { DatagramSocket, SocketAddress } from '@aeron/core/internal';

export abstract class WrappedSocket {
  readonly #socket: DatagramSocket;

  constructor(socket: DatagramSocket) {
    this.#socket = socket;
  }

  get state(): DatagramSocket['state'] {
    return this.#socket.state;
  }

  get error(): Error | undefined {
    return this.#socket.error;
  }

  get localAddress(): SocketAddress | undefined {
    return this.#socket.localAddress;
  }

  get isReconnecting(): boolean {
    return this.#socket.isReconnecting;
  }

  get reconnectError(): Error | undefined {
    return this.#socket.reconnectError;
  }

  get receiveBufferLength(): number {
    return this.#socket.receiveBufferLength;
  }

  get sendBufferLength(): number {
    return this.#socket.sendBufferLength;
  }

  get droppedCount(): number {
    return this.#socket.droppedCount;
  }

  get maxBatchSize(): number {
    return this.#socket.maxBatchSize;
  }

  reroute(): void {
    this.#socket.reroute?.();
  }

  get burstLength(): number {
    return this.#socket.burstLength;
  }
}
