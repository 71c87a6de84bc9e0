// SPDX-License-Identifier: Apache-2.0
/** The segment files of an archive directory. */
import type { FileMode, Files, OpenFile } from '@aeron/core/internal';
import { listSegments, type RecordingGeometry, segmentBasePosition, segmentFileName } from './segment-files.ts';
import { removeRemains } from './segment-tail.ts';

const COPY_LENGTH = 1024 * 1024;

export class SegmentStore {
  readonly files: Files;
  readonly directory: string;

  constructor(files: Files, directory: string) {
    this.files = files;
    this.directory = directory;
  }

  pathOf(recordingId: number, basePosition: number): string {
    return `${this.directory}/${segmentFileName(recordingId, basePosition)}`;
  }

  has(recordingId: number, basePosition: number): boolean {
    return this.files.kind(this.pathOf(recordingId, basePosition)) === 'file';
  }

  /** Bytes; undefined if there is no such file. */
  lengthOf(recordingId: number, basePosition: number): number | undefined {
    return this.has(recordingId, basePosition) ? this.files.length(this.pathOf(recordingId, basePosition)) : undefined;
  }

  modifiedMs(recordingId: number, basePosition: number): number {
    return this.files.modifiedMs(this.pathOf(recordingId, basePosition));
  }

  open(recordingId: number, basePosition: number, mode: FileMode): OpenFile {
    return this.files.open(this.pathOf(recordingId, basePosition), mode);
  }

  /** Base positions by recording id, lowest first. */
  list(): ReadonlyMap<number, readonly number[]> {
    return listSegments(this.files.list(this.directory));
  }

  /** @returns whether the file existed. */
  remove(recordingId: number, basePosition: number): boolean {
    const exists = this.has(recordingId, basePosition);
    if (exists) {
      this.files.deleteFile(this.pathOf(recordingId, basePosition));
    }
    return exists;
  }

  /** Clears the segment that holds `position` from there on, durably. @returns whether there was anything. */
  clearTail(recording: RecordingGeometry, position: number): boolean {
    const { recordingId, segmentFileLength } = recording;
    const base = segmentBasePosition(recording, position);
    const path = this.pathOf(recordingId, base);
    return this.has(recordingId, base) && removeRemains(this.files, path, position - base, segmentFileLength);
  }

  /** Removes the segments that follow the one that holds `position`, durably. The last one goes first. */
  removeFollowing(recording: RecordingGeometry, position: number): void {
    const { recordingId, segmentFileLength } = recording;
    const bases: number[] = [];
    let base = segmentBasePosition(recording, position) + segmentFileLength;
    for (; this.has(recordingId, base); base += segmentFileLength) {
      bases.unshift(base);
    }
    for (const each of bases) {
      this.remove(recordingId, each);
    }
    if (bases.length > 0) {
      this.files.syncDirectory(this.directory);
    }
  }

  /**
   * Writes a range again, and returns when it is on the disk. A sync alone would not do after one that has failed:
   * Linux then keeps the pages readable but calls them clean.
   */
  rewrite(recording: RecordingGeometry, from: number, to: number): void {
    if (from >= to) {
      return;
    }
    const { recordingId, segmentFileLength } = recording;
    for (let base = segmentBasePosition(recording, from); base < to; base += segmentFileLength) {
      const file = this.open(recordingId, base, 'read-write');
      try {
        copyRange(file, file, Math.max(from - base, 0), Math.min(to - base, segmentFileLength));
        file.syncData();
      } finally {
        file.close();
      }
    }
    this.files.syncDirectory(this.directory);
  }
}

/** Copies bytes to the same offsets of a file. Holes stay holes. */
export function copyRange(source: OpenFile, target: OpenFile, from: number, to: number): void {
  const end = Math.min(to, source.length());
  const buffer = new Uint8Array(Math.min(COPY_LENGTH, to - from));
  for (let offset = source.nextData(from) ?? from; offset < end; offset = source.nextData(offset) ?? offset) {
    const length = Math.min(buffer.length, Math.min(end, source.nextHole(offset) ?? end) - offset);
    target.write(offset, buffer, 0, source.read(offset, buffer, 0, length));
    offset += length;
  }
}
