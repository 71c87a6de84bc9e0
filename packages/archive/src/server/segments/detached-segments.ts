// SPDX-License-Identifier: Apache-2.0
/** Finds segment files that were once the beginning of a recording. */
import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { AtomicBuffer, type OpenFile, withOpenFile } from '@aeron/core/internal';
import { ArchiveError } from '../../errors/archive-error.ts';
import { frameProblem } from '../../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { segmentBasePosition } from '../../storage/segment-files.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';

/** The length of the shortest term. */
const CHUNK_LENGTH = 64 * 1024;

export interface DetachedSegments {
  /** The start position of the recording once they are attached. */
  readonly startPosition: number;
  readonly segmentCount: number;
}

/**
 * Looks for segments that lead up to the start of the recording without a gap.
 *
 * @throws ArchiveError if a file is there that does not belong to the recording. Nothing should be attached then.
 */
export function findDetached(store: SegmentStore, recording: RecordingDescriptor): DetachedSegments {
  const { recordingId, segmentFileLength } = recording;
  let { startPosition } = recording;
  let segmentCount = 0;
  let base = segmentBasePosition(recording, startPosition) - segmentFileLength;
  while (base >= 0 && startPosition === base + segmentFileLength && store.has(recordingId, base)) {
    const path = store.pathOf(recordingId, base);
    startPosition = base + withOpenFile(store.files, path, 'read', (file) => firstFrameOffset(file, recording));
    const problem = frameProblem(store, recording, startPosition);
    if (problem !== undefined) {
      const facts = `recordingId=${recordingId} position=${startPosition} problem=${problem}`;
      throw new ArchiveError('GENERIC', `segment file is not part of the recording: ${facts}`);
    }
    segmentCount++;
    base -= segmentFileLength;
  }
  return { startPosition, segmentCount };
}

/** A recording may have begun anywhere in the first term of its first segment. */
function firstFrameOffset(file: OpenFile, { segmentFileLength, termBufferLength }: RecordingDescriptor): number {
  const length = file.length();
  if (length !== segmentFileLength) {
    const text = `fileLength=${length} not equal to segmentLength=${segmentFileLength}: path=${file.path}`;
    throw new ArchiveError('GENERIC', text);
  }
  const chunk = AtomicBuffer.allocate(CHUNK_LENGTH);
  for (let offset = 0; offset < termBufferLength; offset += CHUNK_LENGTH) {
    file.read(offset, chunk.bytes, 0, CHUNK_LENGTH);
    for (let index = 0; index < CHUNK_LENGTH; index += FRAME_ALIGNMENT) {
      if (chunk.getInt32(index) !== 0) {
        return offset + index;
      }
    }
  }
  throw new ArchiveError('GENERIC', `fragment not found in first term of segment ${file.path}`);
}
