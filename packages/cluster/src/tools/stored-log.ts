// SPDX-License-Identifier: Apache-2.0
/** Reads a member's or backup's committed log and snapshots from disk. It changes nothing, so the member may run. */

import {
  type ArchivedRecording,
  type StoredMessage,
  type StoredRecording,
  storedRecordings,
} from '@aeron/archive/internal';
import { AeronError, type Files, toError, withFields } from '@aeron/core/internal';
import { type MemberRecord, readCopies } from '../files/member-record.ts';
import { RECORDING_LOG_NAME, readRecordingLog } from '../files/recording-log.ts';
import { type RecordingLogEntry, snapshotSets } from '../files/recording-log-entry.ts';
import { serviceFilesDirectory } from '../files/service-file-list.ts';
import { recordingIdentity } from '../module/recovery/inspect-disk.ts';
import { readStoredSnapshot, type StoredSnapshot, stopOrInfinity } from '../recordings/snapshot-format.ts';
import { BackupDirectory, fileReader, type ReadFile } from '../restore-points/backup-directory.ts';
import { choosePoint } from '../restore-points/choose-points.ts';
import { olderRestorePoint } from '../restore-points/manifest.ts';
import { storedRecordingOf } from '../restore-points/recording-parts.ts';
import { clusterDirectoryCandidates } from './mark-files.ts';
import { rejectArchiveDirectory } from './point-commands.ts';
import type { ClusterToolContext } from './tool-context.ts';

/** A log position at which a replay can begin: a snapshot, or the start of the log. */
export interface ReplayStart {
  readonly logPosition: number;
  readonly time: number;
  /** Reads the snapshot. Undefined if the replay begins at the cluster's very first entry, without a snapshot. */
  readonly readSnapshot:
    | (() => StoredSnapshot & { readonly filesDirectory: string; readonly readFile?: ReadFile })
    | undefined;
}

export class StoredLog {
  /** The positions at which a replay can begin, oldest first. There is at least one. */
  readonly starts: readonly ReplayStart[];
  /** The cluster directory of the member. Undefined for a directory of restore points. */
  readonly clusterDirectory: string | undefined;
  readonly #log: StoredRecording;
  /** The end of the committed log; Infinity for a running backup, which copies only committed entries. */
  readonly #endPosition: number;

  /** @throws AeronError INVALID_ARGUMENT if the directory has no log; FILE_ACCESS. */
  constructor({ platform: { files }, directory: path, settings }: ClusterToolContext) {
    if (settings.pointId !== undefined || files.kind(`${path}/points`) === 'directory') {
      rejectArchiveDirectory(path, settings);
      const { starts, log } = logFromRestorePoints(new BackupDirectory(files, path).load(), settings.pointId);
      this.starts = starts;
      this.#log = log;
      this.#endPosition = log.stopPosition;
      return;
    }
    const directory = clusterDirectoryCandidates(path).find(
      (each) => files.kind(`${each}/${RECORDING_LOG_NAME}`) === 'file',
    );
    if (directory === undefined) {
      const problem = `expected the directory of a backup, or of a member, which contains the file ${RECORDING_LOG_NAME}`;
      throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: directory=${path}`);
    }
    this.clusterDirectory = directory;
    // A backup directory can also contain a member record, but without a member id. Such a record is ignored.
    const records = readCopies(files, directory).filter(
      (record) => record === undefined || record.memberId !== undefined,
    );
    const commitPositions = records.map((record) => record?.commitPosition ?? 0);
    const entries = readRecordingLog(files, directory);
    const recordings = recordingsOf(files, directory, settings.archiveDirectoryName);
    const log = recordings?.get(entries.findLast(({ type, isValid }) => type === 'TERM' && isValid)?.recordingId ?? -1);
    if (recordings === undefined || log === undefined) {
      const advice = 'If the archive directory is elsewhere, specify it with --archive-dir';
      throw new AeronError('INVALID_ARGUMENT', withFields`no log was found: directory=${directory}. ${advice}`);
    }
    const stopPosition = stopOrInfinity(log);
    const snapshots = snapshotSets(entries, 1).flatMap(([{ logPosition, timestamp }, service]) => {
      const recording = recordings.get(service?.recordingId ?? -1);
      const isUsable = recording !== undefined && logPosition >= log.startPosition && logPosition <= stopPosition;
      const filesDirectory = serviceFilesDirectory(directory, 0);
      return isUsable
        ? [{ logPosition, time: timestamp, readSnapshot: () => ({ ...readStoredSnapshot(recording), filesDirectory }) }]
        : [];
    });
    const hasFirstEntry = log.startPosition === 0 && snapshots[0]?.logPosition !== 0;
    this.starts = hasFirstEntry ? [{ logPosition: 0, time: 0, readSnapshot: undefined }, ...snapshots] : snapshots;
    if (this.starts.length === 0) {
      throw new AeronError(
        'LOG_GAP',
        withFields`neither the start of the log nor a snapshot within the log was found: directory=${directory}`,
      );
    }
    const startPositions = this.starts.map(({ logPosition }) => logPosition);
    this.#endPosition =
      commitPositions.length === 0
        ? stopPosition
        : Math.min(stopPosition, Math.max(...commitPositions, ...startPositions));
    this.#log = log;
  }

  /** Returns the last replay start at or before the position. @throws AeronError INVALID_ARGUMENT if there is none. */
  replayStartFor(logPosition: number): ReplayStart {
    const start = this.starts.findLast((each) => each.logPosition <= logPosition);
    if (start === undefined) {
      const details = withFields`position=${logPosition} oldestPosition=${this.starts[0]?.logPosition}`;
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the log at the requested position is no longer retained: ${details}`,
      );
    }
    return start;
  }

  entries(from: number, to = Number.POSITIVE_INFINITY): Iterable<StoredMessage> {
    return this.#log.messages(from, Math.min(to, this.#endPosition));
  }
}

/** Returns a member's recordings. Without `archiveDirectory`, it searches the default locations. */
export function recordingsOf(
  files: Files,
  directory: string,
  archiveDirectory: string | undefined,
): ReadonlyMap<number, ArchivedRecording> | undefined {
  const location = archiveDirectoryOf(files, directory, archiveDirectory);
  return location === undefined ? undefined : storedRecordings(files, location);
}

/** Returns the recording of a member's log. Undefined if it is missing, or if its id now belongs to a different log. */
export function findMemberLog(
  recordings: ReadonlyMap<number, ArchivedRecording> | undefined,
  entries: readonly RecordingLogEntry[],
  logOrigin: MemberRecord['logOrigin'],
): ArchivedRecording | undefined {
  const logId = entries.findLast(({ type, isValid }) => type === 'TERM' && isValid)?.recordingId ?? -1;
  const log = recordings?.get(logId);
  return log !== undefined && logOrigin?.recordingId === logId && logOrigin.origin !== recordingIdentity(log)
    ? undefined
    : log;
}

/** Rethrows errors other than corruption, such as EACCES, so that intact data is not discarded as corrupt. */
export function corruptionMessage(thrown: unknown): string {
  const error: Error & { readonly code?: string } = toError(thrown);
  if (!['FILE_ACCESS', 'SNAPSHOT_UNUSABLE', 'EIO'].includes(error.code ?? '')) {
    throw error;
  }
  return error.message;
}

/** Returns the possible archive locations for a cluster directory. */
export function archiveDirectoryCandidates(
  files: Files,
  directory: string,
  configuredDir: string | undefined,
): string[] {
  const locations =
    configuredDir ?? ['archive', '../archive', '../aeron-archive'].map((name) => `${directory}/${name}`);
  return [locations].flat().map((location) => files.canonical(location));
}

export function archiveDirectoryOf(
  files: Files,
  directory: string,
  configuredDir: string | undefined,
): string | undefined {
  return archiveDirectoryCandidates(files, directory, configuredDir).find((location) =>
    storedRecordings(files, location),
  );
}

/** Returns a restore point's log and replay starts, including earlier points as far back as the log is contiguous. */
function logFromRestorePoints(backup: BackupDirectory, pointId: number | undefined) {
  const last = choosePoint(backup, { pointId });
  const chain = [last];
  for (const point of backup.points.toReversed()) {
    if (point.id === chain[0]?.bridge?.afterId) {
      chain.unshift(backup.withExtendedLog(point));
    }
  }
  chain.unshift(...olderRestorePoint(chain[0] ?? last));
  const points = chain.filter(({ log }, index) => log.startPosition !== chain[index + 1]?.log.startPosition);
  const starts = points.map(
    ({ files, log, snapshots: [, service] }): ReplayStart => ({
      logPosition: log.startPosition,
      time: service?.timestamp ?? 0,
      readSnapshot:
        service &&
        (() => ({
          ...readStoredSnapshot(storedRecordingOf(backup.parts, service)),
          filesDirectory: serviceFilesDirectory(backup.path, 0),
          readFile: fileReader(backup.parts, files),
        })),
    }),
  );
  function* messages(from: number, to: number): Generator<StoredMessage> {
    for (const [index, { log }] of points.entries()) {
      yield* storedRecordingOf(backup.parts, log).messages(from, Math.min(to, starts[index + 1]?.logPosition ?? to));
    }
  }
  return { starts, log: { startPosition: starts[0]?.logPosition ?? 0, stopPosition: last.log.stopPosition, messages } };
}

/** Parses `--to` as the position at which a replay ends. @throws AeronError INVALID_ARGUMENT if it is a time. */
export function targetPositionOf({ settings }: ClusterToolContext): number {
  if (settings.to !== undefined && !/^\d{1,15}$/.test(settings.to)) {
    throw new AeronError('INVALID_ARGUMENT', `expected a log position: --to=${settings.to}`);
  }
  return Number(settings.to ?? Number.POSITIVE_INFINITY);
}
