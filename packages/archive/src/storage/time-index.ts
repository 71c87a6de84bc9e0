// SPDX-License-Identifier: Apache-2.0
/**
 * Maps times to positions of a recording, so that a client can read it from a point in time. The file
 * `<recordingId>.time` lies beside the segments, and has an entry for each second in which the recording has grown:
 *
 * ```
 * | format header (32 bytes) | ms since 1970 (8 bytes) | position (8 bytes) | next entry …
 * ```
 *
 * An entry says that everything before its position was recorded before its time. If entries are missing, a search just
 * finds an earlier position. The file therefore needs no syncs. For the same reason, a search also works for recordings
 * of other archives, which have no such file.
 */
import {
  AtomicBuffer,
  encodeFormatHeaders,
  type Files,
  FORMAT_HEADER_LENGTH,
  FORMATS,
  type OpenFile,
  skipFormatHeaders,
  withOpenFile,
} from '@aeron/core/internal';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import type { SegmentStore } from './segment-store.ts';

type SearchRange = Pick<RecordingDescriptor, 'recordingId' | 'startPosition' | 'segmentFileLength'>;

const ENTRY_LENGTH = 16;
const POSITION_OFFSET = 8;
/** A safety margin, because the modification time of a file may be a little earlier than its last write. */
const MODIFIED_TIME_MARGIN_MS = 1000;

/** The most bytes of index entries in one response. They fit in one message at the minimum term length. */
const MAX_READ_LENGTH = 500 * ENTRY_LENGTH;

const FORMAT_HEADER = encodeFormatHeaders(FORMATS.timeIndex);
const entryBuffer = AtomicBuffer.allocate(ENTRY_LENGTH);

export function timeIndexFileName(recordingId: number): string {
  return `${recordingId}.time`;
}

/** Writes the time index entries of an active recording. */
export class TimeIndexWriter {
  readonly #file: OpenFile;
  #length: number;
  #position: number;

  /** @param joinPosition the position at which the recording continues. Entries for later positions are dropped. */
  constructor(files: Files, path: string, joinPosition: number) {
    this.#file = files.open(path, 'open-or-create');
    this.#length = findLastEntry(this.#file, (_, position) => position <= joinPosition).end;
    this.#file.truncate(this.#length);
    this.#position = joinPosition;
  }

  /** Adds an entry if the recording has grown. @returns whether one was added. @throws Error of the file system. */
  recordPosition(position: number, epochMs: number): boolean {
    if (position <= this.#position) {
      return false;
    }
    this.#position = position;
    entryBuffer.putInt64(0, epochMs);
    entryBuffer.putInt64(POSITION_OFFSET, position);
    const bytes = this.#length === 0 ? Buffer.concat([FORMAT_HEADER, entryBuffer.bytes]) : entryBuffer.bytes;
    this.#file.write(this.#length, bytes, 0, bytes.length);
    this.#length += bytes.length;
    return true;
  }

  close(): void {
    this.#file.close();
  }
}

/**
 * Finds the position that a recording had reached at the time `epochMs`.
 *
 * @param endPosition the recorded position, read before this call.
 * @returns the highest known position before which everything was recorded by that time. It is never before the start
 * of the recording.
 */
export function positionAtTime(
  store: SegmentStore,
  recording: SearchRange,
  endPosition: number,
  epochMs: number,
): number {
  const position = Math.max(positionInIndex(store, recording, epochMs), positionBySegments(store, recording, epochMs));
  return Math.min(Math.max(position, recording.startPosition), endPosition);
}

/** Reads the next batch of raw index entries whose positions are greater than `position`. */
export function readTimeIndexEntries(
  { files, directory }: SegmentStore,
  recordingId: number,
  position: number,
): Uint8Array {
  const path = `${directory}/${timeIndexFileName(recordingId)}`;
  if (files.kind(path) !== 'file') {
    return new Uint8Array(0);
  }
  return withOpenFile(files, path, 'read', (file) => {
    const bytes = new Uint8Array(MAX_READ_LENGTH);
    const { end } = findLastEntry(file, (_, each) => each <= position);
    const length = end === 0 ? 0 : file.read(end, bytes, 0, bytes.length);
    return bytes.subarray(0, length - (length % ENTRY_LENGTH));
  });
}

/** The position of the last entry up to `endPosition`; 0 if there is none. */
export function lastIndexedPosition(
  { files, directory }: SegmentStore,
  recordingId: number,
  endPosition: number,
): number {
  const path = `${directory}/${timeIndexFileName(recordingId)}`;
  return files.kind(path) === 'file'
    ? withOpenFile(
        files,
        path,
        'read',
        (file) => findLastEntry(file, (_, position) => position <= endPosition).position,
      )
    : 0;
}

/**
 * Appends entries from the index of another archive. They came over the network, so an entry is accepted only if it is
 * in order, and is between `position` and `endPosition`.
 *
 * @param position the position of the last entry in the file.
 * @returns the position of the last entry afterwards.
 */
export function appendTimeIndexEntries(
  { files, directory }: SegmentStore,
  recordingId: number,
  bytes: Uint8Array,
  { position, endPosition }: { readonly position: number; readonly endPosition: number },
): number {
  const entries = new AtomicBuffer(new Uint8Array(bytes));
  let writer: TimeIndexWriter | undefined;
  let lastPosition = position;
  try {
    for (let offset = 0; offset + ENTRY_LENGTH <= bytes.length; offset += ENTRY_LENGTH) {
      const [epochMs, next] = [offset, offset + POSITION_OFFSET].map((at) => Number(entries.getBigInt64(at))) as [
        number,
        number,
      ];
      if (next > lastPosition && next <= endPosition && Number.isSafeInteger(epochMs)) {
        writer ??= new TimeIndexWriter(files, `${directory}/${timeIndexFileName(recordingId)}`, position);
        writer.recordPosition(next, epochMs);
        lastPosition = next;
      }
    }
  } finally {
    writer?.close();
  }
  return lastPosition;
}

/** Like `positionAtTime`, but uses only the index. @returns 0 if the index has no entry before that time. */
export function positionInIndex(
  { files, directory }: SegmentStore,
  { recordingId }: SearchRange,
  epochMs: number,
): number {
  const path = `${directory}/${timeIndexFileName(recordingId)}`;
  // Exclude entries from the same millisecond, because they may cover a message that arrived after the given time.
  return files.kind(path) === 'file'
    ? withOpenFile(files, path, 'read', (file) => findLastEntry(file, (entryMs) => entryMs < epochMs).position)
    : 0;
}

/** Estimates the position at a time: the end of the last segment file that was modified before that time. */
function positionBySegments(store: SegmentStore, recording: SearchRange, epochMs: number): number {
  const { recordingId, segmentFileLength } = recording;
  const basePositions = store.list().get(recordingId) ?? [];
  const latestMs = epochMs - MODIFIED_TIME_MARGIN_MS;
  const lastOlderSegmentBase = basePositions.findLast((base) => store.modifiedMs(recordingId, base) <= latestMs);
  return lastOlderSegmentBase === undefined ? 0 : lastOlderSegmentBase + segmentFileLength;
}

/**
 * Binary-searches for the last entry that satisfies `predicate`. A file without an intact header counts as empty.
 * @returns `position`, the entry's stream position (0 if none), and `end`, the file offset after it (0 without a
 *   header).
 */
function findLastEntry(file: OpenFile, predicate: (epochMs: number, position: number) => boolean) {
  const length = file.length();
  const formatHeader = new Uint8Array(FORMAT_HEADER_LENGTH);
  if (length >= FORMAT_HEADER_LENGTH) {
    file.read(0, formatHeader, 0, FORMAT_HEADER_LENGTH);
  }
  if (skipFormatHeaders(FORMAT_HEADER, formatHeader, file.path) === undefined) {
    return { position: 0, end: 0 };
  }
  let position = 0;
  let low = FORMAT_HEADER_LENGTH / ENTRY_LENGTH;
  let high = Math.floor(length / ENTRY_LENGTH);
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    file.read(middle * ENTRY_LENGTH, entryBuffer.bytes, 0, ENTRY_LENGTH);
    if (predicate(entryBuffer.getRoundedInt64(0), entryBuffer.getRoundedInt64(POSITION_OFFSET))) {
      position = entryBuffer.getRoundedInt64(POSITION_OFFSET);
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return { position, end: low * ENTRY_LENGTH };
}
