// SPDX-License-Identifier: Apache-2.0
/** Tests a service on a simulated cluster, in any test runner. See `aeron/cluster-testing.md`. @packageDocumentation */

export type { FaultName, FaultOptions } from './testing/kit/random-faults.ts';
export { simulateWork } from './testing/kit/service-thread.ts';
export {
  SimulationFailure,
  type SimulationReport,
  simulate,
} from './testing/kit/simulate.ts';
export type { SimulatedCluster, SimulationOptions } from './testing/kit/simulated-cluster.ts';
export type { CrashKind, FileCopy, NodeDisk, SimulatedNode } from './testing/kit/simulated-node.ts';
export type { ModuleFactory, Release, ServiceFactory } from './testing/kit/simulation-options.ts';
