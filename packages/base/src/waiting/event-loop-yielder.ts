// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a loop of awaited calls from starving the event loop. A promise that settles immediately resumes its caller in
 * a microtask, so such a loop would never let timers and I/O run. Every awaited call therefore passes through here.
 * Once the event loop has been blocked for a millisecond, the call's promise settles only in the next iteration. The
 * work of the call is not delayed.
 */
import type { NanoClock, Scheduler } from './time.ts';

/** How long calls and polls may run back to back before they must yield to the event loop. */
export const TIME_SLICE_NS = 1_000_000;
/**
 * The maximum number of calls or polls between two clock reads. Reading the clock costs as much as a short call, so it
 * is read less often while calls are fast.
 */
const MAX_CALLS_PER_CLOCK_READ = 16;
const FAST_CALLS_THRESHOLD_NS = TIME_SLICE_NS / 4;

/**
 * Returns the number of calls or polls until the clock is read again.
 *
 * @param elapsedNs the time that the last `callsPerClockRead` calls or polls took.
 */
export function nextCallsPerClockRead(callsPerClockRead: number, elapsedNs: number): number {
  return elapsedNs < FAST_CALLS_THRESHOLD_NS ? Math.min(2 * callsPerClockRead, MAX_CALLS_PER_CLOCK_READ) : 1;
}

export class EventLoopYielder {
  readonly #clock: NanoClock;
  readonly #scheduler: Pick<Scheduler, 'soon'>;
  /** Resolves in the next event loop iteration. While it is set, no iteration has started since `#sliceStartNs`. */
  #nextIteration: Promise<void> | undefined;
  #sliceStartNs: number;
  #lastClockReadNs: number;
  #callsPerClockRead = 1;
  #callsUntilClockRead = 1;

  constructor({ clock, scheduler }: { readonly clock: NanoClock; readonly scheduler: Pick<Scheduler, 'soon'> }) {
    this.#clock = clock;
    this.#scheduler = scheduler;
    this.#sliceStartNs = this.#lastClockReadNs = clock.nanoTime();
  }

  /** Counts one call. @returns a promise to await if the time slice is used up; otherwise undefined. */
  yieldIfDue(): Promise<void> | undefined {
    return --this.#callsUntilClockRead > 0 ? undefined : this.#checkTimeSlice();
  }

  /** Settles like `result`, but waits for the next event loop iteration if the time slice is used up. */
  settleFairly<T>(result: Promise<T>): Promise<T> {
    const nextIteration = this.yieldIfDue();
    return nextIteration === undefined ? result : settleAfter(nextIteration, result);
  }

  #checkTimeSlice(): Promise<void> | undefined {
    const nowNs = this.#clock.nanoTime();
    this.#callsUntilClockRead = this.#callsPerClockRead = nextCallsPerClockRead(
      this.#callsPerClockRead,
      nowNs - this.#lastClockReadNs,
    );
    this.#lastClockReadNs = nowNs;
    if (nowNs - this.#sliceStartNs < TIME_SLICE_NS) {
      return undefined;
    }
    if (this.#nextIteration === undefined) {
      this.#startTimeSlice(nowNs);
      return undefined;
    }
    this.#callsUntilClockRead = 1; // later calls wait too, so that promises settle in order
    return this.#nextIteration;
  }

  #startTimeSlice(nowNs: number): void {
    this.#sliceStartNs = nowNs;
    this.#nextIteration = new Promise((resolve) => {
      this.#scheduler.soon(() => {
        this.#nextIteration = undefined;
        resolve();
      });
    });
  }
}

/** A separate function, because a closure inside `settleFairly` would make every call of it allocate. */
function settleAfter<T>(nextIteration: Promise<void>, result: Promise<T>): Promise<T> {
  return result.finally(() => nextIteration);
}
