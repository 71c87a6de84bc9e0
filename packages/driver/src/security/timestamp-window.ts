// SPDX-License-Identifier: Apache-2.0
/**
 * Accepts each initiation of one key once. WireGuard keeps only the highest timestamp. Here the sockets of a driver start handshakes at the
 * same time, and these overtake each other. So the highest timestamps are kept, and all below them are too old.
 *
 * An initiation that is too old is a replay, or the clock of its sender was set back. Only a completed handshake tells which. So one of
 * them is answered now and then, and its first data restarts the window.
 */
import { OLD_TIMESTAMP_INTERVAL_MS } from './limits.ts';

export const TIMESTAMPS_KEPT = 512;

export class TimestampWindow {
  /** Ascending. */
  readonly #seen: number[] = [];
  #floor = Number.NEGATIVE_INFINITY;
  #nextOldMs = 0;

  /** @returns whether to answer the initiation. */
  accept(timestamp: number, nowMs: number): boolean {
    const seen = this.#seen;
    if (timestamp <= this.#floor) {
      const isDue = nowMs >= this.#nextOldMs;
      this.#nextOldMs = isDue ? nowMs + OLD_TIMESTAMP_INTERVAL_MS : this.#nextOldMs;
      return isDue;
    }
    let at = seen.length;
    while (at > 0 && (seen[at - 1] as number) > timestamp) {
      at--;
    }
    if (at > 0 && seen[at - 1] === timestamp) {
      return false;
    }
    seen.splice(at, 0, timestamp);
    if (seen.length > TIMESTAMPS_KEPT) {
      this.#floor = seen.shift() as number;
    }
    return true;
  }

  /** Call it when the first data proves that the initiation was no replay. */
  confirm(timestamp: number): void {
    if (timestamp <= this.#floor) {
      this.#floor = Number.NEGATIVE_INFINITY;
      this.#seen.splice(0, this.#seen.length, timestamp);
    }
  }
}
