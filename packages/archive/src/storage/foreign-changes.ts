// SPDX-License-Identifier: Apache-2.0
/**
 * The catalog entry of a protected recording fails its check after damage, and after the reference has changed it.
 * The segment files decide which it was: a change counts only if they show it too.
 */
import { RecordingState } from '@aeron/codecs/archive';
import { type EpochSpan, joinSpans, NO_EPOCH } from '../checksum/epoch-spans.ts';
import { remainingDamage } from './catalog-rules.ts';
import type { CommitRecord } from './commit-file.ts';
import { FrameCursor } from './frame-cursor.ts';
import { findIntactEnd } from './intact-end.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { segmentBasePosition } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** An extension sets all of them. One alone may be a flipped bit. */
const EXTENSION_FIELDS = ['controlSessionId', 'correlationId', 'sessionId', 'stopTimestamp'] as const;
const CHANNEL_FIELDS = ['strippedChannel', 'originalChannel'] as const;

/** @param entry as the catalog has it. @returns the record with the changes that are real. */
export function withForeignChanges(
  store: SegmentStore,
  record: CommitRecord,
  entry: RecordingDescriptor,
): CommitRecord {
  if (descriptorProblem(entry) !== undefined) {
    return record;
  }
  if (isExtended(store, record, entry)) {
    return withExtension(store, record, entry);
  }
  const own = record.descriptor;
  const { startPosition, stopPosition, stopTimestamp, state, strippedChannel, originalChannel } = entry;
  const isStartGone = !store.has(own.recordingId, segmentBasePosition(own, own.startPosition));
  const isStartReal = startPosition === stopPosition || frameAt(store, own, startPosition).problem === undefined;
  const isRenamed = CHANNEL_FIELDS.every((name) => entry[name] !== own[name] && /^aeron[ -~]+$/.test(entry[name]));
  const isCut = isTruncated(store, record, entry);
  const changes = {
    ...((isStartGone || startPosition < own.startPosition) && isStartReal && { startPosition }),
    ...(isCut && { stopPosition, stopTimestamp }),
    ...((isStartGone || state === RecordingState.VALID) && { state }),
    ...(isRenamed && { strippedChannel, originalChannel }),
  };
  const durablePosition = isCut ? Math.min(stopPosition, record.durablePosition) : record.durablePosition;
  return {
    ...record,
    descriptor: { ...own, ...changes },
    durablePosition,
    damage: remainingDamage(record.damage, changes),
  };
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
  { descriptor: own, spans }: CommitRecord,
  entry: RecordingDescriptor,
): boolean {
  const { startPosition, stopPosition } = entry;
  const hasNewIds = EXTENSION_FIELDS.filter((name) => entry[name] !== own[name]).length > 1;
  const isLonger = own.stopPosition !== NULL_POSITION && stopPosition > own.stopPosition;
  if (!hasNewIds && !(isLonger && frameAt(store, own, own.stopPosition).problem === undefined)) {
    return false;
  }
  const hidesFrames = stopPosition !== NULL_POSITION && frameAt(store, own, stopPosition, spans).problem === undefined;
  return !hidesFrames && (startPosition === stopPosition || frameAt(store, entry, startPosition).problem === undefined);
}

/** The reference may have truncated the recording first, so its frames may begin anywhere. */
function withExtension(store: SegmentStore, record: CommitRecord, entry: RecordingDescriptor): CommitRecord {
  const stopPosition = entry.stopPosition === NULL_POSITION ? findEnd(store, entry) : entry.stopPosition;
  const { position } = verifyFrames(store, entry, record.spans, entry.startPosition, stopPosition);
  const first = frameAt(store, entry, position);
  const isDamage =
    first.problem !== undefined || frameAt(store, entry, first.position, record.spans).lastEpoch !== NO_EPOCH;
  const ownEnd = Math.max(record.durablePosition, record.descriptor.stopPosition, position);
  const verifiedEnd = isDamage ? Math.min(ownEnd, stopPosition) : position;
  const stopTimestamp = Math.max(entry.stopTimestamp, entry.startTimestamp);
  return {
    ...record,
    descriptor: { ...entry, stopPosition, stopTimestamp },
    durablePosition: stopPosition, // as the reference takes for granted
    spans: joinSpans(record.spans, verifiedEnd, []),
    damage: remainingDamage(record.damage, { stopPosition: verifiedEnd }),
  };
}

function findEnd(store: SegmentStore, entry: RecordingDescriptor): number {
  const from = Math.max(entry.startPosition, store.list().get(entry.recordingId)?.at(-1) ?? 0);
  const frame = new FrameCursor(store.files, store.directory, entry, from);
  try {
    return findIntactEnd(frame, false, undefined).position;
  } finally {
    frame.close();
  }
}

function frameAt(
  store: SegmentStore,
  recording: RecordingDescriptor,
  position: number,
  spans: readonly EpochSpan[] = [],
): VerifiedRange {
  return verifyFrames(store, recording, spans, position, position + 1);
}
