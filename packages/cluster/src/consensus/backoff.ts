// SPDX-License-Identifier: Apache-2.0
/** Computes a member's election timeouts and backoff from its recent failures and its disk sync latency. */
import type { ConsensusSettings } from './member-setup.ts';

export const MAX_BALLOT_DOUBLINGS = 3;
const MAX_PAUSE_DOUBLINGS = 16;
/** A member that failed as leader has the lowest election priority for this many heartbeat timeouts. */
const LOW_PRIORITY_TIMEOUT_COUNT = 6;
/** If a recently failed leader is re-elected, it stays leader for this many heartbeat timeouts, even if it is slow. */
const LAST_RESORT_TIMEOUT_COUNT = 60;
/** The maximum number of consecutive disk syncs in one election step, such as the step that closes the log. */
const SYNCS_PER_STEP = 4;

/** The maximum duration of a ballot (a round of voting). A member that lost its stored vote relies on this bound. */
export function maxBallotDurationMs(
  settings: Pick<ConsensusSettings, 'electionTimeoutMs' | 'leaderHeartbeatTimeoutMs'>,
): number {
  return Math.max(settings.leaderHeartbeatTimeoutMs, (2 ** MAX_BALLOT_DOUBLINGS + 1) * settings.electionTimeoutMs);
}

export class ElectionBackoff {
  readonly #settings: ConsensusSettings;
  #syncLatencyMs = 0;
  #failureCount = 0;
  #expiredBallotCount = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #lowPriorityUntilMs = Number.NEGATIVE_INFINITY;
  #lastResortUntilMs = Number.NEGATIVE_INFINITY;

  constructor(settings: ConsensusSettings) {
    this.#settings = settings;
  }

  /** The latency of one sync. The member uses its own disk as an estimate for the other members' disks. */
  get syncMs(): number {
    return this.#syncLatencyMs;
  }

  /** How long an election step may wait for disk syncs. It is at most the heartbeat timeout. */
  get diskWaitMs(): number {
    return Math.min(SYNCS_PER_STEP * this.#syncLatencyMs, this.#settings.leaderHeartbeatTimeoutMs);
  }

  /** The election timeout. It doubles each time a ballot times out, except the first time (usually a split vote). */
  get electionTimeoutMs(): number {
    const doublings = Math.min(Math.max(this.#expiredBallotCount - 1, 0), MAX_BALLOT_DOUBLINGS);
    return this.#settings.electionTimeoutMs * 2 ** doublings;
  }

  get ballotTimeoutMs(): number {
    const maxMs = maxBallotDurationMs(this.#settings) - this.#settings.electionTimeoutMs;
    return Math.min(this.electionTimeoutMs + this.diskWaitMs, maxMs);
  }

  /** Records the sync latency, capped at the heartbeat timeout, because a slower disk could not commit anyway. */
  onSyncTimed(syncMs: number): void {
    this.#syncLatencyMs = Math.min(syncMs, this.#settings.leaderHeartbeatTimeoutMs);
  }

  get hasBallotExpired(): boolean {
    return this.#expiredBallotCount > 0;
  }

  /** A paused member neither campaigns nor follows. It still votes. */
  isPaused(nowMs: number): boolean {
    return nowMs < this.#pausedUntilMs;
  }

  hasFailedAsLeader(nowMs: number): boolean {
    return nowMs < this.#lowPriorityUntilMs;
  }

  /** Whether leadership was transferred back to this member despite its recent failure as leader. */
  isLeaderOfLastResort(nowMs: number): boolean {
    return nowMs < this.#lastResortUntilMs;
  }

  /** Records that leadership is being transferred to this member. */
  onTransferReceived(nowMs: number): void {
    const durationMs = LAST_RESORT_TIMEOUT_COUNT * this.#settings.leaderHeartbeatTimeoutMs;
    this.#lastResortUntilMs = nowMs + (this.hasFailedAsLeader(nowMs) ? durationMs : 0);
  }

  /** Pauses the member after a failure, with exponential backoff. The first retry is immediate. */
  onFailure(nowMs: number): void {
    const { electionStatusIntervalMs, leaderHeartbeatTimeoutMs } = this.#settings;
    const doublings = Math.min(this.#failureCount++, MAX_PAUSE_DOUBLINGS);
    const pauseMs = doublings === 0 ? 0 : electionStatusIntervalMs * 2 ** (doublings - 1);
    this.#pausedUntilMs = nowMs + Math.min(pauseMs, leaderHeartbeatTimeoutMs);
  }

  onFailureAsLeader(nowMs: number): void {
    this.#lowPriorityUntilMs = nowMs + LOW_PRIORITY_TIMEOUT_COUNT * this.#settings.leaderHeartbeatTimeoutMs;
  }

  resetFailures(): void {
    this.#failureCount = 0;
    this.endPause();
  }

  endPause(): void {
    this.#pausedUntilMs = Number.NEGATIVE_INFINITY;
  }

  onBallotExpired(): void {
    this.#expiredBallotCount++;
  }

  onElectionCompleted(): void {
    this.#expiredBallotCount = 0;
  }
}
