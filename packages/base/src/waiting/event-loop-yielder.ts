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
const MAX_STRIDE = 16;
const FAST_STRIDE_NS = TIME_SLICE_NS / 4;

/**
 * Returns the number of calls or polls until the clock is read again.
 *
 * @param elapsedNs the time that the last `stride` calls or polls took.
 */
export function nextStride(stride: number, elapsedNs: number): number {
  return elapsedNs < FAST_STRIDE_NS ? Math.min(2 * stride, MAX_STRIDE) : 1;
}

export class EventLoopYielder {
  readonly #clock: NanoClock;
  readonly #scheduler: Pick<Scheduler, 'soon'>;
  /** Resolves in the next event loop iteration. While this field is set, no iteration has started since `#sinceNs`. */
  #nextIteration: Promise<void> | undefined;
  #sinceNs: number;
  #lastReadNs: number;
  #stride = 1;
  #countdown = 1;

  constructor({ clock, scheduler }: { readonly clock: NanoClock; readonly scheduler: Pick<Scheduler, 'soon'> }) {
    this.#clock = clock;
    this.#scheduler = scheduler;
    this.#sinceNs = this.#lastReadNs = clock.nanoTime();
  }

  /** Counts one call. @returns a promise to await if the time slice is used up; otherwise undefined. */
  yieldIfDue(): Promise<void> | undefined {
    return --this.#countdown > 0 ? undefined : this.#check();
  }

  /**
   * Returns a promise that settles like `result`, but only in the next event loop iteration if the time slice is used
   * up.
   */
  settleFairly<T>(result: Promise<T>): Promise<T> {
    const nextIteration = this.yieldIfDue();
    return nextIteration === undefined ? result : settleAfter(nextIteration, result);
  }

  #check(): Promise<void> | undefined {
    const nowNs = this.#clock.nanoTime();
    this.#countdown = this.#stride = nextStride(this.#stride, nowNs - this.#lastReadNs);
    this.#lastReadNs = nowNs;
    if (nowNs - this.#sinceNs < TIME_SLICE_NS) {
      return undefined;
    }
    if (this.#nextIteration === undefined) {
      this.#watchIteration(nowNs);
      return undefined;
    }
    this.#countdown = 1; // later calls wait too, so that promises settle in order
    return this.#nextIteration;
  }

  #watchIteration(nowNs: number): void {
    this.#sinceNs = nowNs;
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
