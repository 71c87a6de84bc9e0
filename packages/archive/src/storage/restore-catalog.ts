// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the catalog and the commit files against each other, and restores each from the other one. Both hold the entry
 * of a protected recording, with a checksum and a generation. The intact copy with the higher generation wins.
 */

import { INTERRUPTED } from '@aeron/codecs/internal';
import { RecordingState } from '@aeron/codecs/internal-archive';
import { type ComponentLogger, withFields } from '@aeron/core/internal';
import { type EpochSpan, mergeSpans, NO_EPOCH, singleEpochSpan } from '../checksum/frame-checksums.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import type { Catalog } from './catalog.ts';
import { remainingCorruption } from './catalog-rules.ts';
import { type CommitFileContent, type CommitRecord, listCommitFiles, readCommitFile } from './commit-file.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { findStopPosition } from './recording-end.ts';
import type { RecoveryMark } from './recovery-mark.ts';
import type { SegmentBases, SegmentStore } from './segment-store.ts';
import { isResourceExhausted, READ_ATTEMPTS, termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/**
 * The fields that change when a recording is extended. At least two must differ to prove that it was extended, since a
 * single difference could be a bit flip.
 */
const EXTENSION_FIELDS = ['controlSessionId', 'correlationId', 'sessionId', 'stopTimestamp'] as const;
const CHANNEL_FIELDS = ['strippedChannel', 'originalChannel'] as const;

/** The content of a commit file at startup, before any restore. */
export interface FoundCommitFile extends CommitFileContent {
  /** The losing copy of the entry. Set if both copies are intact, but from different extensions of the recording. */
  readonly superseded?: RecordingDescriptor | undefined;
}

/**
 * Restores the catalog and the commit files from each other, and loads `catalog.commitRecords`. Call it before any
 * change of the catalog.
 * @returns the commit files as they were found, by recording id.
 */
export function restoreCatalog(
  catalog: Catalog,
  store: SegmentStore,
  logger: ComponentLogger,
  readCommit = readCommitFile,
): ReadonlyMap<number, FoundCommitFile> {
  const { files, directory } = store;
  const protectedIds = catalog.entries
    .map(({ recordingId }) => recordingId)
    .filter(
      (id) => Boolean(catalog.recoveryMark(id)?.generation) && catalog.describe(id)?.state !== RecordingState.DELETED,
    );
  const segments = store.list();
  const invalidatedIds: number[] = [];
  const commitFiles = new Map<number, FoundCommitFile>();
  for (const recordingId of new Set([...listCommitFiles(files, directory), ...protectedIds])) {
    const content = readCommit(files, directory, recordingId);
    const superseded = supersededCopy(catalog, recordingId, content.record);
    commitFiles.set(recordingId, { ...content, superseded });
    const outcome = restoreEntry(catalog, store, segments, recordingId, recordWithSyncMarker(content), invalidatedIds);
    if (outcome !== undefined) {
      logger.log('FILE_CORRUPT', withFields`${outcome}: recordingId=${recordingId}`);
    }
  }
  if (invalidatedIds.length > 0) {
    // This rewrites the whole catalog, so it runs once. It comes first, because only commit files may hold these ids.
    catalog.makeDurable();
    invalidatedIds.forEach((recordingId) => void catalog.commitRecords.remove(recordingId));
  }
  return commitFiles;
}

function isSameActiveExtension(entry: RecordingDescriptor, record: CommitRecord | undefined): boolean {
  return (
    entry.stopPosition === NULL_POSITION &&
    record?.descriptor.stopPosition === NULL_POSITION &&
    isFromSameExtension(entry, record.descriptor)
  );
}

/**
 * Whether two descriptors come from the same start or extension of a recording. The correlation id alone is not enough:
 * correlation ids restart with each media driver, and one request can extend a recording with several images.
 */
function isFromSameExtension(entry: RecordingDescriptor, other: RecordingDescriptor): boolean {
  return (
    entry.controlSessionId === other.controlSessionId &&
    entry.sessionId === other.sessionId &&
    entry.correlationId === other.correlationId
  );
}

/**
 * If the catalog and the commit file describe different extensions of a recording, returns the copy with the lower
 * generation. That copy is not used, but may still be the newer one: ids and generations restart in an empty directory,
 * so a file from before a disk loss can have the higher generation.
 */
function supersededCopy(
  catalog: Catalog,
  recordingId: number,
  record: CommitRecord | undefined,
): RecordingDescriptor | undefined {
  const entry = catalog.describe(recordingId);
  const mark = catalog.recoveryMark(recordingId);
  if (entry === undefined || !mark?.boot || record === undefined || isFromSameExtension(entry, record.descriptor)) {
    return undefined;
  }
  return mark.generation > record.generation ? record.descriptor : entry;
}

/** Returns the commit record, with its durable position raised to the sync marker's position if their epochs match. */
function recordWithSyncMarker({ record, syncMarker }: CommitFileContent): CommitRecord | undefined {
  const isActive = record?.descriptor.stopPosition === NULL_POSITION;
  return isActive && syncMarker !== undefined && syncMarker.epoch === record.spans.at(-1)?.maxEpoch
    ? { ...record, durablePosition: Math.max(record.durablePosition, syncMarker.position) }
    : record;
}

/** Reconciles a recording's catalog entry and commit record. @returns a message to log, if any. */
function restoreEntry(
  catalog: Catalog,
  store: SegmentStore,
  segments: SegmentBases,
  recordingId: number,
  record: CommitRecord | undefined,
  invalidatedIds: number[],
): string | undefined {
  const entry = catalog.describe(recordingId);
  const mark = catalog.recoveryMark(recordingId);
  const isIntact = entry !== undefined && mark !== undefined && mark.boot !== 0 && mark.generation > 0;
  if (isIntact && mark.generation === record?.generation && isFromSameExtension(entry, record.descriptor)) {
    catalog.commitRecords.load(record);
    return undefined;
  }
  if (isIntact && mark.generation > (record?.generation ?? 0)) {
    catalog.putProtected(
      rebuildEpochs(store, recordFromCatalog(entry, mark, record), record?.generation ?? 0),
      'always',
    );
    return 'restored a commit file from the catalog';
  }
  if (record === undefined) {
    return invalidateRecording(catalog, recordingId, entry, invalidatedIds);
  }
  if (entry === undefined && record.durablePosition > record.descriptor.startPosition && !segments.has(recordingId)) {
    // Java Aeron has purged the recording and compacted the catalog
    return invalidateRecording(catalog, recordingId, entry, invalidatedIds);
  }
  catalog.putProtected(
    isIntact || entry === undefined ? record : withExternalChanges(store, segments, record, entry),
    'always',
  );
  return 'restored a catalog entry that was stale, corrupt, or changed by another Aeron implementation';
}

/**
 * Rebuilds a commit record from the catalog entry. The catalog does not store where epochs start, so the record accepts
 * any of the lost epochs for each frame.
 */
function recordFromCatalog(
  descriptor: RecordingDescriptor,
  { generation, durablePosition }: RecoveryMark,
  oldRecord: CommitRecord | undefined,
): CommitRecord {
  const matchingRecord = isSameActiveExtension(descriptor, oldRecord) ? oldRecord : undefined;
  // Keep the epoch spans if possible, because the sync marker is valid only while its epoch matches the last span. The
  // marker is needed again if this startup is interrupted.
  const hasAllEpochs =
    matchingRecord !== undefined && descriptor.startPosition >= matchingRecord.descriptor.startPosition;
  const spans = hasAllEpochs
    ? matchingRecord.spans
    : (oldRecord?.spans ?? [singleEpochSpan(0, 1)]).map((span) => ({ ...span, maxEpoch: generation }));
  const wasTruncated = descriptor.stopPosition !== oldRecord?.descriptor.stopPosition;
  return {
    generation,
    descriptor,
    spans,
    durablePosition: Math.max(durablePosition, matchingRecord?.durablePosition ?? 0),
    corruption: wasTruncated ? undefined : oldRecord?.corruption,
    version: oldRecord?.version,
  };
}

/** Invalidates a recording without a trustworthy entry or commit record. Its files stay, and its id is not reused. */
function invalidateRecording(
  catalog: Catalog,
  recordingId: number,
  entry: RecordingDescriptor | undefined,
  invalidatedIds: number[],
): string | undefined {
  const wasProtected = entry === undefined || catalog.recoveryMark(recordingId)?.boot === 0;
  catalog.nextRecordingId = recordingId + 1;
  if (wasProtected && entry?.state === RecordingState.VALID) {
    catalog.update(recordingId, { state: RecordingState.INVALID });
  }
  invalidatedIds.push(recordingId);
  return wasProtected
    ? 'recording removed from the catalog because its recording descriptor is corrupt or missing'
    : undefined;
}

/**
 * Rebuilds a lost list of epochs from the frames. Each extension has a new epoch, and only the commit file lists the
 * epochs. Without that list, truncated frames in an old copy of a segment would pass as valid. See
 * docs/internals/archive.md#checksums-and-the-commit-file.
 *
 * A record that was restored from the catalog accepts many epochs at each position. The returned record accepts only
 * the epoch of the frame that is there now. Building it reads the whole recording. After an ordinary crash no epoch is
 * lost, and only the last term is read.
 *
 * @param knownGeneration the generation in the commit file as it was found; 0 if the file was lost.
 * @returns the record unchanged if the files can't be read. The recovery, a replay or the scrub then reports the error.
 */
function rebuildEpochs(store: SegmentStore, record: CommitRecord, knownGeneration: number): CommitRecord {
  // Retry after a read error now, because the next startup will find an up-to-date commit file and skip this step.
  for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
    try {
      return hasLaterEpoch(store, record, knownGeneration) ? { ...record, spans: readSpans(store, record) } : record;
    } catch (error) {
      if (attempt === READ_ATTEMPTS - 1 && isResourceExhausted(error)) {
        throw error;
      }
    }
  }
  return record;
}

function hasLaterEpoch(store: SegmentStore, record: CommitRecord, epoch: number): boolean {
  const { descriptor, spans, durablePosition } = record;
  const lastTermStart = termStartOf(descriptor, durablePosition - 1);
  return verifyFrames(store, descriptor, spans, lastTermStart, endPositionOf(record)).lastEpoch > epoch;
}

function readSpans(store: SegmentStore, record: CommitRecord): readonly EpochSpan[] {
  let { spans } = record;
  // An old commit file may describe frames that were since replaced by longer ones, so its epoch spans can begin inside
  // a frame. Each scan therefore continues where the last one ended.
  let position = record.descriptor.startPosition;
  for (const [index, span] of record.spans.entries()) {
    const to = Math.min(record.spans[index + 1]?.position ?? Number.POSITIVE_INFINITY, endPositionOf(record));
    for (const range of epochRanges(store, record, Math.max(span.position, position), to)) {
      spans = mergeSpans(mergeSpans(spans, range.span.position, [range.span]), range.end, record.spans);
      position = range.end;
    }
  }
  return spans;
}

function endPositionOf({ descriptor: { stopPosition } }: CommitRecord): number {
  return stopPosition === NULL_POSITION ? Number.POSITIVE_INFINITY : stopPosition;
}

/** Yields the ranges of consecutive frames with one epoch, up to the first frame that is corrupt or has no checksum. */
function* epochRanges(
  store: SegmentStore,
  { descriptor, spans }: CommitRecord,
  from: number,
  to: number,
): Generator<{ readonly span: EpochSpan; readonly end: number }> {
  for (let position = from; position < to;) {
    const { lastEpoch } = verifyFrames(store, descriptor, spans, position, position + 1);
    if (lastEpoch === NO_EPOCH) {
      return;
    }
    const span = singleEpochSpan(position, lastEpoch);
    position = verifyFrames(store, descriptor, [span], position, to).position;
    yield { span, end: position };
  }
}

/**
 * Handles a catalog entry whose checksum does not match. The cause is either corruption or a change by Java Aeron. To
 * tell them apart, a change is accepted only if the segment files show it too.
 *
 * @returns the record, with the accepted changes of the entry.
 */
function withExternalChanges(
  store: SegmentStore,
  segments: SegmentBases,
  record: CommitRecord,
  entry: RecordingDescriptor,
): CommitRecord {
  if (descriptorProblem(entry) !== undefined) {
    return record;
  }
  if (isExtended(store, record, entry)) {
    return withExtension(store, segments, record, entry);
  }
  const committedDescriptor = record.descriptor;
  const { startPosition, stopPosition, stopTimestamp, state, strippedChannel, originalChannel } = entry;
  const isFirstSegmentMissing = !store.has(
    committedDescriptor.recordingId,
    segmentBasePosition(committedDescriptor, committedDescriptor.startPosition),
  );
  const isStartValid =
    startPosition === stopPosition || verifyFrameAt(store, committedDescriptor, startPosition).problem === undefined;
  const hasChangedChannels = CHANNEL_FIELDS.every(
    (name) => entry[name] !== committedDescriptor[name] && /^aeron[ -~]+$/.test(entry[name]),
  );
  const wasTruncated = isTruncated(store, record, entry);
  const changes = {
    ...((isFirstSegmentMissing || startPosition < committedDescriptor.startPosition) &&
      isStartValid && { startPosition }),
    ...(wasTruncated && { stopPosition, stopTimestamp }),
    ...((isFirstSegmentMissing || state === RecordingState.VALID) && { state }),
    ...(hasChangedChannels && { strippedChannel, originalChannel }),
  };
  const durablePosition = wasTruncated ? Math.min(stopPosition, record.durablePosition) : record.durablePosition;
  const corruption = remainingCorruption(record.corruption, changes);
  return { ...record, descriptor: { ...committedDescriptor, ...changes }, durablePosition, corruption };
}

function isTruncated(
  store: SegmentStore,
  record: CommitRecord,
  { startPosition, stopPosition }: RecordingDescriptor,
): boolean {
  const { descriptor, durablePosition, spans } = record;
  if (stopPosition < descriptor.startPosition || stopPosition >= Math.max(durablePosition, descriptor.stopPosition)) {
    return false;
  }
  const from = stopPosition === startPosition ? stopPosition : termStartOf(descriptor, stopPosition - 1);
  const { position, isUnwritten } = verifyFrames(store, descriptor, spans, from, stopPosition + 1);
  return position === stopPosition && isUnwritten;
}

function isExtended(
  store: SegmentStore,
  { descriptor: committedDescriptor, spans }: CommitRecord,
  entry: RecordingDescriptor,
): boolean {
  const { startPosition, stopPosition } = entry;
  // A stop can also change the correlation id.
  const isMarked = [entry, committedDescriptor].some(({ correlationId }) => correlationId === INTERRUPTED);
  const changed = EXTENSION_FIELDS.filter((name) => entry[name] !== committedDescriptor[name]);
  const hasNewIds = changed.filter((name) => !(isMarked && name === 'correlationId')).length > 1;
  const isLonger =
    committedDescriptor.stopPosition !== NULL_POSITION && stopPosition > committedDescriptor.stopPosition;
  if (
    !hasNewIds &&
    !(isLonger && verifyFrameAt(store, committedDescriptor, committedDescriptor.stopPosition).problem === undefined)
  ) {
    return false;
  }
  const hasFramesAfterStop =
    stopPosition !== NULL_POSITION &&
    verifyFrameAt(store, committedDescriptor, stopPosition, spans).problem === undefined;
  return (
    !hasFramesAfterStop &&
    (startPosition === stopPosition || verifyFrameAt(store, entry, startPosition).problem === undefined)
  );
}

/** Updates the record of a recording that Java Aeron has extended, possibly after truncating it to any position. */
function withExtension(
  store: SegmentStore,
  segments: SegmentBases,
  record: CommitRecord,
  entry: RecordingDescriptor,
): CommitRecord {
  const stopPosition =
    entry.stopPosition === NULL_POSITION ? findStopPosition(store, entry, segments) : entry.stopPosition;
  const { position } = verifyFrames(store, entry, record.spans, entry.startPosition, stopPosition);
  const firstNewFrame = verifyFrameAt(store, entry, position);
  const isCorruption =
    firstNewFrame.problem !== undefined ||
    verifyFrameAt(store, entry, firstNewFrame.position, record.spans).lastEpoch !== NO_EPOCH;
  const committedEnd = Math.max(record.durablePosition, record.descriptor.stopPosition, position);
  const verifiedEnd = isCorruption ? Math.min(committedEnd, stopPosition) : position;
  const stopTimestamp = Math.max(entry.stopTimestamp, entry.startTimestamp);
  return {
    ...record,
    descriptor: { ...entry, stopPosition, stopTimestamp },
    durablePosition: stopPosition, // Java Aeron assumes that all data up to the stop position is durable.
    spans: mergeSpans(record.spans, verifiedEnd, []),
    corruption: remainingCorruption(record.corruption, { stopPosition: verifiedEnd }),
  };
}

function verifyFrameAt(
  store: SegmentStore,
  recording: RecordingDescriptor,
  position: number,
  spans: readonly EpochSpan[] = [],
): VerifiedRange {
  return verifyFrames(store, recording, spans, position, position + 1);
}
