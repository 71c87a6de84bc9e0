// SPDX-License-Identifier: Apache-2.0
/**
 * All that admission knows about the messages of typed services. Such a message is one call, or a batch of calls.
 * Admission finds where the calls begin and what kind they are, but never decodes them. The bytes can be anything.
 */
import { AtomicBuffer } from '@aeron/core/internal';
import {
  arrayHeaderLength,
  kindAt,
  listCount,
  MAX_LIST_HEADER_LENGTH,
  NO_KIND,
  putListHeader,
  skipPackedValues,
} from '@aeron/services/internal';
import type { Payload } from './arrival.ts';

/** @returns the number of calls in a batch; 0 for any other message. */
export function batchCallCount(bytes: Uint8Array, offset: number, end: number): number {
  return listCount(bytes, offset, end);
}

/** @returns the number of bytes before the first call of the batch at this offset. */
export function batchHeaderLength(bytes: Uint8Array, offset: number): number {
  return arrayHeaderLength(bytes[offset]);
}

/** @returns the offset after the call that begins at `offset`; `end` if the call is malformed. */
export function callEnd(bytes: Uint8Array, offset: number, end: number): number {
  return Math.min(skipPackedValues(bytes, offset, end, 1), end);
}

/** @returns the key under which a service reports the price of this call; undefined if the call runs no handler. */
export function callKind(bytes: Uint8Array, offset: number, end: number): number | undefined {
  const kind = kindAt(bytes, offset, end);
  return kind === NO_KIND ? undefined : kind;
}

/** Builds a smaller batch from consecutive calls of another one. */
export class BatchWriter {
  #buffer = AtomicBuffer.allocate(1024);

  /** The result is valid until the next `write`. */
  write(calls: Uint8Array, callCount: number): Payload {
    if (MAX_LIST_HEADER_LENGTH + calls.length > this.#buffer.capacity) {
      this.#buffer = AtomicBuffer.allocate(MAX_LIST_HEADER_LENGTH + calls.length);
    }
    const headerLength = putListHeader(this.#buffer.bytes, callCount);
    this.#buffer.bytes.set(calls, headerLength);
    return { buffer: this.#buffer, offset: 0, length: headerLength + calls.length };
  }
}
