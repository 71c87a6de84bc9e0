// SPDX-License-Identifier: Apache-2.0
const TWO_POW_32 = 2 ** 32;
/** After this many rounds, each bit of the generator's state depends on all bits of the seed (the log position). */
const SEED_ROUNDS = 15;

/**
 * Random numbers that are the same on all members. They are derived from the position of the entry that the service
 * handles, so no state has to be saved in a snapshot. Anyone who knows the log can predict them: never use them for
 * secrets. The generator is sfc32, which has 128 bits of state. The algorithm can't be changed once logs exist.
 */
export class ClusterRandom {
  #logPosition = -1;
  #a = 0;
  #b = 0;
  #c = 0;
  #counter = 0;

  /** @returns a number in the range [0, 1), with 53 random bits. */
  next(logPosition: number): number {
    if (logPosition !== this.#logPosition) {
      this.#logPosition = logPosition;
      this.#a = 0;
      this.#b = logPosition | 0;
      this.#c = Math.floor(logPosition / TWO_POW_32);
      this.#counter = 1;
      for (let round = 0; round < SEED_ROUNDS; round++) {
        this.#nextWord();
      }
    }
    return ((this.#nextWord() >>> 11) * TWO_POW_32 + this.#nextWord()) / 2 ** 53;
  }

  #nextWord(): number {
    const word = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + word) | 0;
    return word >>> 0;
  }
}
