// SPDX-License-Identifier: Apache-2.0
/** The commands `backup` and `restore`. */

import { copyRange } from '@aeron/archive/internal';
import { delay } from '@aeron/client/internal';
import { AeronError, type Files, withOpenFile } from '@aeron/core/internal';
import { ClusterBackup } from '../backup/cluster-backup.ts';
import { MemberFiles } from '../files/member-files.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots, type RecordingLogEntry } from '../files/recording-log-entry.ts';
import { type BackupContents, contentsText, inspectBackup } from './inspect-backup.ts';
import { whileStopped } from './mark-files.ts';
import { backupArchiveDirectory, withOwnArchive } from './own-archive.ts';
import { type ClusterToolCall, fail, SUCCESS } from './tool-call.ts';

// `backup`: media driver, archive and backup in this process.
//
// @source aeron-cluster/ClusterBackupMediaDriver

const MAX_ATTEMPTS = 3;

export async function takeBackup(call: ClusterToolCall, [endpoints = '']: readonly string[]): Promise<number> {
  const { directory, platform, print, settings } = call;
  const defaults = {
    'aeron.cluster.backup.cool.down.interval': '2s',
    'aeron.cluster.backup.interval': '60s',
    // Only the leader is sure to have every entry that was answered.
    'aeron.cluster.backup.source.type': settings.follow ? 'ANY' : 'LEADER',
  };
  const logPosition = await withOwnArchive(call, backupArchiveDirectory(call), async (archive, aeronDirectoryName) => {
    const backup = await ClusterBackup.launch({
      platform,
      aeronDirectoryName,
      clusterDirectoryName: directory,
      markFileDirectoryName: directory,
      clusterConsensusEndpoints: endpoints,
      catchupEndpoint: settings.catchupEndpoint,
      archive: { controlRequestStreamId: archive.settings.controlRequestStreamId },
      properties: { ...defaults, ...call.properties },
      notice: print,
    });
    try {
      return await untilDone(call, backup);
    } finally {
      await backup.close();
    }
  });
  if (settings.follow) {
    return SUCCESS;
  }
  if (logPosition === undefined) {
    return fail(call, 'backup is incomplete: run the command again to continue it');
  }
  const snapshotPosition = latestSnapshots(readRecordingLog(platform.files, directory))?.[0].logPosition ?? 'none';
  print(`backup is complete: snapshotPosition=${snapshotPosition} logPosition=${logPosition}`);
  return SUCCESS;
}

/** @returns the position at which the backup has caught up; undefined if it was stopped, or has given up. */
function untilDone({ print, settings, signal }: ClusterToolCall, backup: ClusterBackup): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => resolve(undefined);
    signal.throwIfAborted();
    signal.addEventListener('abort', giveUp);
    backup.closed.catch(reject).finally(() => signal.removeEventListener('abort', giveUp));
    if (settings.follow) {
      backup.on('caughtUp', (logPosition) => print(`backup is up to date: logPosition=${logPosition}`));
      return;
    }
    let failureCount = 0;
    backup.on('caughtUp', resolve);
    backup.on('possibleFailure', () => {
      if (++failureCount >= MAX_ATTEMPTS) {
        giveUp();
      }
    });
  });
}

// `restore`: makes the directories of one member from a backup.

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

// Copies the files of a backup. An archive repairs and changes its files, so none is ever started on the original.

const CATALOG = 'archive.catalog';

/** Copies catalog, segments and their commit files. @returns the entries of the recording log that belong to them. */
export function copyBackup(call: ClusterToolCall, target: string): Promise<readonly RecordingLogEntry[]> {
  const { files, scheduler } = call.platform;
  const source = backupArchiveDirectory(call);
  if (files.kind(`${source}/${CATALOG}`) !== 'file') {
    throw new AeronError(
      'FILE_ACCESS',
      `the archive of the backup is not here: path=${source}; name its directory with --archive-dir`,
    );
  }
  return whileStopped(call, async () => {
    const entries = readRecordingLog(files, call.directory);
    files.createDirectories(target);
    for (const name of files.list(source).filter((each) => each === CATALOG || /\.(rec|commit)$/.test(each))) {
      copyFile(call, `${source}/${name}`, `${target}/${name}`);
      await delay(scheduler, 1, call.signal);
    }
    files.syncDirectory(target);
    return entries;
  });
}

/** Keeps holes: a small snapshot has a whole segment file, most of which was never written. */
function copyFile({ platform: { files } }: ClusterToolCall, from: string, to: string): void {
  withOpenFile(files, from, 'read', (source) =>
    withOpenFile(files, to, 'create', (target) => {
      const length = source.length();
      target.truncate(length);
      copyRange(source, target, 0, length);
      target.syncData();
    }),
  );
}
