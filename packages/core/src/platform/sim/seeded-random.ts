// SPDX-License-Identifier: Apache-2.0
/**
 * Random numbers that a seed makes reproducible: xoshiro128** seeded by splitmix32. They are for simulations and tests,
 * not for secrets. Give each independent consumer its own generator from `fork`. Otherwise the results would depend on
 * the order in which the consumers draw numbers.
 */

const TWO_POW_32 = 4294967296;
const GOLDEN_GAMMA = 0x9e3779b9;

/** A generator of random numbers. */
export class SeededRandom {
  #a: number;
  #b: number;
  #c: number;
  #d: number;

  /** @param seed a safe integer. All 53 bits affect the sequence. */
  constructor(seed: number) {
    let state = (seed ^ Math.imul(Math.floor(seed / TWO_POW_32) | 0, GOLDEN_GAMMA)) | 0;
    const next = (): number => {
      state = (state + GOLDEN_GAMMA) | 0;
      let mixed = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
      mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
      return mixed ^ (mixed >>> 16);
    };
    this.#a = next();
    this.#b = next();
    this.#c = next();
    this.#d = next() | 1; // the state must not be all zeros
  }

  /** Returns a random signed 32-bit integer. */
  nextInt32(): number {
    const product = Math.imul(this.#b, 5);
    const result = Math.imul((product << 7) | (product >>> 25), 9);
    const shifted = this.#b << 9;
    this.#c ^= this.#a;
    this.#d ^= this.#b;
    this.#b ^= this.#c;
    this.#a ^= this.#d;
    this.#c ^= shifted;
    this.#d = (this.#d << 11) | (this.#d >>> 21);
    return result;
  }

  /** Returns a number from 0 to below 1, with 53 random bits. */
  nextFloat(): number {
    const high = this.nextInt32() >>> 5;
    const low = this.nextInt32() >>> 6;
    return (high * 67108864 + low) / 9007199254740992;
  }

  /** Returns an integer that is at least 0 and less than `bound`. `bound` must be between 1 and 2^53. */
  nextInt(bound: number): number {
    return Math.floor(this.nextFloat() * bound);
  }

  /** Returns an integer from `low` to `high`, inclusive. */
  nextBetween(low: number, high: number): number {
    return low + this.nextInt(high - low + 1);
  }

  /** Returns true with this probability. A probability of 0 or 1 does not advance the generator. */
  chance(probability: number): boolean {
    if (probability <= 0) {
      return false;
    }
    return probability >= 1 || this.nextFloat() < probability;
  }

  pick<T>(values: readonly T[]): T {
    if (values.length === 0) {
      throw new RangeError('no values to pick from');
    }
    return values[this.nextInt(values.length)] as T;
  }

  /** Shuffles the array in place. */
  shuffle<T>(values: T[]): T[] {
    for (let i = values.length - 1; i > 0; i--) {
      const j = this.nextInt(i + 1);
      const swapped = values[i] as T;
      values[i] = values[j] as T;
      values[j] = swapped;
    }
    return values;
  }

  fill(target: Uint8Array): Uint8Array {
    for (let i = 0; i < target.length; i++) {
      target[i] = this.nextInt32();
    }
    return target;
  }

  /** Returns an independent generator, seeded by this one. */
  fork(): SeededRandom {
    return new SeededRandom((this.nextInt32() >>> 0) * 2097152 + (this.nextInt32() >>> 11));
  }
}
