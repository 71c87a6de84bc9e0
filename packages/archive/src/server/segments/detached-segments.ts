// SPDX-License-Identifier: Apache-2.0
/** Finds segment files that were once the beginning of a recording. */
import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { AtomicBuffer, type Files } from '@aeron/core/internal';
import { ArchiveError } from '../../errors/archive-error.ts';
import { FrameCursor } from '../../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { segmentBasePosition } from '../../storage/segment-files.ts';
import { SegmentStore } from '../../storage/segment-store.ts';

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
export function findDetached(files: Files, directory: string, recording: RecordingDescriptor): DetachedSegments {
  const { recordingId, segmentFileLength } = recording;
  let { startPosition } = recording;
  let segmentCount = 0;
  let basePosition = segmentBasePosition(recording, startPosition) - segmentFileLength;
  while (basePosition >= 0 && startPosition === basePosition + segmentFileLength) {
    const path = new SegmentStore(files, directory).pathOf(recordingId, basePosition);
    if (files.kind(path) !== 'file') {
      break;
    }
    checkLength(files, path, segmentFileLength);
    startPosition = basePosition + firstFrameOffset(files, path, recording.termBufferLength);
    checkFirstFrame(files, directory, recording, startPosition);
    segmentCount++;
    basePosition -= segmentFileLength;
  }
  return { startPosition, segmentCount };
}

function checkLength(files: Files, path: string, segmentFileLength: number): void {
  const length = files.length(path);
  if (length !== segmentFileLength) {
    throw new ArchiveError(
      'GENERIC',
      `fileLength=${length} not equal to segmentLength=${segmentFileLength}: path=${path}`,
    );
  }
}

/** A recording may have begun anywhere in the first term of its first segment. */
function firstFrameOffset(files: Files, path: string, termBufferLength: number): number {
  const chunk = AtomicBuffer.allocate(CHUNK_LENGTH);
  const file = files.open(path, 'read');
  try {
    for (let offset = 0; offset < termBufferLength; offset += CHUNK_LENGTH) {
      file.read(offset, chunk.bytes, 0, CHUNK_LENGTH);
      for (let index = 0; index < CHUNK_LENGTH; index += FRAME_ALIGNMENT) {
        if (chunk.getInt32(index) !== 0) {
          return offset + index;
        }
      }
    }
  } finally {
    file.close();
  }
  throw new ArchiveError('GENERIC', `fragment not found in first term of segment ${path}`);
}

function checkFirstFrame(files: Files, directory: string, recording: RecordingDescriptor, position: number): void {
  const frame = new FrameCursor(files, directory, recording, position);
  const isFrame = frame.next();
  frame.close();
  if (!isFrame) {
    const facts = `recordingId=${recording.recordingId} position=${position} problem=${frame.problem}`;
    throw new ArchiveError('GENERIC', `segment file is not part of the recording: ${facts}`);
  }
}
