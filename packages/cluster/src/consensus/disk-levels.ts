// SPDX-License-Identifier: Apache-2.0
/** How full the disk of a member is, and what follows for the cluster. See ADR 259. */

export const DISK_OK = 0;
/** Less than the reserve is free. Nothing may grow. */
export const DISK_LOW = 1;
/** Next to nothing is free. That is only for deleting. */
export const DISK_EXHAUSTED = 2;

export type DiskLevel = typeof DISK_OK | typeof DISK_LOW | typeof DISK_EXHAUSTED;

/**
 * A level enters the log as a timer event with one of these ids, which every Java member and tool can read.
 * Only a service with typed calls gets them, and its own timers have other ids.
 */
export const DISK_LEVEL_TIMER_IDS: readonly [number, number, number] = [-100, -101, -102];

/** A disk with less than this fraction of the reserve is exhausted. */
export const EXHAUSTED_FRACTION = 1 / 16;
/** A level ends only with this much more, or each snapshot could change it. */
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
 * The level of the majority that has the most room.
 *
 * @param disks of the voters that record the log now. The room of one that is down or far behind commits nothing.
 * @returns undefined if they are no majority.
 */
export function majorityLevelOf(disks: readonly MemberDisk[], quorum: number): DiskLevel | undefined {
  return disks.map(({ level }) => level).sort()[quorum - 1];
}
