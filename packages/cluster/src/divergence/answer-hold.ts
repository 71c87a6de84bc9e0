// SPDX-License-Identifier: Apache-2.0
/**
 * A callback that fails only on the leader makes the leader's state diverge. So later answers wait until the members
 * have compared their digests for that entry. Meanwhile the service continues with the log.
 */

/** The vote has no result while too many members are down or behind. */
const LONGEST_HOLD_NS = 2e9;

export class AnswerHold {
  /**
   * End of the last entry whose callback failed. An answer waits until the value that this had when it was sent is
   * released.
   */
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
