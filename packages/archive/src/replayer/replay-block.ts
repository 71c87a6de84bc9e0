// SPDX-License-Identifier: Apache-2.0
/**
 * Rewrites recorded frames in place for the replay publication. Only their session id and stream id change.
 *
 * @hot
 */
import {
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  FRAME_ALIGNMENT,
  PADDING_FRAME_TYPE,
} from '@aeron/codecs/internal';
import type { ReplayPublication } from './replay-publication.ts';

/**
 * Rewrites the complete data frames that begin before `limit`, up to the first padding frame.
 *
 * @param publication the publication whose current term holds the frames.
 * @param offset the offset of the first frame in the term.
 * @param firstFrameLength the length of the first frame. It is not stored in the term yet, so that subscribers don't
 * see the frame.
 * @param end the offset in the term after the last byte that was read from the recording.
 * @returns the end offset of the rewritten frames; `offset` if the first frame is not complete.
 */
export function rewriteFrames(
  publication: ReplayPublication,
  offset: number,
  firstFrameLength: number,
  end: number,
  limit: number,
): number {
  const { termBuffer, sessionId, streamId } = publication;
  const words = termBuffer.int32;
  const alignmentMask = FRAME_ALIGNMENT - 1;
  const typeWordIndex = DATA_HEADER_TYPE_OFFSET >> 2;
  const termOffsetWord = DATA_HEADER_TERM_OFFSET_OFFSET >> 2;
  const sessionIdWord = DATA_HEADER_SESSION_ID_OFFSET >> 2;
  const streamIdWord = DATA_HEADER_STREAM_ID_OFFSET >> 2;
  const maxHeaderOffset = Math.min(end - DATA_HEADER_BLOCK_LENGTH, limit - 1) | 0;
  let frameOffset = offset | 0;
  let alignedFrameLength = 0;
  while (frameOffset <= maxHeaderOffset) {
    const index = frameOffset >> 2;
    const frameLength = frameOffset === offset ? firstFrameLength : (words[index] as number);
    const isDataFrame =
      frameLength >= DATA_HEADER_BLOCK_LENGTH &&
      frameLength <= ((end - frameOffset) & ~alignmentMask) &&
      words[index + termOffsetWord] === frameOffset &&
      (words[index + typeWordIndex] as number) >>> 16 !== PADDING_FRAME_TYPE;
    if (!isDataFrame) {
      break;
    }
    words[index + sessionIdWord] = sessionId;
    words[index + streamIdWord] = streamId;
    // Updates `alignedFrameLength` only when the frame length changes. With branch prediction, the CPU can then start
    // on the next frame without waiting for this length to load.
    if (frameLength > alignedFrameLength || frameLength < alignedFrameLength - alignmentMask) {
      alignedFrameLength = (frameLength + alignmentMask) & ~alignmentMask;
    }
    frameOffset += alignedFrameLength;
  }
  return frameOffset;
}
