// SPDX-License-Identifier: Apache-2.0
/**
 * One file of a time index: a format header, and then entries in the order of their positions. Each segment has a file
 * `<recordingId>-<basePosition>.time`. Version 1 has one file `<recordingId>.time`, with an entry for each second.
 */
import {
  encodeFormatHeaders,
  type Files,
  FORMAT_HEADER_LENGTH,
  FORMATS,
  type OpenFile,
  skipFormatHeaders,
  withOpenFile,
} from '@aeron/core/internal';
import { decodeTimeEntries, TIME_ENTRY_LENGTH, type TimeEntry } from '../common/time-entries.ts';

export const TIME_FILE_HEADER = encodeFormatHeaders(FORMATS.timeIndex);
const VERSION_1_HEADER = encodeFormatHeaders({ ...FORMATS.timeIndex, version: 1 });

/** The name of a recording's index in version 1. */
export function coarseTimeFileName(recordingId: number): string {
  return `${recordingId}.time`;
}

/** Where a position is in a time file. */
export interface TimeFileSplit {
  /** The file offset after the last entry up to the position. 0 if the file has no intact header. */
  readonly offset: number;
  /** The last entry up to the position. */
  readonly before: TimeEntry | undefined;
  /** The first entries after the position. */
  readonly after: readonly TimeEntry[];
}

const EMPTY: TimeFileSplit = { offset: 0, before: undefined, after: [] };

/** Like `splitTimeFile`, for a file that may not exist. */
export function readTimeFile(
  files: Files,
  path: string,
  position: number,
  maxCount: number,
  endPosition?: number,
): TimeFileSplit {
  try {
    return files.kind(path) === 'file'
      ? withOpenFile(files, path, 'read', (file) => splitTimeFile(file, position, maxCount, endPosition))
      : EMPTY;
  } catch (error) {
    // A running archive may delete the file while another process reads its directory.
    if (files.kind(path) === 'none') {
      return EMPTY;
    }
    throw error;
  }
}

/** Finds a position by binary search, and reads up to `maxCount` entries after it. */
export function splitTimeFile(file: OpenFile, position: number, maxCount: number, endPosition?: number): TimeFileSplit {
  const read = (offset: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(length);
    return bytes.subarray(0, file.read(offset, bytes, 0, length));
  };
  const header = read(0, FORMAT_HEADER_LENGTH);
  if ([TIME_FILE_HEADER, VERSION_1_HEADER].every((each) => !skipFormatHeaders(each, header, file.path))) {
    return EMPTY;
  }
  const count = Math.floor(file.length() / TIME_ENTRY_LENGTH);
  let before: TimeEntry | undefined;
  let low = FORMAT_HEADER_LENGTH / TIME_ENTRY_LENGTH;
  for (let high = count; low < high;) {
    const middle = Math.floor((low + high) / 2);
    // An entry of zeros, which a power failure can leave at the end of the file, decodes as undefined.
    const [entry] = decodeTimeEntries(read(middle * TIME_ENTRY_LENGTH, TIME_ENTRY_LENGTH), 0);
    if (entry !== undefined && entry.position <= position) {
      before = entry;
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  const offset = low * TIME_ENTRY_LENGTH;
  const bytes = read(offset, Math.min(maxCount, count - low) * TIME_ENTRY_LENGTH);
  return { offset, before, after: decodeTimeEntries(bytes, position, endPosition) };
}
