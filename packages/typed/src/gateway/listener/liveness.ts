// SPDX-License-Identifier: Apache-2.0
/**
 * Tells a client whose machine has died from one whose event loop is blocked. Neither sends data, but the kernel of the
 * second still sends a TCP keep-alive each second. This code does no I/O. See
 * docs/internals/typed-services.md#the-gateway.
 */

export const LIVENESS_INTERVAL_MS = 1000;
/** After this many reviews without data, the client gets a ping. A browser answers it even if its page is asleep. */
const PING_REVIEW_COUNT = 3;
export const DEAD_REVIEW_COUNT = 10;
/**
 * So many of the last `DEAD_REVIEW_COUNT` reviews must have found new segments. A few prove nothing, because a tunnel
 * acknowledges the last answers to a dead client, and may send rare keep-alives of its own.
 */
const MIN_SIGN_COUNT = 5;

export interface WatchedSocket {
  /** Whether a proxy is known to be the other end of the TCP connection. */
  readonly isProxied: boolean;
  /** Whether the gateway has stopped reading. */
  isPaused(): boolean;
  /** The number of TCP segments received, if the system tells it. */
  segmentCount(): number | undefined;
  ping(): void;
}

export class Liveness {
  readonly #socket: WatchedSocket;
  #silentCount = 0;
  #segmentCount: number | undefined;
  #wasPaused = false;
  /** The values of `#silentCount` at the recent reviews that have found new segments. */
  #signs: number[] = [];

  constructor(socket: WatchedSocket) {
    this.#socket = socket;
  }

  onData(): void {
    // Data that has waited in the kernel during a pause may come from a client that has died since.
    if (!this.#wasPaused || this.#segmentCount === undefined || this.#segmentCount !== this.#socket.segmentCount()) {
      this.#silentCount = 0;
      this.#wasPaused = false;
    }
  }

  /** Call it every LIVENESS_INTERVAL_MS. @returns false if the client counts as dead. */
  review(): boolean {
    const socket = this.#socket;
    const count = ++this.#silentCount;
    const isPaused = socket.isPaused();
    if (count === PING_REVIEW_COUNT || (this.#wasPaused && !isPaused)) {
      socket.ping();
    }
    this.#wasPaused = isPaused;
    if (count < PING_REVIEW_COUNT && !isPaused) {
      return true;
    }
    const before = this.#segmentCount;
    this.#segmentCount = socket.segmentCount();
    const hasNewSegments = this.#segmentCount !== before;
    if (count <= PING_REVIEW_COUNT) {
      this.#signs = [];
    } else if (isPaused && (hasNewSegments || before === undefined)) {
      this.#silentCount = PING_REVIEW_COUNT; // the client's data may be waiting in the kernel
      this.#signs = [];
    } else if (hasNewSegments && !socket.isProxied) {
      this.#signs.push(count);
    }
    this.#signs = this.#signs.filter((each) => each > count - DEAD_REVIEW_COUNT);
    return this.#silentCount <= DEAD_REVIEW_COUNT || this.#signs.length >= MIN_SIGN_COUNT;
  }
}
