// SPDX-License-Identifier: Apache-2.0
/**
 * Appends packed batches, whose messages have the same length and are contiguous in one buffer. A packed batch is
 * stored in the log like any other batch. Types and ranges are checked once, not per message.
 *
 * @hot
 */
import { AtomicBuffer, copyInt64Words, storeInt32Release } from '@aeron/core/internal';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { handleEndOfTerm } from './concurrent-append.ts';
import { alignFrame } from './frame-descriptor.ts';
import type { MessagePart } from './message-parts.ts';
import { copyPayload } from './payload-copy.ts';
import type { PublicationLog } from './publication-log.ts';
import { USE_SLOW_PATH } from './short-message.ts';
import { isLimitUnchanged } from './window.ts';

/**
 * Appends up to `count` messages of `length` bytes to a log with several writers. The caller has checked the range.
 *
 * @returns the number of appended messages, USE_SLOW_PATH, or a negative result.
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
  const batchSize = tail < 0 || words[tailWord + 1] !== log.windowTermId ? 0 : fittingCount(log, tail, length, count);
  if (batchSize === 0) {
    return USE_SLOW_PATH;
  }
  const claimLength = batchSize * alignFrame(length + DATA_HEADER_LENGTH);
  const startOffset = Atomics.add(words, tailWord, claimLength) | 0;
  const termId = words[tailWord + 1] as number; // must be read after the addition, which is a full barrier
  if (startOffset < 0 || startOffset > log.termLength - claimLength) {
    return handleEndOfTerm(log, startOffset >>> 0, termId, claimLength);
  }
  log.endOffset = startOffset + claimLength;
  log.endTermId = termId;
  writePacked(log, startOffset, source, offset, length);
  storeInt32Release(log.termBuffer.int32, startOffset >> 2, length + DATA_HEADER_LENGTH);
  return batchSize;
}

/** Like `tryAppendPacked`, for a log with one writer. @returns the number of appended messages, or USE_SLOW_PATH. */
export function tryAppendPackedExclusive(
  log: PublicationLog,
  source: AtomicBuffer,
  offset: number,
  length: number,
  count: number,
): number {
  const startOffset = log.termOffset;
  const batchSize = fittingCount(log, startOffset, length, count);
  if (batchSize === 0) {
    return USE_SLOW_PATH;
  }
  log.endOffset = startOffset + batchSize * alignFrame(length + DATA_HEADER_LENGTH);
  log.endTermId = log.termId;
  writePacked(log, startOffset, source, offset, length);
  log.metadataWords[log.tailWord] = log.endOffset;
  log.termOffset = log.endOffset;
  storeInt32Release(log.termBuffer.int32, startOffset >> 2, length + DATA_HEADER_LENGTH);
  return batchSize;
}

/** Returns how many messages start within the flow-control window and end within the term. */
function fittingCount(log: PublicationLog, startOffset: number, length: number, count: number): number {
  if (startOffset >= log.windowOffset || length > log.maxPayloadLength || !isLimitUnchanged(log)) {
    return 0;
  }
  const stride = alignFrame(length + DATA_HEADER_LENGTH);
  const maxCount = Math.ceil(Math.min(log.windowOffset - startOffset, MAX_BATCH_LENGTH) / stride);
  return Math.min(count, maxCount, (log.termLength - startOffset) / stride) | 0;
}

/**
 * Writes the frames from `startOffset` to the log's `endOffset`. Until the commit, the length field of the first frame
 * holds the negative length of the whole batch.
 */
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
  const canCopyByWords =
    ((offset | length) & 7) === 0 && length <= log.maxFastPathLength && source.orderedAccessCapacity > 0;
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
    if (canCopyByWords) {
      copyInt64Words(termBuffer, frameOffset + DATA_HEADER_LENGTH, source, sourceOffset, length);
    } else {
      termBuffer.putBytes(frameOffset + DATA_HEADER_LENGTH, source, sourceOffset, length);
    }
    frameLength = length + DATA_HEADER_LENGTH;
    sourceOffset += length;
  }
}

// Appends several messages with one claim and one commit. Each message is a separate frame, as if it had been offered
// alone.
//
// The first frame is committed last, when all other frames are complete. Readers go from frame to frame, so the whole
// batch becomes visible at that moment. If the process dies before that, no reader sees any part of the batch: the
// first frame holds the negative length of the whole batch, so the driver replaces the batch by padding.
//
// A batch is only appended to a term whose flow-control window is cached (see window.ts). Otherwise these functions
// return USE_SLOW_PATH before anything has changed, and the caller offers the first message alone. A batch ends before
// an element that is not a valid `BatchMessage`.
//
// The loops keep what they need in local variables, and check the type of a buffer only when the buffer changes.

/** One message of a batch: a range within a buffer, or an entire Uint8Array. */
type BatchMessage = MessagePart | Uint8Array;

/** The maximum length of a batch in bytes. It is limited because readers must wait until the whole batch is written. */
const MAX_BATCH_LENGTH = 64 * 1024;
const EMPTY_BUFFER = AtomicBuffer.allocate(0);

/**
 * Appends messages, starting at index `from`, to a log with several writers.
 *
 * @returns the number of appended messages, USE_SLOW_PATH, or a negative result.
 */
export function tryAppendBatch(log: PublicationLog, messages: readonly unknown[], from: number): number {
  const words = log.metadataWords;
  const { tailWord } = log;
  const tail = words[tailWord] as number;
  if (tail < 0 || tail >= log.windowOffset || words[tailWord + 1] !== log.windowTermId || !isLimitUnchanged(log)) {
    return USE_SLOW_PATH;
  }
  const claimLength = fittingLength(log, messages, from, tail);
  if (claimLength === 0) {
    return USE_SLOW_PATH;
  }
  const frameOffset = Atomics.add(words, tailWord, claimLength) | 0;
  const termId = words[tailWord + 1] as number; // must be read after the addition, which is a full barrier
  if (frameOffset < 0 || frameOffset > log.termLength - claimLength) {
    return handleEndOfTerm(log, frameOffset >>> 0, termId, claimLength);
  }
  const count = writeBatch(
    log,
    messages as readonly BatchMessage[],
    from,
    termId,
    frameOffset,
    frameOffset + claimLength,
  );
  commitFirstFrame(log.termBuffer, frameOffset, messages[from] as BatchMessage);
  return count;
}

/**
 * Like `tryAppendBatch`, for a log with a single writer. The driver can't unblock such a log after a crash, so the tail
 * is advanced only after all frames are written.
 *
 * @returns the number of appended messages, or USE_SLOW_PATH.
 */
export function tryAppendBatchExclusive(log: PublicationLog, messages: readonly unknown[], from: number): number {
  const { termBuffer, termId, termOffset: startOffset } = log;
  const length = isLimitUnchanged(log) ? fittingLength(log, messages, from, startOffset) : 0;
  if (length === 0) {
    return USE_SLOW_PATH;
  }
  let count = 0;
  try {
    count = writeBatch(log, messages as readonly BatchMessage[], from, termId, startOffset, startOffset + length);
  } finally {
    if (count === 0) {
      // Writing failed. Erase the frames, or readers would mistake them for valid frames after the next message.
      termBuffer.setMemory(startOffset, length, 0);
    }
  }
  log.metadataWords[log.tailWord] = startOffset + length;
  log.termOffset = startOffset + length;
  commitFirstFrame(termBuffer, startOffset, messages[from] as BatchMessage);
  return count;
}

/** The framed length in bytes of the longest batch that starts with message `from` and fits at `startOffset`. */
function fittingLength(log: PublicationLog, messages: readonly unknown[], from: number, startOffset: number): number {
  const { termLength, maxPayloadLength } = log;
  const limitOffset = Math.min(log.windowOffset, startOffset + MAX_BATCH_LENGTH);
  let source: unknown = EMPTY_BUFFER;
  let capacity = 0;
  let endOffset = startOffset;
  for (let i = from; i < messages.length && endOffset < limitOffset; i++) {
    const message = (messages[i] ?? EMPTY_BUFFER) as MessagePart;
    const { length } = message;
    if (!isUint8Array(message)) {
      const { buffer, offset } = message;
      if (buffer !== source) {
        source = buffer;
        capacity = capacityOf(buffer);
      }
      if (!isValidRange(offset, length, capacity)) {
        break;
      }
    }
    const nextOffset = endOffset + alignFrame(length + DATA_HEADER_LENGTH);
    if (length > maxPayloadLength || nextOffset > termLength) {
      break;
    }
    endOffset = nextOffset;
  }
  return endOffset - startOffset;
}

/** Writes the batch, but does not commit its first frame. @returns the number of messages. */
function writeBatch(
  log: PublicationLog,
  messages: readonly BatchMessage[],
  from: number,
  termId: number,
  startOffset: number,
  endOffset: number,
): number {
  const { termBuffer, versionFlagsType, sessionId, streamId, maxFastPathLength } = log;
  const words = termBuffer.int32;
  let source = EMPTY_BUFFER;
  let index = from;
  let frameOffset = startOffset;
  do {
    const message = messages[index] as BatchMessage;
    const { length } = message;
    const word = frameOffset >> 2;
    const payloadOffset = frameOffset + DATA_HEADER_LENGTH;
    words[word] = index > from ? length + DATA_HEADER_LENGTH : startOffset - endOffset;
    words[word + 1] = versionFlagsType;
    words[word + 2] = frameOffset;
    words[word + 3] = sessionId;
    words[word + 4] = streamId;
    words[word + 5] = termId;
    if (ArrayBuffer.isView(message)) {
      termBuffer.bytes.set(message, payloadOffset);
    } else {
      const { buffer, offset } = message;
      if (buffer !== source && supportsWordAccess(buffer)) {
        source = buffer;
      }
      if (buffer === source && length <= maxFastPathLength && (offset & 7) === 0) {
        copyInt64Words(termBuffer, payloadOffset, source, offset, length);
      } else {
        copyPayload(termBuffer, payloadOffset, buffer, offset, length);
      }
    }
    frameOffset = alignFrame(payloadOffset + length);
    index++;
  } while (frameOffset < endOffset);
  log.endOffset = endOffset;
  log.endTermId = termId;
  return index - from;
}

function isUint8Array(message: unknown): boolean {
  // `isView` comes first, because it rejects other values faster than `instanceof` does.
  return ArrayBuffer.isView(message) && message instanceof Uint8Array;
}

function isValidRange(offset: number, length: number, capacity: number): boolean {
  return (offset | 0) === offset && (length | 0) === length && (offset | length) >= 0 && length <= capacity - offset;
}

/** Returns a buffer's capacity in bytes, or -1 if the value is neither an AtomicBuffer nor a Uint8Array. */
function capacityOf(buffer: unknown): number {
  if (buffer instanceof AtomicBuffer) {
    return buffer.capacity;
  }
  return buffer instanceof Uint8Array ? buffer.length : -1;
}

function supportsWordAccess(buffer: unknown): buffer is AtomicBuffer {
  return buffer instanceof AtomicBuffer && buffer.orderedAccessCapacity > 0;
}

/** Commits the first frame, which makes the entire batch visible to readers. */
function commitFirstFrame(termBuffer: AtomicBuffer, startOffset: number, { length }: BatchMessage): void {
  storeInt32Release(termBuffer.int32, startOffset >> 2, length + DATA_HEADER_LENGTH);
}
