// SPDX-License-Identifier: Apache-2.0
/** Quorum arithmetic, and the comparison of logs. */

/** The size of a majority. Any two majorities have a member in common. */
export function quorumSize(memberCount: number): number {
  return Math.floor(memberCount / 2) + 1;
}

/**
 * Highest position that a quorum has reached.
 *
 * @param positions of all members; those that have confirmed nothing have -1. Their order changes.
 */
export function quorumPosition(positions: number[]): number {
  positions.sort((left, right) => right - left);
  return positions[quorumSize(positions.length) - 1] ?? -1;
}

/** The end of a log: the last term that is stored, and the position up to which the log is recorded. */
export interface LogEnd {
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
}

/**
 * Compares two logs: positive if `left` is more up to date. The later term wins whatever the lengths, because only its
 * leader knew what was committed before it.
 */
export function compareLogs(left: LogEnd, right: LogEnd): number {
  return left.logLeadershipTermId === right.logLeadershipTermId
    ? left.logPosition - right.logPosition
    : left.logLeadershipTermId - right.logLeadershipTermId;
}
