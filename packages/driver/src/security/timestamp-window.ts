// SPDX-License-Identifier: Apache-2.0
/**
 * Accepts each initiation of one key once. WireGuard keeps only the highest timestamp. Here the sockets of a driver start handshakes at the
 * same time, and these overtake each other. So the highest timestamps are kept, and all below them are refused.
 */

export const TIMESTAMPS_KEPT = 512;

export class TimestampWindow {
  /** Ascending. */
  readonly #seen: number[] = [];
  #floor = -1;

  accept(timestamp: number): 'fresh' | 'seen' | 'too-old' {
    const seen = this.#seen;
    if (timestamp <= this.#floor) {
      return 'too-old';
    }
    let at = seen.length;
    while (at > 0 && (seen[at - 1] as number) > timestamp) {
      at--;
    }
    if (at > 0 && seen[at - 1] === timestamp) {
      return 'seen';
    }
    seen.splice(at, 0, timestamp);
    if (seen.length > TIMESTAMPS_KEPT) {
      this.#floor = seen.shift() as number;
    }
    return 'fresh';
  }
}
