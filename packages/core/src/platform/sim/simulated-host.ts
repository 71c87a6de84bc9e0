// SPDX-License-Identifier: Apache-2.0
/** A simulated machine with a disk, addresses and processes. The resources of a process are released when it exits. */
import type { NetworkInterface } from '../platform.ts';
import type { SimulatedDisk, UnsyncedOutcome } from './disk.ts';

const FIRST_PID = 1000;

/** The dependencies that a host gets from its world. */
export interface SimulatedHostDependencies {
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly interfaces: readonly NetworkInterface[];
  readonly nowNs: () => number;
  readonly epochMs: () => number;
  /** `skewMs` is how far the host's wall clock is ahead of the simulation's time. */
  readonly clock: { skewMs: number };
}

/** A simulated machine. Create one with `SimulatedWorld.host`. */
export class SimulatedHost {
  readonly name: string;
  readonly disk: SimulatedDisk;
  /** Number of datagrams that this host's sockets have received. */
  receivedCount = 0;
  /** Wall clock of this host, epoch ms. */
  readonly epochMs: () => number;
  /** The wake pipes of this host, by path. `onWake` is set while a thread listens on the pipe. */
  readonly wakePipes = new Map<string, { onWake: (() => void) | undefined }>();
  readonly #nowNs: () => number;
  readonly #clock: { skewMs: number };
  readonly #processes = new Map<number, SimulatedProcess>();
  #interfaces: readonly NetworkInterface[] = [];
  #addresses: readonly string[] = [];
  #nextPid = FIRST_PID;
  #bootCount = 1;

  constructor(dependencies: SimulatedHostDependencies) {
    this.name = dependencies.name;
    this.disk = dependencies.disk;
    this.interfaces = dependencies.interfaces;
    this.epochMs = dependencies.epochMs;
    this.#nowNs = dependencies.nowNs;
    this.#clock = dependencies.clock;
  }

  get interfaces(): readonly NetworkInterface[] {
    return this.#interfaces;
  }

  set interfaces(interfaces: readonly NetworkInterface[]) {
    this.#interfaces = interfaces;
    this.#addresses = interfaces.filter(({ isLoopback }) => !isLoopback).map(({ address }) => address);
  }

  /** The host's IP addresses, excluding loopback addresses. */
  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** How often the host has booted. Each power failure increments it. */
  get bootCount(): number {
    return this.#bootCount;
  }

  startProcess(): SimulatedProcess {
    const started = new SimulatedProcess(this, this.#nextPid++, this.#nowNs());
    this.#processes.set(started.pid, started);
    started.own(() => this.#processes.delete(started.pid));
    return started;
  }

  isProcessAlive(pid: number): boolean {
    return this.#processes.has(pid);
  }

  /** Sets the wall clock forwards or backwards, as time synchronisation does. Monotonic clocks are not affected. */
  setClockBy(offsetMs: number): void {
    this.#clock.skewMs += offsetMs;
  }

  /** Power failure: all processes are killed, volatile volumes are emptied, and unsynced data may be lost. */
  losePower(outcome: UnsyncedOutcome = 'random'): void {
    for (const each of [...this.#processes.values()]) {
      each.end();
    }
    this.disk.losePower(outcome);
    this.#bootCount++;
  }
}

/**
 * A simulated process, created by `SimulatedHost.startProcess`. The platform calls `assertAlive` in each operation, and
 * `own` for each resource.
 */
export class SimulatedProcess {
  readonly host: SimulatedHost;
  readonly pid: number;
  readonly startedNs: number;
  /** Called in each blocking sync. Such a sync takes no virtual time, unless this function advances the time. */
  onBlockingSync: (() => void) | undefined;
  /**
   * The simulation time at which the current blocking call ends. The call actually returns immediately. To simulate the
   * delay, the process's clocks report this time until the simulation time catches up.
   */
  blockedUntilNs = 0;
  #isAlive = true;
  readonly #cleanups = new Set<() => void>();
  readonly #exitCallbacks = new Set<() => void>();

  constructor(host: SimulatedHost, pid: number, startedNs: number) {
    this.host = host;
    this.pid = pid;
    this.startedNs = startedNs;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** @throws Error if the process has exited, which means that a test still uses the platform of a dead process. */
  assertAlive(): void {
    if (!this.#isAlive) {
      throw new Error(`simulated process exited: host=${this.host.name} pid=${this.pid}`);
    }
  }

  /** Registers a cleanup that runs when the process exits. @returns an idempotent function that runs it now. */
  own(release: () => void): () => void {
    const once = (): void => {
      if (this.#cleanups.delete(once)) {
        release();
      }
    };
    this.#cleanups.add(once);
    return once;
  }

  /** Registers a callback for `exit`. @returns a function that removes the callback. */
  onExit(callback: () => void): () => void {
    const once = (): void => callback();
    this.#exitCallbacks.add(once);
    return () => void this.#exitCallbacks.delete(once);
  }

  /** Like `process.exit`: runs the exit callbacks, then terminates the process. */
  exit(): void {
    for (const callback of [...this.#exitCallbacks]) {
      callback();
    }
    this.end();
  }

  /** Ends the process like kill -9. Releases its open files, mappings, sockets and timers, but changes no file. */
  end(): void {
    if (this.#isAlive) {
      this.#isAlive = false;
      for (const release of [...this.#cleanups]) {
        release();
      }
    }
  }
}
