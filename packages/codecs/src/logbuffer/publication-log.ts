// SPDX-License-Identifier: Apache-2.0
/**
 * The state that is needed to append to a log. Each publication object has its own. The functions in
 * concurrent-append.ts, exclusive-append.ts and frame-writer.ts operate on this state. They pass additional results to
 * each other in the state's scratch fields.
 *
 * @hot
 */
import { AeronError, AtomicBuffer, withFields } from '@aeron/core/internal';
import {
  DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
} from '../protocol/generated/data-header.ts';
import { alignFrame, computeFragmentedFrameLength, computeMaxMessageLength } from './frame-descriptor.ts';
import { LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET as DEFAULT_HEADER_OFFSET } from './generated/log-metadata.ts';
import { PARTITION_COUNT } from './log-buffer-descriptor.ts';
import { initialTermId, isConnected, mtuLength } from './metadata.ts';
import { BACK_PRESSURED, MAX_POSITION_EXCEEDED, NOT_CONNECTED } from './offer-result.ts';
import { computeMaxPossiblePosition } from './position.ts';

/** Messages with more bytes than this use the slow path, which can copy a whole buffer in one block copy. */
const MAX_FAST_PATH_LENGTH = 1024;
const PLACEHOLDER_WORDS = new Int32Array(2);
const EMPTY_BUFFER = AtomicBuffer.allocate(0);

/** The parts of a log that a writer uses. `LogBuffers` implements it. */
export interface LogMemory {
  /** The three term buffers, which have the same length. */
  readonly terms: readonly AtomicBuffer[];
  readonly metadata: AtomicBuffer;
}

// A writer's state for one log. For speed, each field's initial value has the field's final type (see AtomicBuffer).
export class PublicationLog {
  readonly metadata: AtomicBuffer = EMPTY_BUFFER;
  readonly terms: readonly AtomicBuffer[];
  readonly termLength: number = 0;
  readonly initialTermId: number = 0;
  readonly sessionId: number = 0;
  readonly streamId: number = 0;
  /** Maximum payload of one frame in bytes, and maximum length of a claim. */
  readonly maxPayloadLength: number = 0;
  readonly maxMessageLength: number = 0;
  /** Bytes that a message of `maxMessageLength` occupies in a term. */
  readonly maxFramedLength: number = 0;
  readonly maxPossiblePosition: number;
  /** The second 32-bit word of every frame header: the version, the flags of an unfragmented message, and the type. */
  readonly versionFlagsType: number = 0;
  /** The metadata as int32 values. */
  readonly metadataWords: Int32Array = PLACEHOLDER_WORDS;
  /** Maximum message length for the fast path, in bytes. */
  readonly maxFastPathLength: number = 0;

  /** Scratch field: the buffer of the active term. */
  termBuffer: AtomicBuffer = EMPTY_BUFFER;
  /** Scratch field: the partition index of the active term. */
  partitionIndex = 0;
  /** Scratch field: the id of the active term. */
  termId = 0;
  /** Scratch field: the end of the claimed part of the term, set by `seekTail`. At most the term length. */
  tailOffset = 0;
  /** Scratch field: the term offset at which the last claim starts. */
  frameOffset = 0;
  /** Scratch field: the term offset at which the last claim ends. */
  endOffset = 0;
  /** Scratch field: the term id of the last claim. */
  endTermId = 0;
  /** State of an exclusive writer: term offset of the next frame. */
  termOffset = 0;
  /**
   * State of an exclusive writer: the stream position at which its term begins. The fractional initial value makes V8
   * store the field as a double from the start.
   */
  termBeginPosition = -0.5;
  /** The counter values, which include the publisher limit. `limitWord` is the index of the limit's lower 32 bits. */
  limitWords: Int32Array = PLACEHOLDER_WORDS;
  limitWord = 0;
  /** The publisher limit at the time of the last `openWindow`, as its low and high 32 bits. */
  limitLow = 0;
  limitHigh = 0;
  /** The term id of the cached flow-control window. `tailWord` is the index of that term's tail in `metadataWords`. */
  windowTermId = 0;
  tailWord = 0;
  /** The fast path may append messages that start below this term offset. Negative if the fast path is disabled. */
  windowOffset = -1;

  /** @throws AeronError LOG_BUFFER_CORRUPT when the log's MTU leaves no space for a payload. */
  constructor({ terms, metadata }: LogMemory) {
    const termBuffer = terms[0];
    const mtu = mtuLength(metadata);
    if (termBuffer === undefined || terms.length !== PARTITION_COUNT || mtu <= DATA_HEADER_LENGTH) {
      throw new AeronError(
        'LOG_BUFFER_CORRUPT',
        withFields`cannot append to this log buffer, because its number of terms or its MTU is invalid: terms=${terms.length} mtuLength=${mtu}`,
      );
    }
    this.metadata = metadata;
    this.terms = terms;
    this.termLength = termBuffer.capacity;
    this.initialTermId = initialTermId(metadata);
    this.sessionId = metadata.getInt32(DEFAULT_HEADER_OFFSET + DATA_HEADER_SESSION_ID_OFFSET);
    this.streamId = metadata.getInt32(DEFAULT_HEADER_OFFSET + DATA_HEADER_STREAM_ID_OFFSET);
    this.maxPayloadLength = mtu - DATA_HEADER_LENGTH;
    this.maxMessageLength = computeMaxMessageLength(this.termLength);
    this.maxFramedLength = computeFragmentedFrameLength(this.maxMessageLength, this.maxPayloadLength);
    this.maxPossiblePosition = computeMaxPossiblePosition(this.termLength);
    this.versionFlagsType = metadata.getInt32(DEFAULT_HEADER_OFFSET + DATA_HEADER_VERSION_OFFSET);
    this.termBuffer = termBuffer;
    this.metadataWords = metadata.int32;
    this.maxFastPathLength = Math.min(this.maxPayloadLength, MAX_FAST_PATH_LENGTH);
  }
}

/** Result of the `try…` functions on success. `positionAfterClaim` then returns the new stream position. */
export const APPENDED = 1;

/**
 * Returns the stream position after the last claim. The append functions do not return this position, to avoid an
 * allocation: if a call is not inlined, a result above 2^31 is allocated on the heap.
 */
export function positionAfterClaim(log: PublicationLog): number {
  return ((log.endTermId - log.initialTermId) | 0) * log.termLength + log.endOffset;
}

/**
 * Restores `endTermId` and `endOffset` of the last claim. Call this function after a reserved value supplier has run,
 * because the supplier may have changed those fields by appending to the same log.
 *
 * @returns APPENDED.
 */
export function restoreClaimEnd(log: PublicationLog, endTermId: number, endOffset: number): number {
  log.endTermId = endTermId;
  log.endOffset = endOffset;
  return APPENDED;
}

/** Bytes that a message of `length` occupies in a term, as one frame or as fragments. */
export function framedLength(log: PublicationLog, length: number): number {
  return length <= log.maxPayloadLength
    ? alignFrame(length + DATA_HEADER_LENGTH)
    : computeFragmentedFrameLength(length, log.maxPayloadLength);
}

/**
 * Returns the result code for an offer at or beyond the publisher limit.
 *
 * @param length the length of the message in bytes.
 * @source aeron-client/Publication
 */
export function backPressureStatus(log: PublicationLog, position: number, length: number): number {
  if (position + alignFrame(length + DATA_HEADER_LENGTH) >= log.maxPossiblePosition) {
    return MAX_POSITION_EXCEEDED;
  }
  return isConnected(log.metadata) ? BACK_PRESSURED : NOT_CONNECTED;
}

/** @throws AeronError INVALID_ARGUMENT when a message is longer than the log allows. */
export function checkMessageLength(log: PublicationLog, length: number): void {
  if (length > log.maxMessageLength) {
    throwInvalidLength('message exceeds maxMessageLength', length, log.maxMessageLength);
  }
}

/** @throws AeronError INVALID_ARGUMENT unless `length` is a valid payload length for one frame. */
export function checkPayloadLength(log: Pick<PublicationLog, 'maxPayloadLength'>, length: number): void {
  if (!(length >= 0 && length <= log.maxPayloadLength && (length | 0) === length)) {
    throwInvalidLength('claim length is negative or exceeds maxPayloadLength', length, log.maxPayloadLength);
  }
}

/** Throws INVALID_ARGUMENT for a length that is out of range. */
export function throwInvalidLength(problem: string, length: number, limit: number): never {
  throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: length=${length} limit=${limit}`);
}
