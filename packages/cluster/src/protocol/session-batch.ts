// SPDX-License-Identifier: Apache-2.0
/** Collects small session messages, so that a publication accepts them with one claim and wakes its readers once. */
import type { Publication } from '@aeron/client';
import { MAX_BATCH_MESSAGES, MessageBatchScanner } from '@aeron/client/internal';
import { DirectBufferVector } from '@aeron/client/low-level';
import { copyPayload, type PayloadSource } from '@aeron/codecs/internal';
import { AtomicBuffer, copyInt64Words } from '@aeron/core/internal';
import { SESSION_HEADER_LENGTH } from './session-header.ts';

/** The maximum payload length in a batch. Batching copies a payload twice, so larger ones are offered separately. */
export const MAX_BATCHED_LENGTH = 512;
const MAX_MESSAGE_LENGTH = SESSION_HEADER_LENGTH + MAX_BATCHED_LENGTH;
/** Messages are 8-byte aligned, so that they can be copied word by word. */
const ALIGNMENT_MASK = 7;

/** Returns a reader for consecutive messages that have the same session header, and fit into one `SessionBatch`. */
export function newSessionBatchReader(): MessageBatchScanner {
  return new MessageBatchScanner(SESSION_HEADER_LENGTH, MAX_MESSAGE_LENGTH);
}

export class SessionBatch {
  readonly buffer = AtomicBuffer.allocate(MAX_BATCH_MESSAGES * MAX_MESSAGE_LENGTH);
  /** The ranges of the messages in `buffer`, each with its session header. */
  messages: DirectBufferVector[] = [];
  readonly #vectors = Array.from({ length: MAX_BATCH_MESSAGES }, () => new DirectBufferVector(this.buffer));
  #end = 0;

  /**
   * Copies a message whose payload has at most `MAX_BATCHED_LENGTH` bytes. The caller has checked the range.
   *
   * @returns false if the batch is full now.
   */
  add(header: AtomicBuffer, payload: PayloadSource, offset: number, length: number): boolean {
    const vector = this.#vectors[this.messages.length] as DirectBufferVector;
    vector.offset = this.#end;
    vector.length = SESSION_HEADER_LENGTH + length;
    copyInt64Words(this.buffer, vector.offset, header, 0, SESSION_HEADER_LENGTH);
    copyPayload(this.buffer, vector.offset + SESSION_HEADER_LENGTH, payload, offset, length);
    this.#end = (vector.offset + vector.length + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
    return this.messages.push(vector) < MAX_BATCH_MESSAGES;
  }

  /** Offers the batch. @returns the number of messages that the publication accepted, counted from the first. */
  offerTo(publication: Publication): number {
    const count = Math.max(publication.offerBatch(this.messages), 0);
    // `offerBatch` also stops at the end of a term buffer. Retry once, because the next term buffer usually has space.
    return count + (count < this.messages.length ? Math.max(publication.offerBatch(this.messages, count), 0) : 0);
  }

  clear(): void {
    this.messages = [];
    this.#end = 0;
  }
}
