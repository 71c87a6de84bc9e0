// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether any data is missing from a member's disk. If none is, decides which snapshots and log the member
 * loads. The first row of `RULES` that applies determines the result. See docs/internals/recovery.md#startup.
 */
import { assert } from '@aeron/core/internal';
import { type LogTerm, withoutPlaceholderTerms } from './log-terms.ts';
import type { RecoveredState } from './member-setup.ts';
import { NULL_VALUE } from './messages.ts';

/** The fields of a recording.log entry that recovery needs. */
export interface RecoveryEntry {
  readonly type: 'TERM' | 'SNAPSHOT' | 'STANDBY_SNAPSHOT';
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly timestamp: number;
  /** The service that took the snapshot, or -1 for the consensus module. */
  readonly serviceId: number;
  readonly isValid: boolean;
}

/** The range of the log that is stored in the archive. */
export interface LogExtent {
  readonly startPosition: number;
  readonly stopPosition: number;
}

/** The snapshots that the consensus module and the services took at one log position. */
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
   * The initial state of the consensus rules. It omits terms that begin after the end of the recording, as after a
   * power failure. The caller must also remove those terms from recording.log.
   */
  readonly recovered: RecoveredState;
}

/** The reason why a member must copy another member's snapshots and the log after them. */
export interface RepairCause {
  readonly reason: string;
  /**
   * How much of the member's own disk is still usable.
   *
   * - `EMPTY`: the disk has no data, and the cluster may be new.
   * - `LOST`: it is unknown which entries the member has acknowledged.
   * - `CORRUPT`: the end of the log is known, and covers all entries that the member has acknowledged.
   * - `OUTDATED`: like `CORRUPT`, but the member can start from this disk if no other member has better data.
   */
  readonly kind: 'EMPTY' | 'LOST' | 'CORRUPT' | 'OUTDATED';
  /** True if the recordings may belong to another cluster or member. The repair then does not delete them. */
  readonly isForeign?: true;
}

/** The state of a member's disk, as collected by `inspectDisk`. */
export interface DiskInfo {
  /** The entries of recording.log, as stored in the member record. */
  readonly entries: readonly RecoveryEntry[];
  readonly commitPosition: number;
  readonly repairCause?: RepairCause | undefined;
  readonly lostSnapshotPosition?: number | undefined;
  /** The files came from Java Aeron or from a backup, and no member of this implementation has run on them. */
  readonly isImported: boolean;
  /** The extent of the log; undefined if the archive does not have it. Before the first term, the log is empty. */
  readonly log: LogExtent | undefined;
  /** The log recording's identity, if known: `stored` is from the member record, and `found` is from the archive. */
  readonly logOrigins?: { readonly stored: string; readonly found: string } | undefined;
  /** The newest intact recovery base, if any. The fields below describe the log after that base. */
  readonly base: RecoveryBase | undefined;
  /** The recovery bases that are newer than `base`, each with the reason why it is unusable. */
  readonly unusable: readonly { readonly logPosition: number; readonly reason: string }[];
  readonly logCorruption?: { readonly reason: string; readonly isEndKnown: boolean } | undefined;
  /** Pairs each term in the member record (`stored`) with the log's term that begins at its position (`logged`). */
  readonly terms: readonly { readonly stored: LogTerm; readonly logged: LogTerm | undefined }[];
}

/** A point from which a member can start: a set of snapshots, or the start of a log from which nothing was purged. */
export interface RecoveryBase {
  readonly logPosition: number;
  /** The snapshot recordings: first that of the consensus module, then those of the services. */
  readonly recordingIds: readonly number[];
}

export interface DiskAssessment {
  readonly row: keyof typeof RULES;
  /** Undefined if the member has everything it needs. */
  readonly repairCause?: RepairCause;
  /** The disk is usable, but nothing proves that it has everything that the member acknowledged. */
  readonly isUnverified?: true;
  /** A term that is in the log, but not in the member record. The member must act as if it had voted in this term. */
  readonly unstoredTerm?: LogTerm;
}

/**
 * How far a term id in the log may exceed the one in the member record. Java Aeron's frames have no checksum, so this
 * limit keeps a corrupt term id from spreading to the whole cluster.
 */
const MAX_UNSTORED_TERM_GAP = 1024;

export const NO_LOG_REASON = 'log recording not found in the archive';

const needsRepair = (kind: RepairCause['kind'], reason: string) => ({ repairCause: { kind, reason } });

const RULES = {
  RECORDED: ({ repairCause }) => repairCause?.kind === 'LOST' && { repairCause },
  // Compare the log's identity. Recording ids and term ids start at 0 in every cluster, so they can't identify a log.
  LOG_FOREIGN: ({ logOrigins: { stored, found } = {} }) => {
    const reason = `the log in the archive is not the log that this member wrote: found=${found} expected=${stored}`;
    return stored !== found && { repairCause: { kind: 'LOST', reason, isForeign: true } };
  },
  LOG_MISSING: ({ log }) => log === undefined && needsRepair('LOST', NO_LOG_REASON),
  LOG_SHORT: ({ log: { stopPosition } = EMPTY_LOG, commitPosition }) =>
    stopPosition < commitPosition &&
    needsRepair(
      'LOST',
      `the log is missing committed entries: stopPosition=${stopPosition} expected=${commitPosition}`,
    ),
  // A disk with only a stored vote counts as empty: the vote may be all that is left after the log was lost.
  EMPTY: ({ entries, repairCause }) =>
    repairCause === undefined &&
    entries.every(({ type }) => type === 'STANDBY_SNAPSHOT') &&
    needsRepair('EMPTY', 'the directory is empty'),
  LOG_CORRUPT: ({ logCorruption }) =>
    logCorruption !== undefined && needsRepair(logCorruption.isEndKnown ? 'CORRUPT' : 'LOST', logCorruption.reason),
  // A term in the member record can be missing from the log if the archive's files have reverted to an older state. The
  // log then contains entries that the member had truncated. See docs/internals/recovery.md#startup.
  TERM_MISSING: ({ terms }) => {
    const { stored } = terms.find(({ logged }) => logged === undefined) ?? {};
    const details = `leadershipTermId=${stored?.leadershipTermId} position=${stored?.termBaseLogPosition}`;
    return (
      stored &&
      needsRepair('LOST', `the log is missing the start of a leadership term listed in recording.log: ${details}`)
    );
  },
  TERM_DIFFERS: (info) => {
    const { stored, logged } = differingTerms(info).find(({ mayBeUnstored }) => !mayBeUnstored) ?? {};
    const text = `position=${logged?.termBaseLogPosition} stored=${stored?.leadershipTermId} logged=${logged?.leadershipTermId}`;
    return stored && needsRepair('LOST', `recording.log and the log disagree about leadership terms: ${text}`);
  },
  NO_BASE: ({ base, log: { startPosition, stopPosition } = EMPTY_LOG, unusable }) => {
    const missing = `the log from ${startPosition} to ${stopPosition} has no intact snapshot set from which to recover`;
    return base === undefined && needsRepair('CORRUPT', [missing, ...unusable.map(({ reason }) => reason)].join('; '));
  },
  // The log has a later term than the member has stored. The member must remember that term. Otherwise it could follow
  // a deposed leader, which would mistake the later term's entries for its own and count them as acknowledged.
  TERM_UNSTORED: (info) => {
    const unstoredTerm = info.repairCause?.kind === 'CORRUPT' ? undefined : differingTerms(info).at(-1)?.logged;
    return unstoredTerm && { isUnverified: true, unstoredTerm };
  },
  REQUESTED: ({ repairCause }) => repairCause && { repairCause },
  IMPORTED: ({ isImported }) => isImported && { isUnverified: true },
  // If the newest snapshot is lost, the member prefers to copy another member's. Its own older snapshot is only a last
  // resort, because the services may be unable to load it, or to apply the log after it.
  SNAPSHOT_LOST: ({ base, lostSnapshotPosition = -1, unusable: [newest] }) =>
    (newest !== undefined || (base?.logPosition ?? 0) < lostSnapshotPosition) &&
    needsRepair('OUTDATED', newest?.reason ?? `the newest snapshots are corrupt: logPosition=${lostSnapshotPosition}`),
  INTACT: () => ({}),
} satisfies Record<string, (info: DiskInfo) => Omit<DiskAssessment, 'row'> | false | undefined>;

export const EMPTY_LOG: LogExtent = { startPosition: 0, stopPosition: 0 };

export function assessDisk(info: DiskInfo): DiskAssessment {
  const { base, log, logCorruption, terms } = info;
  assert(
    base !== undefined || (logCorruption === undefined && terms.length === 0),
    'a log is read only after a base (recovery start point) has been found',
  );
  assert(
    base === undefined || (log !== undefined && isWithin(log, base.logPosition)),
    `the log must continue from its base (recovery start point): logPosition=${base?.logPosition}`,
  );
  for (const [row, evaluate] of Object.entries(RULES)) {
    const assessment = evaluate(info);
    if (assessment) {
      return { row, ...assessment } as DiskAssessment;
    }
  }
  assert(false, 'no recovery rule matched the state on disk, although the last row always applies');
}

/**
 * Finds the terms for which the member record and the log differ. A difference is harmless on a disk from a backup or a
 * Java member, because those copy the log before they store its terms. Such disks have a commit position of 0.
 */
function differingTerms({ commitPosition, terms }: DiskInfo) {
  return terms.flatMap(({ stored, logged = stored }) => {
    const termIdDifference = logged.leadershipTermId - stored.leadershipTermId;
    const mayBeUnstored = commitPosition === 0 && termIdDifference > 0 && termIdDifference <= MAX_UNSTORED_TERM_GAP;
    return termIdDifference === 0 ? [] : [{ stored, logged, mayBeUnstored }];
  });
}

/** Returns the recovery bases from which the log continues without a gap, newest first. */
export function recoveryBases(entries: readonly RecoveryEntry[], log: LogExtent, serviceCount: number): RecoveryBase[] {
  const sets = usableSnapshotSets(entries, log, serviceCount).map((set) => ({
    logPosition: set.logPosition,
    recordingIds: [set.moduleRecordingId, ...set.serviceRecordingIds],
  }));
  const hasFullLog = log.startPosition === 0 && !entries.some(isSeedSnapshot);
  return [...(hasFullLog ? [{ logPosition: 0, recordingIds: [] }] : []), ...sets].reverse();
}

/** Whether the entry is a seed: a snapshot from an earlier log that is the initial state of the current log. */
export function isSeedSnapshot({ type, logPosition }: RecoveryEntry): boolean {
  return type === 'SNAPSHOT' && logPosition === 0;
}

/** The valid and complete snapshot sets whose positions are within the log, oldest first. */
export function usableSnapshotSets(
  entries: readonly RecoveryEntry[],
  log: LogExtent | undefined,
  serviceCount: number,
) {
  const valid = entries.filter(({ isValid }) => isValid);
  return completeSnapshotSets(valid, serviceCount).filter(
    ({ logPosition }) => log === undefined || isWithin(log, logPosition),
  );
}

/** The number of services that took part in the newest snapshot. Undefined if there has been none. */
export function snapshotServiceCount(entries: readonly RecoveryEntry[]): number | undefined {
  const snapshots = entries.filter(({ type }) => type === 'SNAPSHOT');
  // The entry of the consensus module is stored last, so only a set with that entry is complete.
  const newest = snapshots
    .filter(({ serviceId }) => serviceId === NULL_VALUE)
    .sort((left, right) => left.logPosition - right.logPosition)
    .at(-1);
  const set = snapshots.filter(({ logPosition }) => logPosition === newest?.logPosition);
  return newest && Math.max(...set.map(({ serviceId }) => serviceId)) + 1;
}

function isWithin({ startPosition, stopPosition }: LogExtent, position: number): boolean {
  return position >= startPosition && position <= stopPosition;
}

/**
 * Plans what a member loads after its disk has been assessed as usable: the newest valid set of snapshots, and the log
 * after it.
 *
 * @param entries the entries of recording.log, in any order.
 * @param log undefined if there is no recording of the log.
 */
export function planRecovery(
  entries: readonly RecoveryEntry[],
  log: LogExtent | undefined,
  serviceCount: number,
  candidateTermId: number,
): RecoveryPlan {
  const valid = entries.filter(({ isValid }) => isValid);
  const snapshots = usableSnapshotSets(entries, log, serviceCount).at(-1);
  assert(
    snapshots !== undefined || (log?.startPosition ?? 0) === 0,
    `a purged log needs a snapshot set: startPosition=${log?.startPosition}`,
  );
  const commitPosition = snapshots?.logPosition ?? 0;
  const appendPosition = log?.stopPosition ?? commitPosition;
  const terms = withoutPlaceholderTerms(
    valid
      .filter(({ termBaseLogPosition, type }) => type === 'TERM' && termBaseLogPosition <= appendPosition)
      .sort((left, right) => left.leadershipTermId - right.leadershipTermId),
  );
  if (terms.length === 0 && snapshots !== undefined) {
    // The snapshots came without a log, so their term is taken as the first term of the log.
    terms.push({ leadershipTermId: snapshots.leadershipTermId, termBaseLogPosition: commitPosition });
  }
  return { snapshots, recovered: { candidateTermId, terms, appendPosition, commitPosition } };
}

/** Returns the complete snapshot sets, oldest first. */
function completeSnapshotSets(entries: readonly RecoveryEntry[], serviceCount: number): SnapshotSet[] {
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
