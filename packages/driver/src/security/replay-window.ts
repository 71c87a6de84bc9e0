// SPDX-License-Identifier: Apache-2.0
/**
 * Accepts each counter of a session once, also out of order. The bits are a ring of words, as in RFC 6479.
 *
 * @hot
 */

const WORD_COUNT = 256;
/** Counters that are further behind the highest one are refused. */
export const REPLAY_WINDOW_LENGTH = (WORD_COUNT - 1) * 32;

export class ReplayWindow {
  highest = -1;
  readonly #words = new Int32Array(WORD_COUNT);

  isFresh(counter: number): boolean {
    if (counter > this.highest) {
      return true;
    }
    const word = this.#words[(counter >> 5) & (WORD_COUNT - 1)] as number;
    return this.highest - counter <= REPLAY_WINDOW_LENGTH && (word & (1 << (counter & 31))) === 0;
  }

  /** Call it only for a fresh counter of an authentic datagram. */
  accept(counter: number): void {
    const words = this.#words;
    const last = counter >> 5;
    if (counter > this.highest) {
      for (let i = Math.max((this.highest >> 5) + 1, last - WORD_COUNT + 1); i <= last; i++) {
        words[i & (WORD_COUNT - 1)] = 0;
      }
      this.highest = counter;
    }
    const index = last & (WORD_COUNT - 1);
    words[index] = (words[index] as number) | (1 << (counter & 31));
  }
}
