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
import type { RecordingDescriptor } from './recording-descriptor.ts';
import type { SegmentStore } from './segment-store.ts';
import { SegmentReader } from './segment-store.ts';

/** The page size in bytes. An interrupted write always ends at a page boundary. */
export const PAGE_LENGTH = 4096;

const READ_LENGTH = 1024 * 1024;

/** The recording's fields against which frame headers are validated. */
export type FrameValidationFields = Pick<
  RecordingDescriptor,
  'recordingId' | 'startPosition' | 'segmentFileLength' | 'termBufferLength' | 'initialTermId' | 'streamId'
>;

/**
 * A cursor over the frames of a recording. After `next` has returned true, the properties describe the current frame.
 * `buffer` holds as much of the frame as was written. For a padding frame, it holds only the header.
 */
export class FrameCursor {
  /** The stream position of the current frame, or the position at which the iteration ended. */
  position: number;
  /** The length of the frame in bytes, including its header, and not aligned. */
  frameLength = 0;
  isPadding = false;
  /** Whether the frame was fully written. Undefined if the file system does not reliably report sparse file holes. */
  isWritten: boolean | undefined;
  /** Why the iteration ended. Set only if the cursor found data that is not a frame of this recording. */
  problem: string | undefined;
  readonly buffer: AtomicBuffer;
  /** Offset of the frame in the buffer. */
  offset = 0;
  /** Whether frames are read in bulk. If false, reading is slow, but it reaches every frame before a bad sector. */
  readsAhead = true;
  /**
   * Set this if the recording may grow during the iteration: the cursor then queries the next sparse file hole before
   * each read. Otherwise the cursor lists a segment's holes once, before reading. Listing is safer, because on ext4 a
   * read can make a lost page look written.
   */
  mayGrow = false;
  /** Set this after a power failure. `isWritten` is then true only if the file system reports file holes exactly. */
  needsExactHoles = false;
  readonly #info: FrameValidationFields;
  readonly #verifier: FrameVerifier;
  readonly #reader: SegmentReader;
  #nextPosition: number;
  /** The stream position of the first byte in the buffer. The buffer holds `#bufferLength` bytes from there. */
  #bufferPosition = 0;
  #bufferLength = 0;
  #reportsHoles = false;
  #trustsHoles = false;

  /** Starts at the frame at `position`. Pass a `buffer` from `createFrameBuffer` to reuse it across cursors. */
  constructor(
    store: SegmentStore,
    info: FrameValidationFields,
    position: number,
    buffer: AtomicBuffer = createFrameBuffer(),
  ) {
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
    this.frameLength = this.#load(DATA_HEADER_BLOCK_LENGTH) ? this.buffer.getInt32(this.offset) : 0;
    if (this.frameLength === 0) {
      return false;
    }
    this.problem = this.#verifier.headerProblem(this.buffer, this.offset, this.frameLength, this.position);
    if (this.problem !== undefined) {
      return false;
    }
    this.isPadding = this.buffer.getUint16(this.offset + DATA_HEADER_TYPE_OFFSET) === PADDING_FRAME_TYPE;
    const isWritten = this.isPadding || this.#load(alignFrame(this.frameLength));
    this.isWritten = isWritten && !this.#trustsHoles ? undefined : isWritten;
    this.#nextPosition = this.position + alignFrame(this.frameLength);
    return true;
  }

  /**
   * Whether the frame has an all-zero page after its first page, which indicates a lost write. If the file system
   * reports holes, only whole pages can be lost. The frame's last page then counts as lost only if the bytes after the
   * frame are zero too.
   */
  hasZeroPage(): boolean {
    const lengthInFirstPage = PAGE_LENGTH - (this.fileOffset % PAGE_LENGTH);
    for (let start = lengthInFirstPage; start < this.frameLength; start += PAGE_LENGTH) {
      this.#load(start + PAGE_LENGTH);
      const limit = this.#reportsHoles ? this.#bufferLength : this.offset + this.frameLength;
      const end = Math.min(this.offset + start + PAGE_LENGTH, limit);
      if (this.buffer.bytes.subarray(this.offset + start, end).every((byte) => byte === 0)) {
        return true;
      }
    }
    return false;
  }

  close(): void {
    this.#reader.close();
  }

  /** Ensures that `length` bytes from the current position are buffered. @returns false if they were never written. */
  #load(length: number): boolean {
    const offsetInBuffer = this.position - this.#bufferPosition;
    if (offsetInBuffer < 0 || offsetInBuffer + length > this.#bufferLength) {
      if (!this.#reader.open(this.position)) {
        return false;
      }
      const nextHolePosition = this.mayGrow
        ? this.#reader.nextHole(this.position)
        : this.#reader.nextCachedHole(this.position);
      // Don't read into the hole, because some file systems report a hole as data once it has been read.
      const readLength = Math.min(
        this.readsAhead ? READ_LENGTH : length,
        (nextHolePosition ?? Number.MAX_SAFE_INTEGER) - this.position,
      );
      this.#reportsHoles = nextHolePosition !== undefined;
      this.#trustsHoles = this.#reportsHoles && (!this.needsExactHoles || this.#reader.areHolesExact);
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
  const frame = new FrameCursor(store, info, position);
  frame.mayGrow = true; // only one header matters, so the holes of the whole segment need not be listed
  try {
    return frame.next() ? undefined : (frame.problem ?? 'the data is missing');
  } finally {
    frame.close();
  }
}
