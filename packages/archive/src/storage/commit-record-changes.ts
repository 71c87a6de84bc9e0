// SPDX-License-Identifier: Apache-2.0
/** The updates that a running archive makes to commit records. */
import { mergeSpans, singleEpochSpan } from '../checksum/frame-checksums.ts';
import type { CommitVersion } from '../checksum/frame-digest.ts';
import type { Catalog } from './catalog.ts';
import { mergeCorruption } from './catalog-rules.ts';
import type { CommitRecord, Corruption } from './commit-file.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/**
 * Starts a new epoch, so that the frames recorded from `position` on are protected. No frame may be written until
 * `Catalog.pollDurable` has returned true.
 *
 * @param newVersion the version of the commit file, if the recording has none yet.
 */
export function beginEpoch(
  catalog: Catalog,
  descriptor: RecordingDescriptor,
  position: number,
  newVersion: CommitVersion,
): { readonly epoch: number; readonly spans: CommitRecord['spans']; readonly version: CommitVersion } {
  const record = commitRecordOf(catalog, descriptor, newVersion);
  const spans = mergeSpans(record.spans, position, [singleEpochSpan(position, record.generation + 1)]);
  if (hasUnprotectedFrames(catalog, descriptor, position)) {
    // The recording already has frames without checksums, and only the commit file records which ones. That file must
    // therefore be durable before the catalog marks the recording as protected.
    catalog.commitRecords.store({ ...record, spans, generation: 1 });
  }
  catalog.putProtected({ ...record, spans }, 'later');
  return { epoch: record.generation + 1, spans, version: record.version ?? 1 };
}

/** Whether a recording has data before `position`, but no commit file. If so, `beginEpoch` blocks for two syncs. */
export function hasUnprotectedFrames(catalog: Catalog, descriptor: RecordingDescriptor, position: number): boolean {
  return commitRecordOf(catalog, descriptor).generation === 0 && position > descriptor.startPosition;
}

/** Durably marks a recording as corrupt. The sync runs in the background. */
export function markCorrupt(catalog: Catalog, descriptor: RecordingDescriptor, corruption: Corruption): void {
  const record = commitRecordOf(catalog, descriptor);
  const corruptRecord = { ...record, corruption: mergeCorruption(record.corruption, corruption) };
  // Record the corruption in memory first, because clients must be notified of it even if writes to the disk fail.
  catalog.commitRecords.load(corruptRecord);
  catalog.putProtected(corruptRecord, 'later');
  catalog.pollDurable(descriptor.recordingId);
}

/**
 * Adds the epochs of `source` to the commit record of `destination`. The segments of `source` are about to be moved to
 * `destination`, and their frames must still pass verification. No segment may move until `Catalog.pollDurable` has
 * returned true.
 */
export function copyEpochsToDestination(
  catalog: Catalog,
  source: RecordingDescriptor,
  destination: RecordingDescriptor,
): void {
  const [sourceRecord, destinationRecord] = [commitRecordOf(catalog, source), commitRecordOf(catalog, destination)];
  const generation = Math.max(sourceRecord.generation, destinationRecord.generation);
  if (generation > 0) {
    const spans =
      source.stopPosition === destination.startPosition
        ? mergeSpans(sourceRecord.spans, source.stopPosition, destinationRecord.spans)
        : mergeSpans(destinationRecord.spans, source.startPosition, sourceRecord.spans);
    catalog.commitRecords.store({ ...destinationRecord, generation: generation + 1, spans });
    catalog.putProtected({ ...destinationRecord, generation, spans }, 'later');
  }
}

function commitRecordOf(
  catalog: Catalog,
  descriptor: RecordingDescriptor,
  newVersion: CommitVersion = 1,
): CommitRecord {
  const { recordingId } = descriptor;
  const durablePosition = catalog.durablePosition(recordingId);
  const record = catalog.commitRecords.get(recordingId) ?? {
    generation: 0,
    spans: [],
    ...(newVersion > 1 && { version: newVersion }),
  };
  return { ...record, descriptor, durablePosition };
}
