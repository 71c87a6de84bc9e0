// SPDX-License-Identifier: Apache-2.0
/**
 * Distinguishes a client whose machine has died from one whose event loop is blocked. Neither sends data, but a blocked
 * client's kernel still sends a TCP keep-alive each second. This code does no I/O. See
 * docs/internals/typed-services.md#the-gateway.
 */

export const LIVENESS_INTERVAL_MS = 1000;
/** After this many checks without data, the client gets a ping. A browser responds even if its page is asleep. */
const CHECKS_BEFORE_PING = 3;
export const CHECKS_BEFORE_DEAD = 10;
/**
 * An idle client counts as alive if at least this many of the last `CHECKS_BEFORE_DEAD` checks saw new TCP segments. A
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
  #checksWithoutData = 0;
  #segmentCount: number | undefined;
  #wasPaused = false;
  /** The values of `#checksWithoutData` at those recent checks that saw new TCP segments. */
  #checksWithNewSegments: number[] = [];

  constructor(socket: WatchedSocket) {
    this.#socket = socket;
  }

  onData(): void {
    // Data that was buffered in the kernel while reading was paused does not prove liveness, because the client may
    // have died since it sent that data.
    if (!this.#wasPaused || this.#segmentCount === undefined || this.#segmentCount !== this.#socket.segmentCount()) {
      this.#checksWithoutData = 0;
      this.#wasPaused = false;
    }
  }

  /** Checks the client. Call it every LIVENESS_INTERVAL_MS. @returns false if the client is considered dead. */
  check(): boolean {
    const socket = this.#socket;
    const count = ++this.#checksWithoutData;
    const isPaused = socket.isPaused();
    if (count === CHECKS_BEFORE_PING || (this.#wasPaused && !isPaused)) {
      socket.ping();
    }
    this.#wasPaused = isPaused;
    if (count < CHECKS_BEFORE_PING && !isPaused) {
      return true;
    }
    const previousSegmentCount = this.#segmentCount;
    this.#segmentCount = socket.segmentCount();
    const hasNewSegments = this.#segmentCount !== previousSegmentCount;
    if (count <= CHECKS_BEFORE_PING) {
      this.#checksWithNewSegments = [];
    } else if (isPaused && (hasNewSegments || previousSegmentCount === undefined)) {
      this.#checksWithoutData = CHECKS_BEFORE_PING; // reading is paused, so the kernel may hold client data
      this.#checksWithNewSegments = [];
    } else if (hasNewSegments && !socket.isProxied) {
      this.#checksWithNewSegments.push(count);
    }
    this.#checksWithNewSegments = this.#checksWithNewSegments.filter((each) => each > count - CHECKS_BEFORE_DEAD);
    return this.#checksWithoutData <= CHECKS_BEFORE_DEAD || this.#checksWithNewSegments.length >= MIN_KEEPALIVE_COUNT;
  }
}
