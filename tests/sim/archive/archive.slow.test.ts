// SPDX-License-Identifier: Apache-2.0
/** Simulated runs of an archive with its clients. `npm run sim -- --scenario archive` runs many more seeds. */
import { runSeed } from '../run-seed.ts';
import { runSeeds } from '../run-seeds.ts';

const BUDGET_MS = 5000;
const SEEDS_MIN = 3;

it('loses nothing that was acknowledged, whatever fails around the archive', async () => {
  const range = { first: 1, count: SEEDS_MIN, budgetMs: BUDGET_MS };
  const { failures, actions } = await runSeeds('archive', range);
  expect(failures).toEqual([]);
  // The runs prove something only if these actions occurred in them.
  const expected = ['record', 'durable', 'resume'];
  expect(expected.filter((name) => !((actions.get(name) ?? 0) > SEEDS_MIN))).toEqual([]);
});

it('repeats a run exactly for the same seed', async () => {
  expect(await runSeed('archive', 7)).toEqual(await runSeed('archive', 7));
});

it('keeps recordings correct, or reports their corruption, while they are truncated, purged and replicated', async () => {
  const { failures, actions } = await runSeeds('archive-changes', { first: 1, count: 6, budgetMs: 0 });
  expect(failures).toEqual([]);
  expect(['truncate', 'purge segments', 'replicate', 'reported'].filter((name) => !actions.has(name))).toEqual([]);
});
