// SPDX-License-Identifier: Apache-2.0
/** Moves all segments of one recording to the start or the end of another one. */
import { type MessageText, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { segmentBasePosition, segmentFileName, timeFileName } from '../../common/segment-files.ts';
import type { Catalog } from '../../storage/catalog.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';

/** The start and the stop position of a recording. */
export interface RecordingRange {
  readonly startPosition: number;
  readonly stopPosition: number;
}

/** The segment files that a migration will rename, and the range of each affected recording before and after. */
export interface PendingMigration {
  readonly type: 'migrate';
  /** Pairs of old and new file names, relative to the archive directory. */
  readonly renames: readonly (readonly [from: string, to: string])[];
  readonly recordings: readonly {
    readonly recordingId: number;
    readonly before: RecordingRange;
    readonly after: RecordingRange;
  }[];
}

export interface MigrationDependencies {
  readonly store: SegmentStore;
  readonly catalog: Catalog;
}

/** Plans the segment file renames. The caller must have validated both recordings with `checkMigration`. */
export function planMigration(source: RecordingDescriptor, destination: RecordingDescriptor): PendingMigration {
  const { startPosition, stopPosition, segmentFileLength } = source;
  const renames: [string, string][] = [];
  for (let base = segmentBasePosition(source, startPosition); base < stopPosition; base += segmentFileLength) {
    renames.push([segmentFileName(source.recordingId, base), segmentFileName(destination.recordingId, base)]);
  }
  const mergedRange =
    stopPosition === destination.startPosition
      ? { startPosition, stopPosition: destination.stopPosition }
      : { startPosition: destination.startPosition, stopPosition };
  return {
    type: 'migrate',
    renames,
    recordings: [
      { recordingId: destination.recordingId, before: rangeOf(destination), after: mergedRange },
      {
        recordingId: source.recordingId,
        before: rangeOf(source),
        after: { startPosition, stopPosition: startPosition },
      },
    ],
  };
}

/** @throws ArchiveError unless every file can be moved. */
export function checkFilesMovable({ renames }: PendingMigration, { files, directory }: SegmentStore): void {
  for (const [from, to] of renames) {
    if (files.kind(`${directory}/${from}`) !== 'file') {
      throw new ArchiveError('GENERIC', `missing src segment file ${directory}/${from}`);
    }
    if (files.kind(`${directory}/${to}`) !== 'none') {
      throw new ArchiveError('GENERIC', `preexisting dst segment file ${directory}/${to}`);
    }
  }
}

/** Executes a migration without syncing the catalog. Idempotent, so that it can resume an interrupted one. */
export function applyMigration(
  { renames, recordings }: PendingMigration,
  { store, catalog }: MigrationDependencies,
): void {
  const { files, directory } = store;
  for (const [from, to] of renames) {
    if (files.kind(`${directory}/${to}`) === 'none') {
      files.rename(`${directory}/${from}`, `${directory}/${to}`);
    }
    if (files.kind(`${directory}/${timeFileName(from)}`) === 'file') {
      files.rename(`${directory}/${timeFileName(from)}`, `${directory}/${timeFileName(to)}`);
    }
  }
  // No power failure needs this sync. It detects a failing directory before the catalog changes.
  files.syncDirectory(directory);
  for (const { recordingId, after } of recordings) {
    const { startPosition, stopPosition } = after;
    catalog.updateWithoutSync(recordingId, stopPosition === NULL_POSITION ? { startPosition } : after);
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

/** Finishes a migration that a crash interrupted. @returns a log message that says what was done. */
export function finishMigration(migration: PendingMigration, dependencies: MigrationDependencies): MessageText {
  const ids = migration.recordings.map(({ recordingId }) => recordingId).join(', ');
  const hasExpectedRanges = migration.recordings.every(({ recordingId, before, after }) => {
    const recording = dependencies.catalog.find(recordingId);
    return recording !== undefined && (isSameRange(recording, before) || isSameRange(recording, after));
  });
  if (!hasExpectedRanges) {
    return withFields`abandoned an interrupted segment migration between two recordings, because the recordings have changed since it began: recordingIds=${ids}`;
  }
  applyMigration(migration, dependencies);
  dependencies.catalog.makeDurable();
  for (const { recordingId } of migration.recordings) {
    const commitRecord = dependencies.catalog.commitRecords.get(recordingId);
    if (commitRecord !== undefined) {
      dependencies.catalog.commitRecords.store(commitRecord, true);
    }
  }
  return withFields`completed an interrupted segment migration: recordingIds=${ids}`;
}

/** Compares ranges. An expected stop position of -1 matches any, because the recording may have stopped since. */
function isSameRange(recording: RecordingRange, { startPosition, stopPosition }: RecordingRange): boolean {
  return recording.startPosition === startPosition && [recording.stopPosition, NULL_POSITION].includes(stopPosition);
}

function rangeOf({ startPosition, stopPosition }: RecordingDescriptor): RecordingRange {
  return { startPosition, stopPosition };
}
