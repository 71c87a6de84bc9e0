// SPDX-License-Identifier: Apache-2.0
/** Moves all segments of one recording to the start or the end of another one. */
import type { Files } from '@aeron/core/internal';
import { ArchiveError } from '../../errors/archive-error.ts';
import type { Catalog } from '../../storage/catalog.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { segmentBasePosition, segmentFileName } from '../../storage/segment-files.ts';
import type { PendingMigration, RecordingRange } from './pending-changes.ts';

export interface MigrationDependencies {
  readonly files: Files;
  readonly archiveDirectory: string;
  readonly catalog: Catalog;
}

/** Plans the renames. `checkMigration` has checked the recordings. */
export function planMigration(source: RecordingDescriptor, destination: RecordingDescriptor): PendingMigration {
  const { startPosition, stopPosition, segmentFileLength } = source;
  const renames: [string, string][] = [];
  for (let base = segmentBasePosition(source, startPosition); base < stopPosition; base += segmentFileLength) {
    renames.push([segmentFileName(source.recordingId, base), segmentFileName(destination.recordingId, base)]);
  }
  const joined =
    stopPosition === destination.startPosition
      ? { startPosition, stopPosition: destination.stopPosition }
      : { startPosition: destination.startPosition, stopPosition };
  return {
    type: 'migrate',
    renames,
    recordings: [
      { recordingId: destination.recordingId, before: rangeOf(destination), after: joined },
      {
        recordingId: source.recordingId,
        before: rangeOf(source),
        after: { startPosition, stopPosition: startPosition },
      },
    ],
  };
}

/** @throws ArchiveError unless every file can be moved. */
export function checkFiles({ renames }: PendingMigration, { files, archiveDirectory }: MigrationDependencies): void {
  for (const [from, to] of renames) {
    if (files.kind(`${archiveDirectory}/${from}`) !== 'file') {
      throw new ArchiveError('GENERIC', `missing src segment file ${archiveDirectory}/${from}`);
    }
    if (files.kind(`${archiveDirectory}/${to}`) !== 'none') {
      throw new ArchiveError('GENERIC', `preexisting dst segment file ${archiveDirectory}/${to}`);
    }
  }
}

/** Does what was planned, or the rest of it. */
export function applyMigration({ renames, recordings }: PendingMigration, dependencies: MigrationDependencies): void {
  const { files, archiveDirectory, catalog } = dependencies;
  for (const [from, to] of renames) {
    if (files.kind(`${archiveDirectory}/${to}`) === 'none') {
      files.rename(`${archiveDirectory}/${from}`, `${archiveDirectory}/${to}`);
    }
  }
  files.syncDirectory(archiveDirectory);
  for (const { recordingId, after } of recordings) {
    catalog.update(recordingId, after);
  }
}

/** Moves the files back, after `applyMigration` has failed. */
export function undoMigration(
  { type, renames, recordings }: PendingMigration,
  dependencies: MigrationDependencies,
): void {
  const undo = {
    type,
    renames: renames.map(([from, to]) => [to, from] as const),
    recordings: recordings.map(({ recordingId, before, after }) => ({ recordingId, before: after, after: before })),
  };
  applyMigration(undo, dependencies);
}

function rangeOf({ startPosition, stopPosition }: RecordingDescriptor): RecordingRange {
  return { startPosition, stopPosition };
}
