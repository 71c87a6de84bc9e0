// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how long a leader may be silent. The timeout is short, and grows while machines or network are slow. See
 * docs/internals/consensus.md#elections.
 */
import type { ConsensusSettings } from './member-setup.ts';
import type { Peers } from './peers.ts';

const TIMEOUT_PER_DELAY = 3;
const MEMORY_MS = 20_000;
/** A delay that lasts longer than this many timeouts was an outage. It says nothing about load, so it is ignored. */
const OUTAGE_TIMEOUTS = 2;

export class FailureDetector {
  readonly #settings: ConsensusSettings;
  readonly #peers: Peers;
  #heardMs = Number.NEGATIVE_INFINITY;
  #heardTermId: number | undefined;
  /**
   * The longest delay in the current period of `MEMORY_MS`. `#earlierDelayMs` is the longest in the previous period.
   */
  #delayMs = 0;
  #earlierDelayMs = 0;
  #periodStartMs = Number.NEGATIVE_INFINITY;

  constructor(settings: ConsensusSettings, peers: Peers) {
    this.#settings = settings;
    this.#peers = peers;
  }

  get timeoutMs(): number {
    const { leaderHeartbeatTimeoutMs: longestMs, shortestLeaderTimeoutMs = longestMs } = this.#settings;
    const neededMs = TIMEOUT_PER_DELAY * Math.max(this.#delayMs, this.#earlierDelayMs);
    return this.#peers.hasJava ? longestMs : Math.min(longestMs, Math.max(shortestLeaderTimeoutMs, neededMs));
  }

  isLeaderSilent(nowMs: number): boolean {
    return nowMs - this.#heardMs >= this.timeoutMs;
  }

  onLeaderHeard(nowMs: number, leadershipTermId: number): void {
    if (leadershipTermId === this.#heardTermId) {
      this.onDelay(nowMs, nowMs - this.#heardMs);
    }
    this.#heardMs = nowMs;
    this.#heardTermId = leadershipTermId;
  }

  /**
   * Records a delay, which may lengthen the timeout.
   *
   * @param delayMs the time between two heartbeats, or between two duty cycles of this member.
   */
  onDelay(nowMs: number, delayMs: number): void {
    if (nowMs - this.#periodStartMs >= MEMORY_MS) {
      this.#periodStartMs = nowMs;
      this.#earlierDelayMs = this.#delayMs;
      this.#delayMs = 0;
    }
    if (delayMs > this.#delayMs && delayMs < OUTAGE_TIMEOUTS * this.timeoutMs) {
      this.#delayMs = delayMs;
    }
  }
}
