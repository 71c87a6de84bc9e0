// SPDX-License-Identifier: Apache-2.0
/**
 * Finishes changes of segment files that were interrupted when the archive was killed. Another archive may have used
 * the directory since.
 */
import type { Catalog } from '../../storage/catalog.ts';
import { NULL_POSITION } from '../../storage/recording-descriptor.ts';
import { parseSegmentFileName, segmentBasePosition } from '../../storage/segment-files.ts';
import { applyMigration, type MigrationDependencies } from './migration.ts';
import type { PendingChange, PendingDeletion, PendingMigration, RecordingRange } from './pending-changes.ts';

/** @returns a description of the action, for the operator. */
export function finishChange(change: PendingChange, dependencies: MigrationDependencies): string {
  return change.type === 'delete' ? finishDeletion(change, dependencies) : finishMigration(change, dependencies);
}

function finishDeletion(
  { fileNames }: PendingDeletion,
  { files, archiveDirectory, catalog }: MigrationDependencies,
): string {
  const left = fileNames.filter((name) => !isInUse(name, catalog));
  const paths = left.map((name) => `${archiveDirectory}/${name}`).filter((path) => files.kind(path) === 'file');
  for (const path of paths) {
    files.deleteFile(path);
  }
  return `finished a deletion of segment files: count=${paths.length}`;
}

/** Whether a recording has data in this file, so that it must not be deleted any more. */
function isInUse(name: string, catalog: Catalog): boolean {
  const segment = parseSegmentFileName(name);
  const recording = segment && catalog.find(segment.recordingId);
  if (segment === undefined || recording === undefined) {
    return false;
  }
  const { startPosition, stopPosition } = recording;
  const isBehindStart = segment.basePosition >= segmentBasePosition(recording, startPosition);
  return isBehindStart && (stopPosition === NULL_POSITION || segment.basePosition < stopPosition);
}

function finishMigration(migration: PendingMigration, dependencies: MigrationDependencies): string {
  const ids = migration.recordings.map(({ recordingId }) => recordingId).join(', ');
  const isExpected = migration.recordings.every(({ recordingId, before, after }) => {
    const recording = dependencies.catalog.find(recordingId);
    return recording !== undefined && (isSameRange(recording, before) || isSameRange(recording, after));
  });
  if (!isExpected) {
    return `did not finish a migration of segments, since its recordings have changed: recordingIds=${ids}`;
  }
  applyMigration(migration, dependencies);
  return `finished a migration of segments: recordingIds=${ids}`;
}

function isSameRange(recording: RecordingRange, { startPosition, stopPosition }: RecordingRange): boolean {
  return recording.startPosition === startPosition && recording.stopPosition === stopPosition;
}
