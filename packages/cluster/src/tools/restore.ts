// SPDX-License-Identifier: Apache-2.0
/** The command `restore`: creates the directories of one member from a restore point. */
import { crc32 } from 'node:zlib';
import { AeronError, EXIT_SUCCESS, withFields } from '@aeron/core/internal';
import {
  boundEndpoints,
  type ClusterMember,
  memberFromAddress,
  parseClusterMembers,
} from '../config/cluster-members.ts';
import { initialMembersOf, type MemberConfiguration } from '../consensus/addresses.ts';
import { awaitsIncarnation } from '../consensus/plan-start.ts';
import { FIXES, REJECTIONS } from '../consensus/start-rejections.ts';
import { MemberFiles } from '../files/member-files.ts';
import { readNewestCopy } from '../files/member-record.ts';
import type { BackupDirectory } from '../restore-points/backup-directory.ts';
import {
  checkNoOmittedEntries,
  choosePoint,
  parseTarget,
  type RestoreTarget,
  truncatePointAt,
} from '../restore-points/choose-points.ts';
import { formatPositions, type RestorePoint, timeText } from '../restore-points/manifest.ts';
import { CorruptPartError } from '../restore-points/part-store.ts';
import { checkClusterTime } from '../restore-points/point-times.ts';
import { PointReader } from '../restore-points/read-point.ts';
import { checkFreeSpace, LOG_RECORDING_ID, type PointTarget, writePoint } from '../restore-points/write-point.ts';
import { describeIncarnation, type NewIncarnation, prepareIncarnation, replaceEntries } from './new-incarnation.ts';
import { createProgress, runPointTask, withBackup } from './point-commands.ts';
import type { ClusterToolContext } from './tool-context.ts';

export interface OpenRestorePoint {
  readonly backup: BackupDirectory;
  /** The restore point. Its log ends with the last entry that is to be restored. */
  readonly point: RestorePoint;
  readonly reader: PointReader;
}

export async function restore(context: ClusterToolContext, args: readonly string[]): Promise<number> {
  const { settings } = context;
  const { files } = context.platform;
  const [clusterDirectory = '', archiveDirectory = ''] = args.slice(0, 2).map((path) => files.canonical(path));
  const target = { files, clusterDirectory, archiveDirectory };
  const restoreTarget = { pointId: settings.pointId, ...parseTarget(settings.to) };
  const [existingPath] = listContents(target);
  if (existingPath !== undefined) {
    // Leftovers of an interrupted restore are not deleted, because that restore may have used another archive
    // directory.
    const record = readNewestCopy(files, clusterDirectory);
    throw new AeronError(
      'FILE_ACCESS',
      record !== undefined && awaitsIncarnation(record) && record.configuration === undefined
        ? withFields`${REJECTIONS.RESTORE_INCOMPLETE.problem}: path=${clusterDirectory}. ${FIXES.RESTORE_AGAIN}`
        : withFields`restore requires empty directories: found=${existingPath}; move the old files away`,
    );
  }
  await withBackup(context, restoreTarget, async (backup) => {
    const openedPoint = await openPoint(context, backup, restoreTarget);
    const { point, reader } = openedPoint;
    const configuration = membersToRestore(context, point, args.slice(2));
    const oldEndpoints = (point.configuration ?? configuration).members.map(({ endpoints }) => endpoints);
    const hasNewAddresses = !configuration.members.some(({ endpoints }) => oldEndpoints.includes(endpoints));
    const sourceId = sourceIdOf(reader, configuration);
    const incarnation = { sourceId, configuration, hasNewAddresses, logPosition: reader.logPosition };
    checkFreeSpace(point, target);
    await writeMemberDirectories(context, openedPoint, target, incarnation);
  }).catch((error) => {
    const advice = 'The command verify-backup lists the intact restore points. Choose one with --point';
    throw error instanceof CorruptPartError ? new AeronError(error.code, `${error.message}. ${advice}`) : error;
  });
  return EXIT_SUCCESS;
}

export async function openPoint(
  context: ClusterToolContext,
  backup: BackupDirectory,
  restoreTarget: RestoreTarget,
): Promise<OpenRestorePoint> {
  const basePoint = choosePoint(backup, restoreTarget);
  const reader = new PointReader(backup.parts, basePoint.snapshots);
  await runPointTask(context, reader.readLog(basePoint.log, restoreTarget.timeMs));
  if (reader.terms.length === 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `the log has no entry at or before this position: --to=${restoreTarget.position}`,
    );
  }
  const point = { ...truncatePointAt(basePoint, reader.logPosition), timeMs: reader.timeMs };
  checkNoOmittedEntries(backup.points, point, restoreTarget);
  if (restoreTarget.timeMs !== undefined) {
    const nowMs = Math.floor(context.platform.clock.epochMs());
    const warning = checkClusterTime(backup.points, point, restoreTarget.timeMs, reader.nextTimeMs, nowMs);
    if (warning !== undefined) {
      context.print(warning);
    }
  }
  return { backup, reader, point };
}

async function writeMemberDirectories(
  context: ClusterToolContext,
  { backup, point, reader }: OpenRestorePoint,
  target: PointTarget,
  incarnation: NewIncarnation,
): Promise<void> {
  const { files, clusterDirectory } = target;
  const progress = createProgress(context);
  files.createDirectories(clusterDirectory);
  const onError = (error: Error): void => context.print(error.message);
  const memberFiles = new MemberFiles(context.platform, clusterDirectory, { canRepair: false, onError });
  try {
    // Marks the directory as incomplete first, so that a member cannot bootstrap a new cluster after an interrupted
    // restore.
    memberFiles.change({ origin: { sourceId: 1, initialDiskIds: [] } });
    await runPointTask(context, writePoint(backup.parts, point, target, progress), progress);
    const recordingIds = [point.log, ...point.snapshots].map((_, index) => LOG_RECORDING_ID + index);
    prepareIncarnation(context, memberFiles, incarnation, () =>
      replaceEntries(memberFiles, point.snapshots, reader.terms, recordingIds),
    );
  } catch (error) {
    for (const path of listContents(target)) {
      files[files.kind(path) === 'file' ? 'deleteFile' : 'deleteTree'](path);
    }
    throw error;
  } finally {
    memberFiles.close();
  }
  const details = withFields`point=${context.settings.pointId ?? point.id} lastEntryTime=${timeText(reader.timeMs)}`;
  context.print(withFields`member restored: ${formatPositions(point)} ${details}`);
  describeIncarnation(context, incarnation, reader.isTyped);
  if (reader.isTyped) {
    context.print(
      'Grants and limits were also rolled back to the lastEntryTime shown above. Repeat each revoke, remove-caller and set-limit command that you ran after that time.',
    );
  }
}

/**
 * Returns the members of the restored cluster.
 *
 * @param addresses the address of each member, or a single value in the format of `aeron.cluster.members`. If the list
 *   is empty, the backup's member list is used.
 * @throws AeronError if neither `addresses` nor the backup has the members; ConfigurationError.
 */
function membersToRestore(
  { directory }: ClusterToolContext,
  { configuration }: RestorePoint,
  addresses: readonly string[],
): MemberConfiguration {
  if (addresses.length > 0) {
    const members = addresses.flatMap((text, id): readonly ClusterMember[] =>
      addresses.length === 1 && /^\d+,/.test(text) ? parseClusterMembers(text) : [memberFromAddress(id, text)],
    );
    const endpoints = members.flatMap(boundEndpoints);
    const duplicate = endpoints.find((endpoint, index) => endpoints.indexOf(endpoint) < index);
    if (duplicate !== undefined) {
      throw new AeronError('INVALID_ARGUMENT', withFields`two members have the same endpoint: endpoint=${duplicate}`);
    }
    return initialMembersOf(members);
  }
  if (configuration === undefined) {
    const problem = withFields`the backup has no member list, for example because Java Aeron created it: path=${directory}`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`${problem}. Specify the address of each member after the two directories`,
    );
  }
  return configuration;
}

/** Derives a deterministic id for the restored data. The last term's timestamp distinguishes different clusters. */
function sourceIdOf({ logPosition, terms }: PointReader, { changeTermId, members }: MemberConfiguration): number {
  const { leadershipTermId, timestamp } = terms.at(-1) ?? {};
  const voters = members.map(({ id, role }) => [id, role]);
  return crc32(JSON.stringify([logPosition, leadershipTermId, timestamp, changeTermId, voters])) + 1;
}

/** Lists the contents of both target directories. Ignores `lost+found`, so that a new file system counts as empty. */
function listContents({ files, archiveDirectory, clusterDirectory }: PointTarget): string[] {
  return [archiveDirectory, clusterDirectory].flatMap((directory) =>
    (files.kind(directory) === 'none' ? [] : files.list(directory))
      .filter((name) => name !== 'lost+found')
      .map((name) => `${directory}/${name}`),
  );
}
