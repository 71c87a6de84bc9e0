// SPDX-License-Identifier: Apache-2.0
/**
 * Clusters with members of both kinds. A leader of the reference implementation may lose entries in such weather, as
 * docs/interop.md explains; what must hold is that the cluster recovers, and that members of this implementation apply
 * nothing wrong.
 */
import { ClusterSimulation } from './cluster-simulation.ts';

const SEEDS = 60;
const MEMBER_IDS = [0, 1, 2];
/** One or two of the three, as bits. */
const MIXTURES = 6;

it('recovers, and applies nothing wrong on its own members', async () => {
  let weaknessCount = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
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
  expect(weaknessCount / SEEDS).toBeLessThan(0.1);
});
