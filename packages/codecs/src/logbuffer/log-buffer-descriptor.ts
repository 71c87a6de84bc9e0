// SPDX-License-Identifier: Apache-2.0
/**
 * Layout of a log buffer file: three terms, and 4096 bytes of metadata at the end of the file (see
 * generated/log-metadata.ts). If the page size exceeds 4 KiB, there is a gap between the last term and the metadata.
 */
import { AeronError, isPowerOfTwo, withFields } from '@aeron/core/internal';
import { LOG_METADATA_BLOCK_LENGTH } from './generated/log-metadata.ts';

/** Number of terms in a log. The stream rotates through them. */
export const PARTITION_COUNT = 3;

/** Minimum term length in bytes. */
export const TERM_MIN_LENGTH = 64 * 1024;

/** Maximum term length in bytes. */
export const TERM_MAX_LENGTH = 1024 * 1024 * 1024;

/** Minimum page size in bytes. */
const PAGE_MIN_SIZE = 4 * 1024;

/** Maximum page size in bytes. */
const PAGE_MAX_SIZE = 1024 * 1024 * 1024;

/** Length of the metadata at the end of the file, in bytes. */
export const LOG_META_DATA_LENGTH: number = LOG_METADATA_BLOCK_LENGTH;

/** The types of logs, as stored in the metadata. */
export const LogBufferType = { CONCURRENT_PUBLICATION: 0, EXCLUSIVE_PUBLICATION: 1, PUBLICATION_IMAGE: 2 } as const;

/** One of the values of {@link LogBufferType}. */
export type LogBufferTypeCode = (typeof LogBufferType)[keyof typeof LogBufferType];

/** Whether `value` is a valid term length: a power of two in the allowed range. */
export function isTermLength(value: number): boolean {
  return value >= TERM_MIN_LENGTH && value <= TERM_MAX_LENGTH && isPowerOfTwo(value);
}

/** Whether `value` is a valid page size: a power of two in the allowed range. */
export function isPageSize(value: number): boolean {
  return value >= PAGE_MIN_SIZE && value <= PAGE_MAX_SIZE && isPowerOfTwo(value);
}

/** @throws AeronError INVALID_ARGUMENT unless `termLength` is a power of two from 64 KiB to 1 GiB. */
export function checkTermLength(termLength: number): void {
  if (!isTermLength(termLength)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`term length must be a power of two from ${TERM_MIN_LENGTH} to ${TERM_MAX_LENGTH}: termLength=${termLength}`,
    );
  }
}

/** Length of a log file in bytes. It can exceed 3 GiB. */
export function computeLogLength(termLength: number, filePageSize: number): number {
  return Math.ceil((PARTITION_COUNT * termLength + LOG_META_DATA_LENGTH) / filePageSize) * filePageSize;
}
