// SPDX-License-Identifier: Apache-2.0
/**
 * Stands in for the subscribers of a stream that have `latest=true`. It reads at the conductor's speed, so flow control
 * never waits for them. It keeps the newest message, and what they have not read while that costs the stream nothing.
 * Conductor only.
 *
 *     cleared ┐  kept     a subscriber      newest message     position
 *     ────────┴───┼────────────┼──────────────├──────────┤────────┼────▶
 */
import {
  FRAME_ALIGNMENT,
  KeptRange,
  NewestMessageScanner,
  NOTHING_KEPT,
  type ScannedLog,
} from '@aeron/codecs/internal';
import { AtomicBuffer, AtomicCounter, COUNTER_LENGTH } from '@aeron/core/internal';

/** After the end of a stream, its subscribers have this long to read the rest. */
const DRAIN_TIMEOUT_NS = 5e9;

export class ProxySubscriber {
  /** The position that flow control sees. It is not in the driver's counters. */
  readonly counter = new AtomicCounter(AtomicBuffer.allocate(COUNTER_LENGTH), 0);
  /** The position counters of the real subscribers. */
  readonly positions = new Set<AtomicCounter>();
  /** The log must stay intact from here on. */
  keptPosition: number;
  readonly #scanner: NewestMessageScanner;
  readonly #range: KeptRange;
  #newestPosition: number;
  #drainDeadlineNs: number | undefined;
  #isDrainOver = false;

  constructor(log: ScannedLog, position: number) {
    this.#scanner = new NewestMessageScanner(log, position);
    this.#range = new KeptRange(log.metadata);
    this.keptPosition = this.#newestPosition = position;
    this.counter.set(position);
    this.#range.publish(position, position);
  }

  /** The start of the next message, unless that is no longer kept. */
  get joinPosition(): number {
    return Math.max(this.#scanner.boundary, this.keptPosition);
  }

  /**
   * Reads the frames that start before `limit`.
   *
   * @param maxKeptLength a subscriber that is further behind is overrun.
   */
  advance(limit: number, maxKeptLength: number): void {
    const scanner = this.#scanner;
    scanner.scan(limit);
    const floor = Math.max(scanner.position - maxKeptLength, this.keptPosition);
    let newest = scanner.newestStart;
    if (newest < floor) {
      newest = scanner.boundary < floor ? scanner.position : scanner.boundary;
    }
    let kept = newest;
    for (const counter of this.positions) {
      const position = counter.get();
      if (position >= floor && position < kept) {
        kept = position - (position % FRAME_ALIGNMENT);
      }
    }
    if (kept !== this.keptPosition || newest !== this.#newestPosition) {
      this.keptPosition = kept;
      this.#newestPosition = newest;
      this.#range.publish(kept, newest);
    }
    this.counter.set(scanner.position);
  }

  onDrainingTick(nowNs: number): void {
    this.#drainDeadlineNs ??= nowNs + DRAIN_TIMEOUT_NS;
    this.#isDrainOver = nowNs >= this.#drainDeadlineNs;
  }

  /** Whether the stream may end, because the subscribers have read it up to `position` or have had their time. */
  isDrained(position: number): boolean {
    return this.#isDrainOver || [...this.positions].every((counter) => counter.get() >= position);
  }

  /** A subscriber that was removed may still be reading. */
  close(): void {
    this.#range.publish(NOTHING_KEPT, this.#newestPosition);
  }
}
