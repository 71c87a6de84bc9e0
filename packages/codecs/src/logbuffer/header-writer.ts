// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the headers of data frames into a term. frame-writer.ts explains the order of the stores.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
} from '../protocol/generated/data-header.ts';
import type { PublicationLog } from './publication-log.ts';

/**
 * Writes a header at `offset`. Its length is negative, so that subscribers wait until the frame is committed.
 *
 * @source aeron-client/HeaderWriter
 */
export function writeHeader(
  log: PublicationLog,
  termBuffer: AtomicBuffer,
  termId: number,
  offset: number,
  frameLength: number,
): void {
  const words = termBuffer.int32;
  words[offset >> 2] = -frameLength;
  writeHeaderFields(log, words, termId, offset);
}

/** Writes a header at `offset`, except for the frame length. @param words the term buffer, as 32-bit words. */
export function writeHeaderFields(log: PublicationLog, words: Int32Array, termId: number, offset: number): void {
  const index = offset >> 2;
  words[index + 1] = log.versionFlagsType;
  words[index + 2] = offset;
  words[index + 3] = log.sessionId;
  words[index + 4] = log.streamId;
  words[index + 5] = termId;
}

export function putFragmentFlags(
  termBuffer: AtomicBuffer,
  frameOffset: number,
  isFirst: boolean,
  isLast: boolean,
): void {
  const flags = (isFirst ? DATA_HEADER_BEGIN_FLAG : 0) | (isLast ? DATA_HEADER_END_FLAG : 0);
  termBuffer.bytes[frameOffset + DATA_HEADER_FLAGS_OFFSET] = flags;
}
