// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by the step `simulation`.
/** Simulated drivers and applications on a faulty network. `npm run sim -- --scenario udp` runs many more seeds. */
import { runSeed } from '../run-seed.ts';
import { runSeeds } from '../run-seeds.ts';

const BUDGET_MS = 10_000;
const SEEDS_MIN = 8;

describe('drivers and their applications on a faulty network', () => {
  it('deliver all messages that can be delivered', async () => {
    const range = { first: 1, count: SEEDS_MIN, budgetMs: BUDGET_MS };
    const { seedCount, failures, messages, checkedLength, actions } = await runSeeds('udp', range);
    expect(failures).toEqual([]);
    // The runs prove something only if enough data was checked and the network was faulty.
    expect(messages).toBeGreaterThan(200 * seedCount);
    expect(checkedLength).toBeGreaterThan(500_000 * seedCount);
    const expected = ['kill driver', 'kill application', 'partition', 'slow receiver', 'weather'];
    expect(expected.filter((name) => !actions.has(name))).toEqual([]);
  });

  it('repeat a run exactly for the same seed, and differ for another seed', async () => {
    const [once, again] = [await runSeed('udp', 42), await runSeed('udp', 42)];
    expect(again).toEqual(once);
    expect((await runSeed('udp', 43)).fingerprint).not.toBe(once.fingerprint);
  });
});
