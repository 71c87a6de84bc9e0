// SPDX-License-Identifier: Apache-2.0
/** The doorbells of a simulated process. A ring takes one turn of the sleeper's event loop. */
import type { BellPush, Doorbell, Doorbells, Scheduler } from '../ports.ts';
import { canonicalPath } from './sim-path.ts';
import type { SimulatedProcess } from './simulated-host.ts';

export class SimulatedDoorbells implements Doorbells {
  /** With Infinity, a lost wake-up is lost for good. Set it before the process sleeps for the first time. */
  fallbackIntervalMs = 1000;
  /** How often this process has rung: the system calls that a real one would have made. */
  ringCount = 0;
  /** Whether its rings get lost, as if it were killed just before each. */
  losesRings = false;
  readonly wait = undefined;
  readonly #process: SimulatedProcess;
  readonly #scheduler: Scheduler;

  constructor(owner: SimulatedProcess, scheduler: Scheduler) {
    this.#process = owner;
    this.#scheduler = scheduler;
  }

  create(path: string): boolean {
    this.#process.host.doorbells.set(canonicalPath(path), { onRing: undefined });
    return true;
  }

  claim(path: string): Doorbell | undefined {
    const bell = this.#process.host.doorbells.get(canonicalPath(path));
    if (bell === undefined || bell.onRing !== undefined) {
      return undefined;
    }
    let listener: (() => void) | undefined;
    bell.onRing = () => this.#scheduler.soon(() => listener?.());
    return {
      listen: (added) => {
        listener = added;
      },
      holdProcess: () => undefined,
      close: this.#process.own(() => {
        listener = undefined;
        bell.onRing = undefined;
      }),
    };
  }

  open(path: string): BellPush | undefined {
    let bell = this.#process.host.doorbells.get(canonicalPath(path));
    const ring = (): void => {
      this.ringCount++;
      if (!this.losesRings) {
        bell?.onRing?.();
      }
    };
    const close = (): void => {
      bell = undefined;
    };
    return bell && { ring, close };
  }

  yieldCore(): void {
    // simulated processes do not compete for cores
  }
}
