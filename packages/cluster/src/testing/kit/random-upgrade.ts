// SPDX-License-Identifier: Apache-2.0
/** The default script of a simulation with `upgradeFrom`: the members get a new release during random faults. */
import { toMilliseconds } from '@aeron/core/internal';
import { DEFAULT_DURATION_MS, type FaultOptions, runFaults } from './random-faults.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import type { Release } from './simulation-options.ts';

/** Long enough that the earlier release handles some messages, which the new one must then replay. */
const ROLLOUT_PAUSE_MS = 500;

/**
 * Deploys the release as the guide describes: a rolling upgrade if only the patch version differs, and otherwise after
 * a shutdown of the cluster.
 */
export async function runUpgrade(cluster: SimulatedCluster, release: Release, options: FaultOptions): Promise<void> {
  const { nodes, random } = cluster;
  const durationMs = toMilliseconds('durationMs', options.durationMs ?? DEFAULT_DURATION_MS);
  const halfDurationOptions = { ...options, durationMs: Math.ceil(durationMs / 2) };
  // The first half of the run creates a snapshot with the earlier release, which the new release must load.
  await cluster.runFaults(halfDurationOptions);
  if (nodes.some(({ appVersion }) => appVersion >> 8 !== cluster.appVersionOf(release) >> 8)) {
    await cluster.shutdown();
    for (const node of nodes) {
      cluster.deploy(node, release);
    }
    await cluster.settle();
    return cluster.runFaults(halfDurationOptions);
  }
  await runFaults(cluster, halfDurationOptions, async () => {
    for (const node of random.shuffle([...nodes])) {
      await cluster.advance(
        ROLLOUT_PAUSE_MS + random.nextInt(Math.ceil(halfDurationOptions.durationMs / nodes.length) + 1),
      );
      cluster.deploy(node, release);
    }
  });
}
