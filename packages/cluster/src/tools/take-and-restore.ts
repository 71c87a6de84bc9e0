// SPDX-License-Identifier: Apache-2.0
/** The commands `backup` and `restore`. */

import { copyRange, createChecksum } from '@aeron/archive/internal';
import { delay } from '@aeron/client/internal';
import { AeronError, AtomicBuffer, EXIT_SUCCESS, type Files, withOpenFile } from '@aeron/core/internal';
import { ClusterBackup } from '../backup/cluster-backup.ts';
import { boundEndpoints, type ClusterMember, memberAt, parseClusterMembers } from '../config/cluster-members.ts';
import { foundersOf, type MemberConfiguration } from '../consensus/addresses.ts';
import { MemberFiles } from '../files/member-files.ts';
import { readNewestCopy } from '../files/member-record.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots, type RecordingLogEntry } from '../files/recording-log-entry.ts';
import { type BackupContents, contentsText, inspectBackup, readBackupFiles } from './inspect-backup.ts';
import { whileStopped } from './mark-files.ts';
import { describeHistory, prepareHistory } from './new-history.ts';
import { backupArchiveDirectory, withOwnArchive } from './own-archive.ts';
import { type ClusterToolCall, fail } from './tool-call.ts';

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
    return EXIT_SUCCESS;
  }
  if (logPosition === undefined) {
    const advice = call.signal.aborted
      ? 'run the command again to continue it'
      : 'remove the cause that is printed above, and run the command again to continue it';
    return fail(call, `backup is incomplete: ${advice}`);
  }
  const snapshotPosition = latestSnapshots(readRecordingLog(platform.files, directory))?.[0].logPosition ?? 'none';
  print(`backup is complete: snapshotPosition=${snapshotPosition} logPosition=${logPosition}`);
  return EXIT_SUCCESS;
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
  const [clusterDirectory = '', archiveDirectory = ''] = args.slice(0, 2).map((path) => files.canonical(path));
  findArchive(call); // a wrong directory must not look like a backup without members
  const configuration = membersToRestore(call, args.slice(2));
  const targetFiles = (): string[] => [clusterDirectory, archiveDirectory].flatMap((path) => contentsOf(files, path));
  const [existing] = targetFiles();
  if (existing !== undefined) {
    throw new AeronError('FILE_ACCESS', `restore needs empty directories: found=${existing}; move the old files away`);
  }
  try {
    files.createDirectories(clusterDirectory);
    const onError = (error: Error): void => call.print(error.message);
    const memberFiles = new MemberFiles(call.platform, clusterDirectory, { canRepair: false, onError });
    // Mark the directory as incomplete first, by an origin without members. Otherwise a member would found a new
    // cluster after an interrupted restore.
    memberFiles.change({ origin: { sourceId: 1, founderDiskIds: [] } });
    const entries = await copyBackup(call, archiveDirectory);
    const contents = await withOwnArchive(call, archiveDirectory, async (archive) => {
      const found = await inspectBackup(call, archive, entries);
      if (found.logPosition < (await archive.getStopPosition(found.logRecordingId))) {
        await archive.truncateRecording(found.logRecordingId, found.logPosition);
      }
      return found;
    });
    await readBackupFiles(call, contents, clusterDirectory);
    const history = { sourceId: sourceIdOf(contents, configuration), configuration, logPosition: contents.logPosition };
    prepareHistory(call, memberFiles, history, () => {
      for (const snapshot of contents.snapshots) {
        memberFiles.recordingLog.appendSnapshot(snapshot);
      }
      for (const term of contents.terms) {
        memberFiles.recordingLog.storeTerm(term);
      }
    });
    call.print(`member is restored: ${contentsText(contents)}`);
    describeHistory(call, history);
    return EXIT_SUCCESS;
  } catch (error) {
    for (const path of targetFiles()) {
      files[files.kind(path) === 'file' ? 'deleteFile' : 'deleteTree'](path);
    }
    throw error;
  }
}

/**
 * @param named the address of each member, or one value of `aeron.cluster.members`. None for the members of the backup.
 * @throws AeronError if neither names the members; ConfigurationError.
 */
function membersToRestore({ directory, platform }: ClusterToolCall, named: readonly string[]): MemberConfiguration {
  if (named.length > 0) {
    const members = named.flatMap((text, id): readonly ClusterMember[] =>
      named.length === 1 && /^\d+,/.test(text) ? parseClusterMembers(text) : [memberAt(id, text)],
    );
    const endpoints = members.flatMap(boundEndpoints);
    const shared = endpoints.find((endpoint, index) => endpoints.indexOf(endpoint) < index);
    if (shared !== undefined) {
      throw new AeronError('INVALID_ARGUMENT', `two members have the same endpoint: endpoint=${shared}`);
    }
    return foundersOf(members);
  }
  const { backedUpConfiguration } = readNewestCopy(platform.files, directory) ?? {};
  if (backedUpConfiguration === undefined) {
    const problem = `the backup does not know its members, as with one that the reference has made: path=${directory}`;
    throw new AeronError('INVALID_ARGUMENT', `${problem}. Name the address of each member after the two directories`);
  }
  return backedUpConfiguration;
}

/** Each machine computes it for itself. The time of the last term tells the logs of different clusters apart. */
function sourceIdOf({ logPosition, terms }: BackupContents, { changeTermId, members }: MemberConfiguration): number {
  const { leadershipTermId, timestamp } = terms.at(-1) ?? {};
  const voters = members.map(({ id, role }) => [id, role]);
  const text = Buffer.from(JSON.stringify([logPosition, leadershipTermId, timestamp, changeTermId, voters]));
  const buffer = AtomicBuffer.allocate(text.length);
  buffer.bytes.set(text);
  return (createChecksum('CRC-32C')(buffer, 0, text.length) >>> 0) + 1;
}

/** The root of a new file system counts as empty. */
function contentsOf(files: Files, directory: string): string[] {
  const names = files.kind(directory) === 'none' ? [] : files.list(directory);
  return names.filter((name) => name !== 'lost+found').map((name) => `${directory}/${name}`);
}

// Copies the files of a backup. An archive repairs and changes its files, so none is ever started on the original.

const CATALOG = 'archive.catalog';

/** @returns the archive directory of the backup. */
function findArchive(call: ClusterToolCall): string {
  const source = backupArchiveDirectory(call);
  if (call.platform.files.kind(`${source}/${CATALOG}`) !== 'file') {
    throw new AeronError(
      'FILE_ACCESS',
      `the archive of the backup is not here: path=${source}; name its directory with --archive-dir`,
    );
  }
  return source;
}

/** Copies catalog, segments and their commit files. @returns the entries of the recording log that belong to them. */
export function copyBackup(call: ClusterToolCall, target: string): Promise<readonly RecordingLogEntry[]> {
  const { files, scheduler } = call.platform;
  const source = findArchive(call);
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
