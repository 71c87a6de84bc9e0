// SPDX-License-Identifier: Apache-2.0
/** Decides what a member loads and replays at its start, from recording.log and the archive. */
import { AeronError } from '@aeron/core/internal';
import { withoutFillers } from './log-terms.ts';
import type { RecoveredState } from './member-setup.ts';
import { NULL_VALUE } from './messages.ts';

/** An entry of recording.log, as far as it matters here. */
export interface RecoveryEntry {
  readonly type: 'TERM' | 'SNAPSHOT' | 'STANDBY_SNAPSHOT';
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly timestamp: number;
  /** -1: the consensus module. */
  readonly serviceId: number;
  readonly isValid: boolean;
}

/** The range of the log that the archive has. */
export interface LogExtent {
  readonly startPosition: number;
  readonly stopPosition: number;
}

/** Snapshots that belong together. */
export interface SnapshotSet {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly moduleRecordingId: number;
  /** Indexed by service id. */
  readonly serviceRecordingIds: readonly number[];
}

export interface RecoveryPlan {
  /** The snapshots to load first. */
  readonly snapshots: SnapshotSet | undefined;
  /**
   * The initial state of the rules. Terms that begin after the end of the recording are left out: the machine lost
   * power before the log was on disk. They have to be removed from recording.log too.
   */
  readonly recovered: RecoveredState;
}

/**
 * The newest complete set of snapshots from which the log goes on, and the log after it.
 *
 * @param entries in any order.
 * @param log undefined if there is no recording of the log.
 * @throws AeronError if the log does not begin at 0 and no snapshot has what is missing.
 */
export function planRecovery(
  entries: readonly RecoveryEntry[],
  log: LogExtent | undefined,
  serviceCount: number,
  candidateTermId: number,
): RecoveryPlan {
  const valid = entries.filter(({ isValid }) => isValid);
  const sets = completeSets(valid, serviceCount);
  const snapshots = sets.findLast(
    ({ logPosition }) => log === undefined || (logPosition >= log.startPosition && logPosition <= log.stopPosition),
  );
  if (snapshots === undefined && log !== undefined && log.startPosition > 0) {
    throw new AeronError(
      'LOG_GAP',
      `the log begins at position ${log.startPosition}, and there is no complete and valid set of snapshots between that and its end ` +
        `at position ${log.stopPosition}. Restore a snapshot, or start the member with an empty directory to get the state from the others.`,
      { category: 'FATAL' },
    );
  }
  const commitPosition = snapshots?.logPosition ?? 0;
  const appendPosition = log?.stopPosition ?? commitPosition;
  const terms = withoutFillers(
    valid
      .filter(({ termBaseLogPosition, type }) => type === 'TERM' && termBaseLogPosition <= appendPosition)
      .sort((left, right) => left.leadershipTermId - right.leadershipTermId),
  );
  if (terms.length === 0 && snapshots !== undefined) {
    // The snapshots came without a log, and replace it.
    terms.push({ leadershipTermId: snapshots.leadershipTermId, termBaseLogPosition: commitPosition });
  }
  return { snapshots, recovered: { candidateTermId, terms, appendPosition, commitPosition } };
}

/** Returns the complete sets, oldest first. */
export function completeSets(entries: readonly RecoveryEntry[], serviceCount: number): SnapshotSet[] {
  const snapshots = entries.filter(({ type }) => type === 'SNAPSHOT');
  const sets: SnapshotSet[] = [];
  for (const module of snapshots.filter(({ serviceId }) => serviceId === NULL_VALUE)) {
    const { leadershipTermId, logPosition } = module;
    const recordingIdOf = (serviceId: number): number =>
      snapshots.findLast(
        (entry) =>
          entry.serviceId === serviceId &&
          entry.leadershipTermId === leadershipTermId &&
          entry.logPosition === logPosition,
      )?.recordingId ?? NULL_VALUE;
    const serviceRecordingIds = Array.from({ length: serviceCount }, (_, serviceId) => recordingIdOf(serviceId));
    if (!serviceRecordingIds.includes(NULL_VALUE)) {
      sets.push({ leadershipTermId, logPosition, moduleRecordingId: module.recordingId, serviceRecordingIds });
    }
  }
  return sets.sort((left, right) => left.logPosition - right.logPosition);
}
