// SPDX-License-Identifier: Apache-2.0
const GOLDEN = 0x9e3779b9;
const TWO_POW_32 = 4294967296;

/**
 * Random numbers that are the same on all members. They follow from the position of the entry that the service handles,
 * so they need no state, also after a restart from a snapshot. Anybody who knows the log can predict them: never use
 * them for secrets.
 */
export class ClusterRandom {
  #logPosition = -1;
  #high = 0;
  #low = 0;

  /** @returns a number in the range [0, 1). */
  next(logPosition: number): number {
    if (logPosition !== this.#logPosition) {
      this.#logPosition = logPosition;
      this.#high = mix(Math.floor(logPosition / TWO_POW_32) ^ GOLDEN);
      this.#low = mix((logPosition | 0) ^ this.#high);
    }
    this.#low = (this.#low + GOLDEN) | 0;
    return (mix(this.#low ^ this.#high) >>> 0) / TWO_POW_32;
  }
}

/** Spreads the bits of an int32: the finalizer of MurmurHash3. */
function mix(value: number): number {
  let mixed = value | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
