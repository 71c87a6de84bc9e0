// SPDX-License-Identifier: Apache-2.0
/** The components and settings of a simulated cluster. */

import type { ConsensusModuleDependencies } from '../../module/base/consensus-module-options.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';

/** Returns the dependencies of the consensus module of a member. */
export type ModuleFactory = (
  memberId: number,
) => Pick<
  ConsensusModuleDependencies,
  'authenticator' | 'authorisationService' | 'clusterClock' | 'extension' | 'appVersionValidator'
>;

/** Creates a service with its initial state. It is called for each start of each node. */
export type ServiceFactory<Service extends ClusteredService = ClusteredService> = () => Service;

/**
 * The settings of a simulated node. Only paths and lengths differ from a real node. Short terms and segments make a run
 * cheap, and make it cross term and segment boundaries.
 */
export const SIMULATION_PROPERTIES: Readonly<Record<string, string>> = {
  'aeron.dir': '/dev/shm/aeron',
  'aeron.term.buffer.length': '64k',
  'aeron.ipc.term.buffer.length': '256k',
  'aeron.counters.buffer.length': '1m',
  'aeron.archive.dir': '/data/archive',
  'aeron.archive.segment.file.length': '256k',
  'aeron.archive.low.storage.space.threshold': '1m',
  'aeron.cluster.dir': '/data/cluster',
  'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
};
