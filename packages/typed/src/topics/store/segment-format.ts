// SPDX-License-Identifier: Apache-2.0
/**
 * The bytes of a topic's files. Each batch and each index is one block of its file, so it has a checksum. See
 * docs/internals/typed-services.md#topics.
 *
 * ```text
 * segment: batch | batch | … | index, once the segment is complete
 * batch:   f64 first offset | f64 time in ms | u32 count | u32 fingerprint before it | u32 fingerprint after it |
 *          records
 * index:   f64 first offset | f64 time in ms | u32 position | u32 fingerprint before it, for each span
 * ```
 *
 * A span is a sequence of batches that is read as a whole.
 */
import { fail } from '@aeron/core/internal';
import { bufferOf, recordEndOf } from '@aeron/service-protocol/internal';

export const BATCH_HEADER_LENGTH = 28;
export const SPAN_LENGTH = 64 * 1024;
const INDEX_ENTRY_LENGTH = 24;
const header = new Uint8Array(BATCH_HEADER_LENGTH);
const headerView = new DataView(header.buffer);

/** The point in a segment where a batch begins, or where the segment's last batch ends. */
export interface Boundary {
  readonly offset: number;
  /** The maximum timestamp of the messages before this boundary. */
  readonly timeMs: number;
  readonly position: number;
  readonly fingerprint: number;
}

/** Messages that were appended together. */
export class Batch {
  readonly firstOffset: number;
  readonly nextOffset: number;
  readonly timeMs: number;
  readonly fingerprintBefore: number;
  readonly fingerprint: number;
  readonly records: Buffer;
  #starts: number[] | undefined;

  constructor(bytes: Buffer) {
    this.firstOffset = bytes.readDoubleLE(0);
    this.timeMs = bytes.readDoubleLE(8);
    this.nextOffset = this.firstOffset + bytes.readUInt32LE(16);
    this.fingerprintBefore = bytes.readUInt32LE(20);
    this.fingerprint = bytes.readUInt32LE(24);
    this.records = bytes.subarray(BATCH_HEADER_LENGTH);
  }

  /** The byte position in `records` of the message with this offset, or the end of `records` for `nextOffset`. */
  startOf(offset: number): number {
    if (offset === this.firstOffset || offset === this.nextOffset) {
      return offset === this.firstOffset ? 0 : this.records.length;
    }
    if (this.#starts === undefined) {
      this.#starts = [];
      for (let start = 0; start < this.records.length; start = recordEndOf(this.records, start)) {
        this.#starts.push(start);
      }
    }
    return itemAt(this.#starts, offset - this.firstOffset);
  }

  recordAt(offset: number): Buffer {
    return this.records.subarray(this.startOf(offset), this.startOf(offset + 1));
  }
}

/** Encodes a batch header into a shared buffer, which is valid until the next call. */
export function batchHeaderOf(start: Boundary, count: number, fingerprint: number): Uint8Array {
  headerView.setFloat64(0, start.offset, true);
  headerView.setFloat64(8, start.timeMs, true);
  headerView.setUint32(16, count, true);
  headerView.setUint32(20, start.fingerprint, true);
  headerView.setUint32(24, fingerprint, true);
  return header;
}

export function spanCountOf(index: Uint8Array): number {
  return index.length / INDEX_ENTRY_LENGTH;
}

export function spanStartOf(index: Buffer, at: number): Boundary {
  const entry = at * INDEX_ENTRY_LENGTH;
  return {
    offset: index.readDoubleLE(entry),
    timeMs: index.readDoubleLE(entry + 8),
    position: index.readUInt32LE(entry + 16),
    fingerprint: index.readUInt32LE(entry + 20),
  };
}

/** Returns a copy of the index with a new entry if the batch starts a new span; otherwise the same index. */
export function indexWithBatch(index: Uint8Array, batchStart: Boundary): Uint8Array {
  if (index.length > 0 && batchStart.position - bufferOf(index).readUInt32LE(index.length - 8) < SPAN_LENGTH) {
    return index;
  }
  const extended = Buffer.alloc(index.length + INDEX_ENTRY_LENGTH);
  extended.set(index);
  extended.writeDoubleLE(batchStart.offset, index.length);
  extended.writeDoubleLE(batchStart.timeMs, index.length + 8);
  extended.writeUInt32LE(batchStart.position, index.length + 16);
  extended.writeUInt32LE(batchStart.fingerprint, index.length + 20);
  return extended;
}

export function itemAt<Item>(items: readonly Item[], at: number): Item {
  return items[at] ?? fail(`a topic was read outside of its retained messages: at=${at} count=${items.length}`);
}

/** A binary search. @returns the number of items at the start of a sorted list for which the test holds. */
export function countWhile(count: number, predicate: (at: number) => boolean): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (predicate(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
