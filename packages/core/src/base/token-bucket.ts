// SPDX-License-Identifier: Apache-2.0
/** Limits a rate, and allows a burst. The bucket starts full. */

export class TokenBucket {
  readonly #tokensPerMs: number;
  readonly #burst: number;
  #tokens: number;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(perSecond: number, burst: number) {
    this.#tokensPerMs = perSecond / 1000;
    this.#burst = burst;
    this.#tokens = burst;
  }

  /** Adds the tokens for the time that has passed. @returns the number of tokens. */
  balanceAt(nowMs: number): number {
    this.#tokens = Math.min(this.#burst, this.#tokens + (nowMs - this.#lastMs) * this.#tokensPerMs);
    this.#lastMs = nowMs;
    return this.#tokens;
  }

  /** Takes one token. @returns false if there is none. */
  take(nowMs: number): boolean {
    if (this.balanceAt(nowMs) < 1) {
      return false;
    }
    this.#tokens--;
    return true;
  }

  /** Takes `count` tokens for work that is already done. The balance may go negative, but not below `-count`. */
  charge(count: number): void {
    this.#tokens = Math.max(this.#tokens - count, -count);
  }
}
