// SPDX-License-Identifier: Apache-2.0
/** A simulated machine with a disk, addresses and processes. */
import type { NetworkInterface } from '../ports.ts';
import type { SimulatedDisk, UnsyncedFate } from './disk.ts';
import { SimulatedProcess } from './simulated-process.ts';

const FIRST_PID = 1000;

/** What a host gets from its world. */
export interface SimulatedHostParts {
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly interfaces: readonly NetworkInterface[];
  readonly nowNs: () => number;
  readonly epochMs: () => number;
  /** How far the wall clock of the host is ahead, ms. */
  readonly clock: { skewMs: number };
}

/** Created by `SimulatedWorld.host`. */
export class SimulatedHost {
  readonly name: string;
  readonly disk: SimulatedDisk;
  interfaces: readonly NetworkInterface[];
  /** Number of datagrams that its sockets have accepted. */
  receivedCount = 0;
  /** Wall clock of this host, epoch ms. */
  readonly epochMs: () => number;
  /** By path. A claimed doorbell has `onRing`. */
  readonly doorbells = new Map<string, { onRing: (() => void) | undefined }>();
  readonly #nowNs: () => number;
  readonly #clock: { skewMs: number };
  readonly #processes = new Map<number, SimulatedProcess>();
  #nextPid = FIRST_PID;
  #bootCount = 1;

  constructor(parts: SimulatedHostParts) {
    this.name = parts.name;
    this.disk = parts.disk;
    this.interfaces = parts.interfaces;
    this.epochMs = parts.epochMs;
    this.#nowNs = parts.nowNs;
    this.#clock = parts.clock;
  }

  /** Numeric addresses without loopback. */
  get addresses(): readonly string[] {
    return this.interfaces.filter(({ isLoopback }) => !isLoopback).map(({ address }) => address);
  }

  /** Increases with each power failure. */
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

  /** Power failure: all processes end, volatile volumes are emptied, and unsynced data may be lost. */
  losePower(fate: UnsyncedFate = 'random'): void {
    for (const each of [...this.#processes.values()]) {
      each.end();
    }
    this.disk.losePower(fate);
    this.#bootCount++;
  }
}
