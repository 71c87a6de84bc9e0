// SPDX-License-Identifier: Apache-2.0
/** Whole nodes under random faults. The seed also chooses the size of the cluster. */
import { type SimulationReport, simulate } from '@aeron/cluster/testing';
import { SeededRandom } from '@aeron/core/testing';
import { createTally } from './tally-service.ts';

export function randomRun(seed: number, log: (line: string) => void = () => undefined): Promise<SimulationReport> {
  const sizes = new SeededRandom(seed);
  const nodes = sizes.pick([1, 3, 3, 3, 3, 3, 3, 5, 5, 7]);
  const service = Array.from({ length: sizes.pick([1, 1, 1, 2, 3]) }, () => createTally);
  return simulate({ service, nodes, seed, log }, async (cluster) => {
    await cluster.runFaults({ message: (random, index) => `${index} ${'x'.repeat(random.pick([0, 0, 100, 7000]))}` });
    await cluster.until(() => cluster.nodes.every(({ services }) => services.every(({ isComplete }) => isComplete)));
  });
}
