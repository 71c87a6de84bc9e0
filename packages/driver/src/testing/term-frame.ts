// SPDX-License-Identifier: Apache-2.0
/** Writes frames into a term, with only the header fields that tests of loss detection need. */
import { DATA_HEADER_TERM_ID_OFFSET, DATA_HEADER_TERM_OFFSET_OFFSET } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';

/** Writes a frame header. @param length the frame length. A length of 0 removes the frame. */
export function putFrame(term: AtomicBuffer, termId: number, offset: number, length: number): void {
  beginFrame(term, termId, offset);
  term.putInt32Release(offset, length);
}

/** Writes a frame header without its length. The length is written last, so this simulates a partly written frame. */
export function beginFrame(term: AtomicBuffer, termId: number, offset: number): void {
  term.putInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, offset);
  term.putInt32(offset + DATA_HEADER_TERM_ID_OFFSET, termId);
}
