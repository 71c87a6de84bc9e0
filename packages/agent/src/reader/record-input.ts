// SPDX-License-Identifier: Apache-2.0
/** Reads a record from start to end, and never beyond it. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { MalformedRecordError } from './malformed-record-error.ts';

export class RecordInput {
  protected readonly buffer: AtomicBuffer;
  protected at: number;
  readonly #end: number;

  constructor(buffer: AtomicBuffer, offset: number, length: number) {
    buffer.boundsCheck(offset, length);
    this.buffer = buffer;
    this.at = offset;
    this.#end = offset + length;
  }

  protected get remaining(): number {
    return this.#end - this.at;
  }

  /** Moves past `length` bytes. @returns their offset. @throws MalformedRecordError if the record ends before. */
  protected take(length: number): number {
    if (!(length >= 0 && length <= this.remaining)) {
      throw new MalformedRecordError(`record is truncated: needed=${length} available=${this.remaining}`);
    }
    this.at += length;
    return this.at - length;
  }

  protected ascii(length: number): string {
    return this.buffer.getAscii(this.take(length), length);
  }

  protected bytes(length: number): Uint8Array {
    return Uint8Array.from(this.buffer.subarray(this.take(length), length));
  }
}
