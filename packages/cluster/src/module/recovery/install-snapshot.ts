// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the data of a member with a set of snapshots from another member. See
 * docs/internals/recovery.md#repairing-a-member.
 *
 *     copy the snapshots ─▶ create an empty log that begins at their position ─▶ switch to both
 *
 * The switch is one change of the member's record. If the member restarts before it, the repair starts over. After it,
 * the member starts as usual, and gets the rest of the log from the leader. The old recordings stay until it has caught
 * up, if there is enough disk space for them.
 */

import { RegistrationError } from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { AeronError, isAeronError, type Task, toError, until, withFields } from '@aeron/core/internal';
import { type LogStateReport, NULL_VALUE, type ReportedSnapshot } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import type { RejoinPlan } from '../../consensus/plan-rejoin.ts';
import type { FileLists } from '../../files/service-file-list.ts';
import { describeRecording, purgeRecording } from '../../recordings/archive-calls.ts';
import { Recording } from '../../recordings/recording.ts';
import { copySnapshots, memberSource } from '../../recordings/replicate.ts';
import { readFileLists } from '../../recordings/snapshot-format.ts';
import { type LogFormat, localLogChannel, publicationChannel } from '../log/log-channels.ts';
import { snapshotStreamIds } from '../log/module-snapshot.ts';
import { joinIncarnationInBackground } from './join-incarnation.ts';
import type { RepairSpace } from './repair-space.ts';
import type { DiskAccess } from './start-dependencies.ts';
import type { StartupFileRepair } from './startup-file-repair.ts';

interface SnapshotInstall {
  readonly repairCause: RepairCause;
  readonly plan: RejoinPlan;
  /** The log states that the other members of this incarnation reported. */
  readonly probeReplies: readonly LogStateReport[];
  readonly incarnationId: number;
  readonly files: StartupFileRepair;
  readonly space: RepairSpace;
  /** Whether the old data may be deleted before the new data is complete. */
  readonly canDeleteOldDataFirst: boolean;
}

/** The local copies of the snapshots, and the empty log recording that begins at their position. */
interface InstalledSnapshots {
  readonly snapshots: readonly ReportedSnapshot[];
  readonly logRecordingId?: number;
}

/** Copies and installs the snapshots that `plan` selects. @returns false if no member delivered them. */
export function* installSnapshot(disk: DiskAccess, installation: SnapshotInstall): Task<boolean> {
  const { memberFiles, platform, recordingLog } = disk;
  const { repairCause, plan, incarnationId, space, canDeleteOldDataFirst } = installation;
  if (repairCause.kind !== 'EMPTY') {
    // Store the repair cause first. An archive that has lost recordings may reuse their ids for the copies, so after a
    // crash the disk could wrongly look intact.
    yield* memberFiles.storeInBackground({ repairCause });
  }
  const oldRecordingIds = [...memberFiles.record.retiredRecordingIds, ...listedRecordingIds(disk)];
  const retiredRecordingIds = repairCause.isForeign ? [] : yield* filterClusterRecordings(disk, oldRecordingIds);
  space.deletableRecordingIds = canDeleteOldDataFirst && !repairCause.isForeign ? retiredRecordingIds : undefined;
  const start = yield* fetchSnapshots(disk, installation);
  if (start === undefined) {
    return false;
  }
  const candidateTermId = Math.max(plan.candidateTermId, memberFiles.candidateTermId);
  const vote = { candidateTermId, logPosition: 0, timestamp: Math.floor(platform.clock.epochMs()) };
  const isRejoining = plan.isRejoining || memberFiles.record.isRejoining;
  const clearedFields = {
    repairCause: undefined,
    lostSnapshotPosition: undefined,
    logOrigin: undefined,
    commitPosition: 0,
  };
  if (recordingLog.entries.length > 0 && repairCause.kind !== 'EMPTY' && !space.hasDeletedOldData) {
    disk.logger.log(
      'DATA_DISCARDED',
      withFields`member ${disk.membership.memberId} is discarding its log and snapshots to copy the other members' data: logPosition=${plan.logPosition}`,
    );
  }
  yield* joinIncarnationInBackground(
    disk,
    incarnationId,
    { ...clearedFields, vote, isRejoining, retiredRecordingIds },
    () => {
      const { snapshots, logRecordingId: recordingId } = start;
      recordingLog.truncate(NULL_VALUE, 0);
      memberFiles.summary.removeFrom(0);
      for (const snapshot of snapshots) {
        recordingLog.appendSnapshot(snapshot);
      }
      if (snapshots[0] !== undefined && recordingId !== undefined) {
        const { leadershipTermId, termBaseLogPosition, timestamp } = snapshots[0];
        recordingLog.storeTerm({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
      }
    },
  );
  return true;
}

/**
 * Copies the snapshots that `plan` selects from the first member that delivers them. If the plan begins at position 0,
 * there is usually nothing to copy: that position has snapshots only if the log was seeded with them.
 *
 * @returns undefined if the copy failed, or does not fit on the disk.
 */
function* fetchSnapshots(
  disk: DiskAccess,
  { probeReplies, plan, files, space }: SnapshotInstall,
): Task<InstalledSnapshots | undefined> {
  const { archive, config, logger, onError, membership } = disk;
  const { logPosition } = plan;
  const sources = probeReplies.filter(({ snapshots }) => snapshots.some((each) => each.logPosition === logPosition));
  if (!(yield* space.freeForSnapshots(logPosition))) {
    return undefined;
  }
  let formatTooNewCount = 0;
  for (const source of sources) {
    const { memberId } = source;
    const snapshotSet = source.snapshots.filter((snapshot) => snapshot.logPosition === logPosition);
    let snapshots: ReportedSnapshot[];
    let lists: FileLists;
    try {
      const onProgress = logger.beginProgress('REPAIR_PROGRESS', withFields`copying a snapshot: peerId=${memberId}`);
      const copySource = { ...memberSource(config, archive, membership.get(memberId)), onProgress };
      snapshots = yield* copySnapshots(archive, copySource, snapshotSet, disk.memberFiles);
      lists = yield* readFileLists(archive, config, snapshots);
    } catch (cause) {
      // FORMAT_TOO_NEW is fatal only if the copy from every member fails with it, because corruption in a recording
      // without checksums can look like a newer format.
      if (isAeronError(cause, 'FORMAT_TOO_NEW') && ++formatTooNewCount === sources.length) {
        throw cause;
      }
      const text = `failed to copy the snapshots of member ${memberId}, retrying: ${toError(cause).message}`;
      onError(new AeronError('COPY_FAILED', text, { cause }));
      yield* space.onFailedCopy(cause);
      continue;
    }
    if (!((yield* space.freeForFiles(logPosition, lists)) && (yield* files.complete(lists, memberId)))) {
      return undefined;
    }
    const logRecordingId = yield* createLog(disk, logPosition, source);
    logger.log(
      'REPAIR_PROGRESS',
      withFields`member ${config.clusterMemberId} copied the snapshots of member ${memberId}: logPosition=${logPosition}`,
    );
    return { snapshots, logRecordingId };
  }
  return sources.length === 0 ? { snapshots: [] } : undefined;
}

/**
 * Creates an empty log. It opens a publication with the same parameters as a leader's log, starts to record it, and
 * publishes nothing.
 *
 * @returns the id of the recording.
 */
export function* createLog(disk: DiskAccess, position: number, format: LogFormat | undefined): Task<number> {
  const { aeron, archive, config, platform } = disk;
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const pendingPublication = addPublication(
    aeron,
    publicationChannel(disk, tags, position, format),
    config.logStreamId,
  );
  try {
    const { sessionId, streamId } = yield* until('CREATE_LOG', () =>
      pendingPublication.poll(platform.clock.nanoTime()),
    );
    const channel = localLogChannel(config, tags[0], sessionId);
    return yield* new Recording(archive, { channel, streamId, sourceLocation: 'LOCAL' }).started();
  } catch (cause) {
    // Replace the driver's advice to use a smaller term length, because this member can't choose it.
    if (format !== undefined && cause instanceof RegistrationError && cause.errorCode === 'STORAGE_SPACE') {
      const problem = withFields`the driver has insufficient space for the cluster's log: term-length=${format.termBufferLength}`;
      const advice =
        "Enlarge the file system of aeron.dir, or raise the memory limit if the driver's error names one. Lowering term-length on this member does not help, because it must use the cluster's term length";
      throw new AeronError('STORAGE_SPACE', withFields`${problem}. ${advice}. Driver error: ${cause.message}`, {
        cause,
      });
    }
    throw cause;
  } finally {
    pendingPublication.cancel();
  }
}

/** Deletes the recordings that installed snapshots replaced. Call it once the new log is caught up and durable. */
export function* purgeRetiredRecordings(disk: DiskAccess): Task<void> {
  const { retiredRecordingIds } = disk.memberFiles.record;
  for (const id of yield* filterClusterRecordings(disk, retiredRecordingIds)) {
    if (!listedRecordingIds(disk).includes(id)) {
      yield* purgeRecording(disk.archive, id);
    }
  }
  yield* disk.memberFiles.storeInBackground({ retiredRecordingIds: [] });
  disk.logger.log(
    'REPAIR_PROGRESS',
    withFields`repair complete, old recordings deleted: recordingIds=${retiredRecordingIds}`,
  );
}

function listedRecordingIds({ recordingLog }: DiskAccess): number[] {
  return recordingLog.entries.filter(({ type }) => type !== 'STANDBY_SNAPSHOT').map(({ recordingId }) => recordingId);
}

/** Keeps only the ids of log and snapshot recordings, because a corrupt file may refer to unrelated recordings. */
function* filterClusterRecordings({ archive, config }: DiskAccess, recordingIds: readonly number[]): Task<number[]> {
  const streamIds = [config.logStreamId, ...snapshotStreamIds(config)];
  const ids: number[] = [];
  for (const id of new Set(recordingIds)) {
    const descriptor = yield* describeRecording(archive, id);
    if (descriptor !== undefined && streamIds.includes(descriptor.streamId)) {
      ids.push(id);
    }
  }
  return ids;
}
