// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated world: hosts with disks and processes, a network and a name service between them, and virtual time.
 * Everything runs in one thread without real clocks, sockets or files. All random decisions follow from one seed, so a
 * failure can be reproduced.
 *
 * Time moves only in `step` and `runUntil`. Tests either call the `doWork` of agents between steps, or use runners on
 * the simulated schedulers. In both cases, agents are preempted at random: see `SimulatedLag`.
 */

import type { NetworkInterface } from '../platform.ts';
import { NS_PER_MS } from '../time-units.ts';
import { SimulatedDisk, type UnsyncedOutcome } from './disk.ts';
import { EventQueue } from './event-queue.ts';
import type { MemoryPool } from './memory.ts';
import { SimulatedNetwork } from './network.ts';
import { SeededRandom } from './seeded-random.ts';
import { UsedNonces } from './simulated-cryptography.ts';
import { SimulatedDns } from './simulated-dns.ts';
import { SimulatedHost } from './simulated-host.ts';
import { type SharedDependencies, SimulatedPlatform, type SimulatedProcessOptions } from './simulated-platform.ts';
import type { BufferBounds } from './simulated-socket.ts';
import { SimulatedLag, type SimulatedThreadFunction } from './simulated-threads.ts';
import type { VolumeOptions } from './volume.ts';

const DEFAULT_EPOCH_MS = 1_700_000_000_000;
const DEFAULT_SOCKET_BUFFERS: BufferBounds = { defaultLength: 212_992, lengthMax: 4 * 1024 * 1024 };
const DEFAULT_LOOP_ITERATION_NS = 1_000;

/** Options of the world. */
export interface SimulatedWorldOptions {
  /** The wall-clock time at the start of the simulation, in Unix epoch ms. */
  readonly epochMs?: number;
  readonly socketBuffers?: BufferBounds;
  /** Virtual duration of one event loop iteration. */
  readonly loopIterationNs?: number;
  /** Provides the memory of mapped files. */
  readonly memory?: MemoryPool | undefined;
  /**
   * Whether agents run in a fixed order, without simulated preemption; default false. Use this option only in tests
   * that count duty cycles or calls.
   */
  readonly hasFixedOrder?: boolean;
}

/** Options of a host. */
export interface SimulatedHostOptions {
  /** The host's IP addresses, besides loopback; default: one IPv4 and one IPv6 address. */
  readonly addresses?: readonly string[];
  readonly volumes?: readonly VolumeOptions[];
  /** How far this host's wall clock is ahead of the world's. */
  readonly clockSkewMs?: number;
}

/** A simulated world. Create one per test run. The same seed and the same calls give the same results. */
export class SimulatedWorld {
  readonly seed: number;
  /** The random generator for the test's own use. The platforms have a separate generator. */
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly names: SimulatedDns;
  readonly nonces = new UsedNonces();
  readonly #events = new EventQueue();
  readonly #sharedDependencies: SharedDependencies;
  readonly #platformRandom: SeededRandom;
  readonly #hosts = new Map<string, SimulatedHost>();
  readonly #threadFunctions = new Map<string, SimulatedThreadFunction>();
  readonly #startEpochMs: number;
  readonly #memory: MemoryPool | undefined;
  #addressCount = 0;

  constructor(seed: number, options: SimulatedWorldOptions = {}) {
    this.seed = seed;
    this.#memory = options.memory;
    this.random = new SeededRandom(seed);
    this.#platformRandom = this.random.fork();
    this.#startEpochMs = options.epochMs ?? DEFAULT_EPOCH_MS;
    this.network = new SimulatedNetwork(this.#events, this.#platformRandom.fork());
    this.names = new SimulatedDns(this.#events);
    // Preemption has its own random generator, so that disabling it with `hasFixedOrder` changes no other random
    // decision.
    const preemptionRandom = new SeededRandom(-seed - 1);
    const clock = { nanoTime: () => this.#events.nowNs };
    this.#sharedDependencies = {
      events: this.#events,
      network: this.network,
      names: this.names,
      nonces: this.nonces,
      threadFunctions: this.#threadFunctions,
      newLag: options.hasFixedOrder ? undefined : () => new SimulatedLag(preemptionRandom.fork(), clock),
      socketBuffers: options.socketBuffers ?? DEFAULT_SOCKET_BUFFERS,
      loopIterationNs: options.loopIterationNs ?? DEFAULT_LOOP_ITERATION_NS,
    };
  }

  /** Virtual time since the start of the world. */
  get nowNs(): number {
    return this.#events.nowNs;
  }

  /** Returns the host of this name, which is created on the first call. `options` apply only to that first call. */
  host(name: string, options: SimulatedHostOptions = {}): SimulatedHost {
    return this.#hosts.get(name) ?? this.#addHost(name, options);
  }

  /** Starts a process on the host. @returns its platform. */
  platform(hostName: string, options: SimulatedProcessOptions = {}): SimulatedPlatform {
    const started = this.host(hostName).startProcess();
    return new SimulatedPlatform(started, this.#sharedDependencies, this.#platformRandom.fork(), options);
  }

  /** Registers the function that runs instead of `module` when `threads.spawn` is called with that module. */
  registerThread(module: string, run: SimulatedThreadFunction): void {
    this.#threadFunctions.set(module, run);
  }

  /** Simulates a power failure of a host. */
  losePower(hostName: string, outcome: UnsyncedOutcome = 'random'): void {
    this.host(hostName).losePower(outcome);
  }

  /**
   * Gives a host new addresses, as happens when a container is created again. The host's name then resolves to the new
   * addresses. Stop the host's processes first.
   */
  moveHost(hostName: string): void {
    const host = this.host(hostName);
    this.network.removeHost(host);
    host.interfaces = interfacesOf(this.#nextAddresses());
    this.network.addHost(host);
    this.names.set(hostName, host.addresses);
  }

  /** Moves time forward, by whole nanoseconds as a real clock does. @returns number of events that ran. */
  step(durationNs: number): number {
    return this.#events.runUntil(this.#events.nowNs + Math.round(durationNs));
  }

  /** Moves time forward until the condition is true. @returns false if that did not happen within `limitNs`. */
  runUntil(condition: () => boolean, limitNs: number, stepNs = NS_PER_MS): boolean {
    for (const endNs = this.nowNs + limitNs; !condition(); this.step(stepNs)) {
      if (this.nowNs >= endNs) {
        return false;
      }
    }
    return true;
  }

  #nextAddresses(): readonly string[] {
    const number = ++this.#addressCount;
    return [`10.0.${number >> 8}.${number & 0xff}`, `fd00::${number.toString(16)}`];
  }

  #addHost(name: string, options: SimulatedHostOptions): SimulatedHost {
    const defaultAddresses = this.#nextAddresses();
    const addresses = options.addresses ?? defaultAddresses;
    const clock = { skewMs: options.clockSkewMs ?? 0 };
    const epochMs = (): number => this.#startEpochMs + clock.skewMs + Math.floor(this.#events.nowNs / NS_PER_MS);
    const host = new SimulatedHost({
      name,
      disk: new SimulatedDisk(this.#platformRandom.fork(), epochMs, options.volumes, this.#memory),
      interfaces: interfacesOf(addresses),
      nowNs: () => this.#events.nowNs,
      epochMs,
      clock,
    });
    this.#hosts.set(name, host);
    this.network.addHost(host);
    this.names.set(name, addresses);
    return host;
  }
}

function interfacesOf(addresses: readonly string[]): readonly NetworkInterface[] {
  const loopback = ['127.0.0.1', '::1'].map((address) => networkInterface('lo', address));
  return [...loopback, ...addresses.map((address) => networkInterface('eth0', address))];
}

function networkInterface(name: 'lo' | 'eth0', address: string): NetworkInterface {
  const isIPv6 = address.includes(':');
  const isLoopback = name === 'lo';
  return {
    name,
    index: isLoopback ? 1 : 2,
    family: isIPv6 ? 'IPv6' : 'IPv4',
    address,
    prefixLength: isIPv6 ? (isLoopback ? 128 : 64) : isLoopback ? 8 : 16,
    isLoopback,
    supportsMulticast: !isLoopback,
  };
}
