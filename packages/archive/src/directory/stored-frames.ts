// SPDX-License-Identifier: Apache-2.0
/** Reads the verified frames of a recording from its files, and can continue after frames that are lost. */
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_TERM_OFFSET_OFFSET, FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';
import { FrameVerifier } from '../checksum/frame-verifier.ts';
import { FollowError } from '../client/following/follow-error.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import { readAroundBadSectors, rethrowUnlessBadSector } from '../storage/bad-sectors.ts';
import { createFrameBuffer, FrameCursor } from '../storage/frame-cursor.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import { type RecordingExtent, readDirectoryCatalog } from './directory-catalog.ts';

/** A range of a recording that cannot be read. */
export interface Loss {
  readonly error: AeronError;
  readonly length: number;
  /** Whether an archive deleted the range while it was being read. Otherwise it is corrupt. */
  readonly isDeleted: boolean;
}

export class StoredFrames {
  cursor: FrameCursor;
  readonly #store: SegmentStore;
  readonly #extent: RecordingExtent;
  readonly #verifier: FrameVerifier;
  readonly #onLoss: (loss: Loss) => void;
  readonly #buffer = createFrameBuffer();

  /** @param onLoss reading continues after the lost range, unless this function throws. */
  constructor(store: SegmentStore, extent: RecordingExtent, position: number, onLoss: (loss: Loss) => void) {
    this.#store = store;
    this.#extent = extent;
    this.#verifier = new FrameVerifier(extent.descriptor, extent.spans);
    this.#onLoss = onLoss;
    this.cursor = new FrameCursor(store, extent.descriptor, position, this.#buffer);
  }

  /** Moves `cursor` to the next intact frame. @returns false at the end of the recording. */
  next(): boolean {
    while (this.cursor.endPosition < this.#extent.endPosition) {
      const position = this.cursor.endPosition;
      const problem = this.#readFrame();
      if (problem === undefined) {
        return true;
      }
      this.#skip(position, problem);
    }
    return false;
  }

  /** Skips the current frame and all other deleted data, if the archive has deleted that frame. @returns whether so. */
  skipDeleted(): boolean {
    const { position } = this.cursor;
    const isDeleted = position < this.#currentStartPosition();
    if (isDeleted) {
      this.#skip(position, 'the data is missing');
    }
    return isDeleted;
  }

  close(): void {
    this.cursor.close();
  }

  /** The start position that the recording has now, or Infinity if it was deleted. */
  #currentStartPosition(): number {
    const { recordingId } = this.#extent.descriptor;
    const { recordings } = readDirectoryCatalog(this.#store);
    return recordings.find((each) => each.recordingId === recordingId)?.startPosition ?? Number.POSITIVE_INFINITY;
  }

  /** @returns the problem, if the next frame is not intact. */
  #readFrame(): string | undefined {
    const { cursor } = this;
    try {
      if (!(cursor.next() && cursor.isComplete)) {
        return cursor.problem ?? 'the data is missing';
      }
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === 'ENOENT') {
        return 'the data is missing';
      }
      rethrowUnlessBadSector(error);
      const wasReadingAhead = cursor.readsAhead;
      cursor.readsAhead = false; // to reach the frames before the bad sector
      return wasReadingAhead ? this.#readFrame() : 'the disk cannot read the data';
    }
    const isIntact = this.#verifier.isIntact(cursor.buffer, cursor.offset, cursor.frameLength, cursor.position);
    return isIntact ? undefined : 'the checksum does not match';
  }

  #skip(position: number, problem: string): void {
    const { descriptor, endPosition } = this.#extent;
    const startPosition = this.#currentStartPosition();
    const isDeleted = position < startPosition;
    const next = Math.min(isDeleted ? startPosition : this.#findFrameAfter(position), endPosition);
    const length = next - position;
    const details = withFields`recordingId=${descriptor.recordingId} position=${position} length=${length}`;
    const error = isDeleted
      ? new FollowError('INVALID_START_POSITION', withFields`the archive deleted data before it was read: ${details}`)
      : new AeronError('FILE_ACCESS', withFields`the recording is corrupt: ${details}: ${problem}`);
    this.cursor.close();
    this.cursor = new FrameCursor(this.#store, descriptor, next, this.#buffer);
    this.#onLoss({ error, length, isDeleted });
  }

  /** Searches for the next frame header, which contains its own position. */
  #findFrameAfter(position: number): number {
    const { descriptor, endPosition } = this.#extent;
    const { recordingId, segmentFileLength } = descriptor;
    const buffer = this.#buffer;
    let from = position + FRAME_ALIGNMENT;
    while (from < endPosition) {
      const base = segmentBasePosition(descriptor, from);
      const file = this.#store.has(recordingId, base) ? this.#store.open(recordingId, base, 'read') : undefined;
      let length: number;
      try {
        length = file === undefined ? 0 : readAroundBadSectors(file, from - base, buffer.bytes) & -FRAME_ALIGNMENT;
      } finally {
        file?.close();
      }
      for (let offset = 0; offset + DATA_HEADER_BLOCK_LENGTH <= length; offset += FRAME_ALIGNMENT) {
        if (
          buffer.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === (from + offset) % descriptor.termBufferLength &&
          this.#verifier.headerProblem(buffer, offset, buffer.getInt32(offset), from + offset) === undefined
        ) {
          return from + offset;
        }
      }
      from = length > 0 ? from + length : base + segmentFileLength;
    }
    return endPosition;
  }
}
