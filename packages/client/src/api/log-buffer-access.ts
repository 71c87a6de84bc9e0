// SPDX-License-Identifier: Apache-2.0
/** The equivalent of Java's `logbuffer` package, for tools and tests: log and frame layouts, and a term reader. */
import {
  activeTermCount,
  activeTransportCount,
  alignFrame,
  checkTermLength,
  computeFragmentedFrameLength,
  computeLogLength,
  computeMaxMessageLength,
  computePosition,
  computeTermBeginPosition,
  computeTermIdFromPosition,
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
  endOfStreamPosition,
  FRAME_ALIGNMENT,
  frameLengthVolatile,
  indexByPosition,
  indexByTerm,
  indexByTermCount,
  initialTermId,
  isConnected,
  isPaddingFrame,
  isPublicationRevoked,
  LOG_META_DATA_LENGTH,
  LogBuffers,
  mtuLength,
  nextPartitionIndex,
  PADDING_FRAME_TYPE,
  PARTITION_COUNT,
  pageSize,
  positionBitsToShift,
  scanTermBlock,
  TERM_MAX_LENGTH,
  TERM_MIN_LENGTH,
  tailOffset,
  termLength,
  UNFRAGMENTED,
} from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, checkArgument, Expect, nodePlatform, withFields } from '@aeron/core/internal';
import type { FragmentHandler } from '../subscription/handlers.ts';
import { Header } from '../subscription/header.ts';

/**
 * Maps a log file of a media driver, such as `publications/ID.logbuffer`. Close it when you are done, and do not use
 * its buffers after that.
 *
 * @throws AeronError LOG_BUFFER_CORRUPT if the file is not a log buffer; MAPPING if it cannot be mapped.
 */
export function mapLogBuffers(path: string): LogBuffers {
  checkArgument('path', path, Expect.name);
  return LogBuffers.map(nodePlatform().mapper, path);
}

/**
 * Reads the header of the frame at an offset of a term. Read `frameLengthVolatile` first: the frame is complete only if
 * that is positive.
 *
 * @source aeron-client/FrameDescriptor
 */
export const FrameDescriptor = {
  FRAME_ALIGNMENT,
  BEGIN_FRAG_FLAG: DATA_HEADER_BEGIN_FLAG,
  END_FRAG_FLAG: DATA_HEADER_END_FLAG,
  UNFRAGMENTED,
  PADDING_FRAME_TYPE,
  /** The maximum message length for a term length, in bytes. */
  computeMaxMessageLength,
  /** The frame's length in bytes, with acquire ordering. It is not positive until the frame is complete. */
  frameLengthVolatile,
  /** Whether the frame only fills space, and has no message. */
  isPaddingFrame,
  /** The frame's length in bytes with its header, without memory ordering. */
  frameLength: (term: AtomicBuffer, offset: number): number => term.getInt32(offset),
  /** The version of the protocol. */
  frameVersion: (term: AtomicBuffer, offset: number): number => term.getUint8(offset + DATA_HEADER_VERSION_OFFSET),
  /** The flags, such as `BEGIN_FRAG_FLAG`. */
  frameFlags: (term: AtomicBuffer, offset: number): number => term.getUint8(offset + DATA_HEADER_FLAGS_OFFSET),
  /** The type, such as `PADDING_FRAME_TYPE`. */
  frameType: (term: AtomicBuffer, offset: number): number => term.getUint16(offset + DATA_HEADER_TYPE_OFFSET),
  /** The session id of the publication. */
  frameSessionId: (term: AtomicBuffer, offset: number): number => term.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET),
  /** The id of the term that the frame belongs to. */
  frameTermId: (term: AtomicBuffer, offset: number): number => term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET),
} as const;

/**
 * Reads the metadata of a log, and converts between positions, terms and partitions. As in Java, the conversions take
 * the term length as `bits`, which `positionBitsToShift` computes. A raw tail holds a term id and a term offset.
 *
 * @source aeron-client/LogBufferDescriptor
 */
export const LogBufferDescriptor = {
  PARTITION_COUNT,
  TERM_MIN_LENGTH,
  TERM_MAX_LENGTH,
  LOG_META_DATA_LENGTH,
  /** Throws unless the length is a power of two from `TERM_MIN_LENGTH` to `TERM_MAX_LENGTH`. */
  checkTermLength,
  /** The length of a log's file in bytes, from its term length and page size. */
  computeLogLength,
  /** The number of bytes that a message occupies in a term, with the headers and the alignment of all its fragments. */
  computeFragmentedFrameLength,

  /** The id of the term at position 0. */
  initialTermId,
  /** The length of each term in bytes. */
  termLength,
  /** The maximum frame length in bytes. */
  mtuLength,
  /** The page size in bytes. The log file's length is a multiple of it. */
  pageSize,
  /** The number of terms before the active term. */
  activeTermCount,
  /** The number of transports (receiving sockets) on which the log's image recently received frames. */
  activeTransportCount,
  /** The position at which the stream ends. While the stream is open, this value is larger than any position. */
  endOfStreamPosition,
  /** Whether the publication has a subscriber. */
  isConnected,
  /** Whether the publisher has revoked the publication. */
  isPublicationRevoked,
  /** Reads a partition's raw tail with acquire ordering. The default is the active partition. */
  rawTailVolatile: (
    metadata: AtomicBuffer,
    partitionIndex: number = indexByTermCount(activeTermCount(metadata)),
  ): bigint => metadata.getBigInt64Volatile(tailOffset(partitionIndex)),
  /** The term id of a raw tail. */
  termId: (rawTail: bigint): number => Number(rawTail >> 32n),
  /** The term offset of a raw tail, capped at the term length. */
  termOffset: (rawTail: bigint, termBufferLength: number): number =>
    Math.min(Number(BigInt.asUintN(32, rawTail)), termBufferLength),

  /** The binary logarithm of a term length. Throws if `checkTermLength` rejects the length. */
  positionBitsToShift: (termBufferLength: number): number => {
    checkTermLength(termBufferLength);
    return positionBitsToShift(termBufferLength);
  },
  /** The index of the partition that is written after this one. */
  nextPartitionIndex,
  /** The index of a term's partition, from the initial term id and the term id. */
  indexByTerm,
  /** The index of the partition that is active after this number of terms. */
  indexByTermCount,
  /** The index of the partition that holds a position. */
  indexByPosition: (position: number, bits: number): number => indexByPosition(position, 2 ** bits),
  /** The position of an offset in a term. */
  computePosition: (termId: number, termOffset: number, bits: number, firstTermId: number): number =>
    computePosition(termId, termOffset, 2 ** bits, firstTermId),
  /** The position at which a term begins. */
  computeTermBeginPosition: (termId: number, bits: number, firstTermId: number): number =>
    computeTermBeginPosition(termId, 2 ** bits, firstTermId),
  /** The id of the term that holds a position. */
  computeTermIdFromPosition: (position: number, bits: number, firstTermId: number): number =>
    computeTermIdFromPosition(position, 2 ** bits, firstTermId),
} as const;

/** Finds the end of a block of whole frames, as a block poll does. @source aeron-client/TermBlockScanner */
export const TermBlockScanner = {
  /** Scans complete frames from `termOffset`. Returns the offset after the last frame that ends within the limit. */
  scan: scanTermBlock,
} as const;

/** Reads the fragments of a term without a subscription. @source aeron-client/TermReader */
export class TermReader {
  /** The term offset at which the last `read` stopped. If the handler threw, it is just after the failed fragment. */
  offset = 0;
  readonly #header: Header;

  /** @param log the log or the image to read. Its `initialTermId` is needed to compute each fragment's position. */
  constructor(log: { readonly initialTermId: number }) {
    this.#header = new Header(log.initialTermId, 0);
  }

  /**
   * Passes the complete fragments to the handler, starting at `termOffset`, and skips padding.
   *
   * @returns the number of fragments.
   * @throws AeronError LOG_BUFFER_CORRUPT at a frame with an impossible length; any error from the handler.
   */
  read(term: AtomicBuffer, termOffset: number, handler: FragmentHandler, fragmentLimit: number): number {
    const header = this.#header;
    header.buffer = term;
    header.positionBitsToShift = positionBitsToShift(term.capacity);
    this.offset = termOffset;
    let count = 0;
    while (count < fragmentLimit && this.#tryAdvanceToNextFrame(term)) {
      if (header.type !== PADDING_FRAME_TYPE) {
        count++;
        handler(term, header.offset + DATA_HEADER_BLOCK_LENGTH, header.frameLength - DATA_HEADER_BLOCK_LENGTH, header);
      }
    }
    return count;
  }

  /** Advances the header to the next frame. Returns false if that frame is not complete. */
  #tryAdvanceToNextFrame(term: AtomicBuffer): boolean {
    const { offset } = this;
    const frameLength = offset < term.capacity ? frameLengthVolatile(term, offset) : 0;
    if (frameLength <= 0) {
      return false;
    }
    if (frameLength < DATA_HEADER_BLOCK_LENGTH || frameLength > term.capacity - offset) {
      const details = withFields`termOffset=${offset} frameLength=${frameLength}`;
      throw new AeronError('LOG_BUFFER_CORRUPT', withFields`invalid frame length: ${details}`);
    }
    this.#header.offset = offset;
    this.offset += alignFrame(frameLength);
    return true;
  }
}
