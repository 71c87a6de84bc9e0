// SPDX-License-Identifier: Apache-2.0
/**
 * A batch of messages that have the same length and follow each other in one buffer. Readers and the driver see it as any other batch:
 * see message-batch.ts. Types and ranges are checked once, not per message.
 *
 * @hot
 */
import { type AtomicBuffer, copyLongs, storeInt32Release } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { handleEndOfTerm } from './concurrent-append.ts';
import { alignFrame } from './frame-descriptor.ts';
import { MAX_BATCH_LENGTH } from './message-batch.ts';
import type { PublicationLog } from './publication-log.ts';
import { TRY_OTHERWISE } from './short-message.ts';
import { isLimitSame } from './window.ts';

/**
 * Appends up to `count` messages of `length` bytes to a log with several writers. The caller has checked the range.
 *
 * @returns the number of appended messages, TRY_OTHERWISE, or a negative result.
 */
export function tryAppendPacked(
  log: PublicationLog,
  source: AtomicBuffer,
  offset: number,
  length: number,
  count: number,
): number {
  const words = log.metadataWords;
  const { tailWord } = log;
  const tail = words[tailWord] as number;
  const fitting = tail < 0 || words[tailWord + 1] !== log.windowTermId ? 0 : fittingCount(log, tail, length, count);
  if (fitting === 0) {
    return TRY_OTHERWISE;
  }
  const claimLength = fitting * alignFrame(length + DATA_HEADER_LENGTH);
  const startOffset = Atomics.add(words, tailWord, claimLength) | 0;
  const termId = words[tailWord + 1] as number; // not before the addition, which is a full barrier
  if (startOffset < 0 || startOffset > log.termLength - claimLength) {
    return handleEndOfTerm(log, startOffset >>> 0, termId, claimLength);
  }
  log.endOffset = startOffset + claimLength;
  log.endTermId = termId;
  writePacked(log, startOffset, source, offset, length);
  storeInt32Release(log.termBuffer.int32, startOffset >> 2, length + DATA_HEADER_LENGTH);
  return fitting;
}

/** As `tryAppendPacked`, for a log with a single writer. @returns the number of appended messages, or TRY_OTHERWISE. */
export function tryAppendPackedExclusive(
  log: PublicationLog,
  source: AtomicBuffer,
  offset: number,
  length: number,
  count: number,
): number {
  const startOffset = log.termOffset;
  const fitting = fittingCount(log, startOffset, length, count);
  if (fitting === 0) {
    return TRY_OTHERWISE;
  }
  log.endOffset = startOffset + fitting * alignFrame(length + DATA_HEADER_LENGTH);
  log.endTermId = log.termId;
  writePacked(log, startOffset, source, offset, length);
  log.metadataWords[log.tailWord] = log.endOffset;
  log.termOffset = log.endOffset;
  storeInt32Release(log.termBuffer.int32, startOffset >> 2, length + DATA_HEADER_LENGTH);
  return fitting;
}

/** Number of messages that start inside the window and end inside the term. */
function fittingCount(log: PublicationLog, startOffset: number, length: number, count: number): number {
  if (startOffset >= log.windowOffset || length > log.maxPayloadLength || !isLimitSame(log)) {
    return 0;
  }
  const stride = alignFrame(length + DATA_HEADER_LENGTH);
  const allowed = Math.ceil(Math.min(log.windowOffset - startOffset, MAX_BATCH_LENGTH) / stride);
  return Math.min(count, allowed, (log.termLength - startOffset) / stride) | 0;
}

/** Writes the frames from `startOffset` to the log's `endOffset`. The first one gets the negative length of all. */
function writePacked(
  log: PublicationLog,
  startOffset: number,
  source: AtomicBuffer,
  offset: number,
  length: number,
): void {
  const { termBuffer, versionFlagsType, sessionId, streamId, endTermId, endOffset } = log;
  const words = termBuffer.int32;
  const stride = alignFrame(length + DATA_HEADER_LENGTH);
  const isByWords = ((offset | length) & 7) === 0 && length <= log.maxShortLength && source.wordCapacity > 0;
  let frameLength = startOffset - endOffset;
  let sourceOffset = offset | 0;
  for (let frameOffset = startOffset | 0; frameOffset < endOffset; frameOffset += stride) {
    const word = frameOffset >> 2;
    words[word] = frameLength;
    words[word + 1] = versionFlagsType;
    words[word + 2] = frameOffset;
    words[word + 3] = sessionId;
    words[word + 4] = streamId;
    words[word + 5] = endTermId;
    if (isByWords) {
      copyLongs(termBuffer, frameOffset + DATA_HEADER_LENGTH, source, sourceOffset, length);
    } else {
      termBuffer.putBytes(frameOffset + DATA_HEADER_LENGTH, source, sourceOffset, length);
    }
    frameLength = length + DATA_HEADER_LENGTH;
    sourceOffset += length;
  }
}
