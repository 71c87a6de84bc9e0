// SPDX-License-Identifier: Apache-2.0
/**
 * Finds and removes data after the end of a recording in its last segment file. Such remains come from an interrupted
 * write, a power failure or a truncation. They must be removed before the recording is extended. Otherwise a later
 * recovery could mistake them for new frames.
 */
import type { Files, OpenFile } from '@aeron/core/internal';

const READ_LENGTH = 64 * 1024;

/** Whether a byte from `offset` on is not zero. Holes of the file are skipped. */
export function hasDataAfter(file: OpenFile, offset: number): boolean {
  const length = file.length();
  const buffer = new Uint8Array(READ_LENGTH);
  let position = file.nextData(offset) ?? offset;
  while (position < length) {
    const end = file.nextHole(position) ?? length;
    const count = file.read(position, buffer, 0, Math.min(READ_LENGTH, end - position));
    if (buffer.subarray(0, count).some((byte) => byte !== 0)) {
      return true;
    }
    position = file.nextData(position + count) ?? position + count;
  }
  return false;
}

/**
 * Makes the file zero from `offset` on, and gives the disk space back. It reaches the disk before the call returns:
 * else a power failure could bring old frames back after new ones.
 */
export function clearTail(file: OpenFile, offset: number, segmentFileLength: number): void {
  file.truncate(offset);
  file.truncate(segmentFileLength);
  file.syncData();
}

/** Clears what follows `offset`, if there is anything. @returns whether there was. */
export function removeRemains(files: Files, path: string, offset: number, segmentFileLength: number): boolean {
  const file = files.open(path, 'read-write');
  try {
    const hasRemains = hasDataAfter(file, offset);
    if (hasRemains || file.length() !== segmentFileLength) {
      clearTail(file, offset, segmentFileLength);
    }
    return hasRemains;
  } finally {
    file.close();
  }
}
