// SPDX-License-Identifier: Apache-2.0
/** Finds frame boundaries in a recording, using the stream position that each frame header encodes. */
import {
  alignFrame,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  FRAME_ALIGNMENT,
} from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import type { SegmentReader } from '../storage/segment-store.ts';
import type { StartReplayCommand } from './replayer-commands.ts';

/** The size of each read. It exceeds the maximum data frame length, so one read finds a data frame's header. */
const READ_LENGTH = 64 * 1024;
/**
 * The maximum distance to search backwards for a frame header. It is limited because the search blocks other replays.
 * Only a padding frame can be longer than this.
 */
const MAX_SEARCH_LENGTH = 16 * READ_LENGTH;

type Recording = Pick<StartReplayCommand, 'startPosition' | 'termBufferLength' | 'initialTermId' | 'streamId'>;

/** Whether the bytes at `offset` are a frame header that belongs at `position` in this recording. */
export function isFrameHeaderAt(recording: Recording, position: number, buffer: AtomicBuffer, offset: number): boolean {
  const { termBufferLength, initialTermId, streamId } = recording;
  const termOffset = computeTermOffsetFromPosition(position, termBufferLength);
  const termId = computeTermIdFromPosition(position, termBufferLength, initialTermId);
  return (
    buffer.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === termOffset &&
    buffer.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) === termId &&
    buffer.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET) === streamId
  );
}

/**
 * Searches backwards for the frame that contains an aligned position.
 *
 * @param reader a reader that has opened the segment of that position.
 * @returns the start and end position of the frame; undefined if the data is corrupt, or if the frame is padding that
 *   starts more than `MAX_SEARCH_LENGTH` earlier.
 */
export function enclosingFrame(
  reader: SegmentReader,
  recording: Recording,
  position: number,
): { readonly start: number; readonly end: number } | undefined {
  const termStart = position - computeTermOffsetFromPosition(position, recording.termBufferLength);
  const lowestPosition = Math.max(recording.startPosition, termStart, position - MAX_SEARCH_LENGTH);
  const buffer = AtomicBuffer.allocate(READ_LENGTH);
  let bufferPosition = position;
  for (let start = position - FRAME_ALIGNMENT; start >= lowestPosition; start -= FRAME_ALIGNMENT) {
    if (start < bufferPosition) {
      bufferPosition = Math.max(bufferPosition - READ_LENGTH, lowestPosition);
      reader.read(bufferPosition, buffer.bytes, 0, READ_LENGTH);
    }
    if (isFrameHeaderAt(recording, start, buffer, start - bufferPosition)) {
      const end = start + alignFrame(buffer.getInt32(start - bufferPosition));
      return end > position ? { start, end } : undefined;
    }
  }
  return undefined;
}
