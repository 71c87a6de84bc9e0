// SPDX-License-Identifier: Apache-2.0
/** The commands `compact` and `delete-orphaned-segments`, which delete unneeded files after a confirmation. */
import { RecordingState } from '@aeron/codecs/internal-archive';
import { checkArgument, Expect } from '@aeron/core/internal';
import { segmentBasePosition, segmentFileName } from '../common/segment-files.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { descriptorProblem, NULL_POSITION } from '../storage/recording-descriptor.ts';
import { coarseTimeFileName } from '../storage/time-file.ts';
import { changeCatalog, findRecording, readCatalog } from './catalog-view.ts';
import { type ArchiveToolContext, checkToolContext, segmentStoreOf, withArchiveStopped } from './tool-context.ts';

/** Removes recordings that are not VALID from the catalog, with their segment files. @throws the errors of `verify`. */
export async function compact(context: ArchiveToolContext): Promise<void> {
  checkToolContext(context);
  const hidden = readCatalog(context).recordings.filter(({ state }) => state === RecordingState.INVALID);
  const details = `hiddenRecordingIds=${hidden.map(({ recordingId }) => recordingId).join() || 'none'}`;
  const question = `All recordings that are not VALID will be deleted with their segment files: ${details}. This cannot be undone. Continue?`;
  if (!(await context.confirm(question))) {
    return;
  }
  await withArchiveStopped(context, () => {
    const names = context.platform.files.list(context.directory);
    changeCatalog(context, (catalog) => {
      const entries = catalog.entries.filter(
        ({ recordingId }) => catalog.describe(recordingId)?.state !== RecordingState.VALID,
      );
      for (const { recordingId } of entries) {
        catalog.update(recordingId, { state: RecordingState.DELETED });
        const recordingFiles = names.filter((name) => isFileOf(recordingId, name));
        deleteFiles(context, recordingFiles);
      }
      catalog.compact();
      const removed = entries.filter(({ recordingId }) => catalog.describe(recordingId) === undefined);
      const deletedCount = new Set([...hidden, ...removed].map(({ recordingId }) => recordingId)).size;
      const length = removed.reduce((sum, entry) => sum + entry.length, 0);
      context.print(`Compaction result: deleted ${deletedCount} records and reclaimed ${length} bytes`, {
        deletedCount,
        reclaimedBytes: length,
      });
    });
  });
}

/** Deletes segment files before the start or after the end of their recording. @throws the errors of `verify`. */
export async function deleteOrphanedSegments(context: ArchiveToolContext, recordingId?: number): Promise<void> {
  checkToolContext(context);
  checkArgument('recordingId', recordingId, Expect.optional(Expect.nonNegativeInteger));
  if (recordingId !== undefined) {
    findRecording(readCatalog(context).recordings, recordingId);
  }
  const ownerClause = recordingId === undefined ? '' : ` owned by the RecordingId[${recordingId}]`;
  if (!(await context.confirm(`All orphaned segment files${ownerClause} will be deleted. Continue?`))) {
    return;
  }
  await withArchiveStopped(context, () => {
    const segments = segmentStoreOf(context).list();
    // Read the catalog after the confirmation, because an archive may have changed it in the meantime. Skip corrupt
    // entries, because their positions can't be trusted.
    const selected = readCatalog(context).recordings.filter(
      (each) =>
        (recordingId === undefined || each.recordingId === recordingId) && descriptorProblem(each) === undefined,
    );
    for (const recording of selected) {
      const orphaned = (segments.get(recording.recordingId) ?? []).filter((base) => isOrphaned(recording, base));
      const names = orphaned.map((base) => segmentFileName(recording.recordingId, base));
      deleteFiles(context, segmentStoreOf(context).withTimeFiles(names));
    }
  });
}

function isOrphaned(recording: RecordingDescriptor, basePosition: number): boolean {
  const { startPosition, stopPosition } = recording;
  return (
    basePosition < segmentBasePosition(recording, startPosition) ||
    (stopPosition !== NULL_POSITION && basePosition > segmentBasePosition(recording, stopPosition))
  );
}

function isFileOf(recordingId: number, name: string): boolean {
  const isSegment = name.startsWith(`${recordingId}-`) && /\.(rec|rec\.del|time)$/.test(name);
  return isSegment || name === coarseTimeFileName(recordingId);
}

function deleteFiles({ platform, directory, print }: ArchiveToolContext, names: readonly string[]): void {
  for (const name of names) {
    platform.files.deleteFile(`${directory}/${name}`);
    print(`deleted ${name}`, { deletedFile: name });
  }
}
