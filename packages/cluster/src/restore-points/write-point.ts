// SPDX-License-Identifier: Apache-2.0
/** Writes the contents of a restore point into the directories of a member. */
import { importRecordings } from '@aeron/archive/internal';
import { AeronError, type FileSync, type Files, type Progress, type Task, withFields } from '@aeron/core/internal';
import { DISK_STEP } from '../files/file-block-reader.ts';
import { filePath, serviceFilesDirectory, serviceFilesRoot } from '../files/service-file-list.ts';
import { awaitSync } from '../recordings/repair-blocks.ts';
import { type RestorePoint, totalBytes } from './manifest.ts';
import type { PartStore } from './part-store.ts';
import { readPartFrames } from './recording-parts.ts';

/** The recording id of the restored log. The snapshots get the ids 1, 2 and so on, in order. */
export const LOG_RECORDING_ID = 0;
const DISK_BLOCK_LENGTH = 4096;
/** The disk space that the catalog, the commit files and the member record need in addition to the restored data. */
const METADATA_SPACE_BYTES = 128 * 1024;
const MAX_PENDING_SYNCS = 8;
/** Bytes written between syncs of a large file, so that disk writes overlap with copying. */
const SYNC_INTERVAL_BYTES = 32 * 1024 * 1024;

export interface PointTarget {
  readonly files: Files;
  readonly clusterDirectory: string;
  readonly archiveDirectory: string;
}

/** @throws AeronError STORAGE_SPACE. */
export function checkFreeSpace(point: RestorePoint, { files, clusterDirectory, archiveDirectory }: PointTarget): void {
  const filesLength = totalBytes(point.files) + DISK_BLOCK_LENGTH * point.files.length;
  // Two directories with the same total and usable space are assumed to be on one file system.
  const isSameFileSystem =
    files.totalSpace(clusterDirectory) === files.totalSpace(archiveDirectory) &&
    files.usableSpace(clusterDirectory) === files.usableSpace(archiveDirectory);
  const requiredSpace = [
    [clusterDirectory, METADATA_SPACE_BYTES + filesLength + (isSameFileSystem ? recordingsLength(point) : 0)],
    [archiveDirectory, METADATA_SPACE_BYTES + recordingsLength(point)],
  ] as const;
  for (const [path, length] of requiredSpace) {
    if (files.usableSpace(path) < length) {
      const details = withFields`path=${path} neededBytes=${length} usableBytes=${files.usableSpace(path)}`;
      throw new AeronError(
        'STORAGE_SPACE',
        withFields`insufficient disk space for the restore point, nothing was written: ${details}. Free disk space, or use a larger disk`,
      );
    }
  }
}

/** Returns the number of bytes that a restore of this point writes. */
export function restoredBytesOf(point: RestorePoint): number {
  return recordingsLength(point) + totalBytes(point.files);
}

function recordingsLength({ log, snapshots }: RestorePoint): number {
  return [log, ...snapshots].reduce((sum, { startPosition, stopPosition }) => sum + stopPosition - startPosition, 0);
}

/** Durably writes a restore point to the target. @throws AeronError FILE_ACCESS if a part is corrupt. */
export function* writePoint(
  store: PartStore,
  point: RestorePoint,
  target: PointTarget,
  progress: Progress,
): Task<void> {
  const times = { startTimestamp: point.startTimeMs, stopTimestamp: point.timeMs };
  const recordings = [point.log, ...point.snapshots].map((recording) => {
    const { stream, startPosition, stopPosition } = recording;
    const info = { ...stream, ...times, startPosition, stopPosition, sourceIdentity: 'aeron:ipc' };
    return { info, frames: readPartFrames(store, recording) };
  });
  progress.begin('restoring', restoredBytesOf(point));
  for (const step of importRecordings(target.files, target.archiveDirectory, recordings)) {
    yield step === 'WRITE_SEGMENT' ? DISK_STEP : step;
  }
  progress.advance(recordingsLength(point));
  yield* writeFiles(store, point, target, progress);
  progress.end();
}

function* writeFiles(
  store: PartStore,
  point: RestorePoint,
  { files, clusterDirectory }: PointTarget,
  progress: Progress,
): Task<void> {
  const syncs: FileSync[] = [];
  const directories = new Set<string>();
  for (const { serviceId, name, length, parts } of point.files) {
    const directory = serviceFilesDirectory(clusterDirectory, serviceId);
    files.createDirectories(directory);
    directories.add(directory).add(serviceFilesRoot(clusterDirectory));
    const file = files.open(filePath(directory, name), 'create');
    try {
      let syncedLength = 0;
      for (const part of parts) {
        file.write(part.position, store.peek(part), 0, part.length);
        progress.advance(part.length);
        if (part.endPosition >= Math.min(length, syncedLength + SYNC_INTERVAL_BYTES)) {
          syncedLength = part.endPosition;
          syncs.push(file.startSync());
          yield* awaitSyncs(syncs, MAX_PENDING_SYNCS);
        }
        yield DISK_STEP;
      }
    } finally {
      file.close();
    }
  }
  yield* awaitSyncs(syncs, 0);
  for (const directory of [...directories, clusterDirectory]) {
    files.syncDirectory(directory);
  }
}

function* awaitSyncs(syncs: FileSync[], maxPendingCount: number): Task<void> {
  for (const sync of syncs.splice(0, Math.max(0, syncs.length - maxPendingCount))) {
    yield* awaitSync(sync);
  }
}
