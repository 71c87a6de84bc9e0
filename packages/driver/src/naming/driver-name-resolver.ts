// SPDX-License-Identifier: Apache-2.0
/**
 * Exchanges names with other drivers, so that channels can contain the names of drivers. Each driver sends its own name
 * and address to its neighbors, and forwards the names of others. Inactive drivers are removed. Native-resource agent;
 * never waits.
 *
 *     every 10 ms  receive names, remove old ones
 *     every 1 s    own name ─────▶ bootstrap neighbors and neighbors
 *     every 2 s    all names ────▶ neighbors
 *     every 10 s   resolve the names of inactive bootstrap neighbors again
 */
import {
  formatIpAddress,
  IPV4_ADDRESS_LENGTH,
  IPV6_ADDRESS_LENGTH,
  parseIpAddress,
  type ResolutionEntry,
} from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, NS_PER_MS, type SocketAddress, toError } from '@aeron/core/internal';
import { AddressResolution } from '../channels/address-resolution.ts';
import { isMulticastAddress, isSameSocketAddress, isWildcardAddress } from '../channels/ip-addresses.ts';
import {
  type NameParameter,
  type NameResolution,
  type NameResolver,
  type NameResolverAgent,
  type ResolvedAddress,
  settledResolution,
  unresolvedNameMessage,
} from '../channels/name-resolver.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import { GossipSocket, readResolutionFrame, writeResolutionFrames } from './gossip-socket.ts';
import { addressText } from './resolver-counters.ts';
import type { DriverNameResolverConfig, DriverNameResolverDependencies } from './resolver-dependencies.ts';

const WORK_INTERVAL_NS = 10_000_000;

/** @source aeron-driver/DriverNameResolver */
export class DriverNameResolver implements NameResolverAgent {
  readonly name = 'driver';
  readonly #config: DriverNameResolverConfig;
  readonly #dependencies: DriverNameResolverDependencies;
  readonly #socket: GossipSocket;
  readonly #cache: ResolverCache;
  readonly #neighbors: NeighborTable;
  readonly #bootstrapNeighbors: readonly BootstrapNeighbor[];
  #isOpen = false;
  #workDeadlineNs = 0;
  #selfResolutionDeadlineNs = 0;
  #neighborResolutionDeadlineNs: number;
  #bootstrapDeadlineNs: number;

  /** @throws AeronError INVALID_URI for a malformed interface. */
  constructor(config: DriverNameResolverConfig, dependencies: DriverNameResolverDependencies) {
    const { clock, hosts, onError, events } = dependencies;
    this.#config = config;
    this.#dependencies = dependencies;
    this.#socket = new GossipSocket(config, dependencies, (buffer, length, sourceAddress) =>
      this.#onDatagram(buffer, length, sourceAddress),
    );
    this.#cache = new ResolverCache(config.resolverNeighborTimeoutNs);
    this.#neighbors = new NeighborTable(config.resolverNeighborTimeoutNs, events);
    this.#bootstrapNeighbors = config.resolverBootstrapNeighbor.map((text) => new BootstrapNeighbor(text, hosts));
    const nowNs = clock.nanoTime();
    this.#neighborResolutionDeadlineNs = nowNs + config.resolverNeighborResolutionIntervalNs;
    this.#bootstrapDeadlineNs = nowNs + config.resolverBootstrapNeighborResolutionIntervalNs;
    for (const neighbor of this.#bootstrapNeighbors) {
      neighbor.resolve(onError);
    }
  }

  lookup(name: string, parameter: NameParameter, isReLookup: boolean): string {
    return this.#dependencies.hosts.lookup(name, parameter, isReLookup);
  }

  /** Resolves a name. It tries the names of other drivers first, then this driver's own name, then host names. */
  resolve(host: string, parameter: NameParameter, isReResolution: boolean): NameResolution {
    const entry = this.#cache.lookup(host, IPV4_ADDRESS_LENGTH) ?? this.#cache.lookup(host, IPV6_ADDRESS_LENGTH);
    if (entry !== undefined) {
      return settledResolution(resolvedAddress(entry.address));
    }
    if (host === this.#config.resolverName) {
      return { poll: () => this.#socket.localAddress ?? 'pending' };
    }
    return this.#dependencies.hosts.resolve(host, parameter, isReResolution);
  }

  /** Runs one duty cycle of the resolver. @throws AgentTerminationError if the socket can't be opened. */
  doWork(): number {
    const nowNs = this.#dependencies.clock.nanoTime();
    if (nowNs < this.#workDeadlineNs) {
      return 0;
    }
    this.#workDeadlineNs = nowNs + WORK_INTERVAL_NS;
    return this.#tryOpenSocket() ? this.#work(nowNs) : 0;
  }

  close(): void {
    this.#socket.close();
  }

  #tryOpenSocket(): boolean {
    if (!this.#isOpen && this.#socket.open()) {
      this.#isOpen = true;
      this.#dependencies.status.onBound(this.#localAddress());
    }
    return this.#isOpen;
  }

  #work(nowNs: number): number {
    let workCount = this.#pollBootstrap() + this.#socket.poll();
    workCount += this.#cache.expire(nowNs) + this.#neighbors.expire(nowNs);
    if (this.#selfResolutionDeadlineNs <= nowNs && !this.#isWaitingForFirstNeighbor()) {
      this.#selfResolutionDeadlineNs = nowNs + this.#config.resolverSelfResolutionIntervalNs;
      this.#sendOwnName();
    }
    if (this.#neighborResolutionDeadlineNs <= nowNs) {
      this.#neighborResolutionDeadlineNs = nowNs + this.#config.resolverNeighborResolutionIntervalNs;
      this.#forwardCachedNames(nowNs);
    }
    if (this.#bootstrapDeadlineNs <= nowNs) {
      this.#bootstrapDeadlineNs = nowNs + this.#config.resolverBootstrapNeighborResolutionIntervalNs;
      this.#reResolveInactiveBootstrap();
    }
    this.#dependencies.status.onSizes(this.#neighbors.size, this.#cache.size);
    return workCount;
  }

  #pollBootstrap(): number {
    let count = 0;
    for (const [index, neighbor] of this.#bootstrapNeighbors.entries()) {
      if (neighbor.poll(this.#dependencies.onError)) {
        this.#dependencies.status.onBootstrapAddress(index, neighbor.address);
        count++;
      }
    }
    return count;
  }

  /**
   * Whether no neighbor has an address yet. In that case this driver postpones sending its name, so that it can send
   * the name as soon as an address is known, instead of one interval later.
   */
  #isWaitingForFirstNeighbor(): boolean {
    return this.#neighbors.size === 0 && this.#bootstrapNeighbors.every(({ address }) => address === undefined);
  }

  #sendOwnName(): void {
    const { address, port } = this.#localAddress();
    const entry: ResolutionEntry = {
      isSelf: true,
      udpPort: port,
      ageInMs: 0,
      address: parseIpAddress(address) ?? new Uint8Array(IPV4_ADDRESS_LENGTH),
      hostName: this.#config.resolverName,
    };
    const neighbors = this.#neighbors.addresses;
    const targets = this.#bootstrapNeighbors
      .flatMap((bootstrap) => bootstrap.address ?? [])
      .filter((each) => !this.#isOwnAddress(each));
    targets.push(
      ...neighbors.filter((neighbor) => !this.#bootstrapNeighbors.some((bootstrap) => bootstrap.isAt(neighbor))),
    );
    this.#send([entry], targets);
    for (const [index, bootstrap] of this.#bootstrapNeighbors.entries()) {
      const isConnected = neighbors.some((neighbor) => bootstrap.isAt(neighbor));
      this.#dependencies.status.onBootstrapConnected(index, isConnected);
    }
  }

  #forwardCachedNames(nowNs: number): void {
    const entries = Array.from(this.#cache.entries, ({ name, address, port, timeOfLastActivityNs }) => ({
      isSelf: false,
      udpPort: port,
      ageInMs: Math.max(0, Math.floor((nowNs - timeOfLastActivityNs) / NS_PER_MS)),
      address,
      hostName: name,
    }));
    this.#send(entries, this.#neighbors.addresses);
  }

  #send(entries: readonly ResolutionEntry[], targets: readonly SocketAddress[]): void {
    writeResolutionFrames(entries, this.#config.mtuLength, this.#socket.sendBuffer, (length) => {
      for (const target of targets) {
        this.#socket.send(length, target);
      }
    });
  }

  #reResolveInactiveBootstrap(): void {
    for (const bootstrap of this.#bootstrapNeighbors) {
      if (bootstrap.address === undefined || !this.#neighbors.has(bootstrap.address)) {
        bootstrap.resolve(this.#dependencies.onError);
      }
    }
  }

  #onDatagram(buffer: AtomicBuffer, length: number, sourceAddress: string): void {
    const nowNs = this.#dependencies.clock.nanoTime();
    const count = readResolutionFrame(buffer, length, (entry) => this.#onEntry(entry, sourceAddress, nowNs));
    if (count < 0) {
      this.#dependencies.status.onInvalidPacket();
    }
  }

  #onEntry(entry: ResolutionEntry, sourceAddress: string, nowNs: number): void {
    const { isSelf, hostName: name, udpPort: port } = entry;
    // Ignore this driver's own name when another driver sends it back. The name can arrive with any address of this
    // machine, but always with this driver's UDP port. The same name with a different port belongs to another driver.
    if (name === this.#config.resolverName && port === this.#localAddress().port) {
      return;
    }
    const timeOfLastActivityNs = nowNs - entry.ageInMs * NS_PER_MS;
    if (timeOfLastActivityNs + this.#config.resolverNeighborTimeoutNs <= nowNs) {
      return;
    }
    const address = this.#addressOf(entry, sourceAddress);
    if (address === undefined) {
      this.#dependencies.status.onInvalidPacket();
      return;
    }
    const bytes = parseIpAddress(address.address) ?? entry.address;
    const isCached = this.#cache.update({ name, address: bytes, port, timeOfLastActivityNs });
    const isSameFamily = address.family === this.#localAddress().family;
    const isNeighbor = !isSameFamily || this.#neighbors.onActivity(address, isSelf, timeOfLastActivityNs);
    if (!isCached || !isNeighbor) {
      this.#dependencies.status.onInvalidPacket();
    }
  }

  /**
   * Returns the address of the driver that an entry describes. A driver that is bound to the wildcard address does not
   * know its own address, so the source address of its packet is used instead.
   */
  #addressOf(
    { isSelf, address: bytes, udpPort: port }: ResolutionEntry,
    sourceAddress: string,
  ): SocketAddress | undefined {
    const advertised = resolvedAddress(bytes);
    const address = isSelf && isWildcardAddress(advertised.address) ? sourceAddress : advertised.address;
    if (isWildcardAddress(address) || isMulticastAddress(address)) {
      return undefined;
    }
    return { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
  }

  /**
   * Whether an address is this driver's own, which happens when drivers share one bootstrap neighbor list. Such an
   * address must be skipped, because an encrypted socket does not respond to its own handshakes.
   */
  #isOwnAddress({ address, port }: SocketAddress): boolean {
    const local = this.#localAddress();
    if (port !== local.port) {
      return false;
    }
    const localAddresses = isWildcardAddress(local.address) ? this.#dependencies.datagrams.interfaces() : [local];
    return localAddresses.some((each) => each.address === address);
  }

  #localAddress(): SocketAddress {
    return this.#socket.localAddress ?? { family: 'IPv4', address: '0.0.0.0', port: 0 };
  }
}

function resolvedAddress(bytes: Uint8Array): ResolvedAddress {
  const isIpv4 = bytes.length === IPV4_ADDRESS_LENGTH;
  return { family: isIpv4 ? 'IPv4' : 'IPv6', address: formatIpAddress(bytes) };
}

// A driver that this driver contacts first, like a bootstrap server in Kafka. Its host name comes from the settings,
// and is resolved at startup and again whenever that driver is inactive.

class BootstrapNeighbor {
  /** `host:port`, from the settings. */
  readonly text: string;
  /** Undefined until the name is resolved. */
  address: SocketAddress | undefined;
  readonly #resolver: NameResolver;
  #resolution: AddressResolution | undefined;

  constructor(text: string, resolver: NameResolver) {
    this.text = text;
    this.#resolver = resolver;
  }

  /** Starts to resolve the host name, unless a resolution is already in progress. */
  resolve(onError: (error: Error) => void): void {
    try {
      const request = { text: this.text, parameter: 'endpoint', isReResolution: false } as const;
      this.#resolution ??= new AddressResolution(request, this.#resolver);
    } catch (error) {
      this.address = undefined;
      onError(toError(error));
    }
  }

  /** Polls the name resolution. @returns true if it has just completed, whether or not it succeeded. */
  poll(onError: (error: Error) => void): boolean {
    const resolved = this.#resolution?.step();
    if (this.#resolution === undefined || resolved === 'pending') {
      return false;
    }
    this.#resolution = undefined;
    this.address = resolved;
    if (resolved === undefined) {
      const problem = unresolvedNameMessage('endpoint', this.text, this.#resolver);
      onError(new AeronError('NAME_UNRESOLVED', problem));
    }
    return true;
  }

  isAt(address: SocketAddress): boolean {
    return this.address !== undefined && isSameSocketAddress(this.address, address);
  }
}

// The drivers with which this driver exchanges names. The table size is capped, because any host can add entries by
// sending names. Runs in the native-resource agent.

/** The maximum number of neighbors. Each neighbor costs traffic, because it gets all known names every few seconds. */
export const MAX_NEIGHBORS = 256;

interface Neighbor {
  readonly address: SocketAddress;
  /** When the neighbor last sent its own name, or was first mentioned by another driver. */
  timeOfLastActivityNs: number;
}

/** @source aeron-driver/DriverNameResolver (neighborList) */
export class NeighborTable {
  readonly #neighbors = new Map<string, Neighbor>();
  readonly #timeoutNs: number;
  readonly #events: DriverEvents;

  constructor(timeoutNs: number, events: DriverEvents) {
    this.#timeoutNs = timeoutNs;
    this.#events = events;
  }

  get size(): number {
    return this.#neighbors.size;
  }

  get addresses(): SocketAddress[] {
    return Array.from(this.#neighbors.values(), ({ address }) => address);
  }

  has(address: SocketAddress): boolean {
    return this.#neighbors.has(addressText(address));
  }

  /**
   * Records activity of a neighbor. Call this for each received name.
   *
   * @param isSelf whether the neighbor sent its own name. A name that another driver forwarded does not renew the
   * neighbor's timeout.
   * @returns false if the table is full.
   */
  onActivity(address: SocketAddress, isSelf: boolean, timeOfLastActivityNs: number): boolean {
    const existing = this.#neighbors.get(addressText(address));
    if (existing !== undefined) {
      existing.timeOfLastActivityNs = isSelf ? timeOfLastActivityNs : existing.timeOfLastActivityNs;
      return true;
    }
    if (this.size >= MAX_NEIGHBORS) {
      return false;
    }
    this.#neighbors.set(addressText(address), { address, timeOfLastActivityNs });
    if (this.#events.isOn.NAME_RESOLUTION_NEIGHBOR_ADDED) {
      this.#events.log('NAME_RESOLUTION_NEIGHBOR_ADDED', { address: address.address, port: address.port });
    }
    return true;
  }

  /** Removes inactive drivers. @returns the number removed. */
  expire(nowNs: number): number {
    const sizeBefore = this.size;
    for (const [key, { address, timeOfLastActivityNs }] of this.#neighbors) {
      if (timeOfLastActivityNs + this.#timeoutNs <= nowNs) {
        this.#neighbors.delete(key);
        if (this.#events.isOn.NAME_RESOLUTION_NEIGHBOR_REMOVED) {
          this.#events.log('NAME_RESOLUTION_NEIGHBOR_REMOVED', { address: address.address, port: address.port });
        }
      }
    }
    return sizeBefore - this.size;
  }
}

// A cache of the names and addresses of other drivers. The number of entries is limited, because any host can send
// names. A full cache ignores new names, so that an attacker can't displace known ones. Runs in the native-resource
// agent.

/** The maximum number of entries in the cache. A name with an IPv4 and an IPv6 address counts twice. */
export const MAX_CACHE_ENTRIES = 1024;

export interface CacheEntry {
  readonly name: string;
  /** The IP address: 4 bytes for IPv4, 16 bytes for IPv6. */
  readonly address: Uint8Array;
  readonly port: number;
  /** When the named driver last sent its own name. Forwarding by another driver does not update this time. */
  readonly timeOfLastActivityNs: number;
}

/** @source aeron-driver/DriverNameResolverCache */
export class ResolverCache {
  readonly #entries = new Map<string, CacheEntry>();
  readonly #timeoutNs: number;

  constructor(timeoutNs: number) {
    this.#timeoutNs = timeoutNs;
  }

  get size(): number {
    return this.#entries.size;
  }

  get entries(): IterableIterator<CacheEntry> {
    return this.#entries.values();
  }

  /** Looks up a name, case-sensitively. @param addressLength 4 for IPv4, 16 for IPv6. */
  lookup(name: string, addressLength: number): CacheEntry | undefined {
    return this.#entries.get(cacheKeyOf(name, addressLength));
  }

  /**
   * Adds or replaces the entry for a name. An entry that is older than the cached one is ignored, because forwarded
   * names can be out of date.
   *
   * @returns false if the cache is full.
   */
  update(entry: CacheEntry): boolean {
    const key = cacheKeyOf(entry.name, entry.address.length);
    const existing = this.#entries.get(key);
    if (existing === undefined && this.size >= MAX_CACHE_ENTRIES) {
      return false;
    }
    if (existing === undefined || entry.timeOfLastActivityNs >= existing.timeOfLastActivityNs) {
      this.#entries.set(key, entry);
    }
    return true;
  }

  /** Removes expired names. @returns the number removed. */
  expire(nowNs: number): number {
    const sizeBefore = this.size;
    for (const [key, { timeOfLastActivityNs }] of this.#entries) {
      if (timeOfLastActivityNs + this.#timeoutNs < nowNs) {
        this.#entries.delete(key);
      }
    }
    return sizeBefore - this.size;
  }
}

function cacheKeyOf(name: string, addressLength: number): string {
  return `${addressLength}:${name}`;
}
