// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how long a follower waits for a leader's heartbeat. The timeout is short, and grows while machines or network
 * are slow. See docs/internals/consensus.md#elections.
 */
import type { ConsensusSettings } from './member-setup.ts';
import type { Peers } from './peers.ts';

const TIMEOUT_TO_DELAY_RATIO = 3;
const DELAY_WINDOW_MS = 20_000;
/** A delay longer than this multiple of the timeout indicates an outage, not load, so it does not raise the timeout. */
const OUTAGE_TIMEOUT_MULTIPLIER = 2;

export class FailureDetector {
  readonly #settings: ConsensusSettings;
  readonly #peers: Peers;
  #lastContactMs = Number.NEGATIVE_INFINITY;
  #lastContactTermId: number | undefined;
  /** The maximum delays in the current and the previous window. Each window lasts `DELAY_WINDOW_MS`. */
  #maxDelayMs = 0;
  #previousMaxDelayMs = 0;
  #windowStartMs = Number.NEGATIVE_INFINITY;

  constructor(settings: ConsensusSettings, peers: Peers) {
    this.#settings = settings;
    this.#peers = peers;
  }

  get timeoutMs(): number {
    const { leaderHeartbeatTimeoutMs: maxMs, minLeaderTimeoutMs = maxMs } = this.#settings;
    const adaptiveTimeoutMs = TIMEOUT_TO_DELAY_RATIO * Math.max(this.#maxDelayMs, this.#previousMaxDelayMs);
    return this.#peers.hasJava ? maxMs : Math.min(maxMs, Math.max(minLeaderTimeoutMs, adaptiveTimeoutMs));
  }

  isLeaderTimedOut(nowMs: number): boolean {
    return nowMs - this.#lastContactMs >= this.timeoutMs;
  }

  onLeaderContact(nowMs: number, leadershipTermId: number): void {
    if (leadershipTermId === this.#lastContactTermId) {
      this.onDelay(nowMs, nowMs - this.#lastContactMs);
    }
    this.#lastContactMs = nowMs;
    this.#lastContactTermId = leadershipTermId;
  }

  /** Records the time between two heartbeats or two duty cycles. A long delay raises the timeout. */
  onDelay(nowMs: number, delayMs: number): void {
    if (nowMs - this.#windowStartMs >= DELAY_WINDOW_MS) {
      this.#windowStartMs = nowMs;
      this.#previousMaxDelayMs = this.#maxDelayMs;
      this.#maxDelayMs = 0;
    }
    if (delayMs > this.#maxDelayMs && delayMs < OUTAGE_TIMEOUT_MULTIPLIER * this.timeoutMs) {
      this.#maxDelayMs = delayMs;
    }
  }
}
