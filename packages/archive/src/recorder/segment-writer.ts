// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the frames of one recording into its segment files: each block by one system call, straight from the term. Of
 * padding only the header is written; the rest stays a hole in the file.
 *
 * @source aeron-archive/RecordingWriter
 */
import { DATA_HEADER_BLOCK_LENGTH, isPaddingFrame } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type Clock, type Files, type OpenFile } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { putFrameChecksums } from '../checksum/frame-checksums.ts';
import { storePayloadChecksums } from '../checksum/payload-checksums.ts';
import type { RecordingGeometry } from '../storage/segment-files.ts';
import { segmentBasePosition } from '../storage/segment-files.ts';
import { clearTail, copyRange, type SegmentStore } from '../storage/segment-store.ts';
import { NextSegment } from './next-segment.ts';

/** The dependencies that all writers share. */
export interface SegmentDependencies {
  readonly files: Files;
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly store: SegmentStore;
  /** The reference's payload checksum. It takes the place of the frame checksum in data frames. */
  readonly checksum: Checksum | undefined;
  /** Room for the longest write, since term memory must not be changed. */
  readonly copyBuffer: () => AtomicBuffer;
}

export class SegmentWriter {
  /** The end position of the last frame that was written. */
  position: number;
  readonly #dependencies: SegmentDependencies;
  readonly #recording: RecordingGeometry;
  readonly #epoch: number | undefined;
  #file: OpenFile;
  #basePosition: number;
  #next: NextSegment | undefined;

  /**
   * Opens the segment that holds `position`.
   *
   * @param epoch for the frame checksums, if the recording is protected.
   * @throws AeronError FILE_ACCESS if the recording is new but its first segment has data, or if the segment to extend
   * is missing; or what the file system reports.
   */
  constructor(dependencies: SegmentDependencies, recording: RecordingGeometry, position: number, epoch?: number) {
    this.#epoch = epoch;
    this.#dependencies = dependencies;
    this.#recording = recording;
    this.position = position;
    this.#basePosition = segmentBasePosition(recording, position);
    this.#file = this.#openFirst();
  }

  /** Whether the disk has no room for the next segment. */
  get isSpaceShort(): boolean {
    return this.#next?.isSpaceShort === true;
  }

  /** Appends a block of whole data frames, or one padding frame. If it throws, `position` has not moved. */
  append(termBuffer: AtomicBuffer, offset: number, length: number): void {
    const { segmentFileLength } = this.#recording;
    if (this.position - this.#basePosition === segmentFileLength) {
      this.#rollOver();
    }
    const segmentOffset = this.position - this.#basePosition;
    this.#write(segmentOffset, termBuffer, offset, length);
    this.position += length;
    const secondHalfLength = segmentOffset + length - segmentFileLength / 2;
    if (secondHalfLength > 0) {
      this.#prepareNext(2 * secondHalfLength);
    }
    if (segmentOffset + length === segmentFileLength) {
      try {
        this.#rollOver(); // as in the reference, an empty segment follows a full one
      } catch {
        // Only a further block needs the file. Its append tries again, and reports the error.
      }
    }
  }

  /**
   * Writes the current segment again if somebody has deleted its file. The content can be read as long as the old file
   * is open. The copy is synced, because a part of it may already count as durable.
   *
   * @returns its path in that case.
   */
  restoreDeletedSegment(): string | undefined {
    if (this.#file.linkCount() > 0) {
      return undefined;
    }
    this.#dependencies.store.remove(this.#recording.recordingId, this.#basePosition); // another file may have its name
    const file = this.#create(this.#basePosition);
    try {
      copyRange(this.#file, file, 0, this.position - this.#basePosition);
      file.syncData();
      this.#dependencies.files.syncDirectory(this.#dependencies.store.directory);
    } catch (error) {
      file.close();
      this.#dependencies.files.deleteFile(file.path); // or the next attempt would find it
      throw error;
    }
    this.#file.close();
    this.#file = file;
    return file.path;
  }

  close(): void {
    this.#file.close();
    this.#next?.discard();
  }

  #write(segmentOffset: number, termBuffer: AtomicBuffer, offset: number, blockLength: number): void {
    const isPadding = isPaddingFrame(termBuffer, offset);
    const length = isPadding ? DATA_HEADER_BLOCK_LENGTH : blockLength;
    const checksum = isPadding ? undefined : this.#dependencies.checksum;
    if (checksum === undefined && this.#epoch === undefined) {
      this.#file.write(segmentOffset, termBuffer.bytes, offset, length);
      return;
    }
    const buffer = this.#dependencies.copyBuffer();
    buffer.putBytes(0, termBuffer, offset, length);
    if (checksum !== undefined) {
      storePayloadChecksums(checksum, buffer, length);
    } else if (this.#epoch !== undefined) {
      putFrameChecksums(buffer, length, this.#epoch);
    }
    this.#file.write(segmentOffset, buffer.bytes, 0, length);
  }

  #prepareNext(length: number): void {
    const { files, clock } = this.#dependencies;
    this.#next ??= new NextSegment(files, clock, this.#pathOf(this.#basePosition + this.#recording.segmentFileLength));
    this.#next.reserve(length, this.#recording.segmentFileLength);
  }

  #rollOver(): void {
    const basePosition = this.#basePosition + this.#recording.segmentFileLength;
    if (this.#next?.isDeleted) {
      this.#next.discard();
      this.#next = undefined;
    }
    const file = this.#next?.take(this.#recording.segmentFileLength) ?? this.#create(basePosition);
    this.#next = undefined;
    this.#file.close();
    this.#file = file;
    this.#basePosition = basePosition;
  }

  #openFirst(): OpenFile {
    const { files } = this.#dependencies;
    const path = this.#pathOf(this.#basePosition);
    const offset = this.position - this.#basePosition;
    const isNew = this.position === this.#recording.startPosition;
    if (files.kind(path) === 'none') {
      if (!isNew && offset > 0) {
        throw new AeronError('FILE_ACCESS', `segment file to extend is missing: path=${path}`);
      }
      return this.#create(this.#basePosition);
    }
    const file = files.open(path, 'read-write');
    if (isNew && hasFrame(file, offset)) {
      file.close();
      throw new AeronError('FILE_ACCESS', `segment file exists already and has data: path=${path} offset=${offset}`);
    }
    clearTail(file, offset, this.#recording.segmentFileLength);
    return file;
  }

  #create(basePosition: number): OpenFile {
    const path = this.#pathOf(basePosition);
    const file = this.#dependencies.files.open(path, 'create');
    try {
      file.truncate(this.#recording.segmentFileLength);
    } catch (error) {
      file.close();
      this.#dependencies.files.deleteFile(path);
      throw error;
    }
    return file;
  }

  #pathOf(basePosition: number): string {
    return this.#dependencies.store.pathOf(this.#recording.recordingId, basePosition);
  }
}

function hasFrame(file: OpenFile, offset: number): boolean {
  const frameLength = new Uint8Array(4);
  file.read(offset, frameLength, 0, frameLength.length);
  return frameLength.some((byte) => byte !== 0);
}
