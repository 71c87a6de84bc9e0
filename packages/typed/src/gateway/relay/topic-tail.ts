// SPDX-License-Identifier: Apache-2.0
/** The newest messages of a topic, as one shared read has fetched them. It has no gaps, and does no I/O. */

import { type Place, type ReadResult, RUN_LENGTH, type Run, recordEndOf } from '@aeron/thin-client/internal';

/** What an answer takes on the heap besides its runs. */
const CHUNK_OVERHEAD_LENGTH = 512;

interface Chunk extends ReadResult {
  readonly length: number;
  readonly fetchedMs: number;
}

export class TopicTail {
  end: Place;
  /** The memory that it takes, in bytes. */
  length = 0;
  readonly #chunks: Chunk[] = [];

  constructor(end: Place) {
    this.end = end;
  }

  /**
   * Appends the result of a read.
   *
   * @param result must begin at `end`.
   */
  add(result: ReadResult, nowMs: number): void {
    const length = result.runs.reduce((sum, { records }) => sum + RUN_LENGTH + records.length, CHUNK_OVERHEAD_LENGTH);
    this.#chunks.push({ ...result, length, fetchedMs: nowMs });
    this.length += length;
    this.end = result.next;
  }

  /** Forgets the oldest answers, until the rest is within both bounds. */
  trim(maxBytes: number, oldestMs: number): void {
    for (let [first] = this.#chunks; first !== undefined; [first] = this.#chunks) {
      if (this.length <= maxBytes && first.fetchedMs >= oldestMs) {
        return;
      }
      this.length -= first.length;
      this.#chunks.shift();
    }
  }

  /**
   * Returns about `maxBytes` bytes of messages from `start` on, but at least one message, as the cluster would answer.
   *
   * @returns undefined if the tail begins after `start`.
   */
  read(start: Place, maxBytes: number): ReadResult | undefined {
    const firstIndex = this.#chunks.findLastIndex((chunk) => chunk.start.offset <= start.offset);
    if (firstIndex < 0) {
      return undefined;
    }
    const runs: Run[] = [];
    let next = start;
    let room = maxBytes;
    for (const run of this.#runsFrom(firstIndex)) {
      const part = partOf(run, start.offset, room - RUN_LENGTH, runs.length === 0);
      if (part.run.records.length > 0) {
        runs.push(part.run);
        room -= RUN_LENGTH + part.run.records.length;
        next = { offset: part.nextOffset, fingerprint: run.fingerprint };
      }
      if (part.isCut) {
        return { runs, start, next };
      }
    }
    return { runs, start, next: this.end };
  }

  *#runsFrom(firstIndex: number): Generator<Run> {
    for (let index = firstIndex; index < this.#chunks.length; index++) {
      yield* this.#chunks[index]?.runs ?? [];
    }
  }
}

/** Returns the records of a run from `firstOffset` on, as many as fit into `room` bytes. */
function partOf(run: Run, firstOffset: number, room: number, needsOne: boolean) {
  const { records } = run;
  let { offset } = run;
  let start = 0;
  for (; offset < firstOffset && start < records.length; offset++) {
    start = recordEndOf(records, start);
  }
  let end = start;
  let nextOffset = offset;
  while (end < records.length && (recordEndOf(records, end) - start <= room || (needsOne && end === start))) {
    end = recordEndOf(records, end);
    nextOffset++;
  }
  return { run: { ...run, offset, records: records.subarray(start, end) }, nextOffset, isCut: end < records.length };
}
