// SPDX-License-Identifier: Apache-2.0
/**
 * Decides what a member may delete.
 *
 *     log   ──────S1──────S2──────S3──────S4───▶     keep 1, and the newest snapshot of another member is S2:
 *           ╰── deleted ──╯       deleted            that member may ask for the log from S2 on
 */
import type { DiskReport } from './messages.ts';

export interface RetentionPlan {
  /** Positions of the snapshot sets that stay, oldest first. */
  readonly keptPositions: readonly number[];
  /** The log before this position is not needed. */
  readonly logStartPosition: number;
}

/** All these members have a snapshot at this position or a later one, so none of them asks for the log before it. */
export function coveredPosition(disks: readonly Pick<DiskReport, 'snapshots'>[]): number {
  return Math.min(...disks.map(({ snapshots }) => snapshots.at(-1)?.logPosition ?? 0));
}

/**
 * Keeps the newest sets, and one from which the log that others need can be replayed. A member with a new disk starts
 * from that one.
 *
 * @param positions of the member's usable snapshot sets, oldest first.
 * @param keepCount 1 or more. With fewer sets than that, no log is deleted.
 * @param covered see `coveredPosition`; 0 if a member has not answered.
 * @param logStartPosition where the log begins now.
 */
export function planRetention(
  positions: readonly number[],
  keepCount: number,
  covered: number,
  logStartPosition: number,
): RetentionPlan {
  const newest = positions.slice(-keepCount);
  // Until all wanted sets exist, the log is what a member falls back to if its oldest set is unusable.
  const limit = newest.length < keepCount ? 0 : Math.min(covered, newest[0] ?? 0);
  const base = positions.findLast((position) => position <= limit);
  const keptBase = base ?? (logStartPosition > 0 ? positions[0] : undefined);
  return {
    keptPositions: positions.filter((position) => position === keptBase || newest.includes(position)),
    logStartPosition: base ?? logStartPosition,
  };
}
