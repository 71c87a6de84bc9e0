// SPDX-License-Identifier: Apache-2.0
/**
 * Clusters with members of both kinds. A leader of the reference implementation may lose entries in such weather, as docs/interop.md explains; what must hold
 * is that the cluster recovers, and that members of this implementation apply nothing wrong.
 */
import { ClusterSimulation } from './cluster-simulation.ts';

const SEEDS = 100;
const BUDGET_MS = 10_000;
const SEEDS_MIN = 20;
const MEMBER_IDS = [0, 1, 2];
/** One or two of the three, as bits. */
const MIXTURES = 6;

it('recovers, and applies nothing wrong on its own members', async () => {
  const startMs = Date.now();
  let weaknessCount = 0;
  let seed = 1;
  for (; seed <= SEEDS_MIN || (seed <= SEEDS && Date.now() - startMs < BUDGET_MS); seed++) {
    const mixture = (seed % MIXTURES) + 1;
    const referenceMemberIds = MEMBER_IDS.filter((memberId) => (mixture & (1 << memberId)) !== 0);
    try {
      await new ClusterSimulation(seed, { memberCount: MEMBER_IDS.length, referenceMemberIds }).run();
    } catch (error) {
      const victim = /^\([abc]\) member (\d)/.exec((error as Error).message)?.[1];
      if (victim === undefined || !referenceMemberIds.includes(Number(victim))) {
        throw new Error(`seed=${seed} referenceMemberIds=${referenceMemberIds}`, { cause: error });
      }
      weaknessCount++;
    }
  }
  expect(weaknessCount / seed).toBeLessThan(0.1);
});
