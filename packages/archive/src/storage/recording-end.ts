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
import type { RecoveryMark } from './recovery-mark.ts';
import type { SegmentBases, SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** When recovery verifies a frame's checksum, it also tries this many epochs after the last known one. */
export const MAX_EPOCH_LOOKAHEAD = 4096;

/** The most unsynced data that recovery verifies and syncs at startup, unless some of it may be lost. */
export const MAX_STARTUP_SYNC_BYTES = 128 * 1024 * 1024;

let frameBuffer: AtomicBuffer | undefined;

export interface CommonInspection {
  readonly descriptor: RecordingDescriptor;
  /** Whether unsynced writes may be lost, because the machine may have gone down. */
  readonly mayHaveMissingBlocks: boolean;
  /** The position at which the last complete frame ends. If the recording needed no scan, this is its stop position. */
  readonly intactPosition: number;
  /** Whether the fault at `intactPosition` looks like an unfinished write, rather than corruption. */
  readonly isTailTorn: boolean;
}

/** A recording without a commit file: one of Java Aeron, of an earlier release, or with a custom checksum. */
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
): UnprotectedInspection {
  const { descriptor, mark, boot, lastSegmentPosition } = baseInfo;
  const { stopPosition } = descriptor;
  const durablePosition = mark?.durablePosition ?? 0;
  const mayHaveMissingBlocks = mark !== undefined && mark.boot !== boot;
  let end: IntactEnd = { position: stopPosition, corruption: undefined, isTorn: true };
  if (stopPosition === NULL_POSITION || (mayHaveMissingBlocks && durablePosition < stopPosition)) {
    const from = Math.max(durablePosition, mayHaveMissingBlocks ? 0 : lastSegmentPosition);
    end = findIntactEnd(store, descriptor, from, mayHaveMissingBlocks, checksum);
  }
  const { position: intactPosition, corruption: fault, isTorn: isTailTorn } = end;
  return { ...baseInfo, isProtected: false, mayHaveMissingBlocks, intactPosition, fault, isTailTorn };
}

export function inspectProtected(store: SegmentStore, record: CommitRecord, restart: RestartInfo): ProtectedInspection {
  const { descriptor, spans, durablePosition, generation } = record;
  const verify = (from: number, to: number): VerifiedRange => verifyFrames(store, descriptor, spans, from, to);
  const wasActive = descriptor.stopPosition === NULL_POSITION;
  const lastAcked = wasActive ? verify(termStartOf(descriptor, durablePosition - 1), durablePosition) : undefined;
  const tailEnd = wasActive ? Number.POSITIVE_INFINITY : descriptor.stopPosition;
  const tail = verify(tailStartOf(record, restart.mayHaveMissingBlocks), tailEnd);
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

/** The position from which recovery verifies a recording. */
function tailStartOf({ descriptor, durablePosition }: CommitRecord, mayHaveMissingBlocks: boolean): number {
  if (descriptor.stopPosition === NULL_POSITION || mayHaveMissingBlocks) {
    return durablePosition;
  }
  // Nothing of a stopped recording can be missing while the machine keeps running, so the scrub may verify most of it.
  return Math.max(durablePosition, termStartOf(descriptor, descriptor.stopPosition - MAX_STARTUP_SYNC_BYTES));
}

/** Whether the fault at the end of a range after the durable position looks like an unfinished write. */
export function isTorn(store: SegmentStore, record: CommitRecord, { position, isUnwritten }: VerifiedRange): boolean {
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
  /** False if no unfinished write explains the bytes at this position. */
  readonly isTorn: boolean;
}

/**
 * Scans frames that have no frame checksums, up to the first invalid header or incomplete frame. Only the bytes decide.
 * Holes in the file prove nothing, because copy tools turn written zeros into holes, and holes into zeros.
 *
 * @param from the position at which the scan begins, unless the recording starts later.
 * @param mayHaveMissingBlocks true after a power failure, when any frame may be incomplete. After a process kill, only
 *   the last frame can be incomplete.
 * @param checksum the payload checksum with which the frames were recorded, if any. Without one, a frame counts as
 *   incomplete if it has zeros that begin exactly at a page boundary.
 * @returns the end of the intact frames. `frameEnd` is the end of the last frame that was examined.
 */
export function findIntactEnd(
  store: SegmentStore,
  recording: RecordingDescriptor,
  from: number,
  mayHaveMissingBlocks = false,
  checksum?: Checksum,
): IntactEnd & { readonly frameEnd: number } {
  frameBuffer ??= createFrameBuffer();
  using frame = new FrameCursor(store, recording, Math.max(recording.startPosition, from), frameBuffer);
  let tornPosition: number | undefined;
  while (frame.next()) {
    const isLost = !frame.isPadding && (!frame.isComplete || hasLostData(frame, checksum, mayHaveMissingBlocks));
    // If the recording stopped after this frame, zeros at its end are more likely data than a lost write.
    const mayBeCut = checksum === undefined && !frame.isPadding && frame.endPosition !== recording.stopPosition;
    tornPosition = isLost || (mayBeCut && frame.looksTorn()) ? frame.position : undefined;
    if (isLost && (mayHaveMissingBlocks || !frame.isComplete)) {
      break;
    }
  }
  const { position, problem, endPosition: frameEnd } = frame;
  return tornPosition === undefined || problem !== undefined
    ? { position, corruption: problem, isTorn: problem === undefined, frameEnd }
    : { position: tornPosition, corruption: 'the last frame is incomplete', isTorn: true, frameEnd };
}

/** Finds where an active recording ends: after the last complete frame in its last segment file. */
export function findStopPosition(store: SegmentStore, recording: RecordingDescriptor, segments: SegmentBases): number {
  return findIntactEnd(store, recording, segments.get(recording.recordingId)?.at(-1) ?? 0).position;
}

function hasLostData(frame: FrameCursor, checksum: Checksum | undefined, mayHaveMissingBlocks: boolean): boolean {
  return checksum === undefined
    ? mayHaveMissingBlocks && frame.hasLostPages()
    : !hasValidChecksum(checksum, frame.buffer, frame.offset, alignFrame(frame.frameLength));
}
