// SPDX-License-Identifier: Apache-2.0
/** Decides which disk limit applies to a stream, and what it allows. See docs/internals/archive.md#retention. */
import type { ListedDiskLimit } from '@aeron/codecs/internal';
import { segmentBasePosition } from '../../common/segment-files.ts';
import type { ArchiveConfig } from '../../config/archive-config.ts';
import { streamLimits } from '../../config/stream-limits.ts';
import {
  planRetention,
  type RetainedRecording,
  type RetentionDeletion,
  remainingBytes,
} from '../../storage/retention-plan.ts';

/** The recordings of some streams share a limit. No stream has two limits. */
export interface DiskLimit extends ListedDiskLimit {
  readonly covers: (streamId: number) => boolean;
}

export function diskLimitsOf(config: ArchiveConfig): readonly DiskLimit[] {
  const byStream = streamLimits(config.retentionStreamMaxBytes);
  const limits = [...byStream].map(([id, maxBytes]) => ({
    maxBytes,
    streamIds: [id],
    covers: (streamId: number) => streamId === id,
  }));
  const sharing = config.retentionStreamIds?.map(Number);
  const covers = (streamId: number): boolean => !byStream.has(streamId) && sharing?.includes(streamId) !== false;
  return config.retentionMaxBytes === undefined
    ? limits
    : [...limits, { maxBytes: config.retentionMaxBytes, streamIds: sharing, covers }];
}

/** The segment length for a new recording. Only whole segments can be deleted, so a limit should hold two of them. */
export function segmentLengthWithin(limits: readonly DiskLimit[], streamId: number, config: ArchiveConfig): number {
  const maxBytes = limits.find(({ covers }) => covers(streamId))?.maxBytes;
  return maxBytes === undefined || config.retentionDryRun
    ? config.segmentFileLength
    : Math.min(config.segmentFileLength, 2 ** Math.floor(Math.log2(maxBytes / 2)));
}

/** The recorder asks for the segment that holds `position`. */
export interface SegmentRequest {
  readonly position: number;
  /** Whether the recorder has written everything before that position, and waits. */
  readonly isBlocked: boolean;
}

/** A recording under a limit. If it is active, its last segment is the one that holds its recorded position. */
export interface LimitedRecording extends RetainedRecording {
  /** The position up to which an active recording may be written. */
  readonly writeLimit?: number | undefined;
  readonly request?: SegmentRequest | undefined;
}

export interface DiskPlan {
  readonly deletions: readonly RetentionDeletion[];
  /** The new write limits by recording id. They may be granted once the deletions are complete. */
  readonly writeLimits: ReadonlyMap<number, number>;
  /** Whether the deletions bring the recordings within the limit. Some segments can't be deleted. */
  readonly fits: boolean;
}

/**
 * The last segment that an active recording may write is its allowed excess. Everything before it must fit in the
 * limit. A recording that asks early gets its next segment only if its current segment fits too, because that one
 * cannot be deleted yet.
 *
 * @param otherBytes the size of further stopped recordings under the limit.
 */
export function planDiskLimit(recordings: readonly LimitedRecording[], maxBytes: number, otherBytes = 0): DiskPlan {
  const writeLimits = new Map<number, number>();
  const earlyRequests: { recordingId: number; length: number; nextEnd: number }[] = [];
  /** The bytes of current segments that count, and that do not count, towards the limit. */
  let [countedBytes, excessBytes] = [0, 0];
  let indexReserveBytes = 0;
  for (const { descriptor, segments, writeLimit, request } of recordings) {
    const current = segments.at(-1);
    if (writeLimit === undefined || current === undefined) {
      continue;
    }
    const { recordingId, segmentFileLength, startPosition } = descriptor;
    const currentEnd = current.basePosition + segmentFileLength;
    const length = currentEnd - Math.max(current.basePosition, startPosition);
    // The time index grows until the next request by about as much as it did for earlier segments.
    indexReserveBytes += 2 * segments.reduce((max, { indexLength = 0 }) => Math.max(max, indexLength), 0);
    if (writeLimit > currentEnd) {
      countedBytes += length;
      continue;
    }
    excessBytes += length;
    if (request !== undefined) {
      const nextEnd = segmentBasePosition(descriptor, request.position) + segmentFileLength;
      if (nextEnd <= currentEnd) {
        writeLimits.set(recordingId, nextEnd);
      } else {
        earlyRequests.push({ recordingId, length, nextEnd });
      }
    }
  }
  for (const { recordingId, length, nextEnd } of earlyRequests) {
    if (countedBytes + length + indexReserveBytes <= maxBytes) {
      countedBytes += length;
      excessBytes -= length;
      writeLimits.set(recordingId, nextEnd);
    }
  }
  const allowedBytes = maxBytes + excessBytes - indexReserveBytes - otherBytes;
  const deletions = planRetention(recordings, { maxBytes: allowedBytes }, 0);
  return { deletions, writeLimits, fits: remainingBytes(recordings, deletions) <= allowedBytes };
}
