// SPDX-License-Identifier: Apache-2.0
/** The segment files of an archive directory. */
import { type FileMode, type Files, type OpenFile, syncFile, withOpenFile } from '@aeron/core/internal';
import {
  listSegments,
  parseSegmentFileName,
  type RecordingGeometry,
  segmentBasePosition,
  segmentFileName,
  timeFileName,
} from '../common/segment-files.ts';

const COPY_CHUNK_LENGTH = 1024 * 1024;
const READ_CHUNK_LENGTH = 64 * 1024;
/** For a range of more segments, one listing of the directory is cheaper than looking up each name. */
const MAX_LOOKUP_COUNT = 1000;

/** The base positions of each recording's segment files, lowest first, by recording id. */
export type SegmentBases = ReadonlyMap<number, readonly number[]>;

type StoredGeometry = RecordingGeometry & { readonly stopPosition: number };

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

  timeFilePathOf(recordingId: number, basePosition: number): string {
    return timeFileName(this.pathOf(recordingId, basePosition));
  }

  timeFileLength(recordingId: number, basePosition: number): number {
    const path = this.timeFilePathOf(recordingId, basePosition);
    return this.files.kind(path) === 'file' ? this.files.length(path) : 0;
  }

  /** Adds the time file of each segment to a list of files to delete. It comes first, so that it is never left over. */
  withTimeFiles(names: readonly string[]): string[] {
    return names.flatMap((name) => {
      const hasTimeFile =
        parseSegmentFileName(name) !== undefined &&
        this.files.kind(`${this.directory}/${timeFileName(name)}`) === 'file';
      return hasTimeFile ? [timeFileName(name), name] : [name];
    });
  }

  has(recordingId: number, basePosition: number): boolean {
    return this.files.kind(this.pathOf(recordingId, basePosition)) === 'file';
  }

  /** The length of a segment file in bytes; undefined if there is no such file. */
  lengthOf(recordingId: number, basePosition: number): number | undefined {
    return this.has(recordingId, basePosition) ? this.files.length(this.pathOf(recordingId, basePosition)) : undefined;
  }

  modifiedMs(recordingId: number, basePosition: number): number {
    return this.files.modifiedMs(this.pathOf(recordingId, basePosition));
  }

  open(recordingId: number, basePosition: number, mode: FileMode): OpenFile {
    return this.files.open(this.pathOf(recordingId, basePosition), mode);
  }

  /** Lists the whole directory, so call it once for all recordings. */
  list(): SegmentBases {
    return listSegments(this.files.list(this.directory));
  }

  /**
   * Finds the segment files of a recording whose base position is in a range, including those renamed for deletion. It
   * looks up the possible names, so its cost does not depend on the other recordings in the directory.
   *
   * @param to exclusive. Without it, the search ends at the first missing file after the stop position.
   */
  fileNamesOf(recording: StoredGeometry, from: number, to = Number.POSITIVE_INFINITY): string[] {
    const { recordingId, startPosition, stopPosition, segmentFileLength } = recording;
    const firstBase = segmentBasePosition(recording, startPosition);
    const end = Number.isFinite(to) ? to : Math.max(startPosition, stopPosition) + segmentFileLength;
    if (end - from > MAX_LOOKUP_COUNT * segmentFileLength) {
      return this.listFileNames(recordingId, from, to);
    }
    const names: string[] = [];
    let base = firstBase + Math.ceil((from - firstBase) / segmentFileLength) * segmentFileLength;
    for (let isFound = true; base < to && (base < end || isFound); base += segmentFileLength) {
      const name = segmentFileName(recordingId, base);
      const found = [name, `${name}.del`].filter((each) => this.files.kind(`${this.directory}/${each}`) === 'file');
      names.push(...found);
      isFound = found.length > 0;
    }
    return names;
  }

  /** Like `fileNamesOf`, but lists the directory, and so also finds names that are off the grid of segments. */
  listFileNames(recordingId: number, from: number, to = Number.POSITIVE_INFINITY): string[] {
    return this.files.list(this.directory).filter((name) => {
      const segment = parseSegmentFileName(name.replace(/\.del$/, ''));
      return segment?.recordingId === recordingId && segment.basePosition >= from && segment.basePosition < to;
    });
  }

  /** Deletes a segment file and its time file. @returns whether it existed. */
  remove(recordingId: number, basePosition: number): boolean {
    const exists = this.has(recordingId, basePosition);
    if (exists) {
      for (const name of this.withTimeFiles([segmentFileName(recordingId, basePosition)])) {
        this.files.deleteFile(`${this.directory}/${name}`);
      }
    }
    return exists;
  }

  /** Zeroes a segment from `position` to its end, and syncs it. @returns whether any data was there. */
  clearTail(recording: RecordingGeometry, position: number): boolean {
    const { recordingId, segmentFileLength } = recording;
    const base = segmentBasePosition(recording, position);
    const path = this.pathOf(recordingId, base);
    return (
      this.has(recordingId, base) &&
      withOpenFile(this.files, path, 'read-write', (file) => clearTail(file, position - base, segmentFileLength))
    );
  }

  /** Deletes the segments that a truncation at `position` empties, even if some are missing. Detached segments stay. */
  removeTruncated(recording: RecordingGeometry, position: number): void {
    const { recordingId, startPosition } = recording;
    const from = position === startPosition ? segmentBasePosition(recording, position) : position;
    for (const base of this.list().get(recordingId) ?? []) {
      if (base >= from) {
        this.remove(recordingId, base);
      }
    }
  }

  /** Makes a truncation at `position` durable: clears and syncs the segment's tail, then syncs the directory. */
  finishTruncation(recording: RecordingGeometry, position: number): void {
    const { recordingId, startPosition } = recording;
    const base = segmentBasePosition(recording, position);
    if (position > startPosition && this.has(recordingId, base) && !this.clearTail(recording, position)) {
      // A killed archive may have cleared the tail only in the page cache.
      syncFile(this.files, this.pathOf(recordingId, base));
    }
    this.files.syncDirectory(this.directory);
  }

  /** Durably deletes the segments after the one that holds `position`, in reverse order. */
  removeSegmentsAfter(recording: RecordingGeometry, position: number): void {
    const { recordingId, segmentFileLength } = recording;
    const bases: number[] = [];
    let base = segmentBasePosition(recording, position) + segmentFileLength;
    for (; this.has(recordingId, base); base += segmentFileLength) {
      bases.push(base);
    }
    for (const each of bases.reverse()) {
      this.remove(recordingId, each);
    }
    if (bases.length > 0) {
      // No power failure needs this sync here, because our recovery stops at the cleared tail. The sync is for Java
      // Aeron, which would look for the end of the recording in the last segment file.
      this.files.syncDirectory(this.directory);
    }
  }

  /**
   * Writes a range of a recording again, and blocks until it is durable. After a failed sync, another sync alone would
   * not be enough: Linux keeps the pages readable, but marks them as clean and does not write them again.
   */
  rewrite(recording: RecordingGeometry, from: number, to: number): void {
    if (from >= to) {
      return;
    }
    const { recordingId, segmentFileLength } = recording;
    for (let base = segmentBasePosition(recording, from); base < to; base += segmentFileLength) {
      withOpenFile(this.files, this.pathOf(recordingId, base), 'read-write', (file) => {
        copyRange(file, file, Math.max(from - base, 0), Math.min(to - base, segmentFileLength));
        file.syncData();
      });
    }
    this.files.syncDirectory(this.directory);
  }
}

/** Copies a range of bytes to the same offsets in `target`. Holes in `source` are skipped. */
export function copyRange(source: OpenFile, target: OpenFile, from: number, to: number): void {
  for (const { offset, bytes } of readChunks(source, from, to, COPY_CHUNK_LENGTH)) {
    target.write(offset, bytes, 0, bytes.length);
  }
}

/**
 * Zeroes a segment file from `offset` on, and releases the disk space. An interrupted write, a power failure or a
 * truncation leaves data there, which a later recovery could mistake for new frames. The file is synced before the call
 * returns. Otherwise a power failure could make old frames reappear after new ones.
 *
 * @returns whether there was any data.
 */
export function clearTail(file: OpenFile, offset: number, segmentFileLength: number): boolean {
  const hasData = hasDataAfter(file, offset);
  if (hasData || file.length() !== segmentFileLength) {
    file.truncate(offset);
    file.truncate(segmentFileLength);
    file.syncData();
  }
  return hasData;
}

function hasDataAfter(file: OpenFile, offset: number): boolean {
  const zeros = Buffer.alloc(READ_CHUNK_LENGTH);
  for (const { bytes } of readChunks(file, offset, Number.POSITIVE_INFINITY, READ_CHUNK_LENGTH)) {
    if (zeros.compare(bytes, 0, bytes.length, 0, bytes.length) !== 0) {
      return true;
    }
  }
  return false;
}

/** Reads a range of a file, and skips its holes. The bytes of a chunk are valid until the next one is read. */
function* readChunks(file: OpenFile, from: number, to: number, chunkLength: number) {
  const buffer = new Uint8Array(Math.min(chunkLength, to - from));
  for (const { start, end } of dataRanges(file, from, to)) {
    for (let offset = start; offset < end; offset += buffer.length) {
      const length = Math.min(buffer.length, end - offset);
      yield { offset, bytes: buffer.subarray(0, file.read(offset, buffer, 0, length)) };
    }
  }
}

interface DataRange {
  readonly start: number;
  readonly end: number;
}

/**
 * Lists the parts of a range that are not holes. Call it before the first read. ext4 reports preallocated space as data
 * once it is in the page cache, so the read-ahead of each read would hide the next hole, up to the end of the file.
 */
function dataRanges(file: OpenFile, from: number, to: number): DataRange[] {
  const ranges: DataRange[] = [];
  // The length is queried for each range, so that the loop ends if another process truncates the file.
  for (let start = file.nextData(from) ?? from; start < to && start < file.length();) {
    const end = Math.min(file.nextHole(start) ?? file.length(), to);
    ranges.push({ start, end });
    start = file.nextData(end) ?? end;
  }
  return ranges;
}

// Reads the frames of one recording from its segment files, in order or from any position.

export class SegmentReader {
  readonly #store: SegmentStore;
  readonly #geometry: RecordingGeometry;
  #file: OpenFile | undefined;
  #basePosition = 0;

  constructor(store: SegmentStore, geometry: RecordingGeometry) {
    this.#store = store;
    this.#geometry = geometry;
  }

  /** Name of the segment that holds `position`, whether it exists or not. */
  nameOf(position: number): string {
    return segmentFileName(this.#geometry.recordingId, segmentBasePosition(this.#geometry, position));
  }

  /** Opens the segment that holds `position`. @returns false if it does not exist. */
  open(position: number): boolean {
    const basePosition = segmentBasePosition(this.#geometry, position);
    if (this.#file !== undefined && basePosition === this.#basePosition) {
      return true;
    }
    if (!this.#store.has(this.#geometry.recordingId, basePosition)) {
      return false;
    }
    this.close();
    this.#file = this.#store.open(this.#geometry.recordingId, basePosition, 'read');
    this.#basePosition = basePosition;
    return true;
  }

  /** Closes the open segment if it ends before `position`. An open file would keep its disk space after a deletion. */
  closeIfPassed(position: number): void {
    if (position - this.#basePosition >= this.#geometry.segmentFileLength) {
      this.close();
    }
  }

  /** Reads from the open segment, which must hold `position`. @returns the number of bytes read. */
  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    return this.#file?.read(position - this.#basePosition, target, targetOffset, length) ?? 0;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
