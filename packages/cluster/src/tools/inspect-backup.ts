// SPDX-License-Identifier: Apache-2.0
/** Reads the recordings of a backup from start to end, and finds out what a member can start from. */

import type { AeronArchive } from '@aeron/archive/low-level';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type AtomicBuffer, isAeronError, SCHEMA_ID_OFFSET, type Task } from '@aeron/core/internal';
import type { NewTerm } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import { latestSnapshots, type SnapshotEntries } from '../files/recording-log-entry.ts';
import { type FileLists, fileDamageText, serviceFilesDirectory, verifyFile } from '../files/service-file-list.ts';
import { FileCopier } from '../recordings/copy-files.ts';
import { directorySource } from '../recordings/file-sources.ts';
import { readRecording } from '../recordings/read-recording.ts';
import { ownerAt, verifySnapshot } from '../recordings/snapshot-format.ts';
import { type ClusterToolCall, runDiskTask, runTask } from './tool-call.ts';

export interface BackupContents {
  readonly logRecordingId: number;
  /** End of the last whole message. The copy may have stopped between the fragments of the next one. */
  readonly logPosition: number;
  /** Oldest first. A term may appear more than once. */
  readonly terms: readonly NewTerm[];
  /** All snapshots from which the log continues. */
  readonly snapshots: readonly RecordingLogEntry[];
  /** The snapshots that a member loads. */
  readonly latest: SnapshotEntries | undefined;
  /** The files that these snapshots name. */
  readonly files: FileLists;
  readonly appVersion: number;
}

/** @throws AeronError if no member could start from the backup. */
export async function inspectBackup(
  call: ClusterToolCall,
  archive: AeronArchive,
  entries: readonly RecordingLogEntry[],
): Promise<BackupContents> {
  const logRecordingId = entries.findLast(({ type, isValid }) => type === 'TERM' && isValid)?.recordingId;
  if (logRecordingId === undefined) {
    throw new AeronError('CLUSTER', `the backup has no log yet: directory=${call.directory}`);
  }
  const { startPosition, logPosition, ...log } = await readLog(call, archive, logRecordingId);
  const snapshots = entries.filter(
    (entry) =>
      entry.type === 'SNAPSHOT' &&
      entry.isValid &&
      entry.logPosition >= startPosition &&
      entry.logPosition <= logPosition,
  );
  const latest = latestSnapshots(snapshots);
  if (latest === undefined && (startPosition > 0 || logPosition === 0)) {
    throw new AeronError(
      'LOG_GAP',
      `the backup has neither the start of the log nor a snapshot in it: startPosition=${startPosition} logPosition=${logPosition}`,
    );
  }
  let { appVersion } = log;
  const files: FileLists[number][] = [];
  for (const [index, entry] of (latest ?? []).entries()) {
    const place = { ...call.settings, recordingId: entry.recordingId, owner: ownerAt(index) };
    const found = await runTask(call, archive, verifySnapshot(archive.session, place, entry.logPosition));
    if (typeof found === 'string') {
      throw new AeronError('SNAPSHOT_UNUSABLE', `${found}; use invalidate-latest-snapshot to go without it`);
    }
    appVersion = found.appVersion;
    files.push(found.files);
  }
  // The term of a snapshot may have begun before the log does.
  const terms = [...log.terms, ...snapshots.map((entry) => ({ ...entry, recordingId: logRecordingId }))];
  terms.sort((a, b) => a.leadershipTermId - b.leadershipTermId);
  return { logRecordingId, logPosition, terms, snapshots, latest, files: files.slice(1), appVersion };
}

/**
 * Reads all files of the services that the newest snapshots name.
 *
 * @param target a cluster directory that gets a copy of them.
 * @throws AeronError SNAPSHOT_UNUSABLE if one is damaged.
 */
export async function readBackupFiles(
  call: ClusterToolCall,
  { files: lists }: BackupContents,
  target?: string,
): Promise<void> {
  const { directory, platform } = call;
  function* verifyAll(): Task<void> {
    for (const [serviceId, list] of lists.entries()) {
      const place = serviceFilesDirectory(directory, serviceId);
      for (const file of list.filter(({ length }) => length > 0)) {
        const problem = yield* verifyFile(platform.files, place, file);
        if (problem !== undefined) {
          throw new AeronError('SNAPSHOT_UNUSABLE', fileDamageText(place, file.name, problem));
        }
      }
    }
  }
  const sources = [directorySource(platform.files, directory)];
  try {
    await runDiskTask<unknown>(
      call,
      target === undefined ? verifyAll() : new FileCopier(platform, target).copy(lists, sources),
    );
  } catch (error) {
    const advice = 'If the cluster still runs, delete that file in the backup, and run backup again';
    throw isAeronError(error, 'SNAPSHOT_UNUSABLE') ? new AeronError(error.code, `${error.message}. ${advice}`) : error;
  }
}

export function contentsText({ latest, logPosition }: BackupContents): string {
  return `snapshotPosition=${latest?.[0].logPosition ?? 'none'} logPosition=${logPosition}`;
}

async function readLog(call: ClusterToolCall, archive: AeronArchive, recordingId: number) {
  const startPosition = await archive.getStartPosition(recordingId);
  const log = { startPosition, logPosition: startPosition, terms: [] as NewTerm[], appVersion: 1 };
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, void, void>(CLUSTER_SCHEMA, {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition, timestamp, appVersion }) => {
      log.terms.push({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
      log.appVersion = appVersion;
    },
  });
  const range = {
    ...call.settings,
    recordingId,
    startPosition,
    stopPosition: await archive.getStopPosition(recordingId),
  };
  const reading = readRecording(archive.session, range, (buffer, offset, length, position) => {
    if (!isOfExtension(buffer, offset)) {
      router.route(buffer, offset, length, undefined);
    }
    log.logPosition = position;
    return false;
  });
  await runTask(call, archive, reading);
  return log;
}

function isOfExtension(buffer: AtomicBuffer, offset: number): boolean {
  return buffer.getUint16(offset + SCHEMA_ID_OFFSET) !== CLUSTER_SCHEMA.id;
}
