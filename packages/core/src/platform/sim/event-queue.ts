// SPDX-License-Identifier: Apache-2.0
/** Implements virtual time. Callbacks run in time order, and callbacks with the same time run in insertion order. */

/** A scheduled event, which is also the handle for `cancel`. Cancelling clears its `callback`. */
export interface SimulatedEvent {
  readonly timeNs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

/** The queue of pending events. Virtual time advances only when this queue runs. */
export class EventQueue {
  readonly #heap: SimulatedEvent[] = [];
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
    this.#siftUp(this.#heap.length - 1);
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
    for (let next = this.#heap[0]; next !== undefined && next.timeNs <= timeNs; next = this.#heap[0]) {
      this.#removeFirst();
      this.#nowNs = next.timeNs;
      if (next.callback !== undefined) {
        count++;
        next.callback();
      }
    }
    this.#nowNs = Math.max(this.#nowNs, timeNs);
    return count;
  }

  #removeFirst(): void {
    const last = this.#heap.pop();
    if (last !== undefined && this.#heap.length > 0) {
      this.#heap[0] = last;
      this.#siftDown();
    }
  }

  #siftUp(start: number): void {
    const heap = this.#heap;
    for (let index = start; index > 0; ) {
      const parent = (index - 1) >> 1;
      if (!isBefore(heap[index], heap[parent])) {
        return;
      }
      this.#swap(index, parent);
      index = parent;
    }
  }

  #siftDown(): void {
    const heap = this.#heap;
    for (let index = 0; ; ) {
      const left = 2 * index + 1;
      const child = isBefore(heap[left + 1], heap[left]) ? left + 1 : left;
      if (!isBefore(heap[child], heap[index])) {
        return;
      }
      this.#swap(index, child);
      index = child;
    }
  }

  #swap(a: number, b: number): void {
    const heap = this.#heap;
    const moved = heap[a] as SimulatedEvent;
    heap[a] = heap[b] as SimulatedEvent;
    heap[b] = moved;
  }
}

function isBefore(a: SimulatedEvent | undefined, b: SimulatedEvent | undefined): boolean {
  if (a === undefined || b === undefined) {
    return a !== undefined;
  }
  return a.timeNs < b.timeNs || (a.timeNs === b.timeNs && a.sequence < b.sequence);
}
