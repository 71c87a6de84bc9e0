// SPDX-License-Identifier: Apache-2.0
/**
 * Defers a service's responses after one of its callbacks fails. If the callback failed only on the leader, the
 * leader's state has diverged. So later responses wait until the members have compared their digests for that entry. In
 * the meantime, the service continues with the log.
 */

/**
 * Responses are released after this time at the latest, because the comparison has no result while too many members are
 * down or lagging.
 */
const MAX_HOLD_NS = 2e9;

export class ResponseHold {
  /**
   * The end of the last entry whose callback failed. Each response records this value when the service sends it, and
   * waits until `releasedPosition` has reached that value.
   */
  failedPosition = 0;
  releasedPosition = 0;
  /** The members have compared their digests up to here. Unlike `releasedPosition`, no timeout advances it. */
  ackedPosition = 0;
  /** While `RollbackGuard` sets this, no response leaves. */
  isBlocked = false;
  #timedPosition = 0;
  #deadlineNs = 0;

  get isHolding(): boolean {
    return this.isBlocked || this.failedPosition > this.releasedPosition;
  }

  release(logPosition: number): void {
    this.ackedPosition = Math.max(this.ackedPosition, logPosition);
    this.releasedPosition = Math.max(this.releasedPosition, logPosition);
  }

  poll(nowNs: number): void {
    if (this.#timedPosition <= this.releasedPosition) {
      this.#timedPosition = this.failedPosition;
      this.#deadlineNs = nowNs + MAX_HOLD_NS;
    } else if (nowNs >= this.#deadlineNs) {
      this.releasedPosition = this.#timedPosition;
    }
  }
}
