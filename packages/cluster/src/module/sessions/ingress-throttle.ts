// SPDX-License-Identifier: Apache-2.0
/**
 * Slows down the ingress of a cluster that runs at its limit, so that a slow voter can stay on the live log. A majority
 * commits without the slowest voter. Once that voter has fallen out of the leader's log buffer, it can't catch up,
 * because the leader appends as fast as the voter can record. See docs/internals/consensus.md#replication.
 */
import { NS_PER_MS, TokenBucket } from '@aeron/core/internal';

/**
 * The leader waits only for a voter that lags by more than this. With small term buffers, a voter drops off the live
 * log before it lags this far, so the throttle never applies. It could not wait long enough to help.
 */
const MIN_LAG_LENGTH = 4 * 1024 ** 2;
/** The leader does not wait for a voter that has recorded nothing for this long. */
const STALL_TIMEOUT_NS = 250_000_000;
/** One wait of the leader lasts at most `MAX_WAIT_NS`. On average, it waits at most `MAX_WAIT_FRACTION` of the time. */
const MAX_WAIT_NS = 1_000_000_000;
const MAX_WAIT_FRACTION = 0.25;

export class IngressThrottle {
  /** A token is a nanosecond of waiting. */
  readonly #waitBudget = new TokenBucket(MAX_WAIT_FRACTION * 1e9, MAX_WAIT_NS);
  #lastCheckNs = 0;
  #lastSlowestPosition = -1;
  #lastProgressNs = 0;
  #isWaiting = false;
  /** Whether a voter used up the waiting budget. The leader then stops waiting until that voter has caught up. */
  #isDisabled = false;

  /**
   * Whether the leader must skip reading client messages in this duty cycle.
   *
   * @param slowestPosition the position that the slowest voter on the live log has recorded.
   * @param termLength the term length of the log. A follower can lag by about one and a half term lengths.
   */
  mustWait(nowNs: number, commitPosition: number, slowestPosition: number, termLength: number): boolean {
    const elapsedNs = nowNs - this.#lastCheckNs;
    const isLagging = commitPosition - slowestPosition > Math.max(termLength / 2, MIN_LAG_LENGTH);
    this.#lastCheckNs = nowNs;
    if (this.#isWaiting) {
      this.#waitBudget.charge(elapsedNs);
    }
    const isBudgetSpent = this.#waitBudget.balanceAt(nowNs / NS_PER_MS) <= 0;
    if (slowestPosition !== this.#lastSlowestPosition) {
      this.#lastSlowestPosition = slowestPosition;
      this.#lastProgressNs = nowNs;
    }
    this.#isDisabled = isLagging && (this.#isDisabled || isBudgetSpent);
    this.#isWaiting = isLagging && !this.#isDisabled && nowNs - this.#lastProgressNs < STALL_TIMEOUT_NS;
    return this.#isWaiting;
  }
}
