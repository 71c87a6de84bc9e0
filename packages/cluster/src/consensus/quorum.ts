// SPDX-License-Identifier: Apache-2.0
/** Quorum arithmetic, and the comparison of logs. */

/** The size of a majority. Any two majorities have a member in common. */
export function quorumSize(memberCount: number): number {
  return Math.floor(memberCount / 2) + 1;
}

/** The highest position that a quorum has reached. @param positions one per member; -1 if nothing is acknowledged. */
export function quorumPosition(positions: readonly number[]): number {
  const size = quorumSize(positions.length);
  let highest = -1;
  // For a few members, counting is much faster than sorting.
  for (const position of positions) {
    let count = 0;
    for (const other of positions) {
      count += other >= position ? 1 : 0;
    }
    highest = count >= size ? Math.max(highest, position) : highest;
  }
  return highest;
}

/** The end of a log: the last term that is stored, and the position up to which the log is recorded. */
export interface LogEnd {
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
}

/** Compares two logs by last term, then by length, as Raft does. Positive if `left` is more up to date. */
export function compareLogs(left: LogEnd, right: LogEnd): number {
  return left.logLeadershipTermId === right.logLeadershipTermId
    ? left.logPosition - right.logPosition
    : left.logLeadershipTermId - right.logLeadershipTermId;
}
