// SPDX-License-Identifier: Apache-2.0
/**
 * The counters of the name resolver. The conductor's thread allocates them before the agents start. After that, only
 * the native-resource agent writes their values and labels.
 */
import { DRIVER_COUNTERS, formatAddressAndPort, SystemCounterId } from '@aeron/codecs/internal';
import { AtomicCounter, type CountersManager, type SocketAddress } from '@aeron/core/internal';
import { nameResolverKind } from '../config/network-rules.ts';
import { type CsvRow, parseCsvTable } from './name-resolvers.ts';

export type ResolverCounterIds =
  | { readonly kind: 'default' }
  | {
      readonly kind: 'driver';
      readonly neighborsId: number;
      readonly cacheEntriesId: number;
      readonly bootstrapIds: readonly number[];
    }
  /** `toggleIds` has one counter id for each row of the name table. */
  | { readonly kind: 'csv_table'; readonly toggleIds: readonly number[] };

export interface ResolverCounterConfig {
  readonly nameResolverSupplier: 'default' | 'driver' | 'csv_table';
  readonly nameResolverInitArgs: string | undefined;
  readonly resolverName: string | undefined;
  readonly resolverInterface: string | undefined;
  readonly resolverBootstrapNeighbor: readonly string[];
}

/** The counter type for one row of the `csv_table` resolver's name table. @source aeron-driver/CsvTableNameResolver */
export const NAME_ENTRY_COUNTER = {
  typeId: 2001,
  label: 'NameEntry',
  key: 'int32 length, name',
  doc: 'Selects the host to which one name of the `csv_table` name resolver resolves. 0 selects the initial host of its row, 1 the re-resolution host, and -1 none.',
} as const;

/**
 * Allocates the counters of the configured resolver.
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use; CONFIGURATION for a malformed table.
 * @source aeron-driver/DriverNameResolver
 */
export function allocateResolverCounters(counters: CountersManager, config: ResolverCounterConfig): ResolverCounterIds {
  const { RESOLVER_NEIGHBORS, RESOLVER_CACHE_ENTRIES, RESOLVER_BOOTSTRAP_NEIGHBOR } = DRIVER_COUNTERS;
  const kind = nameResolverKind(config);
  switch (kind) {
    case 'default':
      return { kind };
    case 'driver':
      return {
        kind,
        neighborsId: counters.allocate(`${RESOLVER_NEIGHBORS.label}: bound `, RESOLVER_NEIGHBORS.typeId),
        cacheEntriesId: counters.allocate(
          `${RESOLVER_CACHE_ENTRIES.label}: name=${config.resolverName ?? ''}`,
          RESOLVER_CACHE_ENTRIES.typeId,
        ),
        bootstrapIds: config.resolverBootstrapNeighbor.map((neighbor, index) =>
          counters.allocate(bootstrapLabel(neighbor, undefined), RESOLVER_BOOTSTRAP_NEIGHBOR.typeId, (key) =>
            key.putInt32(0, index),
          ),
        ),
      };
    case 'csv_table':
      return {
        kind,
        toggleIds: parseCsvTable(config.nameResolverInitArgs ?? '').map((row) =>
          counters.allocate(csvLabel(row), NAME_ENTRY_COUNTER.typeId, (key) => {
            const name = row.name.slice(0, key.capacity - 4);
            key.putInt32(0, name.length);
            key.putAscii(4, name);
          }),
        ),
      };
  }
}

/** The part of `CountersManager` for agents that change values and labels, but do not allocate counters. */
export type CounterMemory = Pick<CountersManager, 'valuesBuffer' | 'setCounterLabel'>;

export class ResolverCounters {
  readonly #counterMemory: CounterMemory;
  readonly #bootstrapEndpoints: readonly string[];
  readonly #neighbors: AtomicCounter;
  readonly #cacheEntries: AtomicCounter;
  readonly #bootstrapConnectedCounters: readonly AtomicCounter[];
  readonly #invalidPackets: AtomicCounter;
  readonly #shortSends: AtomicCounter;

  /** @param bootstrapEndpoints the `host:port` of each bootstrap neighbor in the settings. */
  constructor(
    memory: CounterMemory,
    ids: Extract<ResolverCounterIds, { readonly kind: 'driver' }>,
    bootstrapEndpoints: readonly string[],
  ) {
    const counter = (id: number): AtomicCounter => new AtomicCounter(memory.valuesBuffer, id);
    this.#counterMemory = memory;
    this.#bootstrapEndpoints = bootstrapEndpoints;
    this.#neighbors = counter(ids.neighborsId);
    this.#cacheEntries = counter(ids.cacheEntriesId);
    this.#bootstrapConnectedCounters = ids.bootstrapIds.map(counter);
    this.#invalidPackets = counter(SystemCounterId.INVALID_PACKETS);
    this.#shortSends = counter(SystemCounterId.SHORT_SENDS);
  }

  onBound(address: SocketAddress): void {
    const { label } = DRIVER_COUNTERS.RESOLVER_NEIGHBORS;
    this.#counterMemory.setCounterLabel(this.#neighbors.id, `${label}: bound ${addressText(address)}`);
  }

  onSizes(neighborCount: number, cacheEntryCount: number): void {
    setIfChanged(this.#neighbors, neighborCount);
    setIfChanged(this.#cacheEntries, cacheEntryCount);
  }

  onBootstrapAddress(index: number, address: SocketAddress | undefined): void {
    const counter = this.#bootstrapConnectedCounters[index];
    if (counter !== undefined) {
      this.#counterMemory.setCounterLabel(counter.id, bootstrapLabel(this.#bootstrapEndpoints[index] ?? '', address));
    }
  }

  onBootstrapConnected(index: number, isConnected: boolean): void {
    this.#bootstrapConnectedCounters[index]?.set(isConnected ? 1 : 0);
  }

  onInvalidPacket(): void {
    this.#invalidPackets.increment(); // atomic, because several threads write this counter
  }

  onShortSend(): void {
    this.#shortSends.increment(); // atomic, because several threads write this counter
  }
}

function setIfChanged(counter: AtomicCounter, value: number): void {
  if (counter.getPlain() !== value) {
    counter.set(value);
  }
}

function bootstrapLabel(neighbor: string, address: SocketAddress | undefined): string {
  const resolved = address === undefined ? '' : addressText(address);
  return `${DRIVER_COUNTERS.RESOLVER_BOOTSTRAP_NEIGHBOR.label}: name=${neighbor} resolved=${resolved}`;
}

function csvLabel({ name, initialHost, reResolutionHost }: CsvRow): string {
  return `${NAME_ENTRY_COUNTER.label}{name='${name}', initialResolutionHost='${initialHost}', reResolutionHost='${reResolutionHost}'}`;
}

export function addressText({ address, port }: SocketAddress): string {
  return formatAddressAndPort(address, port);
}
