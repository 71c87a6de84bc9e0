// SPDX-License-Identifier: Apache-2.0
/**
 * Simulated runs of the archive's storage with crashes. `npm run sim -- --scenario archive-storage` runs many more
 * seeds.
 */
import { runSeed } from '../run-seed.ts';
import { runSeeds } from '../run-seeds.ts';

const BUDGET_MS = 2000;
const SEEDS_MIN = 8;

it('keeps all confirmed data and leaves no gap after crashes', async () => {
  const range = { first: 1, count: SEEDS_MIN, budgetMs: BUDGET_MS };
  const { failures, actions } = await runSeeds('archive-storage', range);
  expect(failures).toEqual([]);
  // The runs prove something only if these actions occurred in them.
  const expected = ['crash', 'durable', 'extend', 'stop'];
  expect(expected.filter((name) => !((actions.get(name) ?? 0) > SEEDS_MIN))).toEqual([]);
});

it('repeats a run exactly for the same seed', async () => {
  expect(await runSeed('archive-storage', 3)).toEqual(await runSeed('archive-storage', 3));
});
