// SPDX-License-Identifier: Apache-2.0
/** The disk space levels of a member and of the cluster. See docs/internals/recovery.md#low-disk-space. */

export const DISK_OK = 0;
/** The free space is below the disk reserve, so stored data must not grow. */
export const DISK_LOW = 1;
/** Almost no space is free. The remaining space may be used only to delete data. */
export const DISK_EXHAUSTED = 2;

export type DiskLevel = typeof DISK_OK | typeof DISK_LOW | typeof DISK_EXHAUSTED;

/**
 * The reserved timer id for each disk level. Levels are written to the log as timer events, so that Java members and
 * tools can read the entries. Only typed services receive these events.
 */
export const DISK_LEVEL_TIMER_IDS: readonly [number, number, number] = [-100, -101, -102];

/** A disk is exhausted if its free space is less than this fraction of the disk reserve. */
export const EXHAUSTED_FRACTION = 1 / 16;
/** Hysteresis: a disk leaves a level only when its free space exceeds the threshold by this factor. */
const HYSTERESIS_FACTOR = 1 + 1 / 64;

export interface MemberDisk {
  readonly memberId: number;
  readonly level: DiskLevel;
}

export function diskLevelOf(usableBytes: number, reserveBytes: number, previous: DiskLevel): DiskLevel {
  const isBelow = (level: DiskLevel, thresholdBytes: number): boolean =>
    usableBytes < thresholdBytes * (previous >= level ? HYSTERESIS_FACTOR : 1);
  if (isBelow(DISK_EXHAUSTED, EXHAUSTED_FRACTION * reserveBytes)) {
    return DISK_EXHAUSTED;
  }
  return isBelow(DISK_LOW, reserveBytes) ? DISK_LOW : DISK_OK;
}

/**
 * Returns the cluster's disk level: the best level that a majority of voters reaches.
 *
 * @param disks the levels of the voters that are recording the log. Voters that are down or lagging are omitted.
 * @returns undefined if these voters are not a majority.
 */
export function majorityDiskLevel(disks: readonly MemberDisk[], quorum: number): DiskLevel | undefined {
  return disks.map(({ level }) => level).sort()[quorum - 1];
}
