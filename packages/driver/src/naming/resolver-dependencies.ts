// SPDX-License-Identifier: Apache-2.0
/** The dependencies of the name resolvers. */

import type { Clock, Datagrams, Dns, ErrorHandler } from '@aeron/core/internal';
import type { NameResolver } from '../channels/name-resolver.ts';
import type { DriverConfig } from '../config/driver-config.ts';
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

export type DriverNameResolverConfig = Pick<
  DriverConfig,
  (keyof DriverConfig & `resolver${string}`) | 'mtuLength' | `socket${'Send' | 'Receive'}BufferLength`
> & { readonly resolverName: string; readonly resolverInterface: string };

export interface DriverNameResolverDependencies extends NameResolverDependencies {
  /** Resolves host names, as opposed to driver names. */
  readonly hosts: NameResolver;
  readonly status: ResolverCounters;
}
