// SPDX-License-Identifier: Apache-2.0
/** The DNS of a simulated world: a table of names, with configurable latency and failures. */
import type { NameLookup } from '../platform.ts';
import type { EventQueue } from './event-queue.ts';
import { systemError } from './system-error.ts';

class SimulatedLookup implements NameLookup {
  state: NameLookup['state'] = 'pending';
  addresses: NameLookup['addresses'] = [];
  error: Error | undefined = undefined;
}

/** The DNS that all hosts of a simulated world share. It resolves `localhost` and the names of the hosts. */
export class SimulatedDns {
  latencyNs = 1_000_000;
  /** Lookup durations for individual names, which override `latencyNs`. */
  readonly latenciesNs = new Map<string, number>();
  readonly #events: EventQueue;
  readonly #table = new Map<string, readonly string[]>([['localhost', ['127.0.0.1', '::1']]]);
  readonly #failures = new Map<string, string>();

  constructor(events: EventQueue) {
    this.#events = events;
  }

  set(name: string, addresses: readonly string[]): void {
    this.#table.set(name, addresses);
    this.#failures.delete(name);
  }

  remove(name: string): void {
    this.#table.delete(name);
  }

  /** Makes lookups of the name fail with this code, e.g. EAI_AGAIN, until `set` is called for the name. */
  fail(name: string, code: string): void {
    this.#failures.set(name, code);
  }

  /** Starts a lookup. Its result is taken from the table when the latency has passed. */
  lookup(host: string): NameLookup {
    const lookup = new SimulatedLookup();
    if (isNumeric(host)) {
      resolve(lookup, [host]);
    } else {
      this.#events.add(this.latenciesNs.get(host) ?? this.latencyNs, () => this.#respond(host, lookup));
    }
    return lookup;
  }

  #respond(host: string, lookup: SimulatedLookup): void {
    const addresses = this.#table.get(host) ?? [];
    const failure = this.#failures.get(host) ?? (addresses.length === 0 ? 'ENOTFOUND' : undefined);
    if (failure === undefined) {
      resolve(lookup, addresses);
    } else {
      lookup.error = systemError(failure, 'getaddrinfo', host);
      lookup.state = 'failed';
    }
  }
}

function isNumeric(host: string): boolean {
  return host.includes(':') || /^\d+\.\d+\.\d+\.\d+$/.test(host);
}

function resolve(lookup: SimulatedLookup, addresses: readonly string[]): void {
  lookup.addresses = addresses.map((address) => ({ address, family: address.includes(':') ? 'IPv6' : 'IPv4' }));
  lookup.state = 'resolved';
}
