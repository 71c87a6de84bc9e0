// SPDX-License-Identifier: Apache-2.0
/** The scenarios of the simulation, by name. */

import type { Properties } from '../settings/row.ts';
import { SettingsRun } from '../settings/simulated-run.ts';
import { DiagnosesRun } from './advice/diagnoses-run.ts';
import { ArchiveSimulation } from './archive/archive-simulation.ts';
import { ChangesSimulation } from './archive/changes-simulation.ts';
import { FeedSimulation } from './archive/feed/feed-simulation.ts';
import { StorageSimulation } from './archive/storage-simulation.ts';
import { OperatorRun } from './cluster-nodes/operator/operator-run.ts';
import { ReleaseRun } from './cluster-nodes/releases/release-run.ts';
import { StorageRun } from './cluster-nodes/storage/storage-run.ts';
import { SwarmRun } from './cluster-nodes/swarm/swarm-run.ts';
import { chooseTopicsPlan, TopicsRun } from './cluster-nodes/topics/topics-run.ts';
import { ClusterSimulation } from './consensus/cluster-simulation.ts';
import { ElectionStorm } from './consensus/election-storm.ts';
import { PermissionsRun } from './hostile/permissions-run.ts';
import { MemoryRun } from './memory/memory-run.ts';
import { ipcPlan } from './scenarios/ipc-scenario.ts';
import { type RunSummary, Simulation } from './simulation.ts';
import { UdpSimulation } from './udp/udp-simulation.ts';

/** One run with one seed. */
export interface SimulatedRun {
  readonly world: { readonly nowNs: number };
  /** Last of the things that happened. */
  readonly trace: readonly string[];
  /**
   * @param drawn the settings that the seed has drawn. The scenario's own override them. A scenario that runs models
   * or single classes, and no whole component, ignores them.
   * @throws the broken invariant.
   */
  run(drawn: Properties): Promise<RunSummary>;
}

export const SCENARIOS: Readonly<Record<string, (seed: number) => SimulatedRun>> = {
  'cluster-nodes': (seed) => new SwarmRun(seed),
  'cluster-operator': (seed) => new OperatorRun(seed),
  diagnoses: (seed) => new DiagnosesRun(seed),
  topics: (seed) => new TopicsRun(seed),
  gateways: (seed) => new TopicsRun(seed, { ...chooseTopicsPlan(seed), hasGateways: true, network: undefined }),
  storage: (seed) => new StorageRun(seed),
  permissions: (seed) => new PermissionsRun(seed),
  'service-releases': (seed) => new ReleaseRun(seed),
  settings: (seed) => new SettingsRun(seed),
  ipc: (seed) => new Simulation(seed, ipcPlan),
  memory: (seed) => new MemoryRun(seed),
  udp: (seed) => new UdpSimulation(seed),
  'udp-secure': (seed) => new UdpSimulation(seed, true),
  'cluster-secure': (seed) => new SwarmRun(seed, undefined, true),
  archive: (seed) => new ArchiveSimulation(seed),
  feed: (seed) => new FeedSimulation(seed),
  cluster: (seed) => new ClusterSimulation(seed),
  elections: (seed) => new ElectionStorm(seed),
  'archive-changes': (seed) => new ChangesSimulation(seed),
  'archive-storage': (seed) => new StorageSimulation(seed),
};
