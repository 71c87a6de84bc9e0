// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a voter on the live log while the cluster runs at its limit. A majority commits without the slowest member.
 * Once that one has left the leader's terms, it can't catch up with a leader that is as fast as itself. See ADR 266.
 */

/** With shorter terms, a leader could never wait long enough to matter. */
const MIN_LAG_LENGTH = 4 * 1024 ** 2;
/** Nobody waits for a voter that has recorded nothing for this long. */
const SILENCE_NS = 250_000_000;
/** The leader waits for at most this time at once, and on average for at most this fraction of the time. */
const MAX_WAIT_NS = 1_000_000_000;
const WAIT_FRACTION = 0.25;

export class IngressThrottle {
  #creditNs = MAX_WAIT_NS;
  #lastNs = 0;
  #position = -1;
  #movedNs = 0;
  #isWaiting = false;
  /** A voter that has used up the credit is slow for good. It costs nothing more until it has caught up. */
  #hasGivenUp = false;

  /**
   * Whether the leader leaves the messages of clients unread in this duty cycle.
   *
   * @param slowestPosition what the slowest voter on the live log has recorded.
   * @param termLength of the log. A follower can lag by about one and a half of that.
   */
  mustWait(nowNs: number, commitPosition: number, slowestPosition: number, termLength: number): boolean {
    const passedNs = nowNs - this.#lastNs;
    const isLagging = commitPosition - slowestPosition > Math.max(termLength / 2, MIN_LAG_LENGTH);
    this.#lastNs = nowNs;
    this.#creditNs = Math.min(
      this.#creditNs + WAIT_FRACTION * passedNs - (this.#isWaiting ? passedNs : 0),
      MAX_WAIT_NS,
    );
    if (slowestPosition !== this.#position) {
      this.#position = slowestPosition;
      this.#movedNs = nowNs;
    }
    this.#hasGivenUp = isLagging && (this.#hasGivenUp || this.#creditNs <= 0);
    this.#isWaiting = isLagging && !this.#hasGivenUp && nowNs - this.#movedNs < SILENCE_NS;
    return this.#isWaiting;
  }
}
