// SPDX-License-Identifier: Apache-2.0
/** How full the disk of a member is, and what that means for the cluster. See docs/internals/recovery.md#low-disks. */

export const DISK_OK = 0;
/** The free space is less than the disk reserve. No data may grow. */
export const DISK_LOW = 1;
/** Almost no space is free. The remaining space may be used only to delete data. */
export const DISK_EXHAUSTED = 2;

export type DiskLevel = typeof DISK_OK | typeof DISK_LOW | typeof DISK_EXHAUSTED;

/**
 * A disk level enters the log as a timer event with one of these ids, so that every Java member and tool can read the
 * entry. Only a service with typed calls receives these events, and its own timers have other ids.
 */
export const DISK_LEVEL_TIMER_IDS: readonly [number, number, number] = [-100, -101, -102];

/** A disk is exhausted if its free space is less than this fraction of the disk reserve. */
export const EXHAUSTED_FRACTION = 1 / 16;
/**
 * A disk leaves a level only when its free space exceeds the threshold by this factor. Without this hysteresis, each
 * snapshot could change the level.
 */
const RECOVERY_FACTOR = 1 + 1 / 64;

export interface MemberDisk {
  readonly memberId: number;
  readonly level: DiskLevel;
}

export function diskLevelOf(usableBytes: number, reserveBytes: number, previous: DiskLevel): DiskLevel {
  const isBelow = (level: DiskLevel, length: number): boolean =>
    usableBytes < length * (previous >= level ? RECOVERY_FACTOR : 1);
  if (isBelow(DISK_EXHAUSTED, EXHAUSTED_FRACTION * reserveBytes)) {
    return DISK_EXHAUSTED;
  }
  return isBelow(DISK_LOW, reserveBytes) ? DISK_LOW : DISK_OK;
}

/**
 * The disk level of the cluster. Of the voters with the most free space, it takes just enough for a majority, and
 * returns the worst level among them.
 *
 * @param disks the disk levels of the voters that record the log now. A voter that is down or lagging far behind is
 * left out, because its free space does not help to commit anything.
 * @returns undefined if these voters are not a majority.
 */
export function majorityDiskLevel(disks: readonly MemberDisk[], quorum: number): DiskLevel | undefined {
  return disks.map(({ level }) => level).sort()[quorum - 1];
}
