// SPDX-License-Identifier: Apache-2.0
/** The seed of scripted simulations and property tests. `AERON_SIM_SEED=2 npm test -- PATH` gives them other runs. */
export const SEED = Number(process.env['AERON_SIM_SEED'] ?? 1);
