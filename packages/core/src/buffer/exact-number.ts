// SPDX-License-Identifier: Apache-2.0
/** Keeps public getters from rounding a 64-bit integer. */

/**
 * Converts a 64-bit integer to a number.
 *
 * @param alternative names the getter that returns the value as a bigint.
 * @throws RangeError if no number has this value.
 */
export function toExactNumber(value: bigint, alternative: string): number {
  const number = Number(value);
  if (BigInt(number) !== value) {
    throw new RangeError(`a number cannot hold this 64-bit integer exactly: value=${value}. Use ${alternative}`);
  }
  return number;
}
