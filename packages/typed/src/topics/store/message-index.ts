// SPDX-License-Identifier: Apache-2.0
/**
 * A message index holds the key hash, the length and the due time of a shared consumer's next messages. That is all
 * that the members need to dispatch the messages to workers, so they read no file for it. The data comes from the log
 * entry that publishes the messages, or else from a leader entry. See docs/internals/typed-services.md#topics.
 */
import {
  bufferOf,
  decodeRecord,
  dueMsOf,
  hasDueTimeAt,
  keyHashOf,
  MAX_DURATION_MS,
  recordEndOf,
} from '@aeron/service-protocol/internal';

/** A row holds the key hash (f64), the record length (u32) and the due time (f64, negated for a wall-clock time). */
export const INDEX_ROW_LENGTH = 20;
const NO_ROWS = new Uint8Array(0);

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);

/** Builds the index rows for at most `count` of the records, which were stored at `timeMs`. */
export function indexRowsOf(records: Uint8Array, count: number, timeMs: number): Uint8Array {
  const rows = Buffer.allocUnsafe(count * INDEX_ROW_LENGTH);
  const view = viewOf(rows);
  let at = 0;
  for (let start = 0; at < rows.length && start < records.length; at += INDEX_ROW_LENGTH) {
    const end = recordEndOf(records, start);
    const record = hasDueTimeAt(records, start) ? decodeRecord(bufferOf(records), start) : undefined;
    const dueMs = Math.min((record && dueMsOf(record, timeMs)) ?? 0, timeMs + MAX_DURATION_MS);
    view.setFloat64(at, keyHashOf(records, start), true);
    view.setUint32(at + 8, end - start, true);
    view.setFloat64(at + 12, record?.atMs ? -dueMs : dueMs, true);
    start = end;
  }
  return rows.subarray(0, at);
}

export class MessageIndex {
  /** The offset of the first indexed message. */
  offset: number;
  count = 0;
  /** The total record length of the indexed messages. */
  recordsLength = 0;
  /** Holds the rows of the index. A written row never changes, so a snapshot can keep a view of this buffer. */
  #buffer = NO_ROWS;
  #view = viewOf(NO_ROWS);
  #start = 0;

  constructor(offset: number, rows: Uint8Array = NO_ROWS) {
    this.offset = offset;
    this.add(rows);
  }

  get nextOffset(): number {
    return this.offset + this.count;
  }

  get rows(): Uint8Array {
    return this.#buffer.subarray(this.#start, this.#start + INDEX_ROW_LENGTH * this.count);
  }

  /** An estimate of the memory in bytes. It is the same on all members. */
  get memoryLength(): number {
    return 2 * INDEX_ROW_LENGTH * this.count;
  }

  /** `keyHash`, `length` and `hasWallTime` describe the first message, which must exist. */
  get keyHash(): number {
    return this.#view.getFloat64(this.#start, true);
  }

  get length(): number {
    return this.#view.getUint32(this.#start + 8, true);
  }

  get hasWallTime(): boolean {
    return this.#view.getFloat64(this.#start + 12, true) < 0;
  }

  /** A message's due time in cluster time; 0 if it has none or is not indexed. `aheadMs` is cluster minus wall time. */
  dueMsAt(offset: number, aheadMs: number): number {
    const index = offset - this.offset;
    const isIndexed = index >= 0 && index < this.count;
    const dueMs = isIndexed ? this.#view.getFloat64(this.#start + INDEX_ROW_LENGTH * index + 12, true) : 0;
    return dueMs < 0 ? aheadMs - dueMs : dueMs;
  }

  /** Returns the first indexed message that is due, or else the first message after the index. */
  firstDue(nowMs: number, aheadMs: number): { readonly offset: number; readonly dueMs: number } {
    let { offset } = this;
    while (this.dueMsAt(offset, aheadMs) > nowMs) {
      offset++;
    }
    return { offset, dueMs: this.dueMsAt(offset, aheadMs) };
  }

  add(rows: Uint8Array): void {
    if (this.#start + INDEX_ROW_LENGTH * this.count + rows.length > this.#buffer.length) {
      this.#resize(this.memoryLength + rows.length);
    }
    const end = this.#start + INDEX_ROW_LENGTH * this.count;
    this.#buffer.set(rows, end);
    this.count += rows.length / INDEX_ROW_LENGTH;
    for (let at = end; at < end + rows.length; at += INDEX_ROW_LENGTH) {
      this.recordsLength += this.#view.getUint32(at + 8, true);
    }
  }

  shift(): void {
    this.recordsLength -= this.length;
    this.#start += INDEX_ROW_LENGTH;
    this.count--;
    this.offset++;
  }

  /** Makes the index start at `offset`, and releases unused memory. If the start changes, the index is cleared. */
  moveTo(offset: number): void {
    if (offset !== this.offset) {
      this.offset = offset;
      this.recordsLength = 0;
      this.#start += INDEX_ROW_LENGTH * this.count;
      this.count = 0;
    }
    if (this.#buffer.length > 2 * this.memoryLength + 1024) {
      this.#resize(this.memoryLength);
    }
  }

  #resize(capacity: number): void {
    const { rows } = this;
    this.#buffer = new Uint8Array(capacity);
    this.#buffer.set(rows);
    this.#view = viewOf(this.#buffer);
    this.#start = 0;
  }
}
