// SPDX-License-Identifier: Apache-2.0
/**
 * `backup`: media driver, archive and backup in this process.
 *
 * @source aeron-cluster/ClusterBackupMediaDriver
 */
import { ClusterBackup } from '../../backup/cluster-backup.ts';
import { readRecordingLog } from '../../files/recording-log.ts';
import { latestSnapshots } from '../../files/snapshot-sets.ts';
import { type ClusterToolCall, fail, SUCCESS } from '../tool-call.ts';
import { backupArchiveDirectory, withOwnArchive } from './own-archive.ts';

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
