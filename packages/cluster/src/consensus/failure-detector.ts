// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how long a follower waits for a leader's heartbeat. The timeout is short, and grows while machines or network
 * are slow. See docs/internals/consensus.md#elections.
 */
import type { ConsensusSettings } from './member-setup.ts';
import type { Peers } from './peers.ts';

const TIMEOUT_PER_DELAY = 3;
const DELAY_WINDOW_MS = 20_000;
/**
 * A delay that lasts longer than this many timeouts was an outage. It indicates nothing about load, so it is ignored.
 */
const OUTAGE_TIMEOUTS = 2;

export class FailureDetector {
  readonly #settings: ConsensusSettings;
  readonly #peers: Peers;
  #lastContactMs = Number.NEGATIVE_INFINITY;
  #contactTermId: number | undefined;
  /**
   * The longest delay in the current period of `DELAY_WINDOW_MS`. `#earlierDelayMs` is the longest in the previous
   * period.
   */
  #delayMs = 0;
  #earlierDelayMs = 0;
  #periodStartMs = Number.NEGATIVE_INFINITY;

  constructor(settings: ConsensusSettings, peers: Peers) {
    this.#settings = settings;
    this.#peers = peers;
  }

  get timeoutMs(): number {
    const { leaderHeartbeatTimeoutMs: maxMs, minLeaderTimeoutMs = maxMs } = this.#settings;
    const neededMs = TIMEOUT_PER_DELAY * Math.max(this.#delayMs, this.#earlierDelayMs);
    return this.#peers.hasJava ? maxMs : Math.min(maxMs, Math.max(minLeaderTimeoutMs, neededMs));
  }

  isLeaderTimedOut(nowMs: number): boolean {
    return nowMs - this.#lastContactMs >= this.timeoutMs;
  }

  onLeaderContact(nowMs: number, leadershipTermId: number): void {
    if (leadershipTermId === this.#contactTermId) {
      this.onDelay(nowMs, nowMs - this.#lastContactMs);
    }
    this.#lastContactMs = nowMs;
    this.#contactTermId = leadershipTermId;
  }

  /**
   * Records a delay, which may lengthen the timeout.
   *
   * @param delayMs the time between two heartbeats, or between two duty cycles of this member.
   */
  onDelay(nowMs: number, delayMs: number): void {
    if (nowMs - this.#periodStartMs >= DELAY_WINDOW_MS) {
      this.#periodStartMs = nowMs;
      this.#earlierDelayMs = this.#delayMs;
      this.#delayMs = 0;
    }
    if (delayMs > this.#delayMs && delayMs < OUTAGE_TIMEOUTS * this.timeoutMs) {
      this.#delayMs = delayMs;
    }
  }
}
