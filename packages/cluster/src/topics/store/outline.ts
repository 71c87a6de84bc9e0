// SPDX-License-Identifier: Apache-2.0
/**
 * The key and the length of the next messages of a shared consumer. That is all that the members need to hand them out,
 * so they read no file for it. It comes from the entry that publishes them, or else from a note. See ADR 262.
 */
import { keyHashOf, recordEndOf } from '@aeron/services/internal';

/** A message has an f64 for the hash of its key, and a u32 for the length of its record. */
export const OUTLINED_LENGTH = 12;
const NO_ROWS = Buffer.alloc(0);

/** Describes at most `count` of the records. */
export function outlineRowsOf(records: Uint8Array, count: number): Buffer {
  const rows = Buffer.allocUnsafe(count * OUTLINED_LENGTH);
  let at = 0;
  for (let start = 0; at < rows.length && start < records.length; at += OUTLINED_LENGTH) {
    const end = recordEndOf(records, start);
    rows.writeDoubleLE(keyHashOf(records, start), at);
    rows.writeUInt32LE(end - start, at + 8);
    start = end;
  }
  return rows.subarray(0, at);
}

export class Outline {
  /** The offset of its first message. */
  offset: number;
  /** The length of the records of all its messages. */
  recordsLength = 0;
  /** Bytes before `#end` never change, so a snapshot can keep a view of them. */
  #buffer = NO_ROWS;
  #start = 0;
  #end = 0;

  constructor(offset: number, rows: Uint8Array = NO_ROWS) {
    this.offset = offset;
    this.add(rows);
  }

  get count(): number {
    return (this.#end - this.#start) / OUTLINED_LENGTH;
  }

  get nextOffset(): number {
    return this.offset + this.count;
  }

  get rows(): Uint8Array {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  /** An estimate that is the same on all members. */
  get memoryLength(): number {
    return 2 * (this.#end - this.#start);
  }

  add(rows: Uint8Array): void {
    if (this.#end + rows.length > this.#buffer.length) {
      this.#resize(2 * (this.#end - this.#start) + rows.length);
    }
    this.#buffer.set(rows, this.#end);
    for (const end = this.#end + rows.length; this.#end < end; this.#end += OUTLINED_LENGTH) {
      this.recordsLength += this.#buffer.readUInt32LE(this.#end + 8);
    }
  }

  /** Removes the first message, which must exist. */
  shift(): { readonly offset: number; readonly keyHash: number; readonly length: number } {
    const keyHash = this.#buffer.readDoubleLE(this.#start);
    const length = this.#buffer.readUInt32LE(this.#start + 8);
    this.#start += OUTLINED_LENGTH;
    this.recordsLength -= length;
    if (this.#buffer.length > 2 * this.memoryLength + 1024) {
      this.#resize(this.memoryLength);
    }
    return { offset: this.offset++, keyHash, length };
  }

  /** Forgets its messages, unless it begins at this offset. */
  moveTo(offset: number): void {
    if (offset !== this.offset) {
      this.offset = offset;
      this.recordsLength = 0;
      this.#start = this.#end;
      this.#resize(0);
    }
  }

  #resize(capacity: number): void {
    const { rows } = this;
    this.#buffer = Buffer.alloc(capacity);
    this.#buffer.set(rows);
    this.#start = 0;
    this.#end = rows.length;
  }
}
