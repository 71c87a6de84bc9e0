// SPDX-License-Identifier: Apache-2.0
/** Repairs service files from a backup, even while the member runs. See docs/internals/recovery.md#service-files. */

import { AeronError, EXIT_SUCCESS, Progress, type Task, withFields } from '@aeron/core/internal';
import { incarnationText, NO_INCARNATION } from '../consensus/plan-rejoin.ts';
import { type ByteRange, lengthOfRanges, rangesText, subtractRanges } from '../files/byte-ranges.ts';
import { readCopies } from '../files/member-record.ts';
import { RECORDING_LOG_NAME, readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/recording-log-entry.ts';
import {
  type FileLists,
  filePath,
  inspectFile,
  type ListedFile,
  markFile,
  serviceFilesDirectory,
} from '../files/service-file-list.ts';
import { problemsText, SourcePool } from '../recordings/fetch-file.ts';
import type { FileSource } from '../recordings/file-sources.ts';
import { repairBlocks } from '../recordings/repair-blocks.ts';
import { listedFilesOf, readStoredSnapshot } from '../recordings/snapshot-format.ts';
import { backupFileSources } from '../restore-points/backup-directory.ts';
import { listsTopicFile } from '../restore-points/service-kind.ts';
import { servicesDirectory } from './mark-files.ts';
import { recordingsOf } from './stored-log.ts';
import { type ClusterToolContext, fail, fieldsText, runDiskTask } from './tool-context.ts';

const MAX_REPORTED_SOURCES = 3;

interface RepairTarget {
  readonly serviceId: number;
  readonly directory: string;
  readonly file: ListedFile;
}

interface SourceGroup {
  readonly pool: SourcePool;
  readonly needsVerification: boolean;
}

export async function repair(context: ClusterToolContext, [backup = '']: readonly string[]): Promise<number> {
  const lists = newestFileLists(context);
  const groups = sourceGroups(context, context.platform.files.canonical(backup));
  const root = await servicesDirectory(context);
  const total = { fileCount: 0, repairedBytes: 0, corruptBytes: 0 };
  const progress = new Progress(context.platform.clock, context.printProgress);
  progress.begin(
    'checking files',
    lists.flat().reduce((sum, { length }) => sum + length, 0),
  );
  let isTopicCorrupt = false;
  for (const [serviceId, list] of lists.entries()) {
    for (const file of list) {
      const target = { serviceId, directory: serviceFilesDirectory(root, serviceId), file };
      const { repaired, left } = await runDiskTask(context, repairFile(context, target, groups));
      progress.advance(file.length);
      isTopicCorrupt ||= left.length > 0 && listsTopicFile(file.name);
      total.fileCount++;
      total.repairedBytes += lengthOfRanges(repaired);
      total.corruptBytes += lengthOfRanges(left);
    }
  }
  context.print(`checked the files of the newest snapshot: ${fieldsText(total, ' ')}`, total);
  if (total.repairedBytes > 0) {
    context.print(
      'If this member is running, other members with the same corruption fetch the repaired blocks from it within about 15 s.',
    );
  }
  const acceptLossAdvice = isTopicCorrupt
    ? " To accept the loss of a topic's messages, run aeron-topics accept-loss TOPIC"
    : '';
  return total.corruptBytes === 0
    ? EXIT_SUCCESS
    : fail(
        context,
        `Some corruption remains. Start the members that are down, or try another backup.${acceptLossAdvice}`,
      );
}

function* repairFile(
  { platform: { files }, print }: ClusterToolContext,
  target: RepairTarget,
  groups: readonly SourceGroup[],
): Task<Record<'repaired' | 'left', readonly ByteRange[]>> {
  const { directory, file } = target;
  const path = filePath(directory, file.name);
  const { corrupt } = yield* inspectFile(files, directory, file);
  const sourceProblems: [FileSource, string][] = [];
  let left = corrupt;
  for (const { pool, needsVerification } of groups) {
    if (left.length > 0) {
      markFile(files, directory, file.name, 'unverified');
      sourceProblems.push(...(yield* repairBlocks(pool, { ...target, files, needsVerification }, left)).problems);
      left = (yield* inspectFile(files, directory, file)).corrupt;
    }
  }
  const repaired = corrupt.flatMap((range) => subtractRanges(range, left));
  if (repaired.length > 0) {
    print(`repaired: path=${path} ${rangesText(repaired)}`, { path, repaired });
  }
  if (left.length > 0) {
    const problem =
      problemsText(new Map(sourceProblems.slice(0, MAX_REPORTED_SOURCES))) ||
      'the backup has no copy that is known to be from this incarnation of the cluster';
    const info = { path, corrupt: left.map(({ from, to }) => ({ from, to })), problem };
    print(`still corrupt: path=${path} ${rangesText(left)}; ${problem}`, info);
  }
  return { repaired, left };
}

/** The repair sources in the order to try: restore points of the member's incarnation, then all restore points. */
function sourceGroups({ directory, platform: { clock, files } }: ClusterToolContext, backup: string): SourceGroup[] {
  const sources = files.kind(backup) === 'directory' ? backupFileSources(files, backup) : [];
  if (sources.length === 0) {
    throw new AeronError('INVALID_ARGUMENT', withFields`no backup with service files was found: directory=${backup}`);
  }
  const incarnationId =
    readCopies(files, directory).find((record) => record !== undefined)?.incarnationId ?? NO_INCARNATION;
  // Incarnation ids can have a `.suffix`. Uses only the newest, because restore points from before a loss of log
  // entries may have different bytes.
  const currentIncarnation = sources.find(
    ({ incarnation }) => incarnation?.split('.')[0] === incarnationText(incarnationId),
  )?.incarnation;
  const sameIncarnationSources = sources.filter(
    ({ incarnation }) => currentIncarnation !== undefined && incarnation === currentIncarnation,
  );
  return [
    ...(sameIncarnationSources.length > 0
      ? [{ pool: new SourcePool(clock, sameIncarnationSources), needsVerification: false }]
      : []),
    ...(sameIncarnationSources.length < sources.length
      ? [{ pool: new SourcePool(clock, sources), needsVerification: true }]
      : []),
  ];
}

/** Returns the file lists of the newest snapshots. The member can recreate any later data by replaying its log. */
function newestFileLists({ directory, platform: { files }, settings }: ClusterToolContext): FileLists {
  if (files.kind(`${directory}/${RECORDING_LOG_NAME}`) !== 'file') {
    const problem = `expected a member's cluster directory, which contains the file ${RECORDING_LOG_NAME}`;
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: directory=${directory}`);
  }
  const [, ...services] = latestSnapshots(readRecordingLog(files, directory)) ?? [];
  const recordings = recordingsOf(files, directory, settings.archiveDirectoryName);
  return services.map(({ recordingId }) => {
    const recording = recordings?.get(recordingId);
    if (recording === undefined) {
      const problem = withFields`the newest snapshot was not found: directory=${directory} recordingId=${recordingId}`;
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`${problem}. If the archive directory is elsewhere, specify it with --archive-dir`,
      );
    }
    return listedFilesOf(readStoredSnapshot(recording));
  });
}
