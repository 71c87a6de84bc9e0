// SPDX-License-Identifier: Apache-2.0
/**
 * Appends to a log with several writers in any number of threads and processes. A writer claims space by one atomic
 * addition to the low word of the active term's tail. The writer then owns those bytes until it commits them.
 *
 * Why the low word is enough: the high word, the term id, changes only when the partition is reused three terms later.
 * That can't happen while a claim in the term is not committed, because subscribers stop at that claim and the
 * publisher limit stops half a term later. So a writer reads the right term id after its addition. Only a writer that
 * found the term full may read the id of a later term. Such a writer has claimed nothing and must not rotate the log.
 *
 * ```
 *   seekTail ────► caller checks the limit  ───► append… ──► position
 *        │                                          ├──► ADMIN_ACTION (term full: padded, rotated)
 *        └──► ADMIN_ACTION (tail and term count differ)   └──► MAX_POSITION_EXCEEDED
 * ```
 *
 * @hot
 * @source aeron-client/ConcurrentPublication
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { alignFrame } from './frame-descriptor.ts';
import { type ReservedValueSupplier, writeMessage, writePadding, writeParts } from './frame-writer.ts';
import {
  LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET,
  LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET,
} from './generated/log-metadata.ts';
import { writeHeader } from './header-writer.ts';
import type { MessagePart } from './message-parts.ts';
import { ADMIN_ACTION, MAX_POSITION_EXCEEDED } from './offer-result.ts';
import { checkMessageRange, type PayloadSource } from './payload-copy.ts';
import { indexByTermCount } from './position.ts';
import { APPENDED, checkMessageLength, framedLength, type PublicationLog, restoreClaimEnd } from './publication-log.ts';
import { rotateLog } from './tail.ts';

const TERM_COUNT_WORD_INDEX = LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET >> 2;
const TAIL_COUNTERS_WORD_INDEX = LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET >> 2;

/**
 * Finds the offset of the next message, and stores the active term and `tailOffset` in the fields of `log`.
 *
 * The loads need not be atomic, because only the later atomic addition claims space. At worst, a stale value costs an
 * ADMIN_ACTION, or admits a message based on a slightly outdated check of the publisher limit.
 *
 * @returns 0, or ADMIN_ACTION while the log changes to the next term.
 */
export function seekTail(log: PublicationLog): number {
  const words = log.metadata.int32;
  const termCount = words[TERM_COUNT_WORD_INDEX] as number;
  const index = indexByTermCount(termCount);
  const tailWordIndex = TAIL_COUNTERS_WORD_INDEX + (index << 1);
  const rawTailOffset = (words[tailWordIndex] as number) >>> 0;
  const termId = words[tailWordIndex + 1] as number;
  if (((termId - log.initialTermId) | 0) !== termCount) {
    return ADMIN_ACTION;
  }
  log.partitionIndex = index;
  log.termBuffer = log.terms[index] as AtomicBuffer;
  log.termId = termId;
  log.tailOffset = Math.min(rawTailOffset, log.termLength);
  return 0;
}

/**
 * Claims `alignedLength` bytes in the term that `seekTail` found. On success, the fields `termId`, `frameOffset` and
 * `endOffset` of `log` describe the claim.
 *
 * @returns APPENDED. If the term is full: ADMIN_ACTION or MAX_POSITION_EXCEEDED, after padding the term and rotating
 * the log.
 */
export function tryClaimTail(log: PublicationLog, alignedLength: number): number {
  const words = log.metadata.int32;
  const tailWordIndex = TAIL_COUNTERS_WORD_INDEX + (log.partitionIndex << 1);
  const rawTailOffset = Atomics.add(words, tailWordIndex, alignedLength) >>> 0;
  const termId = words[tailWordIndex + 1] as number; // loaded after the addition, which is a full barrier
  const resultingOffset = rawTailOffset + alignedLength;
  if (resultingOffset > log.termLength) {
    return handleEndOfTerm(log, rawTailOffset, termId, alignedLength);
  }
  log.termId = termId;
  log.frameOffset = rawTailOffset;
  log.endOffset = resultingOffset;
  log.endTermId = termId;
  return APPENDED;
}

/**
 * Handles a claim that started at `rawTailOffset` and exceeds the term: pads the rest of the term and rotates the log.
 *
 * @returns ADMIN_ACTION or MAX_POSITION_EXCEEDED.
 */
export function handleEndOfTerm(
  log: PublicationLog,
  rawTailOffset: number,
  termId: number,
  alignedLength: number,
): number {
  const termLength = log.termLength;
  const termOffset = Math.min(rawTailOffset, termLength);
  if (termOffset < termLength) {
    log.termId = termId;
    writePadding(log, termOffset, termLength - termOffset);
  } else if (termId !== log.termId) {
    return ADMIN_ACTION; // another writer rotated the log in the meantime, and the partition holds a newer term
  }
  const termCount = (termId - log.initialTermId) | 0;
  if (termCount * termLength + termOffset + alignedLength >= log.maxPossiblePosition) {
    return MAX_POSITION_EXCEEDED;
  }
  rotateLog(log.metadata, termCount, termId);
  return ADMIN_ACTION;
}

/**
 * Appends one message of `length` bytes, as one frame or as fragments, to the term that `seekTail` found.
 *
 * @param supplier returns the reserved value of each frame.
 * @returns APPENDED, or a negative result.
 * @throws AeronError INVALID_ARGUMENT, before any space is claimed.
 */
export function tryAppendMessage(
  log: PublicationLog,
  source: PayloadSource,
  offset: number,
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  checkMessageRange(source, offset, length);
  checkMessageLength(log, length);
  const result = tryClaimTail(log, framedLength(log, length));
  if (result > 0) {
    const { endTermId, endOffset } = log;
    writeMessage(log, source, offset, length, supplier);
    return supplier === undefined ? result : restoreClaimEnd(log, endTermId, endOffset);
  }
  return result;
}

/**
 * Like `tryAppendMessage`, for a message that consists of several buffer ranges.
 *
 * @param length total length of the parts, from `checkedPartsLength`.
 */
export function tryAppendParts(
  log: PublicationLog,
  parts: readonly MessagePart[],
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  checkMessageLength(log, length);
  const result = tryClaimTail(log, framedLength(log, length));
  if (result > 0) {
    const { endTermId, endOffset } = log;
    writeParts(log, parts, length, supplier);
    return supplier === undefined ? result : restoreClaimEnd(log, endTermId, endOffset);
  }
  return result;
}

/**
 * Claims one frame for a payload of `length` bytes. Before this call, the caller must check the length with
 * `checkPayloadLength`. Afterwards, the caller writes the payload at `frameOffset` of `termBuffer`, and commits by
 * storing the frame length with release ordering.
 *
 * @returns APPENDED, or a negative result.
 */
export function tryClaimFrame(log: PublicationLog, length: number): number {
  const frameLength = length + DATA_HEADER_LENGTH;
  const result = tryClaimTail(log, alignFrame(frameLength));
  if (result > 0) {
    writeHeader(log, log.termBuffer, log.termId, log.frameOffset, frameLength);
  }
  return result;
}
