// SPDX-License-Identifier: Apache-2.0
/** Copies parts of files that other processes write. It never maps them: reading a truncated mapping raises SIGBUS. */
import { AeronError, AtomicBuffer, type Files, type OpenFile, withFields } from '@aeron/core/internal';

/**
 * This many consecutive zero bytes mark the end of the used part of a table, such as the counters or the error log. The
 * used part never contains that many.
 */
const END_MARKER_ZERO_BYTES = 1024;
const INITIAL_READ_BYTES = 8 * END_MARKER_ZERO_BYTES;

/** Opens only a regular file, because opening a FIFO would block. */
export function openFile(files: Files, path: string): OpenFile {
  if (files.kind(path) !== 'file') {
    throw new AeronError('FILE_ACCESS', withFields`file not found: path=${path}`);
  }
  return files.open(path, 'read');
}

export function withFile<T>(files: Files, path: string, read: (file: OpenFile) => T): T {
  const file = openFile(files, path);
  try {
    return read(file);
  } finally {
    file.close();
  }
}

/** Reads a range of a file into a new buffer. Bytes beyond the end of the file read as zeros. */
export function readFileRange(file: OpenFile, offset: number, length: number): AtomicBuffer {
  const bytes = new Uint8Array(length);
  file.read(offset, bytes, 0, length);
  return new AtomicBuffer(bytes);
}

/** Copies only the used part of a mostly empty table that fills from its start, such as the error log. */
export function copyUsedPart(file: OpenFile, offset: number, maxLength: number): AtomicBuffer {
  let length = INITIAL_READ_BYTES;
  while (
    length < maxLength &&
    readFileRange(file, offset + length - END_MARKER_ZERO_BYTES, END_MARKER_ZERO_BYTES).bytes.some(Boolean)
  ) {
    length *= 2;
  }
  return readFileRange(file, offset, Math.min(length, maxLength));
}

/**
 * Runs `read`, and returns undefined if it throws. Use this function for optional information, whose files can be
 * missing, corrupt, or not readable by this user.
 */
export function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
