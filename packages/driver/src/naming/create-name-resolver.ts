// SPDX-License-Identifier: Apache-2.0
/** Creates the name resolver according to the settings. Runs in the thread of the native-resource agent, which polls it. */
import { SystemCounterId } from '@aeron/codecs/internal';
import { AtomicCounter, DutyCycleTracker } from '@aeron/core/internal';
import { CsvNameResolver, parseCsvTable } from './csv-name-resolver.ts';
import { DefaultNameResolver } from './default-name-resolver.ts';
import { DriverNameResolver } from './driver-name-resolver.ts';
import type { NameResolver, NameResolverAgent } from './name-resolver.ts';
import { type ResolverCounterConfig, type ResolverCounterIds, ResolverCounters } from './resolver-counters.ts';
import type { DriverNameResolverConfig, NameResolverDependencies } from './resolver-dependencies.ts';
import { TimeTrackingNameResolver } from './time-tracking-name-resolver.ts';

export interface NameResolverConfig
  extends ResolverCounterConfig,
    Omit<DriverNameResolverConfig, 'resolverName' | 'resolverInterface'> {
  /** Resolutions that take longer are counted. */
  readonly nameResolverThresholdNs: number;
}

/** For applications with their own name resolution. @param hosts resolves names with the operating system. */
export type NameResolverSupplier = (hosts: NameResolver) => NameResolver & Partial<NameResolverAgent>;

/**
 * @param counterIds from `allocateResolverCounters` with the same settings.
 * @param supplier replaces the resolver of the settings.
 * @throws AeronError INVALID_URI for a malformed interface; ConfigurationError for a malformed table.
 */
export function createNameResolver(
  config: NameResolverConfig,
  counterIds: ResolverCounterIds,
  dependencies: NameResolverDependencies,
  supplier?: NameResolverSupplier,
): NameResolverAgent {
  const { counters, clock, events } = dependencies;
  const hosts = new DefaultNameResolver(dependencies);
  const counter = (id: number): AtomicCounter => new AtomicCounter(counters.valuesBuffer, id);
  const times = new DutyCycleTracker({
    maxCycleTime: counter(SystemCounterId.NAME_RESOLVER_MAX_TIME),
    cycleTimeThresholdExceededCount: counter(SystemCounterId.NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED),
    cycleTimeThresholdNs: config.nameResolverThresholdNs,
  });
  const resolver = supplier === undefined ? resolverOf(config, counterIds, dependencies, hosts) : supplier(hosts);
  return new TimeTrackingNameResolver(resolver, clock, times, events);
}

function resolverOf(
  config: NameResolverConfig,
  counterIds: ResolverCounterIds,
  dependencies: NameResolverDependencies,
  hosts: NameResolver,
): NameResolver & Partial<NameResolverAgent> {
  const { counters } = dependencies;
  switch (counterIds.kind) {
    case 'default':
      return hosts;
    case 'driver': {
      const { resolverName = '', resolverInterface = '', resolverBootstrapNeighbor } = config;
      const status = new ResolverCounters(counters, counterIds, resolverBootstrapNeighbor);
      return new DriverNameResolver({ ...config, resolverName, resolverInterface }, { ...dependencies, hosts, status });
    }
    case 'csv_table': {
      const rows = parseCsvTable(config.nameResolverInitArgs ?? '').map((row, index) => ({
        ...row,
        toggle: new AtomicCounter(counters.valuesBuffer, counterIds.toggleIds[index] ?? -1),
      }));
      return new CsvNameResolver(rows, hosts);
    }
  }
}
