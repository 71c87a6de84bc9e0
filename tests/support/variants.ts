// SPDX-License-Identifier: Apache-2.0
/**
 * Many system tests apply to each threading mode, transport or seed. `npm test` runs them for a few of these variants, so that it stays
 * fast. `npm test -- --thorough`, a step of CI, runs them for all.
 */

/** Set by tools/bootstrap/run.mjs. */
const RUNS_ALL = process.env['AERON_TEST_ALL_VARIANTS'] === 'true';

/** @param few the variants for `npm test`: those for which it returns true. */
export function variants<T>(all: readonly T[], few: (variant: T, index: number) => boolean): readonly T[] {
  const chosen = RUNS_ALL ? all : all.filter(few);
  if (chosen.length === 0) {
    throw new Error('no variant is left for npm test');
  }
  return chosen;
}
