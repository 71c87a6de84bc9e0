// SPDX-License-Identifier: Apache-2.0
/**
 * A promise that settles at once resumes its caller in a microtask, so a loop of such calls never lets timers and I/O
 * run. Every awaited call therefore passes through here. Once the event loop has been held up for a millisecond, its
 * promise settles in the next turn. The work of the call is not delayed.
 */
import type { NanoClock, Scheduler } from './time.ts';

/** How long calls and polls may follow each other directly. */
export const TURN_BUDGET_NS = 1_000_000;
/** Reading the clock costs as much as a short call. So while steps are quick, it is read only once per this many. */
const MAX_STRIDE = 16;
const QUICK_STRIDE_NS = TURN_BUDGET_NS / 4;

/**
 * The number of steps until the next reading of the clock.
 *
 * @param elapsedNs what the last `stride` steps have taken.
 */
export function nextStride(stride: number, elapsedNs: number): number {
  return elapsedNs < QUICK_STRIDE_NS ? Math.min(2 * stride, MAX_STRIDE) : 1;
}

export class Turns {
  readonly #clock: NanoClock;
  readonly #scheduler: Pick<Scheduler, 'soon'>;
  /** Resolves in the next turn. While it is defined, the event loop has not turned since `#sinceNs`. */
  #nextTurn: Promise<void> | undefined;
  #sinceNs: number;
  #lastReadNs: number;
  #stride = 1;
  #countdown = 1;

  constructor({ clock, scheduler }: { readonly clock: NanoClock; readonly scheduler: Pick<Scheduler, 'soon'> }) {
    this.#clock = clock;
    this.#scheduler = scheduler;
    this.#sinceNs = this.#lastReadNs = clock.nanoTime();
  }

  /** Counts a step. @returns what to await if the turn is over. */
  due(): Promise<void> | undefined {
    return --this.#countdown > 0 ? undefined : this.#check();
  }

  /** @returns a promise that settles as `result` does, but not in a turn that is over. */
  pass<T>(result: Promise<T>): Promise<T> {
    const nextTurn = this.due();
    return nextTurn === undefined ? result : settleAfter(nextTurn, result);
  }

  #check(): Promise<void> | undefined {
    const nowNs = this.#clock.nanoTime();
    this.#countdown = this.#stride = nextStride(this.#stride, nowNs - this.#lastReadNs);
    this.#lastReadNs = nowNs;
    if (nowNs - this.#sinceNs < TURN_BUDGET_NS) {
      return undefined;
    }
    if (this.#nextTurn === undefined) {
      this.#watchTurn(nowNs);
      return undefined;
    }
    this.#countdown = 1; // later calls wait too, so that promises settle in order
    return this.#nextTurn;
  }

  #watchTurn(nowNs: number): void {
    this.#sinceNs = nowNs;
    this.#nextTurn = new Promise((resolve) => {
      this.#scheduler.soon(() => {
        this.#nextTurn = undefined;
        resolve();
      });
    });
  }
}

/** Apart from `pass`, because a closure makes every call of its function allocate. */
function settleAfter<T>(nextTurn: Promise<void>, result: Promise<T>): Promise<T> {
  return result.finally(() => nextTurn);
}
