// SPDX-License-Identifier: Apache-2.0
/** Creates the name resolver that the settings select. The native-resource agent polls the resolver in its thread. */
import { SystemCounterId } from '@aeron/codecs/internal';
import { AtomicCounter, type Clock, DutyCycleTracker } from '@aeron/core/internal';
import type {
  NameParameter,
  NameResolution,
  NameResolver,
  NameResolverAgent,
  ResolvedAddress,
} from '../channels/name-resolver.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import { DriverNameResolver } from './driver-name-resolver.ts';
import { CsvNameResolver, DefaultNameResolver, parseCsvTable } from './name-resolvers.ts';
import { type ResolverCounterConfig, type ResolverCounterIds, ResolverCounters } from './resolver-counters.ts';
import type { DriverNameResolverConfig, NameResolverDependencies } from './resolver-dependencies.ts';

export interface NameResolverConfig
  extends ResolverCounterConfig,
    Omit<DriverNameResolverConfig, 'resolverName' | 'resolverInterface'> {
  /** A name resolution that takes longer than this threshold increments a system counter. */
  readonly nameResolverThresholdNs: number;
}

/**
 * A function with which an application supplies a custom name resolver.
 *
 * @param hosts a resolver that queries the operating system.
 */
export type NameResolverSupplier = (hosts: NameResolver) => NameResolver & Partial<NameResolverAgent>;

/**
 * Creates the name resolver.
 *
 * @param counterIds from `allocateResolverCounters` with the same settings.
 * @param supplier overrides the resolver that the settings select.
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
  const resolver = supplier === undefined ? selectResolver(config, counterIds, dependencies, hosts) : supplier(hosts);
  return new TimeTrackingNameResolver(resolver, clock, times, events);
}

function selectResolver(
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

// Measures how long name resolutions take, for the system counters. Runs in the native-resource agent.

type LookupDurationTracker = Pick<DutyCycleTracker, 'reportMeasurement'>;

/** @source aeron-driver/TimeTrackingNameResolver */
export class TimeTrackingNameResolver implements NameResolverAgent {
  readonly name: string;
  readonly #delegate: NameResolver & Partial<NameResolverAgent>;
  readonly #clock: Clock;
  readonly #durationTracker: LookupDurationTracker;
  readonly #events: DriverEvents;

  /** @param delegate the resolver to measure. `doWork` and `close` are forwarded to it, if it has these methods. */
  constructor(
    delegate: NameResolver & Partial<NameResolverAgent>,
    clock: Clock,
    times: LookupDurationTracker,
    events: DriverEvents,
  ) {
    this.#events = events;
    this.name = delegate.name;
    this.#delegate = delegate;
    this.#clock = clock;
    this.#durationTracker = times;
  }

  lookup(name: string, parameter: NameParameter, isReLookup: boolean): string {
    const startNs = this.#clock.nanoTime();
    let resolvedName: string | null = null;
    try {
      resolvedName = this.#delegate.lookup(name, parameter, isReLookup);
      return resolvedName;
    } finally {
      const durationNs = this.#clock.nanoTime() - startNs;
      this.#durationTracker.reportMeasurement(durationNs);
      if (this.#events.isOn.NAME_RESOLUTION_LOOKUP) {
        const resolverName = this.name;
        this.#events.log('NAME_RESOLUTION_LOOKUP', { resolverName, durationNs, name, isReLookup, resolvedName });
      }
    }
  }

  /** Resolves a host name, and measures the time until the result is polled, which is how long a client waits. */
  resolve(host: string, parameter: NameParameter, isReResolution: boolean): NameResolution {
    const startNs = this.#clock.nanoTime();
    const resolution = this.#delegate.resolve(host, parameter, isReResolution);
    let result: 'pending' | ResolvedAddress | undefined = 'pending';
    return {
      poll: () => {
        if (result === 'pending') {
          result = resolution.poll();
          if (result !== 'pending') {
            this.#onResolved(host, this.#clock.nanoTime() - startNs, isReResolution, result);
          }
        }
        return result;
      },
    };
  }

  get hasOwnWork(): boolean {
    return this.#delegate.doWork !== undefined;
  }

  doWork(): number {
    this.#events.refresh();
    return this.#delegate.doWork?.() ?? 0;
  }

  #onResolved(name: string, durationNs: number, isReResolution: boolean, result: ResolvedAddress | undefined): void {
    this.#durationTracker.reportMeasurement(durationNs);
    if (this.#events.isOn.NAME_RESOLUTION_RESOLVE) {
      const address = result?.address ?? null;
      const resolverName = this.name;
      this.#events.log('NAME_RESOLUTION_RESOLVE', { resolverName, durationNs, name, isReResolution, address });
    }
  }

  close(): void {
    this.#delegate.close?.();
  }
}
