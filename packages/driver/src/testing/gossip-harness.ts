// SPDX-License-Identifier: Apache-2.0
/** Name resolvers of several drivers in a simulated network, with real counters. For tests. */
import { AtomicBuffer, CountersManager } from '@aeron/core/internal';
import type { SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import type { NameResolverAgent } from '../channels/name-resolver.ts';
import { createNameResolver, type NameResolverConfig } from '../naming/create-name-resolver.ts';
import { allocateResolverCounters, type ResolverCounterIds } from '../naming/resolver-counters.ts';
import { NO_DRIVER_EVENTS } from '../status/driver-events.ts';
import { SystemCounters } from '../status/system-counters.ts';

export const GOSSIP_PORT = 8050;

const MS = 1_000_000;
const SECOND = 1000 * MS;

export const GOSSIP_DEFAULTS: NameResolverConfig = {
  nameResolverSupplier: 'default',
  nameResolverInitArgs: undefined,
  nameResolverThresholdNs: 5 * SECOND,
  resolverName: undefined,
  resolverInterface: undefined,
  resolverBootstrapNeighbor: [],
  resolverNeighborTimeoutNs: 10 * SECOND,
  resolverSelfResolutionIntervalNs: SECOND,
  resolverNeighborResolutionIntervalNs: 2 * SECOND,
  resolverBootstrapNeighborResolutionIntervalNs: 10 * SECOND,
  mtuLength: 1408,
  socketSendBufferLength: 0,
  socketReceiveBufferLength: 131_072,
};

/** The name resolver of one driver. */
export class GossipNode {
  readonly platform: SimulatedPlatform;
  readonly counters: CountersManager;
  readonly counterIds: ResolverCounterIds;
  readonly resolver: NameResolverAgent;
  readonly errors: Error[] = [];

  constructor(world: SimulatedWorld, host: string, configOverrides: Partial<NameResolverConfig>) {
    const config = { ...GOSSIP_DEFAULTS, ...configOverrides };
    this.platform = world.platform(host, {});
    this.counters = new CountersManager(AtomicBuffer.allocate(4 * 65_536), AtomicBuffer.allocate(65_536), {
      epochClock: this.platform.clock,
    });
    new SystemCounters(this.counters, {
      threadingMode: 'SHARED',
      conductorCycleThresholdNs: SECOND,
      senderCycleThresholdNs: SECOND,
      receiverCycleThresholdNs: SECOND,
      nameResolverThresholdNs: SECOND,
    });
    this.counterIds = allocateResolverCounters(this.counters, config);
    this.resolver = createNameResolver(config, this.counterIds, {
      clock: this.platform.clock,
      dns: this.platform.dns,
      datagrams: this.platform.datagrams,
      events: NO_DRIVER_EVENTS,
      counters: this.counters,
      onError: (error) => this.errors.push(error),
    });
  }

  /** Returns the address of the name, or `pending` if the operating system must resolve it. */
  cachedAddress(name: string): string | undefined {
    const result = this.resolver.resolve(name, 'endpoint', false).poll();
    return result === 'pending' ? result : result?.address;
  }

  value(counterId: number): number {
    return this.counters.getCounterValue(counterId);
  }

  get gossipIds(): Extract<ResolverCounterIds, { readonly kind: 'driver' }> {
    if (this.counterIds.kind !== 'driver') {
      throw new Error('not a driver name resolver');
    }
    return this.counterIds;
  }

  get neighborCount(): number {
    return this.value(this.gossipIds.neighborsId);
  }

  get cacheEntryCount(): number {
    return this.value(this.gossipIds.cacheEntriesId);
  }
}

/** Several drivers in one simulated network. */
export class GossipWorld {
  readonly world: SimulatedWorld;
  readonly nodes = new Map<string, GossipNode>();

  constructor(world: SimulatedWorld) {
    this.world = world;
  }

  /**
   * Starts a driver's resolver on the host `name`. The resolver's own name is also `name`. `bootstrap` lists the hosts
   * of its bootstrap neighbors.
   */
  start(
    name: string,
    bootstrap: readonly string[] = [],
    configOverrides: Partial<NameResolverConfig> = {},
  ): GossipNode {
    const node = new GossipNode(this.world, name, {
      resolverName: name,
      resolverInterface: `0.0.0.0:${GOSSIP_PORT}`,
      resolverBootstrapNeighbor: bootstrap.map((host) => `${host}:${GOSSIP_PORT}`),
      ...configOverrides,
    });
    this.nodes.set(name, node);
    return node;
  }

  stop(name: string): void {
    this.nodes.get(name)?.resolver.close();
    this.nodes.delete(name);
  }

  /** Advances virtual time, and polls all resolvers at each step. */
  run(durationNs: number, stepNs = 5 * MS): void {
    for (const endNs = this.world.nowNs + durationNs; this.world.nowNs < endNs; this.world.step(stepNs)) {
      this.poll();
    }
  }

  /** Advances time until the condition is true. @returns false if `limitNs` passed first. */
  runUntil(condition: () => boolean, limitNs: number): boolean {
    for (const endNs = this.world.nowNs + limitNs; !condition(); this.world.step(5 * MS)) {
      if (this.world.nowNs >= endNs) {
        return false;
      }
      this.poll();
    }
    return true;
  }

  poll(): void {
    for (const node of this.nodes.values()) {
      node.resolver.doWork();
    }
  }

  /** The IPv4 address of a host. */
  addressOf(host: string): string {
    return (
      this.world.host(host).addresses.find((address) => !address.includes(':') && !address.startsWith('127.')) ?? ''
    );
  }

  /** Whether each of these drivers resolves the names of all the others correctly. */
  isConverged(names: readonly string[]): boolean {
    return names.every((from) =>
      names.every((to) => from === to || this.nodes.get(from)?.cachedAddress(to) === this.addressOf(to)),
    );
  }
}
