// SPDX-License-Identifier: Apache-2.0
/**
 * `force-new-cluster`: after a majority of the members is lost, makes this member the sole member of a new
 * incarnation. See docs/internals/recovery.md#incarnations.
 */
import type { ArchivedRecording } from '@aeron/archive/internal';
import { AeronError, EXIT_SUCCESS, withFields } from '@aeron/core/internal';
import { votersOf } from '../consensus/configuration.ts';
import { type RecoveryBase, recoveryBases, snapshotServiceCount } from '../consensus/plan-recovery.ts';
import { incarnationText, NO_INCARNATION } from '../consensus/plan-rejoin.ts';
import { FIXES, fixText } from '../consensus/start-rejections.ts';
import { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, readNewestCopy, validEntries } from '../files/member-record.ts';
import { clearRemovalMarker } from '../files/removal-marker.ts';
import { stopOrInfinity } from '../recordings/snapshot-format.ts';
import { whileStopped } from './mark-files.ts';
import {
  describeIncarnation,
  type NewIncarnation,
  prepareIncarnation,
  singleMemberIncarnation,
} from './new-incarnation.ts';
import { corruptionMessage, findMemberLog, recordingsOf } from './stored-log.ts';
import { type ClusterToolContext, fail } from './tool-context.ts';

/** An archive rebuilds a corrupt catalog from its commit files at startup. This tool can't, hence this advice. */
const CATALOG_ADVICE =
  'The cause may be a corrupt archive catalog. To rule that out, start the member once, stop it, and retry';

export function forceNewCluster(context: ClusterToolContext): Promise<number> {
  return whileStopped(context, () => {
    const { directory, platform, print, settings } = context;
    const newestRecord = readNewestCopy(platform.files, directory);
    if (newestRecord === undefined) {
      return fail(context, `nothing was changed, because the directory has no intact member record: path=${directory}`);
    }
    if (settings.isDryRun) {
      return forceFromRecord(context, newestRecord, () => undefined);
    }
    const files = new MemberFiles(platform, directory, { canRepair: false, onError: (error) => print(error.message) });
    try {
      return forceFromRecord(context, files.record, (incarnation) => {
        clearRemovalMarker(platform.files, directory);
        prepareIncarnation(context, files, incarnation);
      });
    } finally {
      files.close();
    }
  });
}

function forceFromRecord(
  context: ClusterToolContext,
  record: MemberRecord,
  storeIncarnation: (incarnation: NewIncarnation) => void,
): number {
  const { commitPosition, configuration, incarnationId = NO_INCARNATION, repairCause, latestTermId, memberId } = record;
  const self = configuration?.members.find(({ id }) => id === memberId);
  const advice = 'Choose another member, or restore a backup';
  if (configuration === undefined || self === undefined || latestTermId < 0) {
    return fail(context, `nothing was changed, because this directory has never held a member's log. ${advice}`);
  }
  if (repairCause !== undefined && repairCause.kind !== 'OUTDATED') {
    return fail(
      context,
      `nothing was changed, because this member needs a repair: ${repairCause.reason}. ${advice}. ${fixText('SALVAGE', context.directory)}`,
    );
  }
  if (votersOf(configuration, self.id).otherIds.length === 0 && record.foreignMemberAddress === undefined) {
    context.print(`nothing was changed, because member ${self.id} is already the only voter and can start alone`);
    return EXIT_SUCCESS;
  }
  const exitCode = checkRecordings(context, record);
  if (exitCode !== EXIT_SUCCESS) {
    return exitCode;
  }
  const incarnation = singleMemberIncarnation(context, { ...record, configuration }, commitPosition);
  storeIncarnation(incarnation);
  const details = withFields`commitPosition=${commitPosition} incarnationId=${incarnationText(incarnationId)}`;
  context.print(
    withFields`Member ${self.id} has a log that is known to be committed at least up to this position: ${details}`,
  );
  if (record.isRejoining) {
    context.print('This member was still catching up after a repair or a join, so it may be far behind.');
  }
  describeIncarnation(context, incarnation);
  context.print(
    context.settings.isDryRun
      ? 'This was a dry run: nothing was changed.'
      : `Member ${self.id} is now the only member of a new cluster. Start it, and then add the other members one at a time. ${FIXES.JOIN}`,
  );
  return EXIT_SUCCESS;
}

/**
 * Checks that the member has an intact recovery point, and all committed entries after it.
 *
 * Prints the log's last term and end position, which an operator uses to choose among the surviving members. The commit
 * position is unsuitable for that choice, because a follower stores it only after the leader has responded to the
 * client.
 * @returns the exit code.
 */
function checkRecordings(context: ClusterToolContext, record: MemberRecord): number {
  const { directory, platform, print, settings } = context;
  const { commitPosition, logOrigin, memberId } = record;
  const reject = (reason: string, advice: string) => fail(context, `nothing was changed, because ${reason}. ${advice}`);
  const entries = validEntries(record.recordingLog) ?? [];
  const recordings = recordingsOf(platform.files, directory, settings.archiveDirectoryName);
  const log = findMemberLog(recordings, entries, logOrigin);
  if (recordings === undefined || log === undefined) {
    const advice = `If the archive directory is elsewhere, specify it with --archive-dir. ${CATALOG_ADVICE}`;
    return reject(`this member's log was not found: path=${directory}`, advice);
  }
  const advice = `${CATALOG_ADVICE}. If that does not help, choose another member, unless the salvage command would recover more data from this one. ${fixText('SALVAGE', directory)}`;
  const extent = { startPosition: log.startPosition, stopPosition: stopOrInfinity(log) };
  const bases = recoveryBases(entries, extent, snapshotServiceCount(entries) ?? 0);
  const base = bases.find((each) => verifySnapshots(context, recordings, each));
  if (base === undefined) {
    return reject(`this member has no intact snapshots from which to recover: path=${directory}`, advice);
  }
  const logEndPosition = findIntactEndPosition(context, log, base.logPosition);
  if (logEndPosition < commitPosition) {
    const details = `intactPosition=${logEndPosition} expected=${commitPosition}`;
    return reject(`this member's log is missing committed entries: ${details}`, advice);
  }
  // Takes the last term from the recording log, because `record.latestTermId` may name a term that was truncated.
  const lastTermId = entries
    .filter(
      ({ type, isValid, termBaseLogPosition }) => type === 'TERM' && isValid && termBaseLogPosition <= logEndPosition,
    )
    .reduce((last, { leadershipTermId }) => Math.max(last, leadershipTermId), -1);
  const end = { lastTermId, logEndPosition };
  print(`The log of member ${memberId} ends at: lastTermId=${lastTermId} logEndPosition=${logEndPosition}`, end);
  if (settings.isDryRun) {
    print(
      'Choose the surviving member with the highest lastTermId, and among those the one with the highest logEndPosition.',
    );
  }
  return EXIT_SUCCESS;
}

/** @returns whether the snapshots are intact. Prints the reason if they are not. */
function verifySnapshots(
  { print }: ClusterToolContext,
  recordings: ReadonlyMap<number, ArchivedRecording>,
  { logPosition, recordingIds }: RecoveryBase,
): boolean {
  try {
    for (const recordingId of recordingIds) {
      const snapshot = recordings.get(recordingId);
      if (snapshot === undefined) {
        throw new AeronError(
          'SNAPSHOT_UNUSABLE',
          withFields`snapshot recording not found in the archive: recordingId=${recordingId}`,
        );
      }
      for (const _ of snapshot.frames(0, stopOrInfinity(snapshot))) {
        // Reading a frame verifies it.
      }
    }
    return true;
  } catch (error) {
    print(withFields`The snapshots at logPosition=${logPosition} are corrupt: ${corruptionMessage(error)}`);
    return false;
  }
}

/** Reads the log to find where its intact data ends, because the catalog has no stop position after a crash. */
function findIntactEndPosition(
  { directory, print }: ClusterToolContext,
  log: ArchivedRecording,
  snapshotPosition: number,
): number {
  let position = snapshotPosition;
  try {
    for (const { endPosition } of log.frames(position, stopOrInfinity(log))) {
      position = endPosition;
    }
  } catch (error) {
    print(`The log is usable only up to an incomplete write or corruption: ${corruptionMessage(error)}`);
    const advice = 'Before you choose another member, check how much of this log can be saved';
    print(
      `There may be acknowledged writes after the usable part of the log. ${advice}. ${fixText('SALVAGE', directory)}`,
    );
  }
  return position;
}
