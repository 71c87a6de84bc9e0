// SPDX-License-Identifier: Apache-2.0
/** Exponential backoff: the delay doubles from `min` up to `max`, in the caller's unit of time. */
export class Backoff {
  readonly #min: number;
  readonly #max: number;
  #nextDelay: number;

  constructor(min: number, max: number) {
    this.#min = min;
    this.#max = max;
    this.#nextDelay = min;
  }

  /** Returns the next delay. @param randomInt32 if given, adds jitter: the result is 50 to 100 % of the delay. */
  next(randomInt32?: number): number {
    const delay = this.#nextDelay;
    this.#nextDelay = Math.min(2 * delay, this.#max);
    return randomInt32 === undefined ? delay : Math.ceil(delay * (0.75 + randomInt32 / 2 ** 33));
  }

  reset(): void {
    this.#nextDelay = this.#min;
  }
}
