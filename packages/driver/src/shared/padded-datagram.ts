// SPDX-License-Identifier: Apache-2.0
/**
 * The format of a padded datagram, which only this implementation sends. Segmentation offload needs datagrams of equal
 * length, so the sender fills them up with zeros. See docs/reference/FORMATS.md#padded-datagrams.
 *
 *     | header: length without the zeros, version 0, flags 1, type EXT | frames | zeros |
 *
 * The header makes any other receiver discard the datagram. Without it, the zeros would end up in a term.
 *
 * @hot
 */
import { DATA_HEADER_BLOCK_LENGTH, FRAME_PROTOCOL_VERSION, FrameType } from '@aeron/codecs/internal';

/** A receiver sets this flag in its reply to a path probe. */
export const ACCEPTS_PADDING_FLAG = 0x40;
export const PADDED_HEADER_LENGTH = 8;

/** The version, flags and type, as one word. */
const PADDED_MARK = FRAME_PROTOCOL_VERSION | (1 << 8) | (FrameType.EXT << 16);
const MARK_OFFSET = 4;

export function putPaddedHeader(view: DataView, offset: number, framesLength: number): void {
  view.setInt32(offset, PADDED_HEADER_LENGTH + framesLength, true);
  view.setInt32(offset + MARK_OFFSET, PADDED_MARK, true);
}

/** @returns the length of the frames that follow the header, or 0 if this is not a valid padded datagram. */
export function paddedFramesLength(view: DataView, offset: number, length: number): number {
  const minLength = PADDED_HEADER_LENGTH + DATA_HEADER_BLOCK_LENGTH;
  if (length < minLength || view.getInt32(offset + MARK_OFFSET, true) !== PADDED_MARK) {
    return 0;
  }
  const usedLength = view.getInt32(offset, true);
  return usedLength >= minLength && usedLength <= length ? usedLength - PADDED_HEADER_LENGTH : 0;
}
