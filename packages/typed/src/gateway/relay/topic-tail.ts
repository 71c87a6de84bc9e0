// SPDX-License-Identifier: Apache-2.0
/** Caches the newest messages of a topic that one shared read has fetched. The cache has no gaps, and does no I/O. */

import { Queue } from '@aeron/core/internal';
import {
  BATCH_OVERHEAD_LENGTH,
  type ReadResult,
  type RecordBatch,
  recordEndOf,
  type TopicCursor,
} from '@aeron/service-protocol/internal';

/** The heap overhead of a response, not counting its record batches. */
const CHUNK_OVERHEAD_LENGTH = 512;

interface Chunk extends ReadResult {
  readonly length: number;
  readonly fetchedMs: number;
}

export class TopicTail {
  end: TopicCursor;
  /** The memory used by the tail, in bytes. */
  length = 0;
  readonly #chunks = new Queue<Chunk>();

  constructor(end: TopicCursor) {
    this.end = end;
  }

  /** Appends the result of a read, which must begin at `end`. */
  add(result: ReadResult, nowMs: number): void {
    const length = result.batches.reduce(
      (sum, { records }) => sum + BATCH_OVERHEAD_LENGTH + records.length,
      CHUNK_OVERHEAD_LENGTH,
    );
    this.#chunks.push({ ...result, length, fetchedMs: nowMs });
    this.length += length;
    this.end = result.next;
  }

  /** Discards the oldest responses, until the rest fits in `maxBytes` and none was fetched before `oldestMs`. */
  trim(maxBytes: number, oldestMs: number): void {
    for (let first = this.#chunks.at(0); first !== undefined; first = this.#chunks.at(0)) {
      if (this.length <= maxBytes && first.fetchedMs >= oldestMs) {
        return;
      }
      this.length -= first.length;
      this.#chunks.shift();
    }
  }

  /**
   * Returns about `maxBytes` bytes of messages from `start` on, but at least one message, as the cluster would.
   *
   * @returns undefined if the tail begins after `start`.
   */
  read(start: TopicCursor, maxBytes: number): ReadResult | undefined {
    let firstIndex = this.#chunks.length - 1;
    while (firstIndex >= 0 && (this.#chunks.at(firstIndex) as Chunk).start.offset > start.offset) {
      firstIndex--;
    }
    if (firstIndex < 0) {
      return undefined;
    }
    const batches: RecordBatch[] = [];
    let next = start;
    let capacity = maxBytes;
    for (const batch of this.#batchesFrom(firstIndex)) {
      const part = sliceBatch(batch, start.offset, capacity - BATCH_OVERHEAD_LENGTH, batches.length === 0);
      if (part.run.records.length > 0) {
        batches.push(part.run);
        capacity -= BATCH_OVERHEAD_LENGTH + part.run.records.length;
        next = { offset: part.nextOffset, fingerprint: batch.fingerprint };
      }
      if (part.isPartial) {
        return { batches, start, next };
      }
    }
    return { batches, start, next: this.end };
  }

  *#batchesFrom(firstIndex: number): Generator<RecordBatch> {
    for (let index = firstIndex; index < this.#chunks.length; index++) {
      yield* this.#chunks.at(index)?.batches ?? [];
    }
  }
}

/** Returns the records of a batch from `firstOffset` on, as many as fit into `capacity` bytes. */
function sliceBatch(batch: RecordBatch, firstOffset: number, capacity: number, needsAtLeastOneRecord: boolean) {
  const { records } = batch;
  let { offset } = batch;
  let start = 0;
  for (; offset < firstOffset && start < records.length; offset++) {
    start = recordEndOf(records, start);
  }
  let end = start;
  let nextOffset = offset;
  while (
    end < records.length &&
    (recordEndOf(records, end) - start <= capacity || (needsAtLeastOneRecord && end === start))
  ) {
    end = recordEndOf(records, end);
    nextOffset++;
  }
  return {
    run: { ...batch, offset, records: records.subarray(start, end) },
    nextOffset,
    isPartial: end < records.length,
  };
}
