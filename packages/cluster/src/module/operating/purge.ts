// SPDX-License-Identifier: Apache-2.0
/** Deletes the snapshots and the part of the log that `planRetention` does not keep. */

import { segmentBasePosition } from '@aeron/archive/internal';
import { assert, type MessageText, type Task, withFields } from '@aeron/core/internal';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { usableSnapshotSets } from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { planRetention } from '../../consensus/plan-retention.ts';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { describeRecording, makeDurable, purgeRecording, purgeSegments } from '../../recordings/archive-calls.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { RecoveryProbe } from '../recovery/recovery-probe.ts';

/** The options of `ConsensusModule.purge`. */
export interface PurgeOptions {
  /** Snapshot sets to keep, at least 1. No log is deleted while fewer exist. Default: `retentionSnapshotCount`. */
  readonly snapshotCount?: number | undefined;
  /** Only reports what would be deleted. */
  readonly isDryRun?: boolean | undefined;
}

/** The data that a purge deleted, or would delete in a dry run. */
export interface PurgeResult {
  /** Log positions of the deleted snapshot sets. */
  readonly deletedSnapshotPositions: readonly number[];
  /** Log positions of the retained snapshot sets. */
  readonly keptSnapshotPositions: readonly number[];
  /** Bytes deleted from the start of the log. Only whole segment files are deleted. */
  readonly deletedLogBytes: number;
  /** The position at which the log begins after the purge. */
  readonly logStartPosition: number;
  /** The members that prevented deleting more of the log, as they are catching up or can't install a snapshot. */
  readonly awaitedMemberIds: readonly number[];
}

interface PurgeRequest {
  readonly snapshotCount: number;
  readonly isDryRun: boolean;
  readonly hasJavaPeer: boolean;
}

/** The maximum number of positions that the printed result lists, because it must fit in one message. */
const MAX_LISTED_POSITIONS = 20;

export function* purge(
  dependencies: LogDependencies,
  recoveryProbe: RecoveryProbe,
  { snapshotCount, isDryRun, hasJavaPeer }: PurgeRequest,
): Task<PurgeResult> {
  const { archive, config, memberFiles, recording, recordingLog, membership } = dependencies;
  const { recordingId } = recording;
  const log = yield* describeRecording(archive, recordingId);
  assert(log !== undefined, `log recording not found in the archive: recordingId=${recordingId}`);
  const snapshots = recordingLog.entries.filter(({ type }) => type === 'SNAPSHOT');
  const positions = yield* usableSnapshotPositions(dependencies, snapshots, log.startPosition);
  const reports = yield* recoveryProbe.queryMembers(membership.others.map(({ id }) => id));
  // A Java member does not respond to the recovery probe, and can't install a snapshot. So a cluster with Java members
  // keeps its whole log while a voter is unreachable.
  const hasJavaMembers =
    hasJavaPeer || memberFiles.record.incarnationId === NO_INCARNATION || reports.some((each) => each.hasJavaPeer);
  const unreachableIds = membership.voters.otherIds.filter(
    (id) => !reports.some((each) => each.memberId === id && each.diskId !== 0),
  );
  const shouldKeepWholeLog = (hasJavaMembers || !config.rejoinEnabled) && unreachableIds.length > 0;
  // If this member is low on disk space, it retains no log for lagging members that can install a snapshot.
  const awaitedReports =
    hasJavaMembers || !config.rejoinEnabled || dependencies.counters.diskLevel.get() === DISK_OK ? reports : [];
  const neededPosition = shouldKeepWholeLog ? 'all' : Math.min(...awaitedReports.map(({ logPosition }) => logPosition));
  const plan = planRetention(positions, snapshotCount, neededPosition, log.startPosition);
  const [oldestKeptPosition = 0] = positions.slice(-snapshotCount);
  const newStartPosition = Math.max(log.startPosition, segmentBasePosition(log, plan.logStartPosition));
  // While the log begins at 0, keep the snapshots at position 0. Only they contain a seeded initial state.
  const keptPositions = newStartPosition === 0 ? [0, ...plan.keptPositions] : plan.keptPositions;
  const expired = snapshots.filter(
    ({ logPosition }) => logPosition < oldestKeptPosition && !keptPositions.includes(logPosition),
  );
  if (!isDryRun) {
    // The log must be durable up to the retained snapshot sets. A standby or Java Aeron may have written those sets
    // without syncing this log.
    yield* makeDurable(archive, recordingId, Math.max(0, ...plan.keptPositions));
    yield* memberFiles.storeInBackground(); // the newest snapshot set's entries may not be durable yet
    yield* deleteSnapshots(dependencies, expired);
    if (newStartPosition > log.startPosition) {
      yield* purgeSegments(archive, recordingId, newStartPosition);
    }
  }
  return {
    deletedSnapshotPositions: [...new Set(expired.map(({ logPosition }) => logPosition))],
    keptSnapshotPositions: plan.keptPositions,
    deletedLogBytes: newStartPosition - log.startPosition,
    logStartPosition: newStartPosition,
    awaitedMemberIds: shouldKeepWholeLog
      ? unreachableIds
      : awaitedReports.filter(({ logPosition }) => logPosition < oldestKeptPosition).map(({ memberId }) => memberId),
  };
}

export function purgeLines(result: PurgeResult, isDryRun: boolean): MessageText[] {
  const verb = isDryRun ? 'would delete' : 'deleted';
  const sets = (positions: readonly number[]): MessageText =>
    withFields`count=${positions.length} logPositions=[${positions.slice(0, MAX_LISTED_POSITIONS)}${positions.length > MAX_LISTED_POSITIONS ? ',...' : ''}]`;
  return [
    withFields`${verb} snapshot sets: ${sets(result.deletedSnapshotPositions)}`,
    withFields`${verb} log: length=${result.deletedLogBytes} newStartPosition=${result.logStartPosition}`,
    withFields`retained snapshot sets: ${sets(result.keptSnapshotPositions)}`,
    ...result.awaitedMemberIds.map(
      (id) => `retained log for member ${id}, because that member is catching up, or cannot install a snapshot`,
    ),
  ];
}

/** Returns the positions of the valid snapshot sets that are in the archive and at or before the commit position. */
function* usableSnapshotPositions(
  dependencies: LogDependencies,
  snapshots: readonly RecordingLogEntry[],
  logStartPosition: number,
): Task<number[]> {
  const commitPosition = dependencies.counters.commitPosition.get();
  const recorded: RecordingLogEntry[] = [];
  for (const entry of snapshots) {
    const isUsable = entry.isValid && entry.logPosition >= logStartPosition && entry.logPosition <= commitPosition;
    const found = isUsable ? yield* describeRecording(dependencies.archive, entry.recordingId) : undefined;
    if (found !== undefined && found.stopPosition > found.startPosition) {
      recorded.push(entry);
    }
  }
  const sets = usableSnapshotSets(recorded, undefined, dependencies.config.serviceCount);
  return [...new Set(sets.map(({ logPosition }) => logPosition))];
}

/** Invalidates the entries first, so that a crash can't leave a valid entry whose recording is deleted. */
function* deleteSnapshots(dependencies: LogDependencies, expired: readonly RecordingLogEntry[]): Task<void> {
  const { archive, memberFiles, recordingLog } = dependencies;
  if (expired.length === 0) {
    return;
  }
  recordingLog.invalidate((entry) => expired.includes(entry));
  yield* memberFiles.storeInBackground();
  for (const { recordingId } of expired) {
    // An invalid entry may come from another archive, so its recording id may now name a recording that is in use.
    if ([...recordingLog.terms, ...recordingLog.snapshots].some((each) => each.recordingId === recordingId)) {
      continue;
    }
    if ((yield* describeRecording(archive, recordingId)) !== undefined) {
      yield* purgeRecording(archive, recordingId);
    }
    recordingLog.removeSnapshot(recordingId);
  }
  yield* memberFiles.storeInBackground();
}
