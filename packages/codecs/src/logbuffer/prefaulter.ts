// SPDX-License-Identifier: Apache-2.0
/**
 * Touches the memory pages of a log just ahead of its writer, so that they are mapped in advance. Otherwise the writer
 * and a polling reader fault on a new page at the same moment, and one of them sleeps on the page's lock. A fast stream
 * touches a batch of pages, so that few messages wait for a page fault. See docs/internals/transport.md#page-faults.
 *
 * @hot
 */
import { type AtomicBuffer, type Clock, NS_PER_SECOND } from '@aeron/core/internal';

const PAGE_LENGTH = 4096;
const MAX_PREFAULT_BYTES = 128 * 1024;
/** Touch at most this fraction of the current burst's length at once. The pages stay allocated if the stream idles. */
const PREFAULT_BURST_FRACTION = 1 / 16;
/** Above this throughput, the driver does not free a stream's pages before the writer wraps around and reuses them. */
export const FAST_STREAM_BYTES_PER_SEC = 8 * 1024 * 1024;

export class Prefaulter {
  /** Element 0 is the position from which the writer must call `advance` again. */
  readonly nextAdvancePosition = new Float64Array(1);
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  // The fractional initial values make V8 store these fields as doubles from the start.
  #touchedEnd = -0.5;
  #burstStartPosition = -0.5;
  #burstStartNs = Number.NEGATIVE_INFINITY;

  constructor(terms: readonly AtomicBuffer[], clock: Pick<Clock, 'nanoTime'>) {
    this.#terms = terms;
    this.#termLength = (terms[0] as AtomicBuffer).capacity;
    this.#clock = clock;
  }

  /**
   * Touches the next pages once the writer has reached `nextAdvancePosition`. Both arguments hold a stream position in
   * element 0.
   *
   * @param limit no page beyond it is touched, because the driver may not have reserved that memory.
   */
  advance(writer: Float64Array, limit: Float64Array): void {
    const position = writer[0] as number;
    if (position < (this.nextAdvancePosition[0] as number)) {
      return;
    }
    const nowNs = this.#clock.nanoTime();
    if (
      (position - this.#burstStartPosition) * NS_PER_SECOND <
      (nowNs - this.#burstStartNs) * FAST_STREAM_BYTES_PER_SEC
    ) {
      this.#burstStartPosition = position;
      this.#burstStartNs = nowNs;
    }
    const burstLength = position - this.#burstStartPosition;
    const ringLength = this.#terms.length * this.#termLength;
    const batchLength = Math.min(Math.max(burstLength * PREFAULT_BURST_FRACTION, PAGE_LENGTH), MAX_PREFAULT_BYTES);
    let end = Math.max(this.#touchedEnd, Math.ceil(position / PAGE_LENGTH) * PAGE_LENGTH);
    if (burstLength > ringLength) {
      // The writer has gone through all terms, so all pages are mapped. They stay mapped while the stream stays fast.
      end = position + FAST_STREAM_BYTES_PER_SEC;
      this.#burstStartPosition = position - ringLength;
      this.#burstStartNs = nowNs - (ringLength * NS_PER_SECOND) / FAST_STREAM_BYTES_PER_SEC;
    } else {
      const maxEnd = Math.min(end + batchLength, limit[0] as number);
      for (; end + PAGE_LENGTH <= maxEnd; end += PAGE_LENGTH) {
        const term = this.#terms[Math.floor((end % ringLength) / this.#termLength)] as AtomicBuffer;
        // an atomic load, because the compiler could remove a plain one
        Atomics.load(term.int32, (end % this.#termLength) >> 2);
      }
      this.#touchedEnd = end;
    }
    this.nextAdvancePosition[0] = Math.max(end, position + PAGE_LENGTH) - PAGE_LENGTH / 2;
  }
}
