// SPDX-License-Identifier: Apache-2.0
/**
 * Decides what a member may delete. See docs/internals/consensus.md#snapshots.
 *
 *     log   ──────S1──────S2──────S3──────S4───▶     keep 2, and the log of another member ends between S2 and S3:
 *           ╰── deleted ──╯                          S2 and the log after it stay until that member has caught up
 */

export interface RetentionPlan {
  /** The log positions of the snapshot sets to retain, oldest first. */
  readonly keptPositions: readonly number[];
  /** The log before this position is not needed. */
  readonly logStartPosition: number;
}

/**
 * Plans to keep the newest `keepCount` snapshot sets. While members are catching up, it keeps up to twice as many, so
 * that those members need not start over. A member that is further behind installs a snapshot.
 *
 * @param positions the positions of the member's usable snapshot sets, oldest first.
 * @param keepCount 1 or more. With fewer sets than that, no log is deleted.
 * @param neededPosition the end of the shortest log among the members that replied; 'all' keeps the whole log.
 * @param logStartPosition where the log begins now.
 */
export function planRetention(
  positions: readonly number[],
  keepCount: number,
  neededPosition: number | 'all',
  logStartPosition: number,
): RetentionPlan {
  const surplusCount = positions.length - keepCount;
  if (neededPosition === 'all') {
    const isKept = (index: number): boolean => index >= surplusCount || (index === 0 && logStartPosition > 0);
    return { keptPositions: positions.filter((_, index) => isKept(index)), logStartPosition };
  }
  const neededIndex = positions.findLastIndex((position) => position <= neededPosition);
  // The index is negative until `keepCount` snapshot sets exist. Until then, keep the log in case a snapshot is
  // corrupt.
  const index = Math.min(surplusCount, Math.max(neededIndex, surplusCount > keepCount ? surplusCount - keepCount : -1));
  return { keptPositions: positions.slice(Math.max(0, index)), logStartPosition: positions[index] ?? logStartPosition };
}
