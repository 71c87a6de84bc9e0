// SPDX-License-Identifier: Apache-2.0
/**
 * The three tail counters and the active term count. They determine the position of the next frame and the rotation to
 * the next term.
 *
 * A tail is an int64: the term id in the high word, the offset in the low word. The low word can exceed the term
 * length, by one message for each writer that found the term full.
 *
 * Claiming is in concurrent-append.ts and exclusive-append.ts. This file rotates the log, and reads the tails for code
 * that does not write to the log.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET, LOG_METADATA_TYPE_OFFSET } from './generated/log-metadata.ts';
import { LogBufferType, PARTITION_COUNT } from './log-buffer-descriptor.ts';
import { activeTermCount, casActiveTermCount, putActiveTermCountRelease } from './metadata.ts';
import { computePosition, computeTermCount, indexByTerm, indexByTermCount, nextPartitionIndex } from './position.ts';

const TAIL_LENGTH = 8;
const HIGH_WORD_OFFSET = 4;

/** Offset of a partition's tail in the metadata. */
export function tailOffset(partitionIndex: number): number {
  return LOG_METADATA_TERM_TAIL_COUNTERS_OFFSET + partitionIndex * TAIL_LENGTH;
}

/** Term id in the tail of a partition. */
export function tailTermId(metadata: AtomicBuffer, partitionIndex: number): number {
  return metadata.getInt32Volatile(tailOffset(partitionIndex) + HIGH_WORD_OFFSET);
}

/**
 * Whether the log belongs to an image. A receiver fills such a log, and the log's tails stay 0. Drivers before 1.50 do
 * not store the type of a log, so the tails are checked too. The three tails of a publication start with different term
 * ids, so they are never all 0.
 */
export function isImageLog(metadata: AtomicBuffer): boolean {
  if (metadata.getUint8(LOG_METADATA_TYPE_OFFSET) === LogBufferType.PUBLICATION_IMAGE) {
    return true;
  }
  for (let index = 0; index < PARTITION_COUNT; index++) {
    if (tailTermId(metadata, index) !== 0) {
      return false;
    }
  }
  return true;
}

/** A consistent snapshot of one tail counter, for code that reads it without writing to the log. */
export class RawTail {
  termId = 0;
  /** Bytes claimed in the term. Can exceed the term length after writers have found it full. */
  claimedLength = 0;

  /**
   * Reads both words of a tail consistently. It reads the high word, the low word, and the high word again, and repeats
   * if the high word has changed. The high word changes only once per three terms, so the loop ends.
   */
  read(metadata: AtomicBuffer, partitionIndex: number): this {
    const offset = tailOffset(partitionIndex);
    let termId = metadata.getInt32Volatile(offset + HIGH_WORD_OFFSET);
    for (;;) {
      const low = metadata.getInt32Volatile(offset) >>> 0;
      const rereadTermId = metadata.getInt32Volatile(offset + HIGH_WORD_OFFSET);
      if (rereadTermId === termId) {
        this.termId = termId;
        this.claimedLength = low;
        return this;
      }
      termId = rereadTermId;
    }
  }

  /** Reads the tail of the active partition. */
  readActive(metadata: AtomicBuffer): this {
    return this.read(metadata, indexByTermCount(activeTermCount(metadata)));
  }

  /** Offset of the next frame, at most the term length. */
  termOffset(termLength: number): number {
    return Math.min(this.claimedLength, termLength);
  }
}

const scratchTail = new RawTail();

/** Returns the stream position up to which writers have claimed space. */
export function producerPosition(metadata: AtomicBuffer, termLength: number, initialTermId: number): number {
  const tail = scratchTail.readActive(metadata);
  return computePosition(tail.termId, tail.termOffset(termLength), termLength, initialTermId);
}

/** Combines both words of a tail into an int64. */
export function packTail(termId: number, termOffset: number): bigint {
  return (BigInt(termId) << 32n) | BigInt(termOffset);
}

/** Stores a tail. Only for the single writer of an exclusive publication, and for the driver before a log is shared. */
function putTail(metadata: AtomicBuffer, partitionIndex: number, termId: number, termOffset: number): void {
  metadata.putBigInt64Release(tailOffset(partitionIndex), packTail(termId, termOffset));
}

/**
 * Initialises the tails of a new log that starts at `termOffset` of `termId`. The other two partitions get the ids of
 * the previous terms, because `rotateLog` expects to find those.
 */
export function initialiseTails(
  metadata: AtomicBuffer,
  initialTermId: number,
  termId: number,
  termOffset: number,
): void {
  let index = indexByTerm(initialTermId, termId);
  putTail(metadata, index, termId, termOffset);
  for (let i = 1; i < PARTITION_COUNT; i++) {
    index = nextPartitionIndex(index);
    putTail(metadata, index, (termId + i - PARTITION_COUNT) | 0, 0);
  }
  putActiveTermCountRelease(metadata, computeTermCount(termId, initialTermId));
}

/**
 * Rotates the log after a full term. Any number of threads and processes may call this for the same term; only the
 * first call has an effect.
 *
 * @returns whether this call incremented the active term count.
 * @source aeron-client/LogBufferDescriptor
 */
export function rotateLog(metadata: AtomicBuffer, termCount: number, termId: number): boolean {
  const nextTermId = (termId + 1) | 0;
  const nextTermCount = (termCount + 1) | 0;
  const offset = tailOffset(indexByTermCount(nextTermCount));
  const expectedTermId = (nextTermId - PARTITION_COUNT) | 0;
  const nextTail = packTail(nextTermId, 0);
  for (;;) {
    const rawTail = metadata.getBigInt64Volatile(offset);
    const isAlreadyRotated = Number(rawTail >> 32n) !== expectedTermId;
    if (isAlreadyRotated || metadata.compareAndSetBigInt64(offset, rawTail, nextTail)) {
      break;
    }
  }
  return casActiveTermCount(metadata, termCount, nextTermCount);
}

/** Rotates the log of an exclusive publication to the term `nextTermId`. Only for its single writer. */
export function rotateLogExclusive(metadata: AtomicBuffer, nextTermCount: number, nextTermId: number): void {
  putTail(metadata, indexByTermCount(nextTermCount), nextTermId, 0);
  putActiveTermCountRelease(metadata, nextTermCount);
}
