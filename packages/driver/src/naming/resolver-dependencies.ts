// SPDX-License-Identifier: Apache-2.0
/** The dependencies of the name resolvers. */

import type { Clock, Datagrams, Dns, ErrorHandler } from '@aeron/core/internal';
import type { NameResolver } from '../channels/name-resolver.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { CounterMemory, ResolverCounters } from './resolver-counters.ts';

export interface NameResolverDependencies {
  readonly clock: Clock;
  readonly dns: Dns;
  readonly datagrams: Pick<Datagrams, 'open' | 'interfaces'>;
  readonly counters: CounterMemory;
  readonly events: DriverEvents;
  readonly onError: ErrorHandler;
}

export interface DriverNameResolverConfig {
  readonly resolverName: string;
  readonly resolverInterface: string;
  readonly resolverBootstrapNeighbor: readonly string[];
  readonly resolverNeighborTimeoutNs: number;
  readonly resolverSelfResolutionIntervalNs: number;
  readonly resolverNeighborResolutionIntervalNs: number;
  readonly resolverBootstrapNeighborResolutionIntervalNs: number;
  readonly mtuLength: number;
  readonly socketSendBufferLength: number;
  readonly socketReceiveBufferLength: number | undefined;
}

export interface DriverNameResolverDependencies extends NameResolverDependencies {
  /** Resolves host names, as opposed to driver names. */
  readonly hosts: NameResolver;
  readonly status: ResolverCounters;
}
