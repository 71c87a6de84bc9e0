// SPDX-License-Identifier: Apache-2.0
/**
 * Validates the frames of a data packet. All frames are checked before any byte is copied into a term, because every
 * process that maps the term trusts its content. Runs in the receiver.
 *
 * ```
 *   | DATA | DATA | DATA |        several frames of one term, back to back, filling the datagram
 *   | DATA | PAD .. . . .         the last may be padding, of which only the header is sent
 *   | length 0 |                  a heartbeat: a header alone
 * ```
 *
 * @hot
 */
import {
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_FRAME_LENGTH_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
  FRAME_ALIGNMENT,
  FRAME_PROTOCOL_VERSION,
  FrameType,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { PADDED_HEADER_LENGTH, paddedFramesLength } from '../shared/padded-datagram.ts';

/** The result for an invalid packet, which is dropped and counted. */
export const INVALID_PACKET = -1;
/** The result for a heartbeat packet. */
export const HEARTBEAT_PACKET = 0;

/**
 * Validates a data packet and returns its length in the term. If a later frame has a different session, stream or term
 * id than the first, those ids are overwritten. Rejecting the packet would stall the stream, because Java's
 * `offerBlock` checks only the first frame.
 *
 * @param length of the datagram at `offset`: a multiple of 32 and not 0, as `isFrameValid` has checked.
 * @returns number of term bytes that the packet covers (more than the datagram if it contains padding),
 * HEARTBEAT_PACKET or INVALID_PACKET.
 * @source aeron-driver/PublicationImage
 */
export function validatedLengthInTerm(
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  termLength: number,
): number {
  const termOffset = buffer.view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true);
  if (termOffset < 0 || termOffset >= termLength || (termOffset & (FRAME_ALIGNMENT - 1)) !== 0) {
    return INVALID_PACKET;
  }
  if (
    length === DATA_HEADER_BLOCK_LENGTH &&
    buffer.view.getInt32(offset + DATA_HEADER_FRAME_LENGTH_OFFSET, true) === 0
  ) {
    return HEARTBEAT_PACKET;
  }
  const { view } = buffer;
  const sessionId = view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true);
  const streamId = view.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET, true);
  const termId = view.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET, true);
  const termRemaining = termLength - termOffset;
  let coveredLength = 0;
  let type: number;
  do {
    const frameOffset = offset + coveredLength;
    const frameLength = view.getInt32(frameOffset + DATA_HEADER_FRAME_LENGTH_OFFSET, true);
    type = view.getUint16(frameOffset + DATA_HEADER_TYPE_OFFSET, true);
    if (
      frameLength < DATA_HEADER_BLOCK_LENGTH ||
      frameLength > termRemaining - coveredLength ||
      (type !== FrameType.DATA && type !== FrameType.PAD) ||
      view.getInt32(frameOffset + DATA_HEADER_TERM_OFFSET_OFFSET, true) !== termOffset + coveredLength
    ) {
      return INVALID_PACKET;
    }
    if (
      view.getInt32(frameOffset + DATA_HEADER_SESSION_ID_OFFSET, true) !== sessionId ||
      view.getInt32(frameOffset + DATA_HEADER_STREAM_ID_OFFSET, true) !== streamId ||
      view.getInt32(frameOffset + DATA_HEADER_TERM_ID_OFFSET, true) !== termId
    ) {
      view.setInt32(frameOffset + DATA_HEADER_SESSION_ID_OFFSET, sessionId, true);
      view.setInt32(frameOffset + DATA_HEADER_STREAM_ID_OFFSET, streamId, true);
      view.setInt32(frameOffset + DATA_HEADER_TERM_ID_OFFSET, termId, true);
    }
    // `alignFrame`, inlined to save a call per frame
    coveredLength += (frameLength + FRAME_ALIGNMENT - 1) & -FRAME_ALIGNMENT;
  } while (coveredLength < length);
  return coveredLength === length || type === FrameType.PAD ? coveredLength : INVALID_PACKET;
}

/**
 * Whether datagrams that are adjacent in the buffer also hold consecutive data of one term of one stream. If so, they
 * can be validated and inserted as one packet.
 *
 * @param segmentLength the length of each datagram but the last.
 */
export function canMergeIntoOnePacket(
  { view }: AtomicBuffer,
  offset: number,
  length: number,
  segmentLength: number,
): boolean {
  if (((length | segmentLength) & (FRAME_ALIGNMENT - 1)) !== 0) {
    return false;
  }
  for (let distance = 0; distance < length; distance += segmentLength) {
    if (!continuesPacket(view, offset, offset + distance, distance)) {
      return false;
    }
  }
  return true;
}

/**
 * Moves the frames of adjacent padded datagrams together, if they hold consecutive data of one term of one stream. The
 * resulting packet starts after the first header, and has neither headers nor zeros. It is not validated yet.
 *
 * @param segmentLength the length of each datagram but the last.
 * @returns the packet's length, or 0 if the buffer is unchanged.
 */
export function mergePaddedDatagrams(
  { view, bytes }: AtomicBuffer,
  offset: number,
  length: number,
  segmentLength: number,
): number {
  const start = offset + PADDED_HEADER_LENGTH;
  const end = offset + length;
  let packetLength = 0;
  for (let at = offset; at < end; at += segmentLength) {
    const framesLength = paddedFramesLength(view, at, Math.min(segmentLength, end - at));
    const isValid = framesLength > 0 && (framesLength & (FRAME_ALIGNMENT - 1)) === 0;
    if (!isValid || !continuesPacket(view, start, at + PADDED_HEADER_LENGTH, packetLength)) {
      return 0;
    }
    packetLength += framesLength;
  }
  for (let at = offset, to = start; at < end; at += segmentLength) {
    const framesLength = paddedFramesLength(view, at, segmentLength);
    bytes.copyWithin(to, at + PADDED_HEADER_LENGTH, at + PADDED_HEADER_LENGTH + framesLength);
    to += framesLength;
  }
  return packetLength;
}

/** Whether the header at `offset` is that of a data frame `distance` bytes after the one at `first` in a term. */
function continuesPacket(view: DataView, first: number, offset: number, distance: number): boolean {
  return (
    view.getUint8(offset + DATA_HEADER_VERSION_OFFSET) === FRAME_PROTOCOL_VERSION &&
    view.getUint16(offset + DATA_HEADER_TYPE_OFFSET, true) === FrameType.DATA &&
    view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true) ===
      view.getInt32(first + DATA_HEADER_SESSION_ID_OFFSET, true) &&
    view.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET, true) ===
      view.getInt32(first + DATA_HEADER_STREAM_ID_OFFSET, true) &&
    view.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET, true) ===
      view.getInt32(first + DATA_HEADER_TERM_ID_OFFSET, true) &&
    view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true) ===
      view.getInt32(first + DATA_HEADER_TERM_OFFSET_OFFSET, true) + distance
  );
}
