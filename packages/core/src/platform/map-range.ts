// SPDX-License-Identifier: Apache-2.0
/**
 * Checks of file ranges before they are mapped, shared by all mapping providers. The checks matter because access to
 * mapped memory beyond the end of the file would crash the process.
 */
import { AeronError, withFields } from '@aeron/base/internal';
import type { MapOptions } from './platform.ts';

/** A byte range that lies within a file. */
export interface MapRange {
  readonly offset: number;
  readonly length: number;
}

/** Validates a range to map. @throws AeronError MAPPING if it is empty, unaligned or outside the file. */
export function checkedMapRange(path: string, options: MapOptions, fileLength: number, pageSize: number): MapRange {
  const offset = options.offset ?? 0;
  const length = options.length ?? fileLength - offset;
  const details = withFields`path=${path} offset=${offset} length=${length} fileLength=${fileLength}`;
  if (!Number.isSafeInteger(offset) || offset < 0 || offset % pageSize !== 0) {
    throw new AeronError(
      'MAPPING',
      withFields`offset must be a multiple of the page size: ${details} pageSize=${pageSize}`,
    );
  }
  if (!Number.isSafeInteger(length) || length <= 0) {
    throw new AeronError('MAPPING', withFields`cannot map an empty range: ${details}`);
  }
  if (offset + length > fileLength) {
    throw new AeronError('MAPPING', withFields`range extends beyond the end of the file: ${details}`);
  }
  return { offset, length };
}

/** @throws AeronError MAPPING if a new file of this length can't be mapped. */
export function checkNewFileLength(path: string, length: number): void {
  if (!Number.isSafeInteger(length) || length <= 0) {
    throw new AeronError('MAPPING', withFields`cannot create and map an empty file: path=${path} length=${length}`);
  }
}

const OUT_OF_SPACE_CODES = new Set(['ENOSPC', 'EDQUOT']);

/**
 * Converts an operating system error to an AeronError with the code STORAGE_SPACE or FILE_ACCESS. Returns an AeronError
 * unchanged.
 *
 * @param length the length in bytes of the file that was being created, if any.
 */
export function asFileError(error: unknown, action: string, path: string, length?: number): AeronError {
  if (error instanceof AeronError) {
    return error;
  }
  const code = String((error as { code?: unknown }).code ?? error);
  const kind = OUT_OF_SPACE_CODES.has(code) ? 'STORAGE_SPACE' : 'FILE_ACCESS';
  const size = length === undefined ? '' : withFields` length=${length}`;
  return new AeronError(kind, withFields`failed to ${action} file: ${code} path=${path}${size}`, { cause: error });
}

/**
 * Whether a range is within a mapping. Check this before a system call on the range, which would otherwise affect the
 * memory beyond the mapping.
 */
export function isWithinMapping(mapping: { readonly length: number }, offset: number, length: number): boolean {
  return offset >= 0 && length >= 0 && offset + length <= mapping.length;
}
