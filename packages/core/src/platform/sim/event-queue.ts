// SPDX-License-Identifier: Apache-2.0
/** Implements virtual time. Callbacks run in time order, and callbacks with the same time run in insertion order. */
import { Heap } from '../../base/heap.ts';

/** A scheduled event, which is also the handle for `cancel`. Cancelling clears its `callback`. */
export interface SimulatedEvent {
  readonly timeNs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

/** The queue of pending events. Virtual time advances only when this queue runs. */
export class EventQueue {
  readonly #heap = new Heap<SimulatedEvent>((a, b) => a.timeNs - b.timeNs || a.sequence - b.sequence);
  #sequence = 0;
  #nowNs = 0;

  get nowNs(): number {
    return this.#nowNs;
  }

  /** Number of queued events. A cancelled event counts until its scheduled time. */
  get length(): number {
    return this.#heap.length;
  }

  add(delayNs: number, callback: () => void): SimulatedEvent {
    const timeNs = this.#nowNs + Math.max(0, Math.round(delayNs));
    const event: SimulatedEvent = { timeNs, sequence: this.#sequence++, callback };
    this.#heap.push(event);
    return event;
  }

  cancel(event: SimulatedEvent): void {
    event.callback = undefined;
  }

  /**
   * Runs all events up to this time.
   *
   * @returns number of events. If a callback throws, time stops at its event, and later events stay in the queue.
   */
  runUntil(timeNs: number): number {
    let count = 0;
    for (let next = this.#heap.first; next !== undefined && next.timeNs <= timeNs; next = this.#heap.first) {
      this.#heap.pop();
      this.#nowNs = next.timeNs;
      if (next.callback !== undefined) {
        count++;
        next.callback();
      }
    }
    this.#nowNs = Math.max(this.#nowNs, timeNs);
    return count;
  }
}
