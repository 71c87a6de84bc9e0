// SPDX-License-Identifier: Apache-2.0
/**
 * The timers of the services, in cluster time. All members keep them; only the leader expires them. They are stored in
 * a binary heap, so deadlines are exact and each operation is O(log n).
 *
 * @source aeron-cluster/PriorityHeapTimerService
 */
import { Heap } from '@aeron/core/internal';

/** A timer. The service chooses its id and deadline, which may use all 64 bits. */
export interface Timer {
  readonly correlationId: bigint;
  readonly deadline: bigint;
}

/** Handles an expired timer. Returning false keeps the timer in the heap, and ends the poll. */
type TimerHandler = (timer: Timer) => boolean;

/** The maximum number of timers that expire in one poll. */
export const TIMER_POLL_LIMIT = 20;

/** Minimum number of cancelled or rescheduled timers in the heap before it is compacted. */
const MIN_STALE_TIMERS_TO_COMPACT = 64;

export class TimerHeap {
  /** The heap also holds cancelled and rescheduled timers. Only the timers in `#byId` are valid. */
  #heap = new Heap(compareTimers);
  readonly #byId = new Map<bigint, Timer>();

  get size(): number {
    return this.#byId.size;
  }

  /** A lower bound for the next deadline. After a poll that expires no timer, it is in the future. */
  get earliestDeadline(): number {
    return Number(this.#heap.first?.deadline ?? Number.POSITIVE_INFINITY);
  }

  get(correlationId: bigint): Timer | undefined {
    return this.#byId.get(correlationId);
  }

  /** Schedules a timer, replacing any timer with the same id. */
  schedule(timer: Timer): void {
    this.#byId.set(timer.correlationId, timer);
    this.#heap.push(timer);
    if (this.#heap.length > MIN_STALE_TIMERS_TO_COMPACT + 2 * this.#byId.size) {
      this.#heap = new Heap(compareTimers, this.#byId.values());
    }
  }

  /** @returns whether there was such a timer. */
  cancel(correlationId: bigint): boolean {
    return this.#byId.delete(correlationId);
  }

  /** Passes each timer that is due at `now` to the handler, earliest first. @returns the number of expired timers. */
  poll(now: number, onExpired: TimerHandler): number {
    let count = 0;
    for (let first = this.#heap.first; first !== undefined && count < TIMER_POLL_LIMIT; first = this.#heap.first) {
      const isCurrent = this.#byId.get(first.correlationId) === first;
      if (isCurrent && (first.deadline > now || !onExpired(first))) {
        break;
      }
      this.#heap.pop();
      if (isCurrent) {
        this.#byId.delete(first.correlationId);
        count++;
      }
    }
    return count;
  }

  timers(): Iterable<Timer> {
    return this.#byId.values();
  }
}

/** Orders by deadline, then by id, so that the order is the same on all members. */
export function compareTimers(left: Timer, right: Timer): number {
  if (left.deadline !== right.deadline) {
    return left.deadline < right.deadline ? -1 : 1;
  }
  return left.correlationId === right.correlationId ? 0 : left.correlationId < right.correlationId ? -1 : 1;
}
