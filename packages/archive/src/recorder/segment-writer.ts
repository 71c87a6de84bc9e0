// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the frames of one recording into its segment files: each block by one system call, straight from the term. Of padding
 * only the header is written; the rest stays a hole in the file.
 *
 * @source aeron-archive/RecordingWriter
 */
import { DATA_HEADER_BLOCK_LENGTH, isPaddingFrame } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type Clock, type Files, type OpenFile } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { storeFrameChecksums } from '../checksum/frame-checksums.ts';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import { segmentBasePosition, segmentFileName } from '../storage/segment-files.ts';
import { clearTail, hasDataBehind } from '../storage/segment-tail.ts';
import { NextSegment } from './next-segment.ts';
import type { RecordingGeometry } from './recording-sync.ts';

const COPY_LENGTH = 1024 * 1024;

/** Adds a checksum to each frame. */
export interface FrameProtection {
  readonly checksum: Checksum;
  /** Room for the longest write. Term memory must not be changed. */
  readonly buffer: AtomicBuffer;
}

/** What all writers share. */
export interface SegmentServices {
  readonly files: Files;
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName' | 'fileSyncLevel'>;
  readonly protection?: FrameProtection | undefined;
}

export class SegmentWriter {
  readonly #services: SegmentServices;
  readonly #recording: RecordingGeometry;
  #file: OpenFile;
  #basePosition: number;
  #position: number;
  #next: NextSegment | undefined;

  /**
   * Opens the segment that holds `position`.
   *
   * @throws AeronError FILE_ACCESS if the recording is new but its first segment has data, or if the segment to extend is missing;
   * or what the file system reports.
   */
  constructor(services: SegmentServices, recording: RecordingGeometry, position: number) {
    this.#services = services;
    this.#recording = recording;
    this.#position = position;
    this.#basePosition = segmentBasePosition(recording, position);
    this.#file = this.#openFirst();
  }

  /** Stream position behind the last frame that was written. */
  get position(): number {
    return this.#position;
  }

  /** Path of the segment that is being written. */
  get segmentFile(): string {
    return this.#pathOf(this.#basePosition);
  }

  /** Whether the disk has no room for the next segment. */
  get isSpaceShort(): boolean {
    return this.#next?.isSpaceShort === true;
  }

  /** Whether somebody has deleted the segment that is being written. */
  get isSegmentDeleted(): boolean {
    return this.#file.linkCount() === 0;
  }

  /** Appends a block of whole data frames, or one padding frame. If it throws, `position` has not moved. */
  append(termBuffer: AtomicBuffer, offset: number, length: number): void {
    const { segmentFileLength } = this.#recording;
    if (this.#position - this.#basePosition === segmentFileLength) {
      this.#rollOver();
    }
    const segmentOffset = this.#position - this.#basePosition;
    this.#write(segmentOffset, termBuffer, offset, length);
    this.#sync();
    this.#position += length;
    const secondHalfLength = segmentOffset + length - segmentFileLength / 2;
    if (secondHalfLength > 0) {
      this.#prepareNext(2 * secondHalfLength);
    }
  }

  /**
   * Writes the current segment again after its file was deleted. The content can be read as long as the old file is open. The copy is synced,
   * because a part of it may already count as durable.
   */
  restoreSegment(): void {
    const file = this.#create(this.#basePosition);
    try {
      this.#copyTo(file);
      file.syncData();
      this.#services.files.syncDirectory(this.#services.config.archiveDirectoryName);
    } catch (error) {
      file.close();
      this.#services.files.deleteFile(this.segmentFile); // or the next attempt would find it
      throw error;
    }
    this.#file.close();
    this.#file = file;
  }

  /** Removes what a failed write left behind `position`. */
  discardTail(): void {
    clearTail(this.#file, this.#position - this.#basePosition, this.#recording.segmentFileLength);
  }

  close(): void {
    this.#file.close();
    this.#next?.discard();
  }

  #copyTo(file: OpenFile): void {
    const buffer = new Uint8Array(COPY_LENGTH);
    const length = this.#position - this.#basePosition;
    for (let offset = 0; offset < length; offset += COPY_LENGTH) {
      const count = this.#file.read(offset, buffer, 0, Math.min(COPY_LENGTH, length - offset));
      file.write(offset, buffer, 0, count);
    }
  }

  #write(segmentOffset: number, termBuffer: AtomicBuffer, offset: number, length: number): void {
    const { protection } = this.#services;
    if (isPaddingFrame(termBuffer, offset)) {
      this.#file.write(segmentOffset, termBuffer.bytes, offset, DATA_HEADER_BLOCK_LENGTH);
    } else if (protection === undefined) {
      this.#file.write(segmentOffset, termBuffer.bytes, offset, length);
    } else {
      const { checksum, buffer } = protection;
      buffer.putBytes(0, termBuffer, offset, length);
      storeFrameChecksums(checksum, buffer, length);
      this.#file.write(segmentOffset, buffer.bytes, 0, length);
    }
  }

  /** Level 1 syncs the data, level 2 also the metadata of the file. */
  #sync(): void {
    const { fileSyncLevel } = this.#services.config;
    if (fileSyncLevel === 1) {
      this.#file.syncData();
    } else if (fileSyncLevel > 1) {
      this.#file.sync();
    }
  }

  #prepareNext(length: number): void {
    const { files, clock } = this.#services;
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
    this.#syncName();
  }

  #openFirst(): OpenFile {
    const { files } = this.#services;
    const path = this.#pathOf(this.#basePosition);
    const offset = this.#position - this.#basePosition;
    const isNew = this.#position === this.#recording.startPosition;
    if (files.kind(path) === 'none') {
      if (!isNew && offset > 0) {
        throw new AeronError('FILE_ACCESS', `segment file to extend is missing: path=${path}`);
      }
      const file = this.#create(this.#basePosition);
      this.#syncName();
      return file;
    }
    const file = files.open(path, 'read-write');
    if (isNew && hasFrame(file, offset)) {
      file.close();
      throw new AeronError('FILE_ACCESS', `segment file exists already and has data: path=${path} offset=${offset}`);
    }
    if (hasDataBehind(file, offset)) {
      clearTail(file, offset, this.#recording.segmentFileLength);
    }
    return file;
  }

  #create(basePosition: number): OpenFile {
    const path = this.#pathOf(basePosition);
    const file = this.#services.files.open(path, 'create');
    try {
      file.truncate(this.#recording.segmentFileLength);
    } catch (error) {
      file.close();
      this.#services.files.deleteFile(path);
      throw error;
    }
    return file;
  }

  #syncName(): void {
    if (this.#services.config.fileSyncLevel > 0) {
      this.#services.files.syncDirectory(this.#services.config.archiveDirectoryName);
    }
  }

  #pathOf(basePosition: number): string {
    const name = segmentFileName(this.#recording.recordingId, basePosition);
    return `${this.#services.config.archiveDirectoryName}/${name}`;
  }
}

function hasFrame(file: OpenFile, offset: number): boolean {
  const frameLength = new Uint8Array(4);
  file.read(offset, frameLength, 0, frameLength.length);
  return frameLength.some((byte) => byte !== 0);
}
