// SPDX-License-Identifier: Apache-2.0
/**
 * What the log records about the offset between cluster time and the wall clocks. Cluster time never goes back, so it
 * stays ahead after a leader whose clock was ahead. See docs/internals/typed-services.md#clock-skew.
 */
import { DELETION_DELAY_MS, LARGE_STEP_MS } from '@aeron/core/internal';

/** The time for a new leader to confirm that cluster time is still ahead. After that, the offset is cleared. */
const CONFIRMATION_MS = 10_000;

/** All times are cluster times. 0 represents never. */
export interface WallTimeScalars {
  lastEntryMs: number;
  /** The time of the last entry that came more than `LARGE_STEP_MS` after the one before it. */
  gapEndMs: number;
  /** How far cluster time is ahead of the wall clocks, as a leader has logged it. */
  timeAheadMs: number;
  /** When `timeAheadMs` lapses, unless the current leader logs it first. */
  timeAheadUntilMs: number | null;
  /** When the wall clocks last jumped forward by more than `LARGE_STEP_MS` relative to cluster time. */
  wallStepMs: number;
}

/** The leader's local view of time, which decides each deletion by age. */
export interface OwnClock {
  readonly wallMs: number;
  /** The cluster time since which this process has seen cluster time pass without a large step. */
  readonly steadySinceMs: number;
}

export function recordEntryTime(scalars: WallTimeScalars, nowMs: number): void {
  if (scalars.lastEntryMs > 0 && nowMs - scalars.lastEntryMs > LARGE_STEP_MS) {
    scalars.gapEndMs = nowMs;
  }
  scalars.lastEntryMs = nowMs;
}

export function recordNewLeader(scalars: WallTimeScalars, nowMs: number): void {
  scalars.timeAheadUntilMs = scalars.timeAheadMs === 0 ? null : nowMs + CONFIRMATION_MS;
}

/** Records how far cluster time is ahead of the wall clocks. @returns the change. */
export function recordTimeAhead(scalars: WallTimeScalars, aheadMs: number, nowMs: number): number {
  const growthMs = aheadMs - scalars.timeAheadMs;
  scalars.timeAheadMs = aheadMs;
  scalars.timeAheadUntilMs = null;
  if (-growthMs > LARGE_STEP_MS) {
    scalars.wallStepMs = nowMs;
  }
  return growthMs;
}

/**
 * Returns the time to use for retention: the minimum of cluster time and the leader's wall clock, or 0 for an hour
 * after a large clock step. A long gap between two log entries does not count as a clock step if the leader's process
 * was running and saw that time elapse.
 */
export function verifiedTimeMsOf(scalars: WallTimeScalars, nowMs: number, { wallMs, steadySinceMs }: OwnClock): number {
  const stepMs = Math.max(Math.min(scalars.gapEndMs, steadySinceMs), scalars.wallStepMs);
  const isPaused = stepMs > 0 && nowMs < stepMs + DELETION_DELAY_MS;
  return isPaused ? 0 : Math.min(nowMs - scalars.timeAheadMs, wallMs);
}
