// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated state about the difference between cluster time and the wall clocks. Cluster time never decreases, so if a
 * leader's clock was ahead, cluster time stays ahead under later leaders. See
 * docs/internals/typed-services.md#clock-skew.
 */
import { DELETION_DELAY_MS, LARGE_CLOCK_STEP_MS } from '@aeron/core/internal';

/** How long a new leader has to confirm that cluster time is still ahead. Otherwise `timeAheadMs` is reset. */
const SKEW_CONFIRM_TIMEOUT_MS = 10_000;

/** All timestamps are in cluster time. A timestamp of 0 means that the event has never occurred. */
export interface WallTimeScalars {
  lastEntryMs: number;
  /** The time of the last entry that came more than `LARGE_CLOCK_STEP_MS` after the one before it. */
  gapEndMs: number;
  /** How far cluster time is ahead of the wall clocks, as a leader has logged it. */
  timeAheadMs: number;
  /** When `timeAheadMs` expires, unless the current leader confirms it in the log before then. */
  timeAheadUntilMs: number | null;
  /** When the wall clocks last jumped forward by more than `LARGE_CLOCK_STEP_MS` relative to cluster time. */
  wallStepMs: number;
}

/** The leader's local clock readings, which are checked before messages are deleted by age. */
export interface LeaderClock {
  readonly wallMs: number;
  /** The cluster time since which this process has observed no large jump in cluster time. */
  readonly steadySinceMs: number;
}

export function recordEntryTime(scalars: WallTimeScalars, nowMs: number): void {
  if (scalars.lastEntryMs > 0 && nowMs - scalars.lastEntryMs > LARGE_CLOCK_STEP_MS) {
    scalars.gapEndMs = nowMs;
  }
  scalars.lastEntryMs = nowMs;
}

export function recordNewLeader(scalars: WallTimeScalars, nowMs: number): void {
  scalars.timeAheadUntilMs = scalars.timeAheadMs === 0 ? null : nowMs + SKEW_CONFIRM_TIMEOUT_MS;
}

/** Records how far cluster time is ahead of the wall clocks. @returns the change from the previous value. */
export function recordTimeAhead(scalars: WallTimeScalars, aheadMs: number, nowMs: number): number {
  const aheadChangeMs = aheadMs - scalars.timeAheadMs;
  scalars.timeAheadMs = aheadMs;
  scalars.timeAheadUntilMs = null;
  if (-aheadChangeMs > LARGE_CLOCK_STEP_MS) {
    scalars.wallStepMs = nowMs;
  }
  return aheadChangeMs;
}

/**
 * Returns the time to use for retention: the minimum of cluster time and the leader's wall clock, or 0 for an hour
 * after a large clock step. A long gap between two log entries does not count as a clock step if the leader's process
 * was running and saw that time elapse.
 */
export function verifiedTimeMsOf(
  scalars: WallTimeScalars,
  nowMs: number,
  { wallMs, steadySinceMs }: LeaderClock,
): number {
  const lastClockStepAtMs = Math.max(Math.min(scalars.gapEndMs, steadySinceMs), scalars.wallStepMs);
  const isRetentionPaused = lastClockStepAtMs > 0 && nowMs < lastClockStepAtMs + DELETION_DELAY_MS;
  return isRetentionPaused ? 0 : Math.min(nowMs - scalars.timeAheadMs, wallMs);
}
