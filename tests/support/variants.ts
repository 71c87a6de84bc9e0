// SPDX-License-Identifier: Apache-2.0
/**
 * Many tests apply to each threading mode, transport, version or seed. They run for a few of these variants, one of
 * each kind, so that CI stays short. With AERON_TEST_ALL_VARIANTS=true they run for all, as in `npm run weekly`.
 */

const RUNS_ALL = process.env['AERON_TEST_ALL_VARIANTS'] === 'true';

/** @param few returns true for the variants that always run. */
export function variants<T>(all: readonly T[], few: (variant: T, index: number) => boolean): readonly T[] {
  const chosen = RUNS_ALL ? all : all.filter(few);
  if (chosen.length === 0) {
    throw new Error(`the filter for CI matches no variant: variantCount=${all.length}`);
  }
  return chosen;
}
