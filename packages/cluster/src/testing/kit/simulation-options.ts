// SPDX-License-Identifier: Apache-2.0
/** What a simulated cluster consists of. */

import type { ConsensusModuleWiring } from '../../module/consensus-module-options.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

/** Creates a service with its initial state. It is called for each start of each node. */
export type ServiceFactory<Service extends ClusteredService = ClusteredService> = () => Service;

/** The options of `simulate`. */
export interface SimulationOptions<Service extends ClusteredService = ClusteredService> {
  /** The service, or up to 10 of them in the order of their ids. */
  readonly service: ServiceFactory<Service> | readonly ServiceFactory<Service>[];
  /** Creates the code inside a consensus module, for each start of each node. With an extension, `service` is an empty list. The validator also holds for the services. */
  readonly module?:
    | ((
        memberId: number,
      ) => Pick<ConsensusModuleWiring, 'authenticator' | 'authorisationService' | 'extension' | 'appVersionValidator'>)
    | undefined;
  /** Number of members, from 1 to 9; default 3. */
  readonly nodes?: number;
  /** Decides everything that is random; default 1. */
  readonly seed?: number;
  /** Settings for drivers, archives, consensus modules and services, by their property names. Undefined stands for the default of a real node. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** Whether a node may end with an error; default false, and then such an error fails the simulation. */
  readonly allowsNodeFailures?: boolean;
  /** Whether a callback may throw without failing the simulation. A real cluster goes on. Default: `allowsNodeFailures`. */
  readonly allowsServiceErrors?: boolean;
  /** Whether the simulation fails if services act differently on two members; default true. Their entries are always compared. */
  readonly checksDeterminism?: boolean;
  /** Virtual time after which the simulation fails; default 10 minutes. */
  readonly timeLimitMs?: number;
  /** Virtual time of one duty cycle; default 1 ms. A longer one models slow machines, and makes a run under load cheaper. */
  readonly stepMs?: number;
  /** Called before the nodes start, for example to put key files on their hosts. */
  readonly prepare?: ((cluster: SimulatedCluster) => void) | undefined;
  /** Receives each line of the trace when it is written. */
  readonly log?: (line: string) => void;
}

/** Only paths and lengths differ from a real node. Short terms and segments make a run cheap, and let it cross their borders. */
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
