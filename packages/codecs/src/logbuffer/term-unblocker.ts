// SPDX-License-Identifier: Apache-2.0
/**
 * Unblocks a log after a writer died between claiming and committing. A driver calls these functions when nothing has
 * changed for the unblock timeout, which is longer than any running writer needs.
 *
 * What the dead writer left at the blocked offset, and how the log is repaired:
 *
 * ```
 *   length < 0   header started                       ──► padding of that length
 *   length = 0   claimed only, frames follow          ──► padding up to the next frame
 *   length = 0   claimed only, up to the end of term  ──► padding up to the end, and the log rotates
 *   length = 0   no frame follows before the tail     ──► nothing: another claim may start anywhere in this range
 *   offset = 0   of a term after a missing rotation   ──► the log rotates
 * ```
 *
 * When a log will never be written to again, `unblockAbandonedLog` also pads the fourth case.
 *
 * @source aeron-client/TermUnblocker, aeron-client/LogBufferUnblocker
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
} from '../protocol/generated/data-header.ts';
import { FRAME_ALIGNMENT, frameLengthVolatile, PADDING_FRAME_TYPE, putFrameType } from './frame-descriptor.ts';
import { applyDefaultHeader } from './log-parameters.ts';
import { activeTermCount, initialTermId } from './metadata.ts';
import {
  computeMaxPossiblePosition,
  computeTermCount,
  computeTermOffsetFromPosition,
  indexByTermCount,
} from './position.ts';
import { RawTail, rotateLog } from './tail.ts';

/** Results of `unblockTerm`. */
const UnblockStatus = { NO_ACTION: 0, UNBLOCKED: 1, UNBLOCKED_TO_END: 2 } as const;

const MAX_TERM_COUNT = 0x7fffffff;

/**
 * Replaces one abandoned claim by padding.
 *
 * @param blockedOffset offset at which subscribers are blocked.
 * @param tailOffset end of the claimed part of the term, at most the term length.
 * @returns a value of UnblockStatus.
 */
function unblockTerm(
  metadata: AtomicBuffer,
  termBuffer: AtomicBuffer,
  blockedOffset: number,
  tailOffset: number,
  termId: number,
): number {
  const frameLength = frameLengthVolatile(termBuffer, blockedOffset);
  if (frameLength < 0) {
    // Writers move the tail before they write the header, so a length that exceeds the tail is corrupt.
    const claimedLength = tailOffset - blockedOffset;
    const isValid = frameLength <= -DATA_HEADER_LENGTH && -frameLength <= claimedLength;
    const length = isValid ? -frameLength : claimedLength;
    if (length < DATA_HEADER_LENGTH) {
      return UnblockStatus.NO_ACTION;
    }
    fillGap(metadata, termBuffer, termId, blockedOffset, length);
    return UnblockStatus.UNBLOCKED;
  }
  return frameLength === 0
    ? unblockHeaderlessClaim(metadata, termBuffer, blockedOffset, tailOffset, termId)
    : UnblockStatus.NO_ACTION;
}

function unblockHeaderlessClaim(
  metadata: AtomicBuffer,
  termBuffer: AtomicBuffer,
  blockedOffset: number,
  tailOffset: number,
  termId: number,
): number {
  let offset = blockedOffset + FRAME_ALIGNMENT;
  if (offset > tailOffset) {
    return UnblockStatus.NO_ACTION; // nothing is claimed here
  }
  while (offset < tailOffset && frameLengthVolatile(termBuffer, offset) === 0) {
    offset += FRAME_ALIGNMENT;
  }
  const reachesTermEnd = offset === termBuffer.capacity;
  if (offset === tailOffset && !reachesTermEnd) {
    return UnblockStatus.NO_ACTION;
  }
  // Check the range again, backwards, because a frame that was committed during the scan must not be overwritten.
  for (let checkOffset = offset - FRAME_ALIGNMENT; checkOffset >= blockedOffset; checkOffset -= FRAME_ALIGNMENT) {
    if (frameLengthVolatile(termBuffer, checkOffset) !== 0) {
      return UnblockStatus.NO_ACTION;
    }
  }
  fillGap(metadata, termBuffer, termId, blockedOffset, offset - blockedOffset);
  return reachesTermEnd ? UnblockStatus.UNBLOCKED_TO_END : UnblockStatus.UNBLOCKED;
}

const scratchTail = new RawTail();

/**
 * Unblocks a log whose subscribers are blocked at `blockedPosition`.
 *
 * @returns whether something was repaired. The log may be blocked again at a later position.
 */
export function unblockLog(
  terms: readonly AtomicBuffer[],
  metadata: AtomicBuffer,
  blockedPosition: number,
  termLength: number,
): boolean {
  if (!isValidPosition(blockedPosition, termLength)) {
    return false;
  }
  const blockedTermCount = Math.floor(blockedPosition / termLength);
  const blockedOffset = computeTermOffsetFromPosition(blockedPosition, termLength);
  const termCount = activeTermCount(metadata);
  if (termCount === blockedTermCount - 1 && blockedOffset === 0) {
    rotateUnlessLastTerm(metadata, termCount, scratchTail.read(metadata, indexByTermCount(termCount)).termId);
    return true;
  }
  const index = indexByTermCount(blockedTermCount);
  const { termId } = scratchTail.read(metadata, index);
  if (computeTermCount(termId, initialTermId(metadata)) !== blockedTermCount) {
    return false; // the partition holds a term other than the blocked one
  }
  const term = terms[index] as AtomicBuffer;
  const status = unblockTerm(metadata, term, blockedOffset, scratchTail.termOffset(termLength), termId);
  if (status === UnblockStatus.UNBLOCKED_TO_END) {
    rotateUnlessLastTerm(metadata, blockedTermCount, termId);
  }
  return status !== UnblockStatus.NO_ACTION;
}

/**
 * Like `unblockLog`, for a log that will never be written to again. Claims without a header are padded up to the tail,
 * even if no frame follows.
 */
export function unblockAbandonedLog(
  terms: readonly AtomicBuffer[],
  metadata: AtomicBuffer,
  blockedPosition: number,
  termLength: number,
): boolean {
  if (unblockLog(terms, metadata, blockedPosition, termLength)) {
    return true;
  }
  if (!isValidPosition(blockedPosition, termLength)) {
    return false;
  }
  const termCount = Math.floor(blockedPosition / termLength);
  const index = indexByTermCount(termCount);
  const { termId } = scratchTail.read(metadata, index);
  if (computeTermCount(termId, initialTermId(metadata)) !== termCount) {
    return false;
  }
  const term = terms[index] as AtomicBuffer;
  const tailOffset = scratchTail.termOffset(termLength);
  const blockedOffset = computeTermOffsetFromPosition(blockedPosition, termLength);
  for (let offset = blockedOffset; offset < tailOffset; offset += FRAME_ALIGNMENT) {
    if (frameLengthVolatile(term, offset) !== 0) {
      return false;
    }
  }
  if (tailOffset - blockedOffset < DATA_HEADER_LENGTH) {
    return false;
  }
  fillGap(metadata, term, termId, blockedOffset, tailOffset - blockedOffset);
  return true;
}

// Whether a position is valid. It must be checked, because it comes from a counter that another process writes.
function isValidPosition(position: number, termLength: number): boolean {
  return position >= 0 && position < computeMaxPossiblePosition(termLength) && position % FRAME_ALIGNMENT === 0;
}

// Rotates the log, unless the current term is the last possible one.
function rotateUnlessLastTerm(metadata: AtomicBuffer, termCount: number, termId: number): void {
  if (termCount < MAX_TERM_COUNT) {
    rotateLog(metadata, termCount, termId);
  }
}

// Fills gaps and abandoned claims with a padding frame, so that subscribers can continue. For drivers.
//
// @source aeron-client/TermGapFiller

/**
 * Writes a padding frame with the log's default header. The length is stored last. The caller ensures that nothing was
 * written to the range yet.
 */
export function fillGap(
  metadata: AtomicBuffer,
  termBuffer: AtomicBuffer,
  termId: number,
  offset: number,
  frameLength: number,
): void {
  applyDefaultHeader(metadata, termBuffer, offset);
  putFrameType(termBuffer, offset, PADDING_FRAME_TYPE);
  termBuffer.putInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, offset);
  termBuffer.putInt32(offset + DATA_HEADER_TERM_ID_OFFSET, termId);
  termBuffer.putInt32Release(offset, frameLength);
}
