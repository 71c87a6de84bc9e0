// SPDX-License-Identifier: Apache-2.0
/**
 * Defers a service's responses after one of its callbacks fails. If the callback failed only on the leader, the
 * leader's state has diverged. So later responses wait until the members have compared their digests for that entry. In
 * the meantime, the service continues with the log.
 */

/** The maximum time to defer responses. The digest comparison can't finish while too many members are down or lag. */
const MAX_HOLD_NS = 2e9;

export class ResponseHold {
  /** The end of the last entry whose callback failed. Later responses are held until `releasedPosition` reaches it. */
  failedPosition = 0;
  releasedPosition = 0;
  /** Set by `RollbackGuard` to defer all responses. */
  isBlocked = false;
  /** Set while no majority of the members agrees on the state. It defers all responses, without a time limit. */
  isSuspended = false;
  #deadlinePosition = 0;
  #deadlineNs = 0;

  get isHolding(): boolean {
    return this.isBlocked || this.isSuspended || this.failedPosition > this.releasedPosition;
  }

  release(logPosition: number): void {
    this.releasedPosition = Math.max(this.releasedPosition, logPosition);
  }

  poll(nowNs: number): void {
    if (this.#deadlinePosition <= this.releasedPosition) {
      this.#deadlinePosition = this.failedPosition;
      this.#deadlineNs = nowNs + MAX_HOLD_NS;
    } else if (nowNs >= this.#deadlineNs) {
      this.releasedPosition = this.#deadlinePosition;
    }
  }
}
