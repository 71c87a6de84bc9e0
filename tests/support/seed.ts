// SPDX-License-Identifier: Apache-2.0
/** The seed of scripted simulations and property tests. `AERON_SIM_SEED=2 npm test -- PATH` gives them other runs. */
export const SEED = Number(process.env['AERON_SIM_SEED'] ?? 1);
if (!Number.isSafeInteger(SEED)) {
  throw new Error(`the seed must be an integer: AERON_SIM_SEED=${process.env['AERON_SIM_SEED']}`);
}

/** The seed of one of a test's numbered runs. It is that number, unless AERON_SIM_SEED is set. */
export function seedOf(runNumber: number): number {
  return runNumber + (SEED - 1) * 1000;
}
