// SPDX-License-Identifier: Apache-2.0
/**
 * Reads and writes files that have bad sectors, so that only the unreadable sectors are lost. Those sectors read as
 * zeros, so the caller needs checksums to detect the loss.
 */

import type { OpenFile } from '@aeron/core/internal';

/** A disk writes this many bytes atomically. */
export const SECTOR_LENGTH = 512;
/** The page size in bytes. An interrupted write always ends at a page boundary. */
export const PAGE_LENGTH = 4096;

export function rethrowUnlessBadSector(error: unknown): void {
  if ((error as { readonly code?: unknown }).code !== 'EIO') {
    throw error;
  }
}

/** Reads into `target`. Bad sectors read as zeros. @returns the bytes read, which is fewer only at end of file. */
export function readAroundBadSectors(file: OpenFile, position: number, target: Uint8Array): number {
  try {
    return file.read(position, target, 0, target.length);
  } catch (error) {
    rethrowUnlessBadSector(error);
  }
  const length = Math.max(0, Math.min(target.length, file.length() - position));
  const [firstSector, lastSector] = [
    Math.floor(position / SECTOR_LENGTH),
    Math.floor((position + length - 1) / SECTOR_LENGTH),
  ];
  target.fill(0);
  if (firstSector < lastSector) {
    const splitPosition = Math.ceil((firstSector + lastSector) / 2) * SECTOR_LENGTH;
    readAroundBadSectors(file, position, target.subarray(0, splitPosition - position));
    readAroundBadSectors(file, splitPosition, target.subarray(splitPosition - position, length));
  }
  return length;
}

/**
 * Writes bytes to a range that may contain bad sectors. A disk replaces a bad sector only when the whole sector is
 * written. So if the range begins or ends within a bad sector, the rest of that sector is filled with zeros, even
 * beyond the end of the file.
 *
 * @returns whether such a sector had to be filled.
 */
export function writeOverBadSectors(file: OpenFile, position: number, bytes: Uint8Array): boolean {
  const end = position + bytes.length;
  try {
    file.write(position, bytes, 0, bytes.length);
    return false;
  } catch (error) {
    rethrowUnlessBadSector(error);
    if ([position - (position % SECTOR_LENGTH), end - (end % SECTOR_LENGTH)].every((at) => isReadable(file, at))) {
      throw error;
    }
  }
  // Write whole pages, because a partial page write makes the operating system read the bad page first.
  const start = position - (position % PAGE_LENGTH);
  const pages = new Uint8Array(Math.ceil(end / PAGE_LENGTH) * PAGE_LENGTH - start);
  readAroundBadSectors(file, start, pages.subarray(0, position - start));
  readAroundBadSectors(file, end, pages.subarray(end - start));
  pages.set(bytes, position - start);
  file.write(start, pages, 0, pages.length);
  return true;
}

function isReadable(file: OpenFile, position: number): boolean {
  try {
    file.read(position, new Uint8Array(1), 0, 1);
    return true;
  } catch (error) {
    rethrowUnlessBadSector(error);
    return false;
  }
}
