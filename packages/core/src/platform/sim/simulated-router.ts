// SPDX-License-Identifier: Apache-2.0
/**
 * A router in front of simulated hosts: a stateful firewall, with or without address translation and published ports.
 * It models the strictest kind of NAT (symmetric NAT). Each pair of an inside and an outside socket gets its own port,
 * which accepts datagrams only from that outside socket.
 */
import type { SimulatedHost } from './simulated-host.ts';

/** The source or the target of a datagram. */
export interface RouterEndpoint {
  readonly address: string;
  readonly port: number;
}

/** The behavior of a router. */
export interface RouterModel {
  readonly inside: readonly SimulatedHost[];
  /** The address that outside hosts see. If omitted, the router filters datagrams but does not translate addresses. */
  readonly address?: string | undefined;
  /** Port forwarding: the inside sockets that accept unsolicited outside traffic, by their port on the router. */
  readonly published?: ReadonlyMap<number, RouterEndpoint>;
  /** A flow (a NAT mapping) expires after this long without outbound traffic; default 30 s, as on Linux. */
  readonly timeoutNs?: number;
}

interface NatMapping {
  readonly inner: RouterEndpoint;
  readonly outer: RouterEndpoint;
  usedNs: number;
}

const DEFAULT_TIMEOUT_NS = 30e9;
const FIRST_PORT = 20_000;
const PORT_COUNT = 40_000;

/** A simulated router. To use it, add it to the `routers` of the network. */
export class SimulatedRouter {
  readonly #model: RouterModel;
  readonly #mappingsByInside = new Map<string, NatMapping>();
  readonly #mappingsByOutside = new Map<string, NatMapping>();
  #address: string | undefined;
  #flowCount = 0;

  constructor(model: RouterModel) {
    this.#model = model;
    this.#address = model.address;
  }

  /** Drops all NAT mappings, so that each flow gets a new port. @param address a new outside address. */
  restart(address = this.#address): void {
    this.#address = address;
    this.#mappingsByInside.clear();
    this.#mappingsByOutside.clear();
  }

  isInside(address: string): boolean {
    return this.#model.inside.some(({ addresses }) => addresses.includes(address));
  }

  /** Handles a datagram that leaves the inside network. @returns the source address that outside hosts see. */
  routeOutbound(source: RouterEndpoint, target: RouterEndpoint, nowNs: number): RouterEndpoint {
    const flow =
      this.#unlessExpired(this.#mappingsByInside.get(flowKey(source, target)), nowNs) ??
      this.#createMapping(source, this.#allocateOutsideEndpoint(source), target, nowNs);
    flow.usedNs = nowNs;
    return flow.outer;
  }

  /**
   * Handles a datagram from the outside, which may be addressed to another network.
   *
   * @returns the datagram's real target; undefined if the router drops the datagram.
   */
  routeInbound(source: RouterEndpoint, target: RouterEndpoint, nowNs: number): RouterEndpoint | undefined {
    if (target.address !== this.#address && !this.isInside(target.address)) {
      return target;
    }
    const published = target.address === this.#address ? this.#model.published?.get(target.port) : undefined;
    const flow = this.#unlessExpired(this.#mappingsByOutside.get(flowKey(target, source)), nowNs);
    return (flow ?? (published && this.#createMapping(published, target, source, nowNs)))?.inner;
  }

  #allocateOutsideEndpoint(inner: RouterEndpoint): RouterEndpoint {
    const address = this.#address;
    return address === undefined ? inner : { address, port: FIRST_PORT + (this.#flowCount++ % PORT_COUNT) };
  }

  #createMapping(inner: RouterEndpoint, outer: RouterEndpoint, remote: RouterEndpoint, nowNs: number): NatMapping {
    const flow = { inner, outer, usedNs: nowNs };
    this.#mappingsByInside.set(flowKey(inner, remote), flow);
    this.#mappingsByOutside.set(flowKey(outer, remote), flow);
    return flow;
  }

  #unlessExpired(flow: NatMapping | undefined, nowNs: number): NatMapping | undefined {
    return flow !== undefined && nowNs - flow.usedNs < (this.#model.timeoutNs ?? DEFAULT_TIMEOUT_NS) ? flow : undefined;
  }
}

function flowKey(local: RouterEndpoint, remote: RouterEndpoint): string {
  return `${local.address} ${local.port} ${remote.address} ${remote.port}`;
}
