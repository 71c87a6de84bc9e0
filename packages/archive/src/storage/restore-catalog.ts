// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the catalog and the commit files against each other, and restores each from the other one. Both hold the entry
 * of a protected recording, with a checksum and a generation. The intact copy with the higher generation counts.
 */
import { RecordingState } from '@aeron/codecs/archive';
import { spanOf } from '../checksum/epoch-spans.ts';
import type { Catalog } from './catalog.ts';
import { type CommitFileContent, type CommitRecord, listCommitFiles, readCommitFile } from './commit-file.ts';
import { withForeignChanges } from './foreign-changes.ts';
import { learnEpochs } from './learn-epochs.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import type { RecoveryMark } from './recovery-mark.ts';
import type { SegmentStore } from './segment-store.ts';

/** A commit file as it was found, before it was restored. */
export interface FoundCommitFile extends CommitFileContent {
  /** The copy of the entry that did not count, if it is intact and describes another extension. */
  readonly overruled?: RecordingDescriptor | undefined;
}

/** Loads `catalog.commitRecords`. Call it before any change. @returns the commit files by recording id. */
export function restoreCatalog(
  catalog: Catalog,
  store: SegmentStore,
  notice: (text: string) => void,
): ReadonlyMap<number, FoundCommitFile> {
  const { files, directory } = store;
  const marked = catalog.entries
    .map(({ recordingId }) => recordingId)
    .filter(
      (id) => Boolean(catalog.recoveryMark(id)?.generation) && catalog.describe(id)?.state !== RecordingState.DELETED,
    );
  const found = new Map<number, FoundCommitFile>();
  for (const recordingId of new Set([...listCommitFiles(files, directory), ...marked])) {
    const content = readCommitFile(files, directory, recordingId);
    const overruled = overruledCopy(catalog, recordingId, content.record);
    found.set(recordingId, { ...withoutStaleFrames(catalog, recordingId, content), overruled });
    const outcome = restoreEntry(catalog, store, recordingId, confirmedRecord(content));
    if (outcome !== undefined) {
      notice(`${outcome}: recordingId=${recordingId}`);
    }
  }
  return found;
}

/** The commit file may be older than a truncation. Only an intact catalog entry of the same extension rules that out. */
function withoutStaleFrames(catalog: Catalog, recordingId: number, content: CommitFileContent): CommitFileContent {
  const { tail, record } = content;
  const entry = catalog.describe(recordingId);
  const isCurrent =
    entry !== undefined && Boolean(catalog.recoveryMark(recordingId)?.boot) && isSameExtension(entry, record);
  return isCurrent || tail === undefined ? content : { ...content, tail: { ...tail, frames: undefined } };
}

function isSameExtension(entry: RecordingDescriptor, record: CommitRecord | undefined): boolean {
  return (
    entry.stopPosition === NULL_POSITION &&
    record?.descriptor.stopPosition === NULL_POSITION &&
    hasSameOrigin(entry, record.descriptor)
  );
}

/** Correlation ids begin anew with each media driver, and one request can extend a recording with several images. */
function hasSameOrigin(entry: RecordingDescriptor, other: RecordingDescriptor): boolean {
  return (
    entry.controlSessionId === other.controlSessionId &&
    entry.sessionId === other.sessionId &&
    entry.correlationId === other.correlationId
  );
}

/**
 * Ids and generations begin anew in an empty directory. So a file from before the loss of a disk can have the higher
 * generation, although it is the older one.
 */
function overruledCopy(
  catalog: Catalog,
  recordingId: number,
  record: CommitRecord | undefined,
): RecordingDescriptor | undefined {
  const entry = catalog.describe(recordingId);
  const mark = catalog.recoveryMark(recordingId);
  if (entry === undefined || !mark?.boot || record === undefined || hasSameOrigin(entry, record.descriptor)) {
    return undefined;
  }
  return mark.generation > record.generation ? record.descriptor : entry;
}

/** The record, with the durable position that the recorder has noted since. */
function confirmedRecord({ record, confirmation }: CommitFileContent): CommitRecord | undefined {
  const isActive = record?.descriptor.stopPosition === NULL_POSITION;
  return isActive && confirmation !== undefined && confirmation.epoch === record.spans.at(-1)?.maxEpoch
    ? { ...record, durablePosition: Math.max(record.durablePosition, confirmation.position) }
    : record;
}

/** @returns a description of the action, for the operator. */
function restoreEntry(
  catalog: Catalog,
  store: SegmentStore,
  recordingId: number,
  record: CommitRecord | undefined,
): string | undefined {
  const entry = catalog.describe(recordingId);
  const mark = catalog.recoveryMark(recordingId);
  const isIntact = entry !== undefined && mark !== undefined && mark.boot !== 0 && mark.generation > 0;
  if (isIntact && mark.generation === record?.generation && hasSameOrigin(entry, record.descriptor)) {
    catalog.commitRecords.load(record);
    return undefined;
  }
  if (isIntact && mark.generation > (record?.generation ?? 0)) {
    catalog.putProtected(learnEpochs(store, recordFromCatalog(entry, mark, record), record?.generation ?? 0), 'always');
    return 'restored a commit file from the catalog';
  }
  if (record === undefined) {
    return giveUp(catalog, recordingId, entry);
  }
  if (
    entry === undefined &&
    record.durablePosition > record.descriptor.startPosition &&
    !store.list().has(recordingId)
  ) {
    return giveUp(catalog, recordingId, entry); // the reference has purged it, and compacted the catalog
  }
  catalog.putProtected(isIntact || entry === undefined ? record : withForeignChanges(store, record, entry), 'always');
  return 'restored a catalog entry that was old, damaged, or changed by another implementation';
}

/** It is not known where the missing epochs begin, so each frame may have any of them. */
function recordFromCatalog(
  descriptor: RecordingDescriptor,
  { generation, durablePosition }: RecoveryMark,
  old: CommitRecord | undefined,
): CommitRecord {
  const same = isSameExtension(descriptor, old) ? old : undefined;
  // With its epochs unchanged, the confirmation still counts if this start is interrupted.
  const hasAllEpochs = same !== undefined && descriptor.startPosition >= same.descriptor.startPosition;
  const spans = hasAllEpochs
    ? same.spans
    : (old?.spans ?? [spanOf(0, 1)]).map((span) => ({ ...span, maxEpoch: generation }));
  const isCut = descriptor.stopPosition !== old?.descriptor.stopPosition;
  return {
    generation,
    descriptor,
    spans,
    durablePosition: Math.max(durablePosition, same?.durablePosition ?? 0),
    damage: isCut ? undefined : old?.damage,
  };
}

/** Neither copy can be trusted. The segment files stay, and the id is never used again. */
function giveUp(catalog: Catalog, recordingId: number, entry: RecordingDescriptor | undefined): string | undefined {
  const wasProtected = entry === undefined || catalog.recoveryMark(recordingId)?.boot === 0;
  catalog.nextRecordingId = recordingId + 1;
  if (wasProtected && entry?.state === RecordingState.VALID) {
    catalog.update(recordingId, { state: RecordingState.INVALID });
  }
  catalog.makeDurable();
  catalog.commitRecords.remove(recordingId);
  return wasProtected ? 'a recording is not listed any more, because no intact description of it is left' : undefined;
}
