// SPDX-License-Identifier: Apache-2.0
/**
 * The fast path for appending messages. It applies if the message fits into one frame, has no reserved value, and goes
 * to a term whose flow-control window is cached (see window.ts). That is true of nearly all messages of a busy
 * publication. For all other messages, and for invalid arguments, these functions return USE_SLOW_PATH before anything
 * has changed, and the caller uses the slow path.
 *
 * Each function is straight-line code that the compiler can inline. The stores are the same as in the slow path, in the
 * same order: see frame-writer.ts and concurrent-append.ts.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { copyInt64Words, storeInt32Release } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { handleEndOfTerm } from './concurrent-append.ts';
import { alignFrame } from './frame-descriptor.ts';
import { copyParts, type MessagePart } from './message-parts.ts';
import { copyPayload, isInBounds, type PayloadSource } from './payload-copy.ts';
import { APPENDED, type PublicationLog } from './publication-log.ts';
import { isLimitUnchanged } from './window.ts';

/** The result of a fast-path function that has changed nothing. The caller must use the slow path. */
export const USE_SLOW_PATH = 0;

/**
 * Appends a message of at most `maxFastPathLength` bytes to a log with several writers. `offset` must be a multiple of
 * 8.
 *
 * The function is not split further, so that the compiler can inline it into the caller's loop. Each remaining call
 * would cost as much as the copy.
 *
 * @returns APPENDED, USE_SLOW_PATH, or a negative result.
 */
export function tryAppendShort(log: PublicationLog, source: AtomicBuffer, offset: number, length: number): number {
  const words = log.metadataWords;
  const { tailWord, termBuffer } = log;
  const tail = words[tailWord] as number;
  // While the tail is within the flow-control window, the term is not full, and so is still the active term.
  if (
    !fitsFastPath(log, source, offset, length) ||
    tail < 0 ||
    tail >= log.windowOffset ||
    words[tailWord + 1] !== log.windowTermId ||
    !isLimitUnchanged(log)
  ) {
    return USE_SLOW_PATH;
  }
  const headerLength = DATA_HEADER_LENGTH;
  const frameLength = length + headerLength;
  const alignedLength = alignFrame(frameLength);
  const frameOffset = Atomics.add(words, tailWord, alignedLength) | 0;
  const termId = words[tailWord + 1] as number; // must be read after the addition, which is a full barrier
  if (frameOffset < 0 || frameOffset > log.termLength - alignedLength) {
    return handleEndOfTerm(log, frameOffset >>> 0, termId, alignedLength);
  }
  log.endOffset = frameOffset + alignedLength;
  log.endTermId = termId;
  writeShortHeader(log, termId, frameOffset, frameLength);
  copyInt64Words(termBuffer, frameOffset + headerLength, source, offset, length);
  storeInt32Release(termBuffer.int32, frameOffset >> 2, frameLength);
  return APPENDED;
}

/** Like `tryAppendShort`, for a log with a single writer. @returns APPENDED or USE_SLOW_PATH. */
export function tryAppendShortExclusive(
  log: PublicationLog,
  source: AtomicBuffer,
  offset: number,
  length: number,
): number {
  const { termBuffer, termId } = log;
  const headerLength = DATA_HEADER_LENGTH;
  const frameLength = length + headerLength;
  const frameOffset = log.termOffset;
  const resultingOffset = frameOffset + alignFrame(frameLength);
  if (
    !fitsFastPath(log, source, offset, length) ||
    frameOffset >= log.windowOffset ||
    resultingOffset > log.termLength ||
    !isLimitUnchanged(log)
  ) {
    return USE_SLOW_PATH;
  }
  log.metadataWords[log.tailWord] = resultingOffset;
  log.termOffset = resultingOffset;
  log.endOffset = resultingOffset;
  log.endTermId = termId;
  writeShortHeader(log, termId, frameOffset, frameLength);
  copyInt64Words(termBuffer, frameOffset + headerLength, source, offset, length);
  storeInt32Release(termBuffer.int32, frameOffset >> 2, frameLength);
  return APPENDED;
}

/** Appends an entire array as one frame, to a log with several writers. @returns the same as `tryAppendShort`. */
export function tryAppendArray(log: PublicationLog, source: Uint8Array): number {
  const { length } = source;
  const result = length <= log.maxPayloadLength ? tryClaimShort(log, length) : USE_SLOW_PATH;
  if (result > 0) {
    log.termBuffer.bytes.set(source, log.frameOffset + DATA_HEADER_LENGTH);
    commitShort(log, length);
  }
  return result;
}

/** Like `tryAppendArray`, for a log with a single writer. @returns APPENDED or USE_SLOW_PATH. */
export function tryAppendArrayExclusive(log: PublicationLog, source: Uint8Array): number {
  const { length } = source;
  const result = length <= log.maxPayloadLength ? tryClaimShortExclusive(log, length) : USE_SLOW_PATH;
  if (result > 0) {
    log.termBuffer.bytes.set(source, log.frameOffset + DATA_HEADER_LENGTH);
    commitShort(log, length);
  }
  return result;
}

/** Appends a one-frame message, from any offset, to a multi-writer log. @returns the same as `tryAppendShort`. */
export function tryAppendFrame(log: PublicationLog, source: PayloadSource, offset: number, length: number): number {
  if (!(length <= log.maxPayloadLength) || !isInBounds(source, offset, length)) {
    return USE_SLOW_PATH;
  }
  const result = tryClaimShort(log, length);
  if (result > 0) {
    copyPayload(log.termBuffer, log.frameOffset + DATA_HEADER_LENGTH, source, offset, length);
    commitShort(log, length);
  }
  return result;
}

/** Like `tryAppendFrame`, for a log with a single writer. @returns APPENDED or USE_SLOW_PATH. */
export function tryAppendFrameExclusive(
  log: PublicationLog,
  source: PayloadSource,
  offset: number,
  length: number,
): number {
  if (!(length <= log.maxPayloadLength) || !isInBounds(source, offset, length)) {
    return USE_SLOW_PATH;
  }
  const result = tryClaimShortExclusive(log, length);
  if (result > 0) {
    copyPayload(log.termBuffer, log.frameOffset + DATA_HEADER_LENGTH, source, offset, length);
    commitShort(log, length);
  }
  return result;
}

/**
 * Appends a message that consists of several parts to a log with several writers.
 *
 * @param length the total length. The caller has validated the parts.
 * @returns the same as `tryAppendShort`.
 */
export function tryAppendShortParts(log: PublicationLog, parts: readonly MessagePart[], length: number): number {
  const result = length <= log.maxPayloadLength ? tryClaimShort(log, length) : USE_SLOW_PATH;
  if (result > 0) {
    copyParts(log.termBuffer, log.frameOffset + DATA_HEADER_LENGTH, parts);
    commitShort(log, length);
  }
  return result;
}

/** Like `tryAppendShortParts`, for a log with a single writer. @returns APPENDED or USE_SLOW_PATH. */
export function tryAppendShortPartsExclusive(
  log: PublicationLog,
  parts: readonly MessagePart[],
  length: number,
): number {
  const result = length <= log.maxPayloadLength ? tryClaimShortExclusive(log, length) : USE_SLOW_PATH;
  if (result > 0) {
    copyParts(log.termBuffer, log.frameOffset + DATA_HEADER_LENGTH, parts);
    commitShort(log, length);
  }
  return result;
}

/**
 * Claims a frame for `length` bytes of payload and writes its header, in a log with several writers.
 *
 * @param length between 0 and `maxPayloadLength`.
 * @returns APPENDED, USE_SLOW_PATH, or a negative result.
 */
export function tryClaimShort(log: PublicationLog, length: number): number {
  const words = log.metadataWords;
  const { tailWord } = log;
  const tail = words[tailWord] as number;
  // While the tail is within the flow-control window, the term is not full, and so is still the active term.
  if (tail < 0 || tail >= log.windowOffset || words[tailWord + 1] !== log.windowTermId || !isLimitUnchanged(log)) {
    return USE_SLOW_PATH;
  }
  const frameLength = length + DATA_HEADER_LENGTH;
  const alignedLength = alignFrame(frameLength);
  const claimedOffset = Atomics.add(words, tailWord, alignedLength) | 0;
  const termId = words[tailWord + 1] as number; // must be read after the addition, which is a full barrier
  if (claimedOffset < 0 || claimedOffset > log.termLength - alignedLength) {
    return handleEndOfTerm(log, claimedOffset >>> 0, termId, alignedLength);
  }
  log.termId = termId;
  log.frameOffset = claimedOffset;
  log.endOffset = claimedOffset + alignedLength;
  log.endTermId = termId;
  writeShortHeader(log, termId, claimedOffset, frameLength);
  return APPENDED;
}

/** Like `tryClaimShort`, for a log with a single writer. @returns APPENDED or USE_SLOW_PATH. */
export function tryClaimShortExclusive(log: PublicationLog, length: number): number {
  const { termOffset, termId } = log;
  const frameLength = length + DATA_HEADER_LENGTH;
  const resultingOffset = termOffset + alignFrame(frameLength);
  if (termOffset >= log.windowOffset || resultingOffset > log.termLength || !isLimitUnchanged(log)) {
    return USE_SLOW_PATH;
  }
  log.metadataWords[log.tailWord] = resultingOffset;
  log.frameOffset = termOffset;
  log.termOffset = resultingOffset;
  log.endOffset = resultingOffset;
  log.endTermId = termId;
  writeShortHeader(log, termId, termOffset, frameLength);
  return APPENDED;
}

function fitsFastPath(log: PublicationLog, source: AtomicBuffer, offset: number, length: number): boolean {
  // `| 0` rejects fractions and NaN, `& 7` rejects unaligned offsets.
  return (
    (length | 0) === length &&
    (offset | 0) === offset &&
    (offset & 7) === 0 &&
    offset >= 0 &&
    length >= 0 &&
    length <= log.maxFastPathLength &&
    offset + length <= source.orderedAccessCapacity
  );
}

function writeShortHeader(log: PublicationLog, termId: number, frameOffset: number, frameLength: number): void {
  const words = log.termBuffer.int32;
  const index = frameOffset >> 2;
  words[index] = -frameLength;
  words[index + 1] = log.versionFlagsType;
  words[index + 2] = frameOffset;
  words[index + 3] = log.sessionId;
  words[index + 4] = log.streamId;
  words[index + 5] = termId;
}

function commitShort(log: PublicationLog, length: number): void {
  storeInt32Release(log.termBuffer.int32, log.frameOffset >> 2, length + DATA_HEADER_LENGTH);
}
