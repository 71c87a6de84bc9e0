// SPDX-License-Identifier: Apache-2.0
/**
 * Touches the pages of a log just ahead of its writer. Otherwise the writer and a polling reader fault on a new page at
 * the same moment, and one of them sleeps on the page's lock. A fast stream touches a batch of pages, so that few
 * messages wait for a page fault. See docs/internals/transport.md#page-faults.
 *
 * @hot
 */
import { type AtomicBuffer, type Clock, NS_PER_SECOND } from '@aeron/core/internal';

const PAGE_LENGTH = 4096;
const MAX_BATCH_LENGTH = 128 * 1024;
/** A batch is at most this fraction of the current burst, because its pages stay allocated if the stream goes idle. */
const BATCH_FRACTION = 1 / 16;
/** Above this rate, the driver lets a stream keep its pages for the next lap around the log. */
export const FAST_BYTES_PER_SECOND = 8 * 1024 * 1024;

export class Prefaulter {
  /** Element 0 is the position from which the writer must call `advance` again. */
  readonly duePosition = new Float64Array(1);
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  // The fractional initial values make V8 store these fields as doubles from the start.
  #touchedEnd = -0.5;
  #burstPosition = -0.5;
  #burstNs = Number.NEGATIVE_INFINITY;

  constructor(terms: readonly AtomicBuffer[], clock: Pick<Clock, 'nanoTime'>) {
    this.#terms = terms;
    this.#termLength = (terms[0] as AtomicBuffer).capacity;
    this.#clock = clock;
  }

  /**
   * Touches the next pages if they are due. Both arguments hold a stream position in element 0.
   *
   * @param limit no page beyond it is touched, because the driver may not have reserved that memory.
   */
  advance(writer: Float64Array, limit: Float64Array): void {
    const position = writer[0] as number;
    if (position < (this.duePosition[0] as number)) {
      return;
    }
    const nowNs = this.#clock.nanoTime();
    if ((position - this.#burstPosition) * NS_PER_SECOND < (nowNs - this.#burstNs) * FAST_BYTES_PER_SECOND) {
      this.#burstPosition = position;
      this.#burstNs = nowNs;
    }
    const burstLength = position - this.#burstPosition;
    const ringLength = this.#terms.length * this.#termLength;
    const batchLength = Math.min(Math.max(burstLength * BATCH_FRACTION, PAGE_LENGTH), MAX_BATCH_LENGTH);
    let end = Math.max(this.#touchedEnd, Math.ceil(position / PAGE_LENGTH) * PAGE_LENGTH);
    if (burstLength > ringLength) {
      // All pages are mapped after a whole lap. They stay mapped if the stream is still fast at the next check.
      end = position + FAST_BYTES_PER_SECOND;
      this.#burstPosition = position - ringLength;
      this.#burstNs = nowNs - (ringLength * NS_PER_SECOND) / FAST_BYTES_PER_SECOND;
    } else {
      const maxEnd = Math.min(end + batchLength, limit[0] as number);
      for (; end + PAGE_LENGTH <= maxEnd; end += PAGE_LENGTH) {
        const term = this.#terms[Math.floor((end % ringLength) / this.#termLength)] as AtomicBuffer;
        Atomics.load(term.int32, (end % this.#termLength) >> 2); // the compiler could remove a plain load
      }
      this.#touchedEnd = end;
    }
    this.duePosition[0] = Math.max(end, position + PAGE_LENGTH) - PAGE_LENGTH / 2;
  }
}
