// SPDX-License-Identifier: Apache-2.0
/** Whole nodes under random faults. The seed also chooses the size and the settings of the cluster. */
import { type SimulatedCluster, type SimulationReport, simulate } from '@aeron/cluster/testing';
import { SeededRandom } from '@aeron/core/testing';
import { createTally } from './tally-service.ts';

export function randomRun(seed: number, log: (line: string) => void = () => undefined): Promise<SimulationReport> {
  const sizes = new SeededRandom(seed);
  const nodes = sizes.pick([1, 3, 3, 3, 3, 3, 3, 5, 5, 7]);
  const service = Array.from({ length: sizes.pick([1, 1, 1, 2, 3]) }, () => createTally);
  const properties = {
    'aeron.cluster.timer.service.supplier': sizes.pick(['wheel', 'heap']),
    'aeron.cluster.retention.snapshots': sizes.pick(['0', '0', '1', '2']),
    'aeron.cluster.retention.interval': '1s',
  };
  return simulate({ service, nodes, seed, log, properties }, async (cluster) => {
    await Promise.all([
      cluster.runFaults({ message: (random, index) => `${index} ${'x'.repeat(random.pick([0, 0, 100, 7000]))}` }),
      sizes.chance(0.6) && stallParts(cluster, sizes),
    ]);
    await cluster.until(() => cluster.nodes.every(({ services }) => services.every(({ isComplete }) => isComplete)));
  });
}

/** Short stalls of single parts, and more snapshots, beside the faults. They change the order in which the parts of a node see things. */
async function stallParts(cluster: SimulatedCluster, random: SeededRandom): Promise<void> {
  for (const endMs = cluster.nowMs + 12_000; cluster.nowMs < endMs; ) {
    await cluster.advance(random.nextBetween(200, 800));
    if (random.chance(0.2)) {
      cluster.requestSnapshot();
    }
    const node = random.pick(cluster.nodes);
    node.pause(random.pick(['driver', 'archive', 'module', 'service'] as const));
    await cluster.advance(random.nextInt(400));
    node.resume();
  }
}
