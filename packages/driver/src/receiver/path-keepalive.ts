// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps network paths open through NAT and firewalls, so that senders can reach the subscriptions that have a
 * `path-id`. To do so, the receiver periodically sends a probe to each target of those subscriptions. The sender's side
 * is in sender/reply-paths.ts. Runs in the receiver. See ADR 276.
 */
import type { CycleTime, SocketAddress } from '@aeron/core/internal';
import { isSameSocketAddress } from '../channels/ip-addresses.ts';
import { DESTINATION_TIMEOUT_NS, PATH_PROBE_INTERVAL_NS } from '../channels/udp-channel.ts';
import type { ConductorOutbox } from '../shared/driver-queues.ts';
import type { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';

/** Probes and name lookups speed up by this factor while a subscription has no image: its sender may be starting. */
const STARTUP_RATE_FACTOR = 5;
const TICK_NS = PATH_PROBE_INTERVAL_NS / STARTUP_RATE_FACTOR;

/** A host to which probes are sent. Its name is resolved once for all subscriptions that probe it. */
interface ProbeTarget {
  readonly name: string;
  /** The endpoints that probe this target, each with the time of its last probe. */
  readonly endpoints: Map<ReceiveChannelEndpoint, number>;
  address: SocketAddress | undefined;
  /** When the last lookup of the name completed. Infinity while a lookup is in progress. */
  lastResolvedNs: number;
}

export class PathKeepalive {
  readonly #outbox: ConductorOutbox;
  readonly #targets = new Map<string, ProbeTarget>();
  #nextTickNs = Number.NEGATIVE_INFINITY;

  constructor(outbox: ConductorOutbox) {
    this.#outbox = outbox;
  }

  add(endpoint: ReceiveChannelEndpoint, name: string): void {
    const neverNs = Number.NEGATIVE_INFINITY;
    const target = this.#targets.get(name) ?? {
      name,
      endpoints: new Map(),
      address: undefined,
      lastResolvedNs: neverNs,
    };
    this.#targets.set(name, target);
    target.endpoints.set(endpoint, neverNs);
    this.#probeIfDue(target, endpoint, endpoint.now.ns);
  }

  /** Stops an endpoint from probing the named targets, or by default all targets. */
  remove(endpoint: ReceiveChannelEndpoint, names: Iterable<string> = this.#targets.keys()): void {
    for (const name of names) {
      const endpoints = this.#targets.get(name)?.endpoints;
      if (endpoints?.delete(endpoint) && endpoints.size === 0) {
        this.#targets.delete(name);
      }
    }
  }

  /** Records a name lookup's result. If it failed, `address` is undefined and the previous address stays in use. */
  onResolved(name: string, address: SocketAddress | undefined, nowNs: number): void {
    const target = this.#targets.get(name);
    if (target === undefined) {
      return;
    }
    target.lastResolvedNs = nowNs;
    if (address !== undefined && !(target.address && isSameSocketAddress(target.address, address))) {
      target.address = address;
      for (const endpoint of target.endpoints.keys()) {
        target.endpoints.set(endpoint, nowNs);
        endpoint.probePath(address);
      }
    }
  }

  onTimers(now: CycleTime): void {
    if (this.#targets.size > 0 && now.ns >= this.#nextTickNs) {
      this.#nextTickNs = now.ns + TICK_NS;
      for (const target of this.#targets.values()) {
        for (const endpoint of target.endpoints.keys()) {
          this.#probeIfDue(target, endpoint, now.ns);
        }
      }
    }
  }

  /**
   * Sends a probe and starts a name lookup, each only if its interval has elapsed. Lookups are periodic because probes
   * get no response, so only a lookup can reveal that the target's address has changed.
   */
  #probeIfDue(target: ProbeTarget, endpoint: ReceiveChannelEndpoint, nowNs: number): void {
    const { name, address, endpoints } = target;
    const rateFactor = endpoint.dispatcher.hasStreamWithoutImage ? STARTUP_RATE_FACTOR : 1;
    const isAddressStale = (nowNs - target.lastResolvedNs) * rateFactor >= DESTINATION_TIMEOUT_NS;
    if (
      isAddressStale &&
      this.#outbox.offer({ kind: 'resolve-path', target: name, isRepeated: address !== undefined })
    ) {
      target.lastResolvedNs = Number.POSITIVE_INFINITY;
    }
    if (address !== undefined && (nowNs - (endpoints.get(endpoint) as number)) * rateFactor >= PATH_PROBE_INTERVAL_NS) {
      endpoints.set(endpoint, nowNs);
      endpoint.probePath(address);
    }
  }
}
