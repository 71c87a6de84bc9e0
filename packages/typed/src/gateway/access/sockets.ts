// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the number of TCP connections. A connection that no caller uses is called spare. A spare connection has a
 * deadline, and a full gateway closes one to make room for a new connection. If the gateway refused the new connection
 * instead, silent connections could keep everybody out. See docs/internals/typed-services.md#the-gateway.
 */
import type { Socket } from 'node:net';
import { parseIpAddress } from '@aeron/codecs/internal';
import { GATEWAY_LIMITS } from '../plan/limits.ts';

/**
 * Added to the idle time. The HTTP server announces the idle time to the client and closes the connection soon after
 * that time, so our own deadline comes a little later.
 */
const IDLE_SLACK_MS = 5000;

export interface Line {
  readonly key: string;
  readonly socket: Socket;
  readonly network: string;
  /** The requests on this connection that have no answer yet, whether or not their caller is known. */
  readonly requests: Set<{ readonly caller: string | undefined; readonly headBytes: number; onClose(): void }>;
  useCount: number;
  deadlineMs: number;
}

/**
 * Identifies a connection by its addresses. A TLS socket has no public link to its TCP socket, but both have the same
 * addresses.
 */
const keyOf = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;

/**
 * Returns the network of an address: an IPv4 address itself, or the first 64 bits of an IPv6 address. A single host can
 * use all IPv6 addresses that share those bits.
 */
export function networkOf(address: string): string {
  return address.includes('.') ? address : (parseIpAddress(address)?.subarray(0, 8).join() ?? '');
}

export class Sockets {
  readonly #maxCount: number;
  readonly #lines = new Map<string, Line>();
  /** The spare connections of each network, oldest first. */
  readonly #spare = new Map<string, Set<Line>>();

  constructor(maxCount: number) {
    this.#maxCount = maxCount;
  }

  /**
   * Registers a new connection.
   *
   * @returns false if the limit was reached, and a spare connection was closed to make room.
   */
  add(socket: Socket): boolean {
    if (socket.remoteAddress === undefined) {
      socket.destroy(); // the peer has reset it already
      return true;
    }
    const key = keyOf(socket);
    const network = networkOf(socket.remoteAddress);
    const line: Line = { key, socket, network, requests: new Set(), useCount: 0, deadlineMs: 0 };
    this.#drop(this.#lines.get(key));
    this.#lines.set(key, line);
    this.#addSpare(line, GATEWAY_LIMITS.arrivalMs);
    socket.on('close', () => {
      this.#drop(line);
      // Node does not tell a pipelined request that its socket has closed.
      line.requests.forEach((request) => void request.onClose());
    });
    if (this.#lines.size <= this.#maxCount) {
      return true;
    }
    const [oldest] = [...this.#spare.values()].reduce((most, lines) => (lines.size > most.size ? lines : most));
    this.#drop(oldest);
    return false;
  }

  /** @returns undefined if the connection has ended. */
  find(socket: Socket): Line | undefined {
    return this.#lines.get(keyOf(socket));
  }

  use(line: Line): void {
    line.useCount++;
    this.#removeSpare(line);
  }

  release(line: Line): void {
    if (--line.useCount === 0 && !line.socket.destroyed) {
      this.#addSpare(line, GATEWAY_LIMITS.idleMs + IDLE_SLACK_MS);
    }
  }

  /** Ends the spare connections whose deadlines are not after this time. */
  expire(nowMs: number): void {
    for (const lines of this.#spare.values()) {
      for (const line of lines) {
        if (line.deadlineMs <= nowMs) {
          this.#drop(line);
        }
      }
    }
  }

  close(): void {
    this.#lines.forEach((line) => void this.#drop(line));
  }

  #drop(line: Line | undefined): void {
    if (line !== undefined && this.#lines.get(line.key) === line) {
      this.#lines.delete(line.key);
      this.#removeSpare(line);
      line.socket.destroy();
    }
  }

  #addSpare(line: Line, durationMs: number): void {
    line.deadlineMs = performance.now() + durationMs;
    this.#spare.set(line.network, (this.#spare.get(line.network) ?? new Set<Line>()).add(line));
  }

  #removeSpare(line: Line): void {
    const lines = this.#spare.get(line.network);
    if (lines?.delete(line) && lines.size === 0) {
      this.#spare.delete(line.network);
    }
  }
}
