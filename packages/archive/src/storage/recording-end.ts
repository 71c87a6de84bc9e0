// SPDX-License-Identifier: Apache-2.0
/** Finds where a recording ends after a restart. It only reads; recovery.ts acts on the result. */

import { alignFrame } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { NO_EPOCH } from '../checksum/epoch-spans.ts';
import { hasValidChecksum } from '../checksum/payload-checksums.ts';
import { joinDamage } from './catalog-rules.ts';
import type { CommitRecord, Damage } from './commit-file.ts';
import { createFrameBuffer, FrameCursor } from './frame-cursor.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { segmentBasePosition } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** A write can be interrupted only between pages of this many bytes. */
const PAGE_LENGTH = 4096;

/** This many epochs after the last known one are recognised. */
export const LATER_EPOCHS = 4096;

/** The generation of a new recording whose commit file was restored from the catalog. */
const RESTORED_FIRST_GENERATION = 2;

let frameBuffer: AtomicBuffer | undefined;

export interface RestartFacts {
  /** Whether unsynced writes may be lost. */
  readonly mayLackBlocks: boolean;
  /** Whether nothing beyond the durable position was ever confirmed. */
  readonly isDurablePositionExact: boolean;
  /** The state of the confirmation in the commit file. */
  readonly confirmation: 'intact' | 'blank' | 'damaged';
  /** The generation in the commit file before it was restored. */
  readonly commitFileGeneration: number;
  /** See `FoundCommitFile`. */
  readonly overruled: RecordingDescriptor | undefined;
}

export interface ProtectedEnd {
  readonly stopPosition: number;
  readonly damage: Damage | undefined;
}

/**
 * Tells a torn tail from damage. Everything before the durable position was synced, so each flaw there is damage. After
 * it, only what an unfinished write leaves is a torn tail, because the confirmation may be older than the last commit.
 */
export function findProtectedEnd(store: SegmentStore, record: CommitRecord, facts: RestartFacts): ProtectedEnd {
  const find = record.descriptor.stopPosition === NULL_POSITION ? endOfActive : endOfStopped;
  const { stopPosition, damage } = find(store, record, facts);
  // A frame after the end with a known epoch is normally left from a truncation. But if the overruled copy of the entry
  // goes on past this end, that copy may be the newer one. Then a frame of any epoch may have been confirmed.
  const otherStop = facts.overruled?.stopPosition ?? stopPosition;
  const minEpoch = otherStop === NULL_POSITION || otherStop > stopPosition ? 1 : record.generation + 1;
  const hasLaterFrame = hasEpoch(store, record, stopPosition, minEpoch, record.generation + LATER_EPOCHS);
  const reason = 'the catalog or the commit file is older than the segment files';
  const outdated: Damage | undefined = hasLaterFrame ? { position: stopPosition, end: 'unknown', reason } : undefined;
  return { stopPosition, damage: joinAll([outdated, damage, findShortSegment(store, record)]) };
}

function endOfActive(store: SegmentStore, record: CommitRecord, facts: RestartFacts): ProtectedEnd {
  const { descriptor, spans, durablePosition } = record;
  const last = verifyFrames(store, descriptor, spans, termStartOf(descriptor, durablePosition - 1), durablePosition);
  const tail = verifyFrames(store, descriptor, spans, durablePosition, Number.POSITIVE_INFINITY);
  // A crash can keep the commit file of a new recording from the disk. But then no frame was written.
  const hadCommitFile = record.generation > RESTORED_FIRST_GENERATION || tail.position > descriptor.startPosition;
  const isCommitFileLost =
    facts.confirmation === 'damaged' ||
    (hadCommitFile && (facts.confirmation === 'blank' || facts.commitFileGeneration === 0)) ||
    Math.max(last.lastEpoch, tail.lastEpoch) > facts.commitFileGeneration;
  const damage = joinAll([
    damageOf(last, facts.isDurablePositionExact ? 'damaged' : 'unknown'),
    last.problem !== undefined || isTorn(store, record, tail) ? undefined : damageOf(tail, 'unknown'),
    isCommitFileLost
      ? { position: tail.position, end: 'unknown', reason: 'the commit file is damaged or old' }
      : undefined,
  ]);
  return { stopPosition: tail.position, damage };
}

function endOfStopped(store: SegmentStore, record: CommitRecord, { mayLackBlocks }: RestartFacts): ProtectedEnd {
  const { descriptor, spans, durablePosition } = record;
  const tail = verifyFrames(store, descriptor, spans, durablePosition, descriptor.stopPosition);
  return tail.problem !== undefined && mayLackBlocks && isTorn(store, record, tail)
    ? { stopPosition: tail.position, damage: undefined }
    : { stopPosition: descriptor.stopPosition, damage: damageOf(tail, 'damaged') };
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
): Damage | undefined {
  const { recordingId, startPosition, segmentFileLength } = descriptor;
  for (let base = segmentBasePosition(descriptor, startPosition); base < durablePosition; base += segmentFileLength) {
    const end = Math.min(base + segmentFileLength, durablePosition);
    if ((store.lengthOf(recordingId, base) ?? 0) < end - base) {
      const range = verifyFrames(store, descriptor, spans, Math.max(base, startPosition), end);
      if (range.problem !== undefined) {
        return damageOf(range, end === durablePosition ? 'damaged' : 'intact');
      }
    }
  }
  return undefined;
}

function damageOf({ position, problem }: VerifiedRange, end: Damage['end']): Damage | undefined {
  return problem === undefined ? undefined : { position, end, reason: problem };
}

function joinAll(findings: readonly (Damage | undefined)[]): Damage | undefined {
  return findings.reduce((known, found) => (found === undefined ? known : joinDamage(known, found)), undefined);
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
 * @param mayLackBlocks after a power failure any frame may lack a part, after a kill only the last one.
 * @param checksum that the frames were recorded with, if any.
 * @returns also the end of the last frame that was looked at.
 */
export function findIntactEnd(
  store: SegmentStore,
  recording: RecordingDescriptor,
  from: number,
  mayLackBlocks = false,
  checksum?: Checksum,
): IntactEnd & { readonly frameEnd: number } {
  frameBuffer ??= createFrameBuffer();
  const frame = new FrameCursor(store, recording, Math.max(recording.startPosition, from), frameBuffer);
  let doubtfulPosition: number | undefined;
  try {
    while (!(mayLackBlocks && doubtfulPosition !== undefined) && frame.next() && frame.isWritten !== false) {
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
