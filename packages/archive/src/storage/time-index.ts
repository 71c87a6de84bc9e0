// SPDX-License-Identifier: Apache-2.0
/**
 * Maps times to positions of a recording, so that a client can read it from a point in time. The file
 * `<recordingId>.time` lies beside the segments, and has an entry for each second in which the recording has grown:
 *
 * ```
 * | ms since 1970 (8 bytes) | position (8 bytes) | next entry …
 * ```
 *
 * An entry says that everything before its position was recorded before its time. Missing entries do no harm: a search
 * then finds an earlier position. So the file is never synced, and recordings of other archives, which have no such
 * file, can be searched, too.
 */
import { AtomicBuffer, type Files, type OpenFile } from '@aeron/core/internal';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import { SegmentStore } from './segment-store.ts';

const ENTRY_LENGTH = 16;
const POSITION_OFFSET = 8;
/** Modification times of files may be a little too early. */
const FILE_TIME_ERROR_MS = 1000;

/** Name of the file. */
export function timeIndexFileName(recordingId: number): string {
  return `${recordingId}.time`;
}

/** Writes the entries of a recording while it is active. */
export class TimeIndexWriter {
  readonly #file: OpenFile;
  readonly #entry = AtomicBuffer.allocate(ENTRY_LENGTH);
  #length: number;
  #position: number;

  /** @param joinPosition the position at which the recording continues. Entries for later positions are dropped. */
  constructor(files: Files, path: string, joinPosition: number) {
    this.#file = files.open(path, 'open-or-create');
    const entries = new TimeIndexReader(this.#file);
    this.#length = entries.countUntil(() => entries.position <= joinPosition) * ENTRY_LENGTH;
    this.#file.truncate(this.#length);
    this.#position = joinPosition;
  }

  /**
   * Adds an entry if the recording has grown since the last one.
   *
   * @returns whether it has.
   * @throws Error of the file system.
   */
  note(position: number, epochMs: number): boolean {
    if (position <= this.#position) {
      return false;
    }
    this.#position = position;
    this.#entry.putInt64(0, epochMs);
    this.#entry.putInt64(POSITION_OFFSET, position);
    this.#file.write(this.#length, this.#entry.bytes, 0, ENTRY_LENGTH);
    this.#length += ENTRY_LENGTH;
    return true;
  }

  close(): void {
    this.#file.close();
  }
}

/** The recording to search for a point in time. */
export interface TimeSearch {
  readonly files: Files;
  readonly archiveDirectory: string;
  readonly recording: Pick<RecordingDescriptor, 'recordingId' | 'startPosition' | 'segmentFileLength'>;
  /** The recorded position before the call. */
  readonly endPosition: number;
}

/**
 * @returns a position before which everything was recorded by then. It is the best that is known, and never before the
 * start.
 */
export function positionAtTime(where: TimeSearch, epochMs: number): number {
  const position = Math.max(positionInIndex(where, epochMs), positionBySegments(where, epochMs));
  return Math.min(Math.max(position, where.recording.startPosition), where.endPosition);
}

function positionInIndex({ files, archiveDirectory, recording }: TimeSearch, epochMs: number): number {
  const path = `${archiveDirectory}/${timeIndexFileName(recording.recordingId)}`;
  if (files.kind(path) !== 'file') {
    return 0;
  }
  const file = files.open(path, 'read');
  try {
    const entries = new TimeIndexReader(file);
    // An entry of the same millisecond may cover a message that came after the time in question.
    const count = entries.countUntil(() => entries.epochMs < epochMs);
    return count === 0 ? 0 : entries.read(count - 1).position;
  } finally {
    file.close();
  }
}

/** A segment was complete when it was last written. */
function positionBySegments({ files, archiveDirectory, recording }: TimeSearch, epochMs: number): number {
  const { recordingId, segmentFileLength } = recording;
  const store = new SegmentStore(files, archiveDirectory);
  const basePositions = store.list().get(recordingId) ?? [];
  const latestMs = epochMs - FILE_TIME_ERROR_MS;
  const complete = basePositions.findLast((base) => store.modifiedMs(recordingId, base) <= latestMs);
  return complete === undefined ? 0 : complete + segmentFileLength;
}

class TimeIndexReader {
  readonly #file: OpenFile;
  readonly #entry = AtomicBuffer.allocate(ENTRY_LENGTH);

  constructor(file: OpenFile) {
    this.#file = file;
  }

  get epochMs(): number {
    return this.#entry.getInt64(0);
  }

  get position(): number {
    return this.#entry.getInt64(POSITION_OFFSET);
  }

  read(index: number): this {
    this.#file.read(index * ENTRY_LENGTH, this.#entry.bytes, 0, ENTRY_LENGTH);
    return this;
  }

  /** @returns the number of entries at the start for which the condition holds. */
  countUntil(holds: () => boolean): number {
    let low = 0;
    let high = Math.floor(this.#file.length() / ENTRY_LENGTH);
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      this.read(middle);
      if (holds()) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
