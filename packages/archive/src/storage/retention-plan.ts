// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which data to delete, by age, size and number of recordings. Pure functions: the caller deletes.
 *
 * The oldest data is deleted first. An active recording always keeps its last segment, and a limit on size never takes
 * the newest segment.
 */

import { ClockEras } from '../common/clock-steps.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';

/** A file system may round a modification time down by this much. */
const FILE_TIME_RESOLUTION_MS = 2000;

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
  /** The modification time that the file system shows, if `modifiedMs` is on another clock. */
  readonly fileTimeMs?: number;
  /** Whether `modifiedMs` was measured, and not derived from the wall clock. */
  readonly isExact?: boolean;
  /** Whether it is the segment of an active recording that has no data yet. */
  readonly isEmpty?: boolean;
  /** The length of the segment's time file, if it counts towards `maxBytes`. */
  readonly indexLength?: number;
}

export interface RetainedRecording {
  readonly descriptor: RecordingDescriptor;
  /** Sorted by ascending position. */
  readonly segments: readonly RetainedSegment[];
  /** Whether its time index has the mark `BEHIND`. */
  readonly startsBehind?: boolean;
}

/**
 * Describes a recording and its segments for `planRetention`.
 *
 * @param basePositions the base positions of the segment files, lowest first. Detached segments are not part of the
 * recording, so they are left out.
 * @param timesOf returns the time at which the segment with a given base position was last written.
 */
export function retainedRecording(
  descriptor: RecordingDescriptor,
  basePositions: readonly number[] = [],
  timesOf: (basePosition: number) => Omit<RetainedSegment, 'basePosition'>,
): RetainedRecording {
  const firstBase = segmentBasePosition(descriptor, descriptor.startPosition);
  const segments = basePositions
    .filter((basePosition) => basePosition >= firstBase)
    .map((basePosition) => ({ basePosition, ...timesOf(basePosition) }));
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
  readonly hasData: boolean;
}

/** Decides what to delete. @returns one deletion for each recording that loses data, sorted by id. */
export function planRetention(
  recordings: readonly RetainedRecording[],
  limits: RetentionLimits,
  nowMs: number,
): readonly RetentionDeletion[] {
  const { maxAgeMs = Number.POSITIVE_INFINITY, maxBytes = Number.POSITIVE_INFINITY } = limits;
  const candidates = oldestFirst(recordings);
  const newest = candidates.findLast(({ hasData }) => hasData);
  const fullyDeleted = new Set(excessRecordings(recordings, candidates, limits.maxCount));
  let keptBytes = candidates.reduce(
    (sum, { recording, length }) => sum + (fullyDeleted.has(recording) ? 0 : length),
    0,
  );
  /** The number of segments to delete from each recording. */
  const deletedSegmentCounts = new Map<RetainedRecording, number>();
  for (const candidate of candidates) {
    const { recording, index, modifiedMs, length } = candidate;
    const exceedsLimit = nowMs - modifiedMs > maxAgeMs || (keptBytes > maxBytes && candidate !== newest);
    // Segments are deleted only from the start of a recording, so that no gap appears.
    const isFirstRemaining = (deletedSegmentCounts.get(recording) ?? 0) === index;
    const isBeingWritten = isActive(recording) && index === recording.segments.length - 1;
    if (exceedsLimit && isFirstRemaining && !isBeingWritten && !fullyDeleted.has(recording)) {
      deletedSegmentCounts.set(recording, index + 1);
      keptBytes -= length;
    }
  }
  return recordings.flatMap((recording) => {
    const count = fullyDeleted.has(recording) ? recording.segments.length : (deletedSegmentCounts.get(recording) ?? 0);
    return count === 0 && !fullyDeleted.has(recording) ? [] : [toDeletion(recording, count)];
  });
}

/** The bytes that count towards `maxBytes` after the deletions. */
export function remainingBytes(
  recordings: readonly RetainedRecording[],
  deletions: readonly RetentionDeletion[],
): number {
  const deletedCounts = new Map(deletions.map(({ recordingId, basePositions }) => [recordingId, basePositions.length]));
  return recordings
    .flatMap((each) => segmentCandidates(each).slice(deletedCounts.get(each.descriptor.recordingId)))
    .reduce((sum, { length }) => sum + length, 0);
}

/**
 * Sorts all segments by age. Positions order the segments of a recording, and ids order the starts of recordings. Times
 * decide only where they agree with both.
 */
export function oldestFirst(recordings: readonly RetainedRecording[]): SegmentCandidate[] {
  const eras = new ClockEras();
  const ranked: { candidate: SegmentCandidate; orderMs: number; era: number; fileTimeMs: number }[] = [];
  let [currentEra, eraStartMs, lastStoppedMs, latestStartTimestamp] = [0, -Infinity, -Infinity, -Infinity];
  for (const recording of recordings.toSorted((a, b) => a.descriptor.recordingId - b.descriptor.recordingId)) {
    const { descriptor, segments, startsBehind = false } = recording;
    const fileTimesMs = segments.map(({ modifiedMs, fileTimeMs = modifiedMs }) => fileTimeMs);
    if ((fileTimesMs[0] ?? Infinity) + FILE_TIME_RESOLUTION_MS < latestStartTimestamp) {
      eras.begin();
    }
    const era = eras.add(descriptor.streamId, startsBehind);
    if (era !== currentEra) {
      [currentEra, eraStartMs, latestStartTimestamp] = [era, lastStoppedMs, -Infinity];
    }
    latestStartTimestamp = Math.max(latestStartTimestamp, descriptor.startTimestamp);
    let [orderMs, fileTimeMs] = [eraStartMs, -Infinity];
    for (const candidate of segmentCandidates(recording)) {
      orderMs = Math.max(orderMs, candidate.modifiedMs);
      fileTimeMs = Math.max(fileTimeMs, fileTimesMs[candidate.index] as number);
      ranked.push({ candidate, orderMs, era, fileTimeMs });
    }
    // A clock step can distort an estimated end, so later eras are sorted after it. A measured end is always right.
    const isEndEstimated = !isActive(recording) && !segments.some(({ isExact }) => isExact);
    lastStoppedMs = isEndEstimated ? Math.max(lastStoppedMs, orderMs) : lastStoppedMs;
  }
  return ranked
    .sort((a, b) => a.orderMs - b.orderMs || a.era - b.era || a.fileTimeMs - b.fileTimeMs)
    .map(({ candidate }) => candidate);
}

/** The stopped recordings in excess of `maxCount` whose last segments are the oldest. */
function excessRecordings(
  recordings: readonly RetainedRecording[],
  candidates: readonly SegmentCandidate[],
  maxCount = recordings.length,
): RetainedRecording[] {
  const lastRanks = new Map(candidates.map(({ recording }, rank) => [recording, rank]));
  return recordings
    .filter((recording) => !isActive(recording))
    .sort((a, b) => (lastRanks.get(a) ?? -1) - (lastRanks.get(b) ?? -1))
    .slice(0, Math.max(0, recordings.length - maxCount));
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
  return recording.segments.map(({ basePosition, modifiedMs, indexLength = 0, isEmpty }, index) => {
    const length = Math.min(end, basePosition + segmentFileLength) - Math.max(startPosition, basePosition);
    return { recording, index, modifiedMs, length: Math.max(0, length) + indexLength, hasData: length > 0 && !isEmpty };
  });
}

function isActive({ descriptor }: RetainedRecording): boolean {
  return descriptor.stopPosition === NULL_POSITION;
}
