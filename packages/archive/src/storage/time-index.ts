// SPDX-License-Identifier: Apache-2.0
/** Maps the positions of a recording to times, and back. See docs/internals/archive.md#the-time-index. */
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
} from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { isMark } from '../common/clock-steps.ts';
import { type RecordingGeometry, segmentBasePosition } from '../common/segment-files.ts';
import { MAX_TIME_ENTRIES, type TimeEntry, UNKNOWN_TIME } from '../common/time-entries.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { SegmentReader, type SegmentStore } from './segment-store.ts';
import { coarseTimeFileName, readTimeFile } from './time-file.ts';

type IndexedRecording = RecordingGeometry & Pick<RecordingDescriptor, 'stopPosition' | 'stopTimestamp' | 'mtuLength'>;

/** A safety margin, because the modification time of a file may be a little earlier than its last write. */
const MODIFIED_TIME_MARGIN_MS = 1000;

export class TimeIndex {
  readonly #store: SegmentStore;
  readonly #recording: IndexedRecording;
  readonly #endPosition: number;

  /** @param endPosition the recorded position, read before the index. */
  constructor(store: SegmentStore, recording: IndexedRecording, endPosition: number) {
    this.#store = store;
    this.#recording = recording;
    this.#endPosition = endPosition;
  }

  /**
   * The next entries after a position. Where the files have none, the result is an estimate, or `UNKNOWN_TIME` if the
   * recording has no index at all. So the result is empty only at the end of the recording.
   */
  entriesAfter(position: number): readonly TimeEntry[] {
    const from = Math.max(position, this.#recording.startPosition);
    if (position >= 0 && position < from) {
      return [{ timeMs: UNKNOWN_TIME, position: from }]; // deleted since the reader received the data
    }
    const entries = this.storedEntriesAfter(from);
    if (entries.length > 0 || from >= this.#endPosition) {
      return entries;
    }
    const estimate = this.#estimate(from);
    return [this.#exists(from) ? estimate : { timeMs: UNKNOWN_TIME, position: this.#endPosition }];
  }

  /** The next entries that the files hold. */
  storedEntriesAfter(position: number, maxCount = MAX_TIME_ENTRIES): readonly TimeEntry[] {
    const { files, directory } = this.#store;
    const { recordingId, startPosition } = this.#recording;
    const from = Math.max(position, startPosition);
    const [fine = [], coarse = []] = [this.#pathAt(from), `${directory}/${coarseTimeFileName(recordingId)}`].map(
      (path) => readTimeFile(files, path, from, maxCount, this.#endPosition).after,
    );
    // A recording has both versions if different releases have written its parts.
    const [firstFine, firstCoarse] = [fine[0]?.position ?? Infinity, coarse[0]?.position ?? Infinity];
    return firstCoarse <= firstFine
      ? coarse.filter((entry) => entry.position <= firstFine)
      : fine.filter((entry) => entry.position <= firstCoarse);
  }

  /** Whether the recording starts at an earlier time than the previous recording of its stream ended. */
  get startsBehind(): boolean {
    return isMark(this.storedEntriesAfter(this.#recording.startPosition, 1)[0], 'BEHIND');
  }

  /** The position before which all data was recorded before `timeMs`. It may be inside a fragmented message. */
  positionAt(timeMs: number): number {
    let low = Math.min(this.#recording.startPosition, this.#endPosition);
    for (let high = this.#endPosition; low < high;) {
      const middle = Math.floor((low + high) / 2);
      const entry = this.storedEntriesAfter(middle, 1)[0] ?? this.#estimate(middle);
      if (entry.timeMs < timeMs) {
        low = entry.position;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Like `positionAt`, but moves back to the start of a fragmented message, whose last fragment sets its time. */
  messagePositionAt(timeMs: number): number {
    const { startPosition, termBufferLength, mtuLength } = this.#recording;
    const position = this.positionAt(timeMs);
    const termStart = position - (position % termBufferLength);
    using reader = new SegmentReader(this.#store, this.#recording);
    const header = AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH);
    // A message stays in one term, and all its fragments but the last are as long as the MTU.
    for (let at = position; at >= Math.max(termStart, startPosition) && reader.open(at); at -= mtuLength) {
      reader.read(at, header.bytes, 0, DATA_HEADER_BLOCK_LENGTH);
      if (header.getInt32(0) === 0 || header.getInt32(DATA_HEADER_TERM_OFFSET_OFFSET) !== at - termStart) {
        break;
      }
      if ((header.getUint8(DATA_HEADER_FLAGS_OFFSET) & DATA_HEADER_BEGIN_FLAG) !== 0) {
        return at;
      }
    }
    return position;
  }

  /** The time of the data from a position to the end of its segment, for which the files have no entry. */
  #estimate(position: number): TimeEntry {
    const { recordingId, segmentFileLength, stopPosition, stopTimestamp } = this.#recording;
    const basePosition = segmentBasePosition(this.#recording, position);
    const end = Math.min(basePosition + segmentFileLength, this.#endPosition);
    const isActive = stopPosition === NULL_POSITION;
    const { before } = readTimeFile(this.#store.files, this.#pathAt(position), position, 0);
    if (before !== undefined && isActive && end === this.#endPosition) {
      // The recorder adds an entry before the first block of each millisecond counts as recorded.
      return { timeMs: before.timeMs, position: end };
    }
    const modifiedMs = this.#store.has(recordingId, basePosition)
      ? Math.ceil(this.#store.modifiedMs(recordingId, basePosition))
      : UNKNOWN_TIME;
    const latestMs = before === undefined ? modifiedMs + MODIFIED_TIME_MARGIN_MS : modifiedMs;
    const timeMs = Math.max(isActive ? latestMs : Math.min(latestMs, stopTimestamp), before?.timeMs ?? 0);
    return { timeMs, position: end };
  }

  #exists(position: number): boolean {
    const { files, directory } = this.#store;
    const { recordingId, startPosition, segmentFileLength } = this.#recording;
    const isFile = (path: string): boolean => files.kind(path) === 'file';
    let exists = isFile(this.#pathAt(position)) || isFile(`${directory}/${coarseTimeFileName(recordingId)}`);
    let base = segmentBasePosition(this.#recording, startPosition);
    for (; !exists && base <= this.#endPosition; base += segmentFileLength) {
      exists = isFile(this.#store.timeFilePathOf(recordingId, base));
    }
    return exists;
  }

  #pathAt(position: number): string {
    return this.#store.timeFilePathOf(this.#recording.recordingId, segmentBasePosition(this.#recording, position));
  }
}
