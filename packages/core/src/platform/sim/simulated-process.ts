// SPDX-License-Identifier: Apache-2.0
/** A simulated process. Its resources are released when it ends. */
import type { SimulatedHost } from './simulated-host.ts';

/** Created by `SimulatedHost.startProcess`. Ports call `assertAlive` in each operation, and `own` for each resource. */
export class SimulatedProcess {
  readonly host: SimulatedHost;
  readonly pid: number;
  readonly startedNs: number;
  /** Syncs that the process has waited for. They take no virtual time, so a simulation can hold the process afterwards. */
  blockingSyncCount = 0;
  #isAlive = true;
  readonly #owned = new Set<() => void>();
  readonly #exitCallbacks = new Set<() => void>();

  constructor(host: SimulatedHost, pid: number, startedNs: number) {
    this.host = host;
    this.pid = pid;
    this.startedNs = startedNs;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** @throws Error if the process has ended: the test still uses its ports. */
  assertAlive(): void {
    if (!this.#isAlive) {
      throw new Error(`simulated process has ended: host=${this.host.name} pid=${this.pid}`);
    }
  }

  /** Registers the release of a resource at the end of the process. @returns a function that releases it now. Idempotent. */
  own(release: () => void): () => void {
    const once = (): void => {
      if (this.#owned.delete(once)) {
        release();
      }
    };
    this.#owned.add(once);
    return once;
  }

  /** Registers a callback for `exit`. @returns a function that removes it. */
  onExit(callback: () => void): () => void {
    const once = (): void => callback();
    this.#exitCallbacks.add(once);
    return () => void this.#exitCallbacks.delete(once);
  }

  /** Like `process.exit`: runs the exit callbacks, then ends the process. */
  exit(): void {
    for (const callback of [...this.#exitCallbacks]) {
      callback();
    }
    this.end();
  }

  /** Like kill -9: releases open files, mappings, sockets and timers. Files stay as they were. */
  end(): void {
    if (this.#isAlive) {
      this.#isAlive = false;
      for (const release of [...this.#owned]) {
        release();
      }
    }
  }
}
