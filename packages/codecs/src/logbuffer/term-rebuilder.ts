// SPDX-License-Identifier: Apache-2.0
/**
 * Inserts complete frames into a term: a received packet, or a block of a recording. The first word of the first frame
 * is stored last, so that subscribers see the whole packet or nothing.
 *
 * @hot
 * @source aeron-client/TermRebuilder
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { copyPayload, type PayloadSource } from './payload-copy.ts';

/**
 * Copies whole frames into a term, and stores the first frame's length last.
 *
 * @param source whole frames that belong at `termOffset`. The caller must validate them, and ensure that the target
 *   range is still unwritten.
 * @param offset the offset of the first frame in `source`, in bytes.
 */
export function insertFrames(
  termBuffer: AtomicBuffer,
  termOffset: number,
  source: PayloadSource,
  offset: number,
  length: number,
): void {
  termBuffer.boundsCheck(termOffset, length);
  // Copy all but the first 8 bytes. Starting at a multiple of 8 lets the copy use 64-bit words.
  copyPayload(termBuffer, termOffset + 8, source, offset + 8, length - 8);
  termBuffer.putInt32(termOffset + 4, readInt32(source, offset + 4));
  termBuffer.putInt32Release(termOffset, readInt32(source, offset));
}

function readInt32(source: PayloadSource, offset: number): number {
  if ('view' in source) {
    return source.view.getInt32(offset, true);
  }
  const low = (source[offset] as number) | ((source[offset + 1] as number) << 8);
  const high = (source[offset + 2] as number) | ((source[offset + 3] as number) << 8);
  return low | (high << 16);
}
