// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the fragments of a long message in groups. The first frame of a group is committed last, so that subscribers do not take cache
 * lines that are still being written. Until then its negative length covers the rest of the claim, and the driver pads all of that if the
 * process dies.
 *
 * @hot
 */
import { AtomicBuffer, copyFragment, storeInt32Release } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { putFragmentFlags, writeHeaderFields } from './header-writer.ts';
import { copyPayload, type PayloadSource } from './payload-copy.ts';
import { framedLength, type PublicationLog } from './publication-log.ts';

/** Takes about 10 µs to write. Subscribers read one group while the next is written. */
const GROUP_LENGTH = 64 * 1024;

/** Writes into the claimed space. The caller has checked the range of `source`. */
export function writeLongMessage(log: PublicationLog, source: PayloadSource, offset: number, length: number): void {
  const { termBuffer, termId, maxPayloadLength } = log;
  const words = termBuffer.int32;
  let frameOffset = log.frameOffset;
  const claimEnd = frameOffset + framedLength(log, length);
  let written = 0;
  while (written < length) {
    const groupOffset = frameOffset;
    const firstFrameLength = Math.min(length - written, maxPayloadLength) + DATA_HEADER_LENGTH;
    const groupEnd = Math.min(written + GROUP_LENGTH, length);
    words[groupOffset >> 2] = groupOffset - claimEnd;
    while (written < groupEnd) {
      const payloadLength = Math.min(length - written, maxPayloadLength);
      const frameLength = payloadLength + DATA_HEADER_LENGTH;
      if (source instanceof AtomicBuffer) {
        copyFragment(termBuffer, frameOffset + DATA_HEADER_LENGTH, source, offset + written, payloadLength);
      } else {
        copyPayload(termBuffer, frameOffset + DATA_HEADER_LENGTH, source, offset + written, payloadLength);
      }
      if (frameOffset !== groupOffset) {
        words[frameOffset >> 2] = frameLength;
      }
      writeHeaderFields(log, words, termId, frameOffset);
      putFragmentFlags(termBuffer, frameOffset, written === 0, written + payloadLength === length);
      frameOffset += frameLength; // all but the last fragment are aligned
      written += payloadLength;
    }
    storeInt32Release(words, groupOffset >> 2, firstFrameLength);
  }
}
