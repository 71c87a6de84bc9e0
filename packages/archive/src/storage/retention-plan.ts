// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which data to delete, by age, size and number of recordings. Pure functions: the caller deletes.
 *
 * The oldest data is deleted first. An active recording always keeps its last segment.
 */

import { segmentBasePosition } from '../common/segment-files.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';

/** How much data an archive keeps. An omitted limit does not apply. */
export interface RetentionLimits {
  /** Data that was last written more than this many ms ago is deleted. */
  readonly maxAgeMs?: number | undefined;
  /** The maximum number of bytes that all recordings together may hold. */
  readonly maxBytes?: number | undefined;
  /** The maximum number of recordings to keep. */
  readonly maxCount?: number | undefined;
}

export interface RetainedSegment {
  readonly basePosition: number;
  /** When the file was last written, on the same clock as the `nowMs` of `planRetention`. */
  readonly modifiedMs: number;
  /** The length of the segment's time file, if it counts towards `maxBytes`. */
  readonly indexLength?: number;
}

export interface RetainedRecording {
  readonly descriptor: RecordingDescriptor;
  /** Sorted by ascending position. */
  readonly segments: readonly RetainedSegment[];
}

/**
 * Describes a recording and its segments for `planRetention`.
 *
 * @param basePositions the base positions of the segment files, lowest first. Detached segments are not part of the
 * recording, so they are left out.
 * @param modifiedMs returns the time at which the segment with a given base position was last written.
 */
export function retainedRecording(
  descriptor: RecordingDescriptor,
  basePositions: readonly number[] = [],
  modifiedMs: (basePosition: number) => number,
): RetainedRecording {
  const firstBase = segmentBasePosition(descriptor, descriptor.startPosition);
  const segments = basePositions
    .filter((basePosition) => basePosition >= firstBase)
    .map((basePosition) => ({ basePosition, modifiedMs: modifiedMs(basePosition) }));
  return { descriptor, segments };
}

/** The part of one recording that is deleted. */
export interface RetentionDeletion {
  readonly recordingId: number;
  /** The new start position of the recording. Undefined if all of it is deleted. */
  readonly newStartPosition: number | undefined;
  /** The segments that are deleted. */
  readonly basePositions: readonly number[];
  readonly deletedBytes: number;
}

interface SegmentCandidate {
  readonly recording: RetainedRecording;
  readonly index: number;
  readonly modifiedMs: number;
  readonly length: number;
}

/** Decides what to delete. @returns one deletion for each recording that loses data, sorted by id. */
export function planRetention(
  recordings: readonly RetainedRecording[],
  limits: RetentionLimits,
  nowMs: number,
): readonly RetentionDeletion[] {
  const { maxAgeMs = Number.POSITIVE_INFINITY, maxBytes = Number.POSITIVE_INFINITY } = limits;
  const fullyDeleted = new Set(excessRecordings(recordings, limits.maxCount));
  const candidates = recordings
    .flatMap(segmentCandidates)
    .sort((a, b) => a.modifiedMs - b.modifiedMs || a.index - b.index);
  let remainingBytes = candidates.reduce(
    (sum, { recording, length }) => sum + (fullyDeleted.has(recording) ? 0 : length),
    0,
  );
  /** The number of segments to delete from each recording. */
  const deletedSegmentCounts = new Map<RetainedRecording, number>();
  for (const { recording, index, modifiedMs, length } of candidates) {
    const exceedsLimit = nowMs - modifiedMs > maxAgeMs || remainingBytes > maxBytes;
    // Segments are deleted only from the start of a recording, so that no gap appears.
    const isFirstRemaining = (deletedSegmentCounts.get(recording) ?? 0) === index;
    const isBeingWritten = isActive(recording) && index === recording.segments.length - 1;
    if (exceedsLimit && isFirstRemaining && !isBeingWritten && !fullyDeleted.has(recording)) {
      deletedSegmentCounts.set(recording, index + 1);
      remainingBytes -= length;
    }
  }
  return recordings.flatMap((recording) => {
    const count = fullyDeleted.has(recording) ? recording.segments.length : (deletedSegmentCounts.get(recording) ?? 0);
    return count === 0 && !fullyDeleted.has(recording) ? [] : [toDeletion(recording, count)];
  });
}

/**
 * The oldest stopped recordings in excess of `maxCount`. Their age is taken from the write time of their last segment,
 * which is robust against wall-clock jumps.
 */
function excessRecordings(recordings: readonly RetainedRecording[], maxCount = recordings.length): RetainedRecording[] {
  const excessCount = Math.max(0, recordings.length - maxCount);
  const lastWriteMs = ({ segments }: RetainedRecording): number =>
    segments.at(-1)?.modifiedMs ?? Number.MIN_SAFE_INTEGER;
  return recordings
    .filter((recording) => !isActive(recording))
    .sort((a, b) => lastWriteMs(a) - lastWriteMs(b))
    .slice(0, excessCount);
}

function toDeletion({ descriptor, segments }: RetainedRecording, count: number): RetentionDeletion {
  const { recordingId, startPosition, stopPosition } = descriptor;
  const newStartPosition = segments[count]?.basePosition;
  const deletedBytes = (newStartPosition ?? Math.max(stopPosition, startPosition)) - startPosition;
  const basePositions = segments.slice(0, count).map(({ basePosition }) => basePosition);
  return { recordingId, newStartPosition, basePositions, deletedBytes };
}

function segmentCandidates(recording: RetainedRecording): SegmentCandidate[] {
  const { startPosition, stopPosition, segmentFileLength } = recording.descriptor;
  const end = stopPosition === NULL_POSITION ? Number.MAX_SAFE_INTEGER : stopPosition;
  return recording.segments.map(({ basePosition, modifiedMs, indexLength = 0 }, index) => {
    const length = Math.min(end, basePosition + segmentFileLength) - Math.max(startPosition, basePosition);
    return { recording, index, modifiedMs, length: Math.max(0, length) + indexLength };
  });
}

function isActive({ descriptor }: RetainedRecording): boolean {
  return descriptor.stopPosition === NULL_POSITION;
}
