// SPDX-License-Identifier: Apache-2.0
/**
 * Reassembles fragments into messages, for all assemblers. The first fragment starts a new message. A later fragment
 * belongs to the message only if it starts where the previous one ended. After a gap the incomplete message is dropped
 * silently. A batch of fragments counts as one (see `Image.pollBatched`).
 *
 * @hot
 */
import { DATA_HEADER_END_FLAG } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import type { BufferBuilder } from './buffer-builder.ts';
import type { Header } from './header.ts';

/** Adds the first fragment of a message. */
export function beginMessage(
  builder: BufferBuilder,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  header: Header,
): void {
  builder.reset();
  builder.captureHeader(header);
  builder.appendFragments(buffer, offset, length, header.batchFragmentLength);
  builder.nextTermOffset = header.nextTermOffset;
}

/**
 * Adds a fragment that is not the first.
 *
 * @returns whether the message is complete. If so, `nextTermOffset` is not advanced, so that this last fragment can be
 *   added again if a controlled handler aborts.
 */
export function continueMessage(
  builder: BufferBuilder,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  header: Header,
): boolean {
  if (header.termOffset !== builder.nextTermOffset) {
    builder.reset();
    return false;
  }
  builder.appendFragments(buffer, offset, length, header.batchFragmentLength);
  if ((header.flags & DATA_HEADER_END_FLAG) !== 0) {
    return true;
  }
  builder.nextTermOffset = header.nextTermOffset;
  return false;
}
