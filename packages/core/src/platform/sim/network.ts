// SPDX-License-Identifier: Apache-2.0
/**
 * The network between simulated hosts. It carries datagrams in virtual time over links that lose, delay, duplicate and
 * reorder them. The network can also be partitioned.
 */

import { isLoopback } from '@aeron/base/internal';
import { PORT_MAX, type SocketAddress, UNBOUNDED_BURST } from '../platform.ts';
import { NS_PER_SECOND } from '../time-units.ts';
import type { EventQueue } from './event-queue.ts';
import {
  type DatagramInFlight,
  DEFAULT_LINK,
  DEFAULT_LOOPBACK,
  isMulticast,
  isWildcard,
  type LinkModel,
  type NetworkCounts,
} from './network-model.ts';
import type { SeededRandom } from './seeded-random.ts';
import type { SimulatedHost } from './simulated-host.ts';
import type { RouterEndpoint, SimulatedRouter } from './simulated-router.ts';
import type { SimulatedSocket } from './simulated-socket.ts';

/** Called for each datagram, once per receiving host. If it returns `drop`, the datagram counts as lost. */
export type Interceptor = (datagram: DatagramInFlight) => 'pass' | 'drop';

/** The network of a simulated world. Changes of links and partitions apply to datagrams that are sent afterwards. */
export class SimulatedNetwork {
  readonly counts: NetworkCounts = {
    sent: 0,
    delivered: 0,
    lost: 0,
    duplicated: 0,
    reordered: 0,
    partitioned: 0,
    unreachable: 0,
    overflowed: 0,
  };
  readonly sockets = new SocketTable();
  /** Maximum length of a datagram in bytes. Longer ones fail with EMSGSIZE. */
  datagramLengthMax = 65507;
  /** The longest datagram that a route between hosts carries without fragmentation. `filters` can drop shorter ones. */
  routeLengthMax = 8972;
  /** Applies to all sockets. A value above 1 tests drivers that send and receive several datagrams at once. */
  maxBatchSize = 1;
  /** The `burstLength` of all sockets. */
  burstLength = UNBOUNDED_BURST;
  /** Whether a wildcard socket also receives from groups that other sockets of its host have joined, as on Linux. */
  multicastAll = true;
  /** Firewall filters. A datagram between hosts is dropped if any of these functions returns true for it. */
  readonly filters: ((datagram: DatagramInFlight) => boolean)[] = [];
  /** The routers that translate addresses. Links, partitions and filters still see the real addresses of both ends. */
  readonly routers: SimulatedRouter[] = [];
  readonly #events: EventQueue;
  readonly #random: SeededRandom;
  readonly #hosts = new Map<string, SimulatedHost>();
  readonly #links = new Map<string, NetworkLink>();
  readonly #models = new Map<string, LinkModel>();
  readonly #partitions = new Set<string>();
  #interceptor: Interceptor | undefined;
  #defaultModel = DEFAULT_LINK;
  #loopbackModel = DEFAULT_LOOPBACK;

  constructor(events: EventQueue, random: SeededRandom) {
    this.#events = events;
    this.#random = random;
  }

  addHost(host: SimulatedHost): void {
    for (const address of host.addresses) {
      if (this.#hosts.has(address)) {
        throw new Error(`address of a simulated host is already in use: address=${address} host=${host.name}`);
      }
      this.#hosts.set(address, host);
    }
  }

  removeHost(host: SimulatedHost): void {
    for (const address of host.addresses) {
      this.#hosts.delete(address);
    }
  }

  /** Changes the default model of the links between hosts. A link that was set with `setLink` keeps its own model. */
  setDefaultLink(model: Partial<LinkModel>): void {
    this.#defaultModel = { ...this.#defaultModel, ...model };
    this.#applyModels();
  }

  /** Changes the link model for traffic between sockets of the same host. */
  setLoopback(model: Partial<LinkModel>): void {
    this.#loopbackModel = { ...this.#loopbackModel, ...model };
    this.#applyModels();
  }

  /** Changes the link model for one direction between two addresses. */
  setLink(from: string, to: string, model: Partial<LinkModel>): void {
    const key = linkKey(from, to);
    this.#models.set(key, { ...(this.#models.get(key) ?? this.#defaultModel), ...model });
    this.#applyModels();
  }

  /** Undoes all calls of `setLink`. */
  resetLinks(): void {
    this.#models.clear();
    this.#applyModels();
  }

  /** Blocks traffic both ways between the addresses in `a` and in `b`. Datagrams already in flight still arrive. */
  partition(a: string | readonly string[], b: string | readonly string[]): void {
    for (const from of [a].flat()) {
      for (const to of [b].flat()) {
        this.partitionOneWay(from, to);
        this.partitionOneWay(to, from);
      }
    }
  }

  partitionOneWay(from: string, to: string): void {
    this.#partitions.add(linkKey(from, to));
  }

  /** Ends all partitions. */
  heal(): void {
    this.#partitions.clear();
  }

  /** Installs a function that can drop each datagram before the link model applies. Pass undefined to remove it. */
  intercept(interceptor: Interceptor | undefined): void {
    this.#interceptor = interceptor;
  }

  /** Sends a datagram. @returns the bytes sent, or 0 if there is one target host and the link to it is congested. */
  send(socket: SimulatedSocket, content: Uint8Array, destination: SocketAddress): number {
    const sourceAddress = sourceAddressFor(socket, destination);
    const isRouted = this.routers.length > 0 && !isLoopback(destination.address) && !isMulticast(destination.address);
    const route = isRouted ? this.#route({ address: sourceAddress, port: socket.boundPort }, destination) : undefined;
    if (route === 'dropped') {
      this.counts.sent++;
      this.counts.lost++;
      return content.length;
    }
    const target = route === undefined ? destination : { ...destination, ...route.target };
    const hosts = this.#targetHosts(socket, target);
    if (hosts.length === 1 && this.#isCongested(socket, sourceAddress, hosts[0] as SimulatedHost, target)) {
      return 0;
    }
    this.counts.sent++;
    if (hosts.length === 0) {
      this.counts.unreachable++;
    }
    for (const host of hosts) {
      const datagram: DatagramInFlight = {
        content,
        sourceAddress,
        sourcePort: socket.boundPort,
        targetAddress: target.address,
        targetPort: target.port,
        targetHost: host.name,
      };
      this.#transmit(socket, host, datagram, route?.source);
    }
    return content.length;
  }

  /** Delivers a forged datagram immediately, without a sending socket, as an attacker could. */
  inject(datagram: Omit<DatagramInFlight, 'targetHost'>): void {
    const host = this.#hosts.get(datagram.targetAddress);
    const receivers = host && this.sockets.unicastReceiver(host, { ...datagram, targetHost: host.name });
    for (const receiver of receivers ?? []) {
      receiver.accept(datagram.content, datagram.sourceAddress, datagram.sourcePort);
    }
  }

  /** Applies NAT. @returns the source endpoint that the receiver sees, and the translated target endpoint. */
  #route(
    from: RouterEndpoint,
    to: RouterEndpoint,
  ): { readonly source: RouterEndpoint; readonly target: RouterEndpoint } | 'dropped' {
    const { nowNs } = this.#events;
    const localRouter = this.routers.find((router) => router.isInside(from.address));
    const source =
      localRouter === undefined || localRouter.isInside(to.address) ? from : localRouter.routeOutbound(from, to, nowNs);
    let target: RouterEndpoint | undefined = to;
    for (const router of this.routers) {
      target = router === localRouter ? target : target && router.routeInbound(source, target, nowNs);
    }
    return target === undefined ? 'dropped' : { source, target };
  }

  #transmit(socket: SimulatedSocket, host: SimulatedHost, datagram: DatagramInFlight, source?: RouterEndpoint): void {
    const isLocal = host === socket.host;
    const remoteAddress = isMulticast(datagram.targetAddress)
      ? addressOfSameFamily(host, datagram)
      : datagram.targetAddress;
    if (!isLocal && this.#partitions.has(linkKey(datagram.sourceAddress, remoteAddress))) {
      this.counts.partitioned++;
      return;
    }
    if (this.#interceptor?.(datagram) === 'drop' || (!isLocal && this.filters.some((drops) => drops(datagram)))) {
      this.counts.lost++;
      return;
    }
    const link = this.#link(datagram.sourceAddress, remoteAddress, isLocal);
    const arriving = source ? { ...datagram, sourceAddress: source.address, sourcePort: source.port } : datagram;
    link.transmit(datagram.content.length, this.#events.nowNs, (delayNs) => {
      this.#events.add(delayNs, () => this.#arrive(socket, host, arriving));
    });
  }

  #arrive(sender: SimulatedSocket, host: SimulatedHost, datagram: DatagramInFlight): void {
    const isMulticastTarget = isMulticast(datagram.targetAddress);
    const receivers = isMulticastTarget
      ? this.sockets.multicastReceivers(host, datagram, this.multicastAll)
      : this.sockets.unicastReceiver(host, datagram);
    if (receivers.length === 0) {
      this.counts.unreachable++;
      if (!isMulticastTarget) {
        sender.onRejected(datagram.targetAddress, datagram.targetPort);
      }
    }
    for (const receiver of receivers) {
      if (receiver.accept(datagram.content, datagram.sourceAddress, datagram.sourcePort)) {
        this.counts.delivered++;
      } else {
        this.counts.overflowed++;
      }
    }
  }

  #targetHosts(socket: SimulatedSocket, target: SocketAddress): readonly SimulatedHost[] {
    if (isMulticast(target.address)) {
      return this.#multicastHosts(socket);
    }
    const host = isLoopback(target.address) ? socket.host : this.#hosts.get(target.address);
    return host === undefined ? [] : [host];
  }

  #multicastHosts(socket: SimulatedSocket): readonly SimulatedHost[] {
    const { ttl = 1, loopback = true, interfaceAddress } = socket.options.multicast ?? { interfaceAddress: '' };
    const isHostLocal = ttl === 0 || isLoopback(interfaceAddress);
    const hosts = isHostLocal ? [socket.host] : [...new Set(this.#hosts.values())];
    return hosts.filter((host) => loopback || host !== socket.host);
  }

  #isCongested(socket: SimulatedSocket, from: string, host: SimulatedHost, target: SocketAddress): boolean {
    const isLocal = host === socket.host;
    const link = this.#link(from, isMulticast(target.address) ? (host.addresses[0] ?? '') : target.address, isLocal);
    return link.backlog(this.#events.nowNs) > socket.sendBufferLength;
  }

  #link(from: string, to: string, isLocal: boolean): NetworkLink {
    const key = isLocal ? `local ${from}` : linkKey(from, to);
    return this.#links.getOrInsertComputed(
      key,
      () => new NetworkLink(this.#modelOf(key), this.#random.fork(), this.counts),
    );
  }

  #modelOf(key: string): LinkModel {
    return key.startsWith('local ') ? this.#loopbackModel : (this.#models.get(key) ?? this.#defaultModel);
  }

  #applyModels(): void {
    for (const [key, link] of this.#links) {
      link.model = this.#modelOf(key);
    }
  }
}

/** A cache: each datagram needs its link key several times, and a new string would have to be hashed each time. */
const linkKeys = new Map<string, Map<string, string>>();

function linkKey(from: string, to: string): string {
  return linkKeys.getOrInsertComputed(from, () => new Map()).getOrInsertComputed(to, () => `${from} > ${to}`);
}

/** Returns the address of `host` that has the same family as the target. */
function addressOfSameFamily(host: SimulatedHost, datagram: DatagramInFlight): string {
  const isIPv6 = datagram.targetAddress.includes(':');
  return host.addresses.find((address) => address.includes(':') === isIPv6) ?? '';
}

/** Returns a datagram's source address: the socket's bound address, or else the host's address towards the target. */
function sourceAddressFor(socket: SimulatedSocket, target: SocketAddress): string {
  if (!socket.isOnWildcard) {
    return socket.options.bind.address;
  }
  const isIPv6 = target.family === 'IPv6';
  if (isLoopback(target.address)) {
    return isIPv6 ? '::1' : '127.0.0.1';
  }
  const { multicast } = socket.options;
  if (multicast !== undefined && isMulticast(target.address)) {
    return multicast.interfaceAddress;
  }
  return socket.host.addresses.find((address) => address.includes(':') === isIPv6) ?? '';
}

const BITS_PER_BYTE = 8;

/**
 * One direction of a link. It decides whether, when and how often each datagram arrives. It has its own random
 * generator, so that other traffic does not change those decisions.
 */
class NetworkLink {
  model: LinkModel;
  readonly #random: SeededRandom;
  readonly #counts: NetworkCounts;
  #busyUntilNs = 0;
  #lastArrivalNs = 0;

  constructor(model: LinkModel, random: SeededRandom, counts: NetworkCounts) {
    this.model = model;
    this.#random = random;
    this.#counts = counts;
  }

  /** Number of bytes queued for the link. */
  backlog(nowNs: number): number {
    const { bandwidth } = this.model;
    return bandwidth === 0 ? 0 : (Math.max(0, this.#busyUntilNs - nowNs) * bandwidth) / NS_PER_SECOND / BITS_PER_BYTE;
  }

  /**
   * Sends a datagram over the link, which may lose or duplicate it. For each copy that gets through, `arrive` is called
   * with the delay of that copy.
   */
  transmit(length: number, nowNs: number, arrive: (delayNs: number) => void): void {
    const { model } = this;
    const random = this.#random;
    const queueNs = model.bottleneck?.enqueue(length, nowNs) ?? this.#queue(length, nowNs);
    if (queueNs < 0 || random.chance(model.lossRate)) {
      this.#counts.lost++;
      return;
    }
    arrive(this.#delayNs(queueNs, nowNs));
    if (random.chance(model.duplicateRate)) {
      this.#counts.duplicated++;
      arrive(this.#delayNs(queueNs, nowNs));
    }
  }

  /** Queues a datagram on the link. @returns the time in ns until it is fully sent, or -1 if the queue is full. */
  #queue(length: number, nowNs: number): number {
    const { bandwidth, queueLength } = this.model;
    if (bandwidth === 0) {
      return 0;
    }
    if (this.backlog(nowNs) + length > queueLength) {
      return -1;
    }
    const sendNs = (length * BITS_PER_BYTE * NS_PER_SECOND) / bandwidth;
    this.#busyUntilNs = Math.max(this.#busyUntilNs, nowNs) + sendNs;
    return this.#busyUntilNs - nowNs;
  }

  #delayNs(queueNs: number, nowNs: number): number {
    const { model } = this;
    const random = this.#random;
    const jitterNs = model.jitterNs === 0 ? 0 : random.nextInt(model.jitterNs + 1);
    const arrivalNs = nowNs + queueNs + model.delayNs + jitterNs;
    if (random.chance(model.reorderRate)) {
      this.#counts.reordered++;
      return arrivalNs - nowNs + random.nextInt(model.reorderNs + 1);
    }
    this.#lastArrivalNs = Math.max(this.#lastArrivalNs, arrivalNs); // jitter does not change the order
    return this.#lastArrivalNs - nowNs;
  }
}

const EPHEMERAL_PORT_MIN = 32768;

/** The bound sockets of a simulated world, by host and port. It decides which of them receives a datagram. */
class SocketTable {
  readonly #sockets = new Map<SimulatedHost, Map<number, SimulatedSocket[]>>();
  readonly #nextPorts = new Map<SimulatedHost, number>();

  /** Number of bound sockets. */
  get count(): number {
    return [...this.#sockets.values()].flatMap((ports) => [...ports.values()].flat()).length;
  }

  /** Binds a socket. Port 0 selects a free port. @returns the bound port, or undefined if it is in use. */
  bind(socket: SimulatedSocket): number | undefined {
    const requestedPort = socket.options.bind.port;
    const port = requestedPort === 0 ? this.#freePort(socket) : requestedPort;
    if (port === undefined || this.#isPortInUse(socket, port)) {
      return undefined;
    }
    const bound = this.#socketsAt(socket.host, port);
    bound.push(socket);
    return port;
  }

  unbind(socket: SimulatedSocket): void {
    const bound = this.#socketsAt(socket.host, socket.boundPort);
    const index = bound.indexOf(socket);
    if (index >= 0) {
      bound.splice(index, 1);
    }
  }

  /**
   * Returns the socket that receives a unicast datagram, as a list of at most one. A socket that is connected to the
   * sender is preferred, then a socket bound to the exact address, then a socket on the wildcard address. Among equal
   * sockets, the newest wins.
   */
  unicastReceiver(host: SimulatedHost, datagram: DatagramInFlight): readonly SimulatedSocket[] {
    let best: SimulatedSocket | undefined;
    let bestRank = 0;
    for (const socket of this.#socketsAt(host, datagram.targetPort)) {
      const { address } = socket.options.bind;
      const matchesAddress =
        address === datagram.targetAddress || (socket.isOnWildcard && sameFamily(socket, datagram));
      const rank = matchesAddress && acceptsSource(socket, datagram) ? receivePriorityOf(socket) : 0;
      if (rank > 0 && rank >= bestRank) {
        best = socket;
        bestRank = rank;
      }
    }
    return best === undefined ? [] : [best];
  }

  multicastReceivers(
    host: SimulatedHost,
    datagram: DatagramInFlight,
    isMulticastAll: boolean,
  ): readonly SimulatedSocket[] {
    const bound = this.#socketsAt(host, datagram.targetPort);
    const isJoined = (socket: SimulatedSocket): boolean => {
      const { group, interfaceAddress = '' } = socket.options.multicast ?? {};
      return (
        group?.address === datagram.targetAddress && arrivesAtInterface(host, datagram.sourceAddress, interfaceAddress)
      );
    };
    const isJoinedByHost = [...this.#portsOf(host).values()].some((sockets) => sockets.some(isJoined));
    return bound.filter((socket) => {
      const { address } = socket.options.bind;
      const acceptsGroup = address === datagram.targetAddress || (socket.isOnWildcard && sameFamily(socket, datagram));
      const isMember = socket.options.multicast?.group?.address === datagram.targetAddress;
      return (
        acceptsGroup &&
        acceptsSource(socket, datagram) &&
        (isMember ? isJoined(socket) : isMulticastAll && isJoinedByHost)
      );
    });
  }

  #portsOf(host: SimulatedHost): Map<number, SimulatedSocket[]> {
    return this.#sockets.getOrInsertComputed(host, () => new Map());
  }

  #socketsAt(host: SimulatedHost, port: number): SimulatedSocket[] {
    return this.#portsOf(host).getOrInsertComputed(port, () => []);
  }

  #isPortInUse(socket: SimulatedSocket, port: number): boolean {
    const { address, family } = socket.options.bind;
    return this.#socketsAt(socket.host, port).some((other) => {
      const { bind, reuseAddress = false } = other.options;
      const conflicts =
        bind.family === family && (bind.address === address || other.isOnWildcard || isWildcard(address));
      return conflicts && !(reuseAddress && (socket.options.reuseAddress ?? false));
    });
  }

  #freePort(socket: SimulatedSocket): number | undefined {
    const first = this.#nextPorts.get(socket.host) ?? EPHEMERAL_PORT_MIN;
    const count = PORT_MAX - EPHEMERAL_PORT_MIN + 1;
    for (let i = 0; i < count; i++) {
      const port = EPHEMERAL_PORT_MIN + ((first - EPHEMERAL_PORT_MIN + i) % count);
      if (this.#socketsAt(socket.host, port).length === 0) {
        this.#nextPorts.set(socket.host, port + 1);
        return port;
      }
    }
    return undefined;
  }
}

function sameFamily(socket: SimulatedSocket, datagram: DatagramInFlight): boolean {
  return (socket.options.bind.family === 'IPv6') === datagram.targetAddress.includes(':');
}

function acceptsSource(socket: SimulatedSocket, datagram: DatagramInFlight): boolean {
  const peer = socket.peer;
  return peer === undefined || (peer.address === datagram.sourceAddress && peer.port === datagram.sourcePort);
}

function receivePriorityOf(socket: SimulatedSocket): number {
  return 1 + (socket.isOnWildcard ? 0 : 1) + (socket.peer === undefined ? 0 : 2);
}

/** Whether a datagram from `source` arrives at the host's interface that has `interfaceAddress`. */
function arrivesAtInterface(host: SimulatedHost, source: string, interfaceAddress: string): boolean {
  if (isWildcard(interfaceAddress) || interfaceAddress === '') {
    return true;
  }
  const isLocalSource = host.addresses.includes(source);
  return isLoopback(interfaceAddress) ? isLoopback(source) : !isLoopback(source) || isLocalSource;
}
