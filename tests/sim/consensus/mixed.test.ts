// SPDX-License-Identifier: Apache-2.0
/**
 * Clusters with members of both kinds. A Java leader may lose entries at such fault rates, as docs/interop.md explains;
 * what must hold is that the cluster recovers, and that members of this implementation apply nothing wrong.
 */
import { seedOf } from '../../support/seed.ts';
import { ClusterSimulation } from './cluster-simulation.ts';
import { JAVA_GENERATIONS } from './java-rules.ts';

const SEEDS = 60;
const MEMBER_IDS = [0, 1, 2];
/** One or two of the three, as bits. */
const MIXTURES = 6;

it.each(JAVA_GENERATIONS)(
  'recovers with Java %s, and applies nothing wrong on its own members',
  async (javaGeneration) => {
    let weaknessCount = 0;
    for (let seed = seedOf(1); seed <= seedOf(SEEDS); seed++) {
      const mixture = (seed % MIXTURES) + 1;
      const javaMemberIds = MEMBER_IDS.filter((memberId) => (mixture & (1 << memberId)) !== 0);
      try {
        await new ClusterSimulation(seed, { memberCount: MEMBER_IDS.length, javaMemberIds, javaGeneration }).run();
      } catch (error) {
        const victim = /^\([abc]\) member (\d)/.exec((error as Error).message)?.[1];
        if (victim === undefined || !javaMemberIds.includes(Number(victim))) {
          throw new Error(`seed=${seed} javaMemberIds=${javaMemberIds}`, { cause: error });
        }
        weaknessCount++;
      }
    }
    expect(weaknessCount / SEEDS).toBeLessThan(0.1);
  },
);
