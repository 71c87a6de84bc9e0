// SPDX-License-Identifier: Apache-2.0
/**
 * The frame header that a handler receives. Each image has one instance, which moves from frame to frame. So its values
 * are valid during the call only.
 *
 * @hot
 */
import {
  alignFrame,
  computePosition,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
} from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';

const EMPTY_BUFFER = AtomicBuffer.allocate(0);
const NULL_LENGTH = -1;

/** The header of a received frame, valid only during the handler call. @source aeron-client/Header */
export class Header {
  /** The `Image` that the frame was read from. */
  context: unknown;
  /** log2 of the term length. */
  positionBitsToShift: number = 0;
  initialTermId: number = 0;
  /** Start of the frame in `buffer`, in bytes. */
  offset = 0;
  buffer: AtomicBuffer = EMPTY_BUFFER;
  /** For an assembled message or a batch: the bytes that its fragments occupy in the term. Otherwise -1. @internal */
  fragmentedFrameLength: number = NULL_LENGTH;
  /** For a batch of fragments: the payload length of each fragment. Otherwise 0. See `Image.pollBatched`. @internal */
  batchFragmentLength = 0;
  /** The term offset before which every message of a batch must start. 0 outside `pollBatched`. @internal */
  batchLimitOffset = 0;
  /** The number of bytes after this frame that the handler consumed through `MessageBatchScanner`. @internal */
  consumedBatchLength = 0;

  /** @internal */
  constructor(initialTermId: number, positionBitsToShift: number, context?: unknown) {
    this.context = context;
    this.positionBitsToShift = positionBitsToShift;
    this.initialTermId = initialTermId;
  }

  /** Stream position after the frame, or after the last fragment of an assembled message. */
  get position(): number {
    return computePosition(this.termId, this.nextTermOffset, 1 << this.positionBitsToShift, this.initialTermId);
  }

  /** Length of the frame with its header, in bytes, without alignment. */
  get frameLength(): number {
    return this.buffer.view.getInt32(this.offset, true);
  }

  /** Session id of the publication. */
  get sessionId(): number {
    return this.buffer.view.getInt32(this.offset + DATA_HEADER_SESSION_ID_OFFSET, true);
  }

  /** Stream id. */
  get streamId(): number {
    return this.buffer.view.getInt32(this.offset + DATA_HEADER_STREAM_ID_OFFSET, true);
  }

  /** Id of the term that contains the frame. Term ids wrap around like int32 values. */
  get termId(): number {
    return this.buffer.view.getInt32(this.offset + DATA_HEADER_TERM_ID_OFFSET, true);
  }

  /** Offset of the frame in its term, in bytes. */
  get termOffset(): number {
    return this.buffer.view.getInt32(this.offset + DATA_HEADER_TERM_OFFSET_OFFSET, true);
  }

  /** Offset of the next frame in the term, in bytes. At the end of the term this is the term length. */
  get nextTermOffset(): number {
    const occupiedLength = this.fragmentedFrameLength === NULL_LENGTH ? this.frameLength : this.fragmentedFrameLength;
    return alignFrame(this.termOffset + occupiedLength);
  }

  /** Frame type; 1 for data. */
  get type(): number {
    return this.buffer.view.getUint16(this.offset + DATA_HEADER_TYPE_OFFSET, true);
  }

  /** Flags: 0x80 begins a message, 0x40 ends it, 0x20 end of stream, 0x10 revoked. */
  get flags(): number {
    return this.buffer.view.getUint8(this.offset + DATA_HEADER_FLAGS_OFFSET);
  }

  /** The 64-bit value that the publisher wrote into the header. Creates a BigInt, so read it only when needed. */
  get reservedValue(): bigint {
    return this.buffer.getBigInt64(this.offset + DATA_HEADER_RESERVED_VALUE_OFFSET);
  }

  /** A description for logs, without the payload. @cold */
  toString(): string {
    if (this.buffer.bytes.length === 0) {
      return 'Header{no frame}'; // the header is not in use yet, or its log is unmapped
    }
    const location = `termId=${this.termId} termOffset=${this.termOffset} position=${this.position}`;
    const { frameLength, flags, sessionId, streamId } = this;
    return `Header{frameLength=${frameLength} flags=0x${flags.toString(16)} sessionId=${sessionId} streamId=${streamId} ${location}}`;
  }

  /** Text for `console.log`. @cold */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
