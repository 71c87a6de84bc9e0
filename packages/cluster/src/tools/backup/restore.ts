// SPDX-License-Identifier: Apache-2.0
/** `restore`: makes the directories of one member from a backup. */
import { AeronError, type Files } from '@aeron/core/internal';
import { MemberFiles } from '../../files/member-files.ts';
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
    writeRecord(call, clusterDirectory, contents);
    call.print(`member is restored: ${contentsText(contents)}`);
    return SUCCESS;
  } catch (error) {
    for (const path of targetFiles()) {
      files[files.kind(path) === 'file' ? 'deleteFile' : 'deleteTree'](path);
    }
    throw error;
  }
}

/** One change of the record, and the last step, so that no member starts from half a restore. */
function writeRecord({ platform, print }: ClusterToolCall, directory: string, contents: BackupContents): void {
  platform.files.createDirectories(directory);
  const memberFiles = new MemberFiles(platform, directory, {
    canRepair: false,
    onError: (error) => print(error.message),
  });
  memberFiles.change({ isRestored: true }, () => {
    for (const snapshot of contents.snapshots) {
      memberFiles.recordingLog.appendSnapshot(snapshot);
    }
    for (const term of contents.terms) {
      memberFiles.recordingLog.storeTerm(term);
    }
  });
}

/** The root of a new file system counts as empty. */
function contentsOf(files: Files, directory: string): string[] {
  const names = files.kind(directory) === 'none' ? [] : files.list(directory);
  return names.filter((name) => name !== 'lost+found').map((name) => `${directory}/${name}`);
}
