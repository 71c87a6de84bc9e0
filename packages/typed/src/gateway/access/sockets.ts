// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the number of TCP connections. A connection is unused while it has no authenticated request or WebSocket. An
 * unused connection has a deadline, and a full gateway closes one to accept a new connection. If the gateway rejected
 * the new connection instead, idle connections could lock out all clients. See
 * docs/internals/typed-services.md#the-gateway.
 */
import type { Socket } from 'node:net';
import { parseIpAddress } from '@aeron/codecs/internal';
import { GATEWAY_LIMITS } from '../config/limits.ts';

/** Added to the idle timeout, so that the HTTP server's own keep-alive timeout expires first. */
const IDLE_SLACK_MS = 5000;

export interface SocketState {
  readonly key: string;
  readonly socket: Socket;
  readonly network: string;
  /** The pending requests on this connection, authenticated or not. */
  readonly requests: Set<{ readonly caller: string | undefined; readonly headBytes: number; onClose(): void }>;
  useCount: number;
  deadlineMs: number;
}

/** Identifies a connection by its addresses, because Node's public API has no link from a TLS to its TCP socket. */
const socketKeyOf = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;

/** The network of an address: the IPv4 address itself, or the IPv6 /64 prefix, which one host may own entirely. */
export function networkOf(address: string): string {
  return address.includes('.') ? address : (parseIpAddress(address)?.subarray(0, 8).join() ?? '');
}

export class Sockets {
  readonly #maxCount: number;
  readonly #states = new Map<string, SocketState>();
  /** The unused connections of each network, oldest first. */
  readonly #unusedSockets = new Map<string, Set<SocketState>>();

  constructor(maxCount: number) {
    this.#maxCount = maxCount;
  }

  /** Registers a new connection. @returns false if an unused connection had to be closed to free a slot. */
  add(socket: Socket): boolean {
    if (socket.remoteAddress === undefined) {
      socket.destroy(); // the peer has already reset the connection
      return true;
    }
    const key = socketKeyOf(socket);
    const network = networkOf(socket.remoteAddress);
    const socketState: SocketState = { key, socket, network, requests: new Set(), useCount: 0, deadlineMs: 0 };
    this.#drop(this.#states.get(key));
    this.#states.set(key, socketState);
    this.#addUnused(socketState, GATEWAY_LIMITS.arrivalMs);
    socket.on('close', () => {
      this.#drop(socketState);
      // Node does not notify pipelined requests when their socket closes, so do it here.
      socketState.requests.forEach((request) => void request.onClose());
    });
    if (this.#states.size <= this.#maxCount) {
      return true;
    }
    const [oldest] = [...this.#unusedSockets.values()].reduce((largest, states) =>
      states.size > largest.size ? states : largest,
    );
    this.#drop(oldest);
    return false;
  }

  /** @returns undefined if the connection is closed. */
  find(socket: Socket): SocketState | undefined {
    return this.#states.get(socketKeyOf(socket));
  }

  markInUse(socketState: SocketState): void {
    socketState.useCount++;
    this.#removeUnused(socketState);
  }

  release(socketState: SocketState): void {
    if (--socketState.useCount === 0 && !socketState.socket.destroyed) {
      this.#addUnused(socketState, GATEWAY_LIMITS.idleMs + IDLE_SLACK_MS);
    }
  }

  /** Closes the unused connections whose deadline has passed. */
  expire(nowMs: number): void {
    for (const states of this.#unusedSockets.values()) {
      for (const socketState of states) {
        if (socketState.deadlineMs <= nowMs) {
          this.#drop(socketState);
        }
      }
    }
  }

  close(): void {
    this.#states.forEach((socketState) => void this.#drop(socketState));
  }

  #drop(socketState: SocketState | undefined): void {
    if (socketState !== undefined && this.#states.get(socketState.key) === socketState) {
      this.#states.delete(socketState.key);
      this.#removeUnused(socketState);
      socketState.socket.destroy();
    }
  }

  #addUnused(socketState: SocketState, durationMs: number): void {
    socketState.deadlineMs = performance.now() + durationMs;
    this.#unusedSockets.set(
      socketState.network,
      (this.#unusedSockets.get(socketState.network) ?? new Set<SocketState>()).add(socketState),
    );
  }

  #removeUnused(socketState: SocketState): void {
    const states = this.#unusedSockets.get(socketState.network);
    if (states?.delete(socketState) && states.size === 0) {
      this.#unusedSockets.delete(socketState.network);
    }
  }
}
