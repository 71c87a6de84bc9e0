// SPDX-License-Identifier: Apache-2.0
/** Creates a restore point from a `ClusterBackup` mirror (Node or Java), without modifying the mirror. */
import { storedRecordings } from '@aeron/archive/internal';
import { AeronError, type Platform, type Progress, type Task, withFields } from '@aeron/core/internal';
import { readNewestCopy } from '../files/member-record.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/recording-log-entry.ts';
import { SourcePool } from '../recordings/fetch-file.ts';
import { directorySource } from '../recordings/file-sources.ts';
import { stopOrInfinity } from '../recordings/snapshot-format.ts';
import type { BackupDirectory } from './backup-directory.ts';
import type { RestoreTarget } from './choose-points.ts';
import { copyFiles } from './file-parts.ts';
import type { PointRecording, PointSnapshot } from './manifest.ts';
import { PointReader } from './read-point.ts';
import { RecordingWriter } from './recording-parts.ts';

const MIRROR_INCARNATION = 'mirror';

interface Mirror {
  readonly platform: Platform;
  readonly directory: string;
  readonly archiveDirectory: string;
  /** The backup that receives the new restore point. */
  readonly backup: BackupDirectory;
  readonly progress: Progress;
}

/**
 * Imports a restore point that begins with the newest snapshots before the target.
 *
 * @throws AeronError if no member could start from the mirror's data.
 */
export function* importMirror(mirror: Mirror, target: RestoreTarget): Task<void> {
  const { archiveDirectory, backup, directory, platform } = mirror;
  const { files, clock } = platform;
  const entries = readRecordingLog(files, directory);
  const logRecordingId = entries.findLast(({ type, isValid }) => type === 'TERM' && isValid)?.recordingId ?? -1;
  const stored = storedRecordings(files, archiveDirectory)?.get(logRecordingId);
  if (stored === undefined) {
    const advice = 'If the archive directory is elsewhere, specify it with --archive-dir';
    throw new AeronError(
      'FILE_ACCESS',
      withFields`the backup's log was not found: path=${archiveDirectory}. ${advice}`,
    );
  }
  // Ignores snapshots beyond the end of the mirror's log, because the log copy may lag behind the snapshots.
  let maxSnapshotPosition = Math.min(target.position ?? Number.POSITIVE_INFINITY, stopOrInfinity(stored));
  for (;;) {
    const snapshotSet = latestSnapshots(
      entries.filter(({ logPosition }) => logPosition >= stored.startPosition && logPosition <= maxSnapshotPosition),
    );
    const position = snapshotSet?.[0].logPosition ?? 0;
    const log = position < stored.startPosition ? undefined : yield* importRecording(mirror, logRecordingId, position);
    if (log === undefined || (snapshotSet === undefined && log.stopPosition === 0)) {
      const problem = 'the backup has neither the start of the log nor a snapshot before the restore target';
      throw new AeronError('LOG_GAP', withFields`${problem}: startPosition=${stored.startPosition}`);
    }
    const snapshots: PointSnapshot[] = [];
    for (const entry of snapshotSet ?? []) {
      snapshots.push({ ...entry, ...(yield* importRecording(mirror, entry.recordingId, 0)) });
    }
    const reader = new PointReader(backup.parts, snapshots);
    yield* reader.readLog(log);
    const { startTimeMs, timeMs, fileLists, clockRegressions } = reader;
    if (position === 0 || startTimeMs <= (target.timeMs ?? startTimeMs)) {
      const pool = new SourcePool(clock, [directorySource(files, directory)]);
      const contents = { snapshots, log, files: yield* copyFiles(mirror, MIRROR_INCARNATION, fileLists, pool) };
      const times = { startTimeMs, timeMs, clockRegressions };
      const configuration = readNewestCopy(files, directory)?.backedUpConfiguration;
      yield* backup.parts.flush();
      backup.add({ id: 1, incarnation: MIRROR_INCARNATION, ...contents, ...times, configuration, replaced: [] });
      return;
    }
    maxSnapshotPosition = position - 1;
  }
}

function* importRecording(
  { archiveDirectory, backup, platform }: Mirror,
  recordingId: number,
  from: number,
): Task<PointRecording> {
  const stored = storedRecordings(platform.files, archiveDirectory)?.get(recordingId);
  if (stored === undefined) {
    const advice = 'use invalidate-latest-snapshot to skip it';
    throw new AeronError(
      'SNAPSHOT_UNUSABLE',
      withFields`snapshot recording not found in the archive: recordingId=${recordingId}; ${advice}`,
    );
  }
  const writer = new RecordingWriter(backup.parts, from);
  for (const { buffer, offset, endPosition } of stored.frames(from, stopOrInfinity(stored))) {
    writer.add(buffer, offset);
    if (writer.splitPosition === endPosition) {
      yield* backup.parts.flush();
    }
  }
  const recording = writer.recording(stored, from);
  yield* backup.parts.flush();
  return recording;
}
