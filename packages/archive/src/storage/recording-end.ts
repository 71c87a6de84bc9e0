// SPDX-License-Identifier: Apache-2.0
/**
 * Gathers the details about the end of a recording after a restart. It only reads: plan-repair.ts decides, and
 * recovery.ts acts.
 */

import { alignFrame } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { NO_EPOCH } from '../checksum/frame-checksums.ts';
import { hasValidChecksum } from '../checksum/payload-checksums.ts';
import type { CommitRecord } from './commit-file.ts';
import { createFrameBuffer, FrameCursor } from './frame-cursor.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import type { RecoveryMark } from './recovery-mark.ts';
import { segmentBasePosition } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** A write can be interrupted only between pages of this many bytes. */
export const PAGE_LENGTH = 4096;

/** This many epochs after the last known one are recognised. */
export const LATER_EPOCHS = 4096;

let frameBuffer: AtomicBuffer | undefined;

export interface CommonInfo {
  readonly descriptor: RecordingDescriptor;
  /** Whether unsynced writes may be lost, because the machine may have gone down. */
  readonly mayHaveMissingBlocks: boolean;
  /** The end of the whole frames. For a recording that needed no search, it is the stop position. */
  readonly intactPosition: number;
}

export interface PlainInfo extends CommonInfo {
  readonly isProtected: false;
  readonly mark: RecoveryMark | undefined;
  /** The present boot of the machine; see `bootTag`. */
  readonly boot: number;
  readonly lastSegmentPosition: number;
  /** The reason why the frame at `intactPosition` can't be used, if there is a frame. */
  readonly flaw: string | undefined;
}

/** What the catalog and the commit file say about a protected recording. */
export interface RestartInfo extends Pick<CommonInfo, 'mayHaveMissingBlocks'> {
  /** Whether nothing beyond the durable position was ever confirmed. */
  readonly isDurablePositionExact: boolean;
  /** The state of the confirmation in the commit file. */
  readonly confirmation: 'intact' | 'blank' | 'damaged';
  /** The generation in the commit file before it was restored. */
  readonly commitFileGeneration: number;
  /** See `FoundCommitFile`. */
  readonly overruled: RecordingDescriptor | undefined;
}

export interface ProtectedInfo extends CommonInfo, RestartInfo, Omit<CommitRecord, 'spans' | 'damage'> {
  readonly isProtected: true;
  /** The last term before the durable position. It is read only if the recording was active. */
  readonly lastConfirmed: VerifiedRange | undefined;
  /** The frames from the durable position on. */
  readonly tail: VerifiedRange;
  /** Whether an unfinished write explains the flaw at which the tail ends. */
  readonly isTailTorn: boolean;
  /** Set if the end is followed by a frame that the catalog and the commit file should know. */
  readonly laterFramePosition: number | undefined;
  /** The first confirmed segment file that is missing or cut. */
  readonly shortSegment: { readonly range: VerifiedRange; readonly isLast: boolean } | undefined;
}

export type RecordingInfo = PlainInfo | ProtectedInfo;

export function inspectPlain(
  store: SegmentStore,
  known: Pick<PlainInfo, 'descriptor' | 'mark' | 'boot' | 'lastSegmentPosition'>,
  checksum: Checksum | undefined,
): PlainInfo {
  const { descriptor, mark, boot, lastSegmentPosition } = known;
  const mayHaveMissingBlocks = mark !== undefined && mark.boot !== boot;
  let end: IntactEnd = { position: descriptor.stopPosition, damage: undefined };
  if (
    descriptor.stopPosition === NULL_POSITION ||
    (mayHaveMissingBlocks && mark.durablePosition < descriptor.stopPosition)
  ) {
    const from = mayHaveMissingBlocks ? mark.durablePosition : lastSegmentPosition;
    end = findIntactEnd(store, descriptor, from, mayHaveMissingBlocks, checksum);
  }
  return { ...known, isProtected: false, mayHaveMissingBlocks, intactPosition: end.position, flaw: end.damage };
}

export function inspectProtected(store: SegmentStore, record: CommitRecord, restart: RestartInfo): ProtectedInfo {
  const { descriptor, spans, durablePosition, generation } = record;
  const verify = (from: number, to: number): VerifiedRange => verifyFrames(store, descriptor, spans, from, to);
  const wasActive = descriptor.stopPosition === NULL_POSITION;
  const lastConfirmed = wasActive ? verify(termStartOf(descriptor, durablePosition - 1), durablePosition) : undefined;
  const tail = verify(durablePosition, wasActive ? Number.POSITIVE_INFINITY : descriptor.stopPosition);
  // All writes of a stopped recording have ended, so only a machine that went down can have torn them.
  const mayBeTorn = wasActive ? lastConfirmed?.problem === undefined : restart.mayHaveMissingBlocks;
  const isTailTorn = mayBeTorn && tail.problem !== undefined && isTorn(store, record, tail);
  const endPosition = wasActive || isTailTorn ? tail.position : descriptor.stopPosition;
  // A frame after the end with a known epoch is normally left from a truncation. But if the overruled copy of the entry
  // goes on past this end, that copy may be the newer one. Then a frame of any epoch may have been confirmed.
  const otherStop = restart.overruled?.stopPosition ?? endPosition;
  const minEpoch = otherStop === NULL_POSITION || otherStop > endPosition ? 1 : generation + 1;
  const hasLaterFrame = hasEpoch(store, record, endPosition, minEpoch, generation + LATER_EPOCHS);
  return {
    ...restart,
    isProtected: true,
    descriptor,
    durablePosition,
    generation,
    intactPosition: tail.position,
    lastConfirmed,
    tail,
    isTailTorn,
    laterFramePosition: hasLaterFrame ? endPosition : undefined,
    shortSegment: findShortSegment(store, record),
  };
}

function isTorn(store: SegmentStore, record: CommitRecord, { position, isUnwritten }: VerifiedRange): boolean {
  const { descriptor, durablePosition, spans } = record;
  const firstUnconfirmed = Math.max(segmentBasePosition(descriptor, position), descriptor.startPosition);
  const span = spans.at(-1);
  const epochStart = span?.minEpoch === span?.maxEpoch ? (span?.position ?? 0) : 0;
  return (
    isUnwritten || (durablePosition <= Math.max(firstUnconfirmed, epochStart) && isLeftOver(store, record, position))
  );
}

/** Whether the file has not got its length yet, or still has a frame that was cut off. */
function isLeftOver(store: SegmentStore, record: CommitRecord, position: number): boolean {
  const base = segmentBasePosition(record.descriptor, position);
  const length = store.lengthOf(record.descriptor.recordingId, base) ?? 0;
  return length < record.descriptor.segmentFileLength || hasEpoch(store, record, position, 1, record.generation);
}

function hasEpoch(
  store: SegmentStore,
  { descriptor }: CommitRecord,
  position: number,
  minEpoch: number,
  maxEpoch: number,
): boolean {
  const spans = [{ position, minEpoch, maxEpoch }];
  return verifyFrames(store, descriptor, spans, position, position + 1).lastEpoch !== NO_EPOCH;
}

/** Files that are missing or cut are found without reading the others. */
function findShortSegment(
  store: SegmentStore,
  { descriptor, spans, durablePosition }: CommitRecord,
): ProtectedInfo['shortSegment'] {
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
  readonly damage: string | undefined;
}

/**
 * Walks the frames of a recording without protection up to the first one that is not whole. The file system usually
 * tells which blocks were never written. Where it does not, a page of zeros is doubtful, unless a checksum decides.
 *
 * @param from the walk begins here, or at the start of the recording if that is later.
 * @param mayHaveMissingBlocks after a power failure any frame may lack a part, after a kill only the last one.
 * @param checksum that the frames were recorded with, if any.
 * @returns also the end of the last frame that was looked at.
 */
export function findIntactEnd(
  store: SegmentStore,
  recording: RecordingDescriptor,
  from: number,
  mayHaveMissingBlocks = false,
  checksum?: Checksum,
): IntactEnd & { readonly frameEnd: number } {
  frameBuffer ??= createFrameBuffer();
  const frame = new FrameCursor(store, recording, Math.max(recording.startPosition, from), frameBuffer);
  let doubtfulPosition: number | undefined;
  try {
    while (!(mayHaveMissingBlocks && doubtfulPosition !== undefined) && frame.next() && frame.isWritten !== false) {
      doubtfulPosition = isDoubtful(frame, checksum) ? frame.position : undefined;
    }
  } finally {
    frame.close();
  }
  const isIncomplete = doubtfulPosition !== undefined || frame.isWritten === false;
  const damage = isIncomplete ? 'the last frame is incomplete' : frame.problem;
  return { position: doubtfulPosition ?? frame.position, damage, frameEnd: frame.endPosition };
}

/** The end of the whole frames in the last segment file of an active recording. */
export function findStopPosition(store: SegmentStore, recording: RecordingDescriptor): number {
  return findIntactEnd(store, recording, store.list().get(recording.recordingId)?.at(-1) ?? 0).position;
}

function isDoubtful(frame: FrameCursor, checksum: Checksum | undefined): boolean {
  if (frame.isPadding) {
    return false;
  }
  return checksum === undefined
    ? frame.isWritten === undefined && hasZeroPage(frame)
    : !hasValidChecksum(checksum, frame.buffer, frame.offset, alignFrame(frame.frameLength));
}

/** Whether this frame has only zeros in a page after the one with its header. */
function hasZeroPage({ buffer, offset, frameLength, fileOffset }: FrameCursor): boolean {
  const end = offset + frameLength;
  for (let start = offset + PAGE_LENGTH - (fileOffset % PAGE_LENGTH); start < end; start += PAGE_LENGTH) {
    if (buffer.bytes.subarray(start, Math.min(start + PAGE_LENGTH, end)).every((byte) => byte === 0)) {
      return true;
    }
  }
  return false;
}
