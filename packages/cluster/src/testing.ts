// SPDX-License-Identifier: Apache-2.0
/**
 * Tests a service on a simulated cluster, in any test runner. See the guide `cluster-testing.md`.
 *
 * @packageDocumentation
 */
export type { FileCopy, NodeDisk } from './testing/kit/node-disk.ts';
export type { FaultName, FaultOptions } from './testing/kit/random-faults.ts';
export { SimulationFailure, type SimulationReport, simulate } from './testing/kit/simulate.ts';
export {
  type ServiceSimulation,
  type ServiceSimulationOptions,
  simulateService,
} from './testing/kit/simulate-service.ts';
export type { SimulatedCluster, SimulationOptions } from './testing/kit/simulated-cluster.ts';
export type { CrashKind, SimulatedNode } from './testing/kit/simulated-node.ts';
export type { ModuleFactory, ServiceFactory } from './testing/kit/simulation-options.ts';
