// SPDX-License-Identifier: Apache-2.0
/**
 * The ranges that wait for the pacer before they are resent. The earliest in the stream goes first, because the
 * subscriber waits for it. The queue also remembers the ranges that were resent, because a receiver repeats a NAK until
 * the data arrives. Runs in the sender.
 *
 * @hot
 */
import type { CycleTime } from '@aeron/core/internal';

/** It holds all gaps that one receiver tracks, and as many that were resent. */
const CAPACITY = 128;

export class ResendQueue {
  readonly #termIds = new Int32Array(CAPACITY);
  readonly #starts = new Int32Array(CAPACITY);
  readonly #ends = new Int32Array(CAPACITY);
  /** The range has been resent up to this offset. */
  readonly #offsets = new Int32Array(CAPACITY);
  readonly #firstSentNs = new Float64Array(CAPACITY);
  readonly #lastSentNs = new Float64Array(CAPACITY);
  /** The slot of the first waiting range, and the slot that was filled last. */
  #head = 0;
  #tail = 0;
  #waitingCount = 0;

  get isEmpty(): boolean {
    return this.#waitingCount === 0;
  }

  /** This and the next two getters describe the rest of the first waiting range. */
  get termId(): number {
    return this.#termIds[this.#head] as number;
  }

  get termOffset(): number {
    return this.#offsets[this.#head] as number;
  }

  get length(): number {
    return (this.#ends[this.#head] as number) - this.termOffset;
  }

  /** When the frame at this offset was last resent: Infinity if it is waiting, and -Infinity if it is not known. */
  resentNs(termId: number, termOffset: number): number {
    let latestNs = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < CAPACITY; i++) {
      const start = this.#starts[i] as number;
      if (this.#termIds[i] === termId && termOffset >= start && termOffset < (this.#ends[i] as number)) {
        const offset = this.#offsets[i] as number;
        const firstSentNs = this.#firstSentNs[i] as number;
        // The pacer sends a range at a nearly constant rate.
        const durationNs = (this.#lastSentNs[i] as number) - firstSentNs;
        const sentNs = firstSentNs + (durationNs * (termOffset - start)) / (offset - start);
        latestNs = Math.max(latestNs, termOffset >= offset ? Number.POSITIVE_INFINITY : sentNs);
      }
    }
    return latestNs;
  }

  /** Adds a range up to the first part that is waiting already. @returns the added length; 0 if the queue is full. */
  add(termId: number, termOffset: number, length: number): number {
    if (this.#waitingCount === CAPACITY) {
      return 0;
    }
    let end = termOffset + length;
    for (let i = 0; i < CAPACITY; i++) {
      const offset = this.#offsets[i] as number;
      end = this.#termIds[i] === termId && this.#isWaiting(i) && offset > termOffset ? Math.min(end, offset) : end;
    }
    do {
      this.#tail = (this.#tail + 1) % CAPACITY;
    } while (this.#isWaiting(this.#tail));
    const index = this.#tail;
    this.#termIds[index] = termId;
    this.#starts[index] = termOffset;
    this.#offsets[index] = termOffset;
    this.#ends[index] = end;
    this.#waitingCount++;
    this.#preferHead(index);
    return end - termOffset;
  }

  /** Moves past the resent part of the first range. A length of 0 drops the rest, which could not be resent. */
  onResent(length: number, now: CycleTime): void {
    const index = this.#head;
    if (this.termOffset === this.#starts[index]) {
      this.#firstSentNs[index] = now.ns;
    }
    this.#lastSentNs[index] = now.ns;
    this.#offsets[index] = this.termOffset + length;
    if (length === 0 || this.length <= 0) {
      this.#ends[index] = this.termOffset;
      this.#waitingCount--;
      for (let i = 0; i < CAPACITY && this.#waitingCount > 0; i++) {
        this.#preferHead(i);
      }
    }
  }

  #isWaiting(index: number): boolean {
    return (this.#offsets[index] as number) < (this.#ends[index] as number);
  }

  #preferHead(index: number): void {
    const order =
      ((this.#termIds[index] as number) - this.termId) | 0 || (this.#offsets[index] as number) - this.termOffset;
    if (this.#isWaiting(index) && (order < 0 || !this.#isWaiting(this.#head))) {
      this.#head = index;
    }
  }
}
