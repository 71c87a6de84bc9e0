// SPDX-License-Identifier: Apache-2.0
/** Only inspects a recording's end after a restart. plan-repair.ts plans the repair, and recovery.ts applies it. */

import { alignFrame } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { NO_EPOCH } from '../checksum/frame-checksums.ts';
import { hasValidChecksum } from '../checksum/payload-checksums.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import type { CommitRecord } from './commit-file.ts';
import { createFrameBuffer, FrameCursor } from './frame-cursor.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { FAILED_SYNC_BOOT, type RecoveryMark } from './recovery-mark.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** When recovery verifies a frame's checksum, it also tries this many epochs after the last known one. */
export const MAX_EPOCH_LOOKAHEAD = 4096;

let frameBuffer: AtomicBuffer | undefined;

export interface CommonInspection {
  readonly descriptor: RecordingDescriptor;
  /** Whether unsynced writes may be lost, because the machine may have gone down. */
  readonly mayHaveMissingBlocks: boolean;
  /** The position at which the last complete frame ends. If the recording needed no scan, this is its stop position. */
  readonly intactPosition: number;
}

export interface UnprotectedInspection extends CommonInspection {
  readonly isProtected: false;
  readonly mark: RecoveryMark | undefined;
  /** Identifies the current boot of the machine; see `bootTag`. */
  readonly boot: number;
  readonly lastSegmentPosition: number;
  /** The reason why the frame at `intactPosition` can't be used, if there is a frame. */
  readonly fault: string | undefined;
}

/** The state of a protected recording's catalog entry and commit file at startup. */
export interface RestartInfo extends Pick<CommonInspection, 'mayHaveMissingBlocks'> {
  /** Whether it is certain that no data beyond the durable position was ever acknowledged. */
  readonly isDurablePositionExact: boolean;
  readonly syncMarker: 'intact' | 'blank' | 'corrupt';
  /** The generation in the commit file before it was restored. */
  readonly commitFileGeneration: number;
  /** The losing copy of the entry, if the catalog and the commit file disagreed. See `FoundCommitFile`. */
  readonly superseded: RecordingDescriptor | undefined;
}

export interface ProtectedInspection extends CommonInspection, RestartInfo, Omit<CommitRecord, 'spans' | 'corruption'> {
  readonly isProtected: true;
  /** The result of verifying the last term before the durable position. Undefined unless the recording was active. */
  readonly lastAcked: VerifiedRange | undefined;
  /** The result of verifying the frames from the durable position on. */
  readonly tail: VerifiedRange;
  /** Whether the fault at which `tail` ends looks like an unfinished write, rather than corruption. */
  readonly isTailTorn: boolean;
  /** The position of a frame found beyond the recorded end. It shows that the catalog and commit file are outdated. */
  readonly laterFramePosition: number | undefined;
  /** The first segment file that should hold acknowledged data, but is missing or too short. */
  readonly shortSegment: { readonly range: VerifiedRange; readonly isLast: boolean } | undefined;
}

export type RecordingInspection = UnprotectedInspection | ProtectedInspection;

export function inspectUnprotected(
  store: SegmentStore,
  baseInfo: Pick<UnprotectedInspection, 'descriptor' | 'mark' | 'boot' | 'lastSegmentPosition'>,
  checksum: Checksum | undefined,
  mayBeAcknowledged = false,
): UnprotectedInspection {
  const { descriptor, mark, boot, lastSegmentPosition } = baseInfo;
  const mayHaveMissingBlocks = mark !== undefined && mark.boot !== boot;
  let end: IntactEnd = { position: descriptor.stopPosition, corruption: undefined };
  if (
    descriptor.stopPosition === NULL_POSITION ||
    (mayHaveMissingBlocks && mark.durablePosition < descriptor.stopPosition)
  ) {
    const from = mayHaveMissingBlocks ? mark.durablePosition : lastSegmentPosition;
    // Drop the page cache, because pages that an earlier reader (such as a backup) has cached would look written even
    // if they were lost. Keep the cache after a failed sync, because it may then hold the only copy of the data.
    if (mayHaveMissingBlocks && mark.boot !== FAILED_SYNC_BOOT) {
      store.dropCache(descriptor, Math.max(descriptor.startPosition, from));
    }
    end = findIntactEnd(store, descriptor, from, mayHaveMissingBlocks, checksum, mayBeAcknowledged);
  }
  return { ...baseInfo, isProtected: false, mayHaveMissingBlocks, intactPosition: end.position, fault: end.corruption };
}

export function inspectProtected(store: SegmentStore, record: CommitRecord, restart: RestartInfo): ProtectedInspection {
  const { descriptor, spans, durablePosition, generation } = record;
  const verify = (from: number, to: number): VerifiedRange => verifyFrames(store, descriptor, spans, from, to);
  const wasActive = descriptor.stopPosition === NULL_POSITION;
  const lastAcked = wasActive ? verify(termStartOf(descriptor, durablePosition - 1), durablePosition) : undefined;
  const tail = verify(durablePosition, wasActive ? Number.POSITIVE_INFINITY : descriptor.stopPosition);
  // All writes of a stopped recording have finished, so its tail can be torn only if the machine crashed.
  const mayBeTorn = wasActive ? lastAcked?.problem === undefined : restart.mayHaveMissingBlocks;
  const isTailTorn = mayBeTorn && tail.problem !== undefined && isTorn(store, record, tail);
  const endPosition = wasActive || isTailTorn ? tail.position : descriptor.stopPosition;
  // Look for a frame after the end of the recording. Normally only a frame with an unknown, later epoch counts, because
  // a frame with a known epoch is left over from a truncation. The exception is when the catalog and the commit file
  // disagreed, and the losing copy of the entry ends later. That copy may in fact be the newer one, so a frame of any
  // epoch may have been acknowledged.
  const supersededStopPosition = restart.superseded?.stopPosition ?? endPosition;
  const minEpoch =
    supersededStopPosition === NULL_POSITION || supersededStopPosition > endPosition ? 1 : generation + 1;
  const hasLaterFrame = hasFrameInEpochRange(store, record, endPosition, minEpoch, generation + MAX_EPOCH_LOOKAHEAD);
  return {
    ...restart,
    isProtected: true,
    descriptor,
    durablePosition,
    generation,
    intactPosition: tail.position,
    lastAcked,
    tail,
    isTailTorn,
    laterFramePosition: hasLaterFrame ? endPosition : undefined,
    shortSegment: findShortSegment(store, record),
  };
}

function isTorn(store: SegmentStore, record: CommitRecord, { position, isUnwritten }: VerifiedRange): boolean {
  const { descriptor, durablePosition, spans } = record;
  const segmentDataStart = Math.max(segmentBasePosition(descriptor, position), descriptor.startPosition);
  const span = spans.at(-1);
  const lastEpochStartPosition = span?.minEpoch === span?.maxEpoch ? (span?.position ?? 0) : 0;
  return (
    isUnwritten ||
    (durablePosition <= Math.max(segmentDataStart, lastEpochStartPosition) && hasStaleData(store, record, position))
  );
}

/** Whether the segment file is shorter than its full length, or has a frame at `position` from before a truncation. */
function hasStaleData(store: SegmentStore, record: CommitRecord, position: number): boolean {
  const base = segmentBasePosition(record.descriptor, position);
  const length = store.lengthOf(record.descriptor.recordingId, base) ?? 0;
  return (
    length < record.descriptor.segmentFileLength || hasFrameInEpochRange(store, record, position, 1, record.generation)
  );
}

function hasFrameInEpochRange(
  store: SegmentStore,
  { descriptor }: CommitRecord,
  position: number,
  minEpoch: number,
  maxEpoch: number,
): boolean {
  const spans = [{ position, minEpoch, maxEpoch }];
  return verifyFrames(store, descriptor, spans, position, position + 1).lastEpoch !== NO_EPOCH;
}

/** Finds the first segment with acknowledged data that is missing or too short. Other segments are not read. */
function findShortSegment(
  store: SegmentStore,
  { descriptor, spans, durablePosition }: CommitRecord,
): ProtectedInspection['shortSegment'] {
  const { recordingId, startPosition, segmentFileLength } = descriptor;
  for (let base = segmentBasePosition(descriptor, startPosition); base < durablePosition; base += segmentFileLength) {
    const end = Math.min(base + segmentFileLength, durablePosition);
    if ((store.lengthOf(recordingId, base) ?? 0) < end - base) {
      const range = verifyFrames(store, descriptor, spans, Math.max(base, startPosition), end);
      if (range.problem !== undefined) {
        return { range, isLast: end === durablePosition };
      }
    }
  }
  return undefined;
}

export interface IntactEnd {
  readonly position: number;
  /** The reason why the frame at this position can't be used, if there is a frame. */
  readonly corruption: string | undefined;
}

/**
 * Scans the frames of an unprotected recording up to the first incomplete frame. The file system usually reports which
 * blocks were never written (holes). If it does not, a frame counts as incomplete if its checksum is wrong or, without
 * checksums, if it contains a page of zeros.
 *
 * @param from the position at which the scan begins, unless the recording starts later.
 * @param mayHaveMissingBlocks true after a power failure, when any frame may be incomplete. After a process kill, only
 *   the last frame can be incomplete.
 * @param checksum the checksum with which the frames were recorded, if any.
 * @param mayBeAcknowledged whether clients may have been told that these frames are durable. If so, even an inexact
 *   report of holes is trusted, because a message that consists of zeros must not be lost.
 * @returns the end of the intact frames. `frameEnd` is the end of the last frame that was examined.
 */
export function findIntactEnd(
  store: SegmentStore,
  recording: RecordingDescriptor,
  from: number,
  mayHaveMissingBlocks = false,
  checksum?: Checksum,
  mayBeAcknowledged = false,
): IntactEnd & { readonly frameEnd: number } {
  frameBuffer ??= createFrameBuffer();
  const frame = new FrameCursor(store, recording, Math.max(recording.startPosition, from), frameBuffer);
  frame.needsExactHoles = mayHaveMissingBlocks && (checksum !== undefined || !mayBeAcknowledged);
  let unverifiedPosition: number | undefined;
  try {
    while (!(mayHaveMissingBlocks && unverifiedPosition !== undefined) && frame.next() && frame.isWritten !== false) {
      unverifiedPosition = isUnverifiable(frame, checksum) ? frame.position : undefined;
    }
  } finally {
    frame.close();
  }
  const isIncomplete = unverifiedPosition !== undefined || frame.isWritten === false;
  const corruption = isIncomplete ? 'the last frame is incomplete' : frame.problem;
  return { position: unverifiedPosition ?? frame.position, corruption, frameEnd: frame.endPosition };
}

/** Finds where an active recording ends: after the last complete frame in its last segment file. */
export function findStopPosition(store: SegmentStore, recording: RecordingDescriptor): number {
  return findIntactEnd(store, recording, store.list().get(recording.recordingId)?.at(-1) ?? 0).position;
}

function isUnverifiable(frame: FrameCursor, checksum: Checksum | undefined): boolean {
  if (frame.isPadding) {
    return false;
  }
  return checksum === undefined
    ? frame.isWritten === undefined && frame.hasZeroPage()
    : !hasValidChecksum(checksum, frame.buffer, frame.offset, alignFrame(frame.frameLength));
}
