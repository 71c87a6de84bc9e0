// SPDX-License-Identifier: Apache-2.0
/**
 * Iterates over the frames of a recording, across its segment files. The iteration stops at the end of the data, or at
 * bytes that are not the expected frame. Recovery, verification and dumps use this cursor. Replays don't: they read
 * large blocks.
 */
import {
  alignFrame,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_TYPE_OFFSET,
  PADDING_FRAME_TYPE,
} from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { FrameVerifier } from '../checksum/frame-verifier.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import { PAGE_LENGTH } from './bad-sectors.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import type { SegmentStore } from './segment-store.ts';
import { SegmentReader } from './segment-store.ts';

const READ_LENGTH = 1024 * 1024;

/** The recording's fields against which frame headers are validated. */
export type FrameValidationFields = Pick<
  RecordingDescriptor,
  'recordingId' | 'startPosition' | 'segmentFileLength' | 'termBufferLength' | 'initialTermId' | 'streamId'
>;

/**
 * A cursor over the frames of a recording. After `next` has returned true, the properties describe the current frame.
 * `buffer` holds as much of the frame as the file has. For a padding frame, it holds only the header.
 */
export class FrameCursor {
  /** The stream position of the current frame, or the position at which the iteration ended. */
  position: number;
  /** The length of the frame in bytes, including its header, and not aligned. */
  frameLength = 0;
  isPadding = false;
  /** False if the segment file ends within the frame. */
  isComplete = false;
  /** Why the iteration ended. Set only if the cursor found data that is not a frame of this recording. */
  problem: string | undefined;
  readonly buffer: AtomicBuffer;
  /** Offset of the frame in the buffer. */
  offset = 0;
  /** Whether frames are read in bulk. If false, reading is slow, but it reaches every frame before a bad sector. */
  readsAhead = true;
  readonly #info: FrameValidationFields;
  readonly #verifier: FrameVerifier;
  readonly #reader: SegmentReader;
  #nextPosition: number;
  /** The stream position of the first byte in the buffer. The buffer holds `#bufferLength` bytes from there. */
  #bufferPosition = 0;
  #bufferLength = 0;

  /** Starts at the frame at `position`. Pass a `buffer` from `createFrameBuffer` to reuse it across cursors. */
  constructor(store: SegmentStore, info: FrameValidationFields, position: number, buffer = createFrameBuffer()) {
    this.buffer = buffer;
    this.#info = info;
    this.#verifier = new FrameVerifier(info, []);
    this.#reader = new SegmentReader(store, info);
    this.position = position;
    this.#nextPosition = position;
  }

  /** The stream position at the end of the frame. */
  get endPosition(): number {
    return this.#nextPosition;
  }

  /** The offset of the frame in its segment file. */
  get fileOffset(): number {
    return this.position - segmentBasePosition(this.#info, this.position);
  }

  /** Moves to the next frame. @returns false at the end of the data, or at an invalid frame, which sets `problem`. */
  next(): boolean {
    this.position = this.#nextPosition;
    if (!this.#hasHeader()) {
      // Read again, because an active recording may have grown since the buffer was filled.
      this.#bufferLength = 0;
      if (!this.#hasHeader()) {
        this.frameLength = 0;
        return false;
      }
    }
    this.frameLength = this.buffer.getInt32(this.offset);
    this.problem = this.#verifier.headerProblem(this.buffer, this.offset, this.frameLength, this.position);
    if (this.problem !== undefined) {
      return false;
    }
    this.isPadding = this.buffer.getUint16(this.offset + DATA_HEADER_TYPE_OFFSET) === PADDING_FRAME_TYPE;
    this.isComplete = this.isPadding || this.#load(alignFrame(this.frameLength));
    this.#nextPosition = this.position + alignFrame(this.frameLength);
    return true;
  }

  /**
   * Whether the frame looks like an interrupted write: it has data right up to a page boundary, and only zeros from
   * there on. The zeros at the end of an intact message rarely begin at a page boundary.
   */
  looksTorn(): boolean {
    if ((this.fileOffset % PAGE_LENGTH) + this.frameLength <= PAGE_LENGTH) {
      return false;
    }
    const { bytes } = this.buffer;
    const dataLength =
      bytes.subarray(this.offset, this.offset + this.frameLength).findLastIndex((byte) => byte !== 0) + 1;
    const boundary = Math.ceil((this.fileOffset + dataLength) / PAGE_LENGTH) * PAGE_LENGTH - this.fileOffset;
    return boundary < this.frameLength && boundary === alignFrame(dataLength);
  }

  /** Whether the frame has whole pages of zeros, with data right up to both of their edges or to the frame's end. */
  hasLostPages(): boolean {
    const end = this.offset + this.frameLength;
    let isAfterData = false;
    const firstPageOffset = this.offset + PAGE_LENGTH - (this.fileOffset % PAGE_LENGTH);
    for (let at = firstPageOffset; at + PAGE_LENGTH <= end; at += PAGE_LENGTH) {
      const next = at + PAGE_LENGTH;
      const isZero = this.buffer.subarray(at, PAGE_LENGTH).every((byte) => byte === 0);
      isAfterData = isZero && (isAfterData || this.buffer.getInt32(at - 4) !== 0);
      if (isAfterData && (next === end || this.buffer.getInt32(next) !== 0)) {
        return true;
      }
    }
    return false;
  }

  close(): void {
    this.#reader.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #hasHeader(): boolean {
    return (
      this.#load(DATA_HEADER_BLOCK_LENGTH) &&
      (this.buffer.getInt32(this.offset) !== 0 ||
        this.buffer.subarray(this.offset, DATA_HEADER_BLOCK_LENGTH).some((byte) => byte !== 0))
    );
  }

  /** Ensures that `length` bytes from the current position are buffered. @returns false if the file lacks them. */
  #load(length: number): boolean {
    const offsetInBuffer = this.position - this.#bufferPosition;
    if (offsetInBuffer < 0 || offsetInBuffer + length > this.#bufferLength) {
      if (!this.#reader.open(this.position)) {
        return false;
      }
      const readLength = this.readsAhead ? READ_LENGTH : length;
      this.#bufferPosition = this.position;
      this.#bufferLength = 0; // empty the buffer first, in case the read throws
      this.#bufferLength = this.#reader.read(this.position, this.buffer.bytes, 0, readLength);
    }
    this.offset = this.position - this.#bufferPosition;
    return this.offset + length <= this.#bufferLength;
  }
}

/** Creates a read buffer for a `FrameCursor`, large enough for many frames. */
export function createFrameBuffer(): AtomicBuffer {
  return AtomicBuffer.allocate(READ_LENGTH);
}

/** Checks that a frame of the recording starts at this position. @returns the problem, or undefined. */
export function frameProblem(store: SegmentStore, info: FrameValidationFields, position: number): string | undefined {
  using frame = new FrameCursor(store, info, position);
  frame.readsAhead = false;
  return frame.next() ? undefined : (frame.problem ?? 'the data is missing');
}
