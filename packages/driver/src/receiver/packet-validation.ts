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
  const sessionId = view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true);
  const streamId = view.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET, true);
  const termId = view.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET, true);
  const termOffset = view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true);
  for (let datagramOffset = offset; datagramOffset < offset + length; datagramOffset += segmentLength) {
    if (
      view.getUint8(datagramOffset + DATA_HEADER_VERSION_OFFSET) !== FRAME_PROTOCOL_VERSION ||
      view.getUint16(datagramOffset + DATA_HEADER_TYPE_OFFSET, true) !== FrameType.DATA ||
      view.getInt32(datagramOffset + DATA_HEADER_SESSION_ID_OFFSET, true) !== sessionId ||
      view.getInt32(datagramOffset + DATA_HEADER_STREAM_ID_OFFSET, true) !== streamId ||
      view.getInt32(datagramOffset + DATA_HEADER_TERM_ID_OFFSET, true) !== termId ||
      view.getInt32(datagramOffset + DATA_HEADER_TERM_OFFSET_OFFSET, true) !== termOffset + datagramOffset - offset
    ) {
      return false;
    }
  }
  return true;
}
