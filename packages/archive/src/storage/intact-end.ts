// SPDX-License-Identifier: Apache-2.0
/**
 * Finds where the intact frames of a recording end after a crash.
 *
 * The file system usually tells which blocks were never written. Where it does not, a page of a frame that has only
 * zeros is doubtful, though a message may have zeros, too. A checksum tells for sure.
 */
import { alignFrame } from '@aeron/codecs/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { hasValidChecksum } from '../checksum/payload-checksums.ts';
import type { FrameCursor } from './frame-cursor.ts';

/** A write can be interrupted only between pages of this many bytes. */
const PAGE_LENGTH = 4096;

export interface IntactEnd {
  readonly position: number;
  /** The reason why the frame at this position can't be used, if there is a frame. */
  readonly damage: string | undefined;
}

/**
 * Walks the frames up to the first one that is not whole.
 *
 * @param mayLackBlocks after a power failure any frame may lack a part, after a kill only the last one.
 * @param checksum that the frames were recorded with, if any.
 */
export function findIntactEnd(frame: FrameCursor, mayLackBlocks: boolean, checksum: Checksum | undefined): IntactEnd {
  let doubtfulPosition: number | undefined;
  while (frame.next() && frame.isWritten !== false) {
    doubtfulPosition = isDoubtful(frame, checksum) ? frame.position : undefined;
    if (mayLackBlocks && doubtfulPosition !== undefined) {
      break;
    }
  }
  const isIncomplete = doubtfulPosition !== undefined || frame.isWritten === false;
  const damage = isIncomplete ? 'the last frame is incomplete' : frame.problem;
  return { position: doubtfulPosition ?? frame.position, damage };
}

function isDoubtful(frame: FrameCursor, checksum: Checksum | undefined): boolean {
  if (frame.isPadding) {
    return false;
  }
  return checksum === undefined
    ? frame.isWritten === undefined && hasZeroPage(frame)
    : !hasValidChecksum(checksum, frame.buffer, frame.offset, alignFrame(frame.frameLength));
}

/** Whether this frame has only zeros in a page after the one with its header. */
function hasZeroPage({ buffer, offset, frameLength, fileOffset }: FrameCursor): boolean {
  const end = offset + frameLength;
  for (let start = offset + PAGE_LENGTH - (fileOffset % PAGE_LENGTH); start < end; start += PAGE_LENGTH) {
    if (buffer.bytes.subarray(start, Math.min(start + PAGE_LENGTH, end)).every((byte) => byte === 0)) {
      return true;
    }
  }
  return false;
}
