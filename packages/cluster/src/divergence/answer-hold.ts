// SPDX-License-Identifier: Apache-2.0
/**
 * A callback that fails on the leader alone leaves it with a state of its own. So its later answers wait for the vote
 * on that entry. The service goes on with the log meanwhile.
 */

/** The vote has no result while too many members are down or behind. */
const LONGEST_HOLD_NS = 2e9;

export class AnswerHold {
  /** End of the last entry whose callback has failed. An answer waits until the position of its time is released. */
  failedPosition = 0;
  releasedPosition = 0;
  #timedPosition = 0;
  #deadlineNs = 0;

  get isHolding(): boolean {
    return this.failedPosition > this.releasedPosition;
  }

  release(logPosition: number): void {
    this.releasedPosition = Math.max(this.releasedPosition, logPosition);
  }

  poll(nowNs: number): void {
    if (this.#timedPosition <= this.releasedPosition) {
      this.#timedPosition = this.failedPosition;
      this.#deadlineNs = nowNs + LONGEST_HOLD_NS;
    } else if (nowNs >= this.#deadlineNs) {
      this.release(this.#timedPosition);
    }
  }
}
