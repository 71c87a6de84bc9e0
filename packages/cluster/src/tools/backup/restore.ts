// SPDX-License-Identifier: Apache-2.0
/** `restore`: makes the directories of one member from a backup. */
import { AeronError, type Files } from '@aeron/core/internal';
import { RECORDING_LOG_NAME, RecordingLog } from '../../files/recording-log.ts';
import { type ClusterToolCall, SUCCESS } from '../tool-call.ts';
import { copyBackup } from './copy-backup.ts';
import { type BackupContents, contentsText, inspectBackup } from './inspect-backup.ts';
import { withOwnArchive } from './own-archive.ts';

export async function restore(call: ClusterToolCall, args: readonly string[]): Promise<number> {
  const { files } = call.platform;
  const [clusterDirectory = '', archiveDirectory = ''] = args.map((path) => files.canonical(path));
  const targetFiles = (): string[] => [clusterDirectory, archiveDirectory].flatMap((path) => contentsOf(files, path));
  const [existing] = targetFiles();
  if (existing !== undefined) {
    throw new AeronError('FILE_ACCESS', `restore needs empty directories: found=${existing}; move the old files away`);
  }
  try {
    const entries = await copyBackup(call, archiveDirectory);
    const contents = await withOwnArchive(call, archiveDirectory, async (archive) => {
      const found = await inspectBackup(call, archive, entries);
      if (found.logPosition < (await archive.getStopPosition(found.logRecordingId))) {
        await archive.truncateRecording(found.logRecordingId, found.logPosition);
      }
      return found;
    });
    writeRecordingLog(files, clusterDirectory, contents);
    call.print(`member is restored: ${contentsText(contents)}`);
    return SUCCESS;
  } catch (error) {
    for (const path of targetFiles()) {
      files[files.kind(path) === 'file' ? 'deleteFile' : 'deleteTree'](path);
    }
    throw error;
  }
}

/** The file appears last and at once, so that no member starts from half a restore. */
function writeRecordingLog(files: Files, directory: string, { terms, snapshots }: BackupContents): void {
  const staging = `${directory}/restoring`;
  files.createDirectories(staging);
  const log = new RecordingLog(files, staging);
  try {
    for (const snapshot of snapshots) {
      log.appendSnapshot(snapshot);
    }
    for (const term of terms) {
      log.storeTerm(term);
    }
    log.sync();
  } finally {
    log.close();
  }
  files.rename(`${staging}/${RECORDING_LOG_NAME}`, `${directory}/${RECORDING_LOG_NAME}`);
  files.deleteTree(staging);
  files.syncDirectory(directory);
}

/** The root of a new file system counts as empty. */
function contentsOf(files: Files, directory: string): string[] {
  const names = files.kind(directory) === 'none' ? [] : files.list(directory);
  return names.filter((name) => name !== 'lost+found').map((name) => `${directory}/${name}`);
}
