// SPDX-License-Identifier: Apache-2.0
/**
 * Java Aeron's checksum (`aeron.archive.record.checksum`). It covers the payload of a data frame up to the aligned end
 * of the frame, and is stored in the session id field, which a replay overwrites anyway. Padding frames have no
 * checksum. Protected recordings use the same field for a stronger checksum: see frame-checksums.ts.
 *
 * @source aeron-archive/RecordingWriter, aeron-archive/ReplaySession
 */
import {
  alignFrame,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  isPaddingFrame,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { Checksum } from './checksum.ts';

/** Computes and stores each frame's payload checksum. The block holds complete frames, starting at offset 0. */
export function storePayloadChecksums(checksum: Checksum, block: AtomicBuffer, length: number): void {
  for (let offset = 0; offset < length;) {
    const alignedLength = alignFrame(block.getInt32(offset));
    block.putInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, payloadChecksum(checksum, block, offset, alignedLength));
    offset += alignedLength;
  }
}

/**
 * Verifies the payload checksums of data frames that were read. It stops at the first frame that was read only in part.
 *
 * @param offset the offset of the first frame.
 * @param frameLength the length of the first frame. It overrides the value in the buffer.
 * @param end the offset at which the bytes that were read end.
 * @returns the offset of the first frame whose checksum does not match, or -1.
 */
export function findCorruptFrame(
  checksum: Checksum,
  buffer: AtomicBuffer,
  offset: number,
  frameLength: number,
  end: number,
): number {
  let frameOffset = offset;
  let alignedLength = alignFrame(frameLength);
  while (alignedLength >= DATA_HEADER_BLOCK_LENGTH && frameOffset + alignedLength <= end) {
    if (isPaddingFrame(buffer, frameOffset)) {
      break;
    }
    if (!hasValidChecksum(checksum, buffer, frameOffset, alignedLength)) {
      return frameOffset;
    }
    frameOffset += alignedLength;
    alignedLength = frameOffset + DATA_HEADER_BLOCK_LENGTH <= end ? alignFrame(buffer.getInt32(frameOffset)) : 0;
  }
  return -1;
}

/** Whether the checksum stored in the data frame at `offset` matches the frame's payload. */
export function hasValidChecksum(
  checksum: Checksum,
  buffer: AtomicBuffer,
  offset: number,
  alignedLength: number,
): boolean {
  const computed = payloadChecksum(checksum, buffer, offset, alignedLength);
  return buffer.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET) === computed;
}

function payloadChecksum(checksum: Checksum, buffer: AtomicBuffer, offset: number, alignedLength: number): number {
  return checksum(buffer, offset + DATA_HEADER_BLOCK_LENGTH, alignedLength - DATA_HEADER_BLOCK_LENGTH);
}
