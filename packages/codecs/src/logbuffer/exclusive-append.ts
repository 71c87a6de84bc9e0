// SPDX-License-Identifier: Apache-2.0
/**
 * Appends to a log with a single writer. The writer keeps its state in the log object (`termId`, `termOffset`,
 * `termBeginPosition`), and publishes the tail for observers.
 *
 * On success, the `try…` functions return APPENDED, and the others return the stream position after the appended data.
 * When the term is full, the function pads the rest of the term, rotates the log, and returns ADMIN_ACTION or
 * MAX_POSITION_EXCEEDED.
 *
 * @hot
 * @source aeron-client/ExclusivePublication
 */
import { AeronError, type AtomicBuffer, joinMessages, withFields } from '@aeron/core/internal';
import {
  DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
} from '../protocol/generated/data-header.ts';
import { alignFrame, DATA_FRAME_TYPE, FRAME_ALIGNMENT } from './frame-descriptor.ts';
import { type ReservedValueSupplier, writeMessage, writePadding, writeParts } from './frame-writer.ts';
import { LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET } from './generated/log-metadata.ts';
import { writeHeader } from './header-writer.ts';
import type { MessagePart } from './message-parts.ts';
import { activeTermCount } from './metadata.ts';
import { ADMIN_ACTION, MAX_POSITION_EXCEEDED } from './offer-result.ts';
import { checkMessageRange, type PayloadSource } from './payload-copy.ts';
import { computeTermBeginPosition, computeTermCount, indexByTermCount } from './position.ts';
import {
  APPENDED,
  checkMessageLength,
  framedLength,
  type PublicationLog,
  positionAfterClaim,
  restoreClaimEnd,
  throwInvalidLength,
} from './publication-log.ts';
import { RawTail, rotateLogExclusive } from './tail.ts';
import { insertFrames } from './term-rebuilder.ts';
import { closeWindow } from './window.ts';

const TAIL_COUNTERS_WORD_INDEX = LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET >> 2;

/** Initialises the writer's state from the log's metadata. Called once. @cold */
export function initExclusiveWriter(log: PublicationLog): void {
  const index = indexByTermCount(activeTermCount(log.metadata));
  const tail = new RawTail().read(log.metadata, index);
  log.partitionIndex = index;
  log.termBuffer = log.terms[index] as AtomicBuffer;
  log.termId = tail.termId;
  log.termOffset = tail.termOffset(log.termLength);
  log.termBeginPosition = computeTermBeginPosition(tail.termId, log.termLength, log.initialTermId);
}

/** Stream position of the writer's next frame. */
export function exclusivePosition(log: PublicationLog): number {
  return log.termBeginPosition + log.termOffset;
}

/**
 * Claims `alignedLength` bytes of the term, and sets `log.frameOffset` to the start of the claim.
 *
 * The tail is published before the bytes are written, so that the driver can repair the log if the writer dies. Storing
 * the low word is enough, because the high word is constant within a term.
 *
 * The tail is written with a plain store, which saves a quarter of the time to append a small message. That is safe
 * because readers check frame lengths, and the release store that commits the frame also publishes the tail. An
 * observer that reads only the tail may see the new tail a moment later.
 */
function claimTailExclusive(log: PublicationLog, alignedLength: number): number {
  const termOffset = log.termOffset;
  const resultingOffset = termOffset + alignedLength;
  log.metadata.int32[TAIL_COUNTERS_WORD_INDEX + (log.partitionIndex << 1)] = resultingOffset;
  if (resultingOffset > log.termLength) {
    return handleEndOfTerm(log, termOffset);
  }
  log.frameOffset = termOffset;
  log.termOffset = resultingOffset;
  log.endOffset = resultingOffset;
  log.endTermId = log.termId;
  return APPENDED;
}

function handleEndOfTerm(log: PublicationLog, termOffset: number): number {
  const termLength = log.termLength;
  if (termOffset < termLength) {
    writePadding(log, termOffset, termLength - termOffset);
    log.termOffset = termLength;
  }
  if (log.termBeginPosition + termLength >= log.maxPossiblePosition) {
    return MAX_POSITION_EXCEEDED;
  }
  rotateExclusive(log);
  return ADMIN_ACTION;
}

/** Moves on to the next term. */
function rotateExclusive(log: PublicationLog): void {
  const nextTermId = (log.termId + 1) | 0;
  const nextTermCount = computeTermCount(nextTermId, log.initialTermId);
  const index = indexByTermCount(nextTermCount);
  log.partitionIndex = index;
  log.termBuffer = log.terms[index] as AtomicBuffer;
  log.termId = nextTermId;
  log.termOffset = 0;
  log.termBeginPosition += log.termLength;
  closeWindow(log); // the cached append window applies only to the previous term
  rotateLogExclusive(log.metadata, nextTermCount, nextTermId);
}

/**
 * Appends one message of `length` bytes.
 *
 * @returns APPENDED, or a negative result.
 * @throws AeronError INVALID_ARGUMENT, before any space is claimed.
 */
export function tryAppendMessageExclusive(
  log: PublicationLog,
  source: PayloadSource,
  offset: number,
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  checkMessageRange(source, offset, length);
  checkMessageLength(log, length);
  const result = claimTailExclusive(log, framedLength(log, length));
  if (result > 0) {
    const { endTermId, endOffset } = log;
    writeMessage(log, source, offset, length, supplier);
    return supplier === undefined ? result : restoreClaimEnd(log, endTermId, endOffset);
  }
  return result;
}

/**
 * Like `tryAppendMessageExclusive`, for a multi-part message. @param length total length, from `checkedPartsLength`.
 */
export function tryAppendPartsExclusive(
  log: PublicationLog,
  parts: readonly MessagePart[],
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  checkMessageLength(log, length);
  const result = claimTailExclusive(log, framedLength(log, length));
  if (result > 0) {
    const { endTermId, endOffset } = log;
    writeParts(log, parts, length, supplier);
    return supplier === undefined ? result : restoreClaimEnd(log, endTermId, endOffset);
  }
  return result;
}

/** Claims one frame, which the caller writes in place: see `tryClaimFrame`. @returns APPENDED, or a negative result. */
export function tryClaimFrameExclusive(log: PublicationLog, length: number): number {
  const frameLength = length + DATA_HEADER_LENGTH;
  const result = claimTailExclusive(log, alignFrame(frameLength));
  if (result > 0) {
    writeHeader(log, log.termBuffer, log.termId, log.frameOffset, frameLength);
  }
  return result;
}

/** Appends a padding frame with `length` bytes. @throws AeronError INVALID_ARGUMENT for a length out of range. */
export function appendPaddingExclusive(log: PublicationLog, length: number): number {
  if (!(length >= 0 && length <= log.maxFramedLength && (length | 0) === length)) {
    throwInvalidLength('padding length is negative or exceeds maxFramedLength', length, log.maxFramedLength);
  }
  const frameLength = length + DATA_HEADER_LENGTH;
  const result = claimTailExclusive(log, alignFrame(frameLength));
  if (result < 0) {
    return result;
  }
  writePadding(log, log.frameOffset, frameLength);
  return positionAfterClaim(log);
}

/**
 * Moves on to the next term if the current term is exactly full. Call this function before appending a block, because
 * appending a block never rotates the log.
 */
export function prepareBlockExclusive(log: PublicationLog): void {
  if (log.termOffset >= log.termLength && log.termBeginPosition + log.termLength < log.maxPossiblePosition) {
    rotateExclusive(log);
  }
}

/**
 * Appends a block of complete frames with their headers. Call `prepareBlockExclusive` first.
 *
 * @throws AeronError INVALID_ARGUMENT when the block does not fit into the rest of the term, does not consist of
 *   complete frames, or has a first header that does not match the stream's current position.
 */
export function appendBlockExclusive(
  log: PublicationLog,
  source: AtomicBuffer,
  offset: number,
  length: number,
): number {
  checkMessageRange(source, offset, length);
  checkBlock(log, source, offset, length);
  claimTailExclusive(log, length); // always succeeds, because the length was checked
  insertFrames(log.termBuffer, log.frameOffset, source, offset, length);
  return positionAfterClaim(log);
}

/**
 * Makes a block of complete frames visible to readers. The caller has called `prepareBlockExclusive`, and has then
 * written the block at the tail, except for the length of the first frame. This function stores that length, so the
 * whole block becomes visible to readers atomically.
 *
 * @param length the length of the block in bytes; must not exceed what is left of the term.
 */
export function commitBlockExclusive(log: PublicationLog, firstFrameLength: number, length: number): void {
  claimTailExclusive(log, length);
  log.termBuffer.putInt32Release(log.frameOffset, firstFrameLength);
}

function checkBlock(log: PublicationLog, source: AtomicBuffer, offset: number, length: number): void {
  const remaining = log.termLength - log.termOffset;
  if (length > remaining) {
    throwInvalidLength('block exceeds the remaining space in the term', length, remaining);
  }
  if (length < DATA_HEADER_LENGTH || (length & (FRAME_ALIGNMENT - 1)) !== 0) {
    throwInvalidLength('block does not consist of whole frames', length, remaining);
  }
  if (
    source.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) !== log.termOffset ||
    source.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET) !== log.sessionId ||
    source.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET) !== log.streamId ||
    source.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) !== log.termId ||
    source.getUint16(offset + DATA_HEADER_TYPE_OFFSET) !== DATA_FRAME_TYPE
  ) {
    throwBlockHeaderMismatch(log, source, offset);
  }
}

function throwBlockHeaderMismatch(log: PublicationLog, source: AtomicBuffer, offset: number): never {
  throw new AeronError(
    'INVALID_ARGUMENT',
    joinMessages([
      'block does not continue the stream, because its first frame header does not match the publication:',
      withFields`termOffset=${source.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET)} (expected=${log.termOffset})`,
      withFields`sessionId=${source.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET)} (expected=${log.sessionId})`,
      withFields`streamId=${source.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET)} (expected=${log.streamId})`,
      withFields`termId=${source.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET)} (expected=${log.termId})`,
      withFields`frameType=${source.getUint16(offset + DATA_HEADER_TYPE_OFFSET)} (expected=${DATA_FRAME_TYPE})`,
    ]),
  );
}
