// SPDX-License-Identifier: Apache-2.0
/**
 * Distinguishes a client whose machine has died from one whose event loop is blocked. Neither sends data, but a blocked
 * client's kernel still sends a TCP keep-alive each second. This code does no I/O. See
 * docs/internals/typed-services.md#the-gateway.
 */

export const LIVENESS_INTERVAL_MS = 1000;
/** After this many checks without data, the client gets a ping. A browser responds even if its page is asleep. */
const PING_CHECK_COUNT = 3;
export const DEAD_CHECK_COUNT = 10;
/**
 * An idle client counts as alive if at least this many of the last `DEAD_CHECK_COUNT` checks saw new TCP segments. A
 * few segments prove nothing, because a tunnel may send ACKs and occasional keep-alives for a dead client.
 */
const MIN_KEEPALIVE_COUNT = 5;

export interface WatchedSocket {
  /** Whether a proxy is known to be the other end of the TCP connection. */
  readonly isProxied: boolean;
  /** Whether the gateway has paused reading from this socket. */
  isPaused(): boolean;
  /** The number of TCP segments received, if the system reports it. */
  segmentCount(): number | undefined;
  ping(): void;
}

export class Liveness {
  readonly #socket: WatchedSocket;
  #idleCount = 0;
  #segmentCount: number | undefined;
  #wasPaused = false;
  /** The values of `#idleCount` at those recent checks that saw new TCP segments. */
  #keepalives: number[] = [];

  constructor(socket: WatchedSocket) {
    this.#socket = socket;
  }

  onData(): void {
    // Data that was buffered in the kernel while reading was paused does not prove liveness, because the client may
    // have died since it sent that data.
    if (!this.#wasPaused || this.#segmentCount === undefined || this.#segmentCount !== this.#socket.segmentCount()) {
      this.#idleCount = 0;
      this.#wasPaused = false;
    }
  }

  /** Checks the client. Call it every LIVENESS_INTERVAL_MS. @returns false if the client is considered dead. */
  check(): boolean {
    const socket = this.#socket;
    const count = ++this.#idleCount;
    const isPaused = socket.isPaused();
    if (count === PING_CHECK_COUNT || (this.#wasPaused && !isPaused)) {
      socket.ping();
    }
    this.#wasPaused = isPaused;
    if (count < PING_CHECK_COUNT && !isPaused) {
      return true;
    }
    const before = this.#segmentCount;
    this.#segmentCount = socket.segmentCount();
    const hasNewSegments = this.#segmentCount !== before;
    if (count <= PING_CHECK_COUNT) {
      this.#keepalives = [];
    } else if (isPaused && (hasNewSegments || before === undefined)) {
      this.#idleCount = PING_CHECK_COUNT; // reading is paused, so the kernel may hold client data
      this.#keepalives = [];
    } else if (hasNewSegments && !socket.isProxied) {
      this.#keepalives.push(count);
    }
    this.#keepalives = this.#keepalives.filter((each) => each > count - DEAD_CHECK_COUNT);
    return this.#idleCount <= DEAD_CHECK_COUNT || this.#keepalives.length >= MIN_KEEPALIVE_COUNT;
  }
}
