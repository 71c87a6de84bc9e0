// SPDX-License-Identifier: Apache-2.0
/** The wake pipes of a simulated process. A wake-up arrives in the next event loop iteration of the sleeping thread. */
import type { Scheduler, WakePipe, WakePipes, WakePipeWriter } from '../platform.ts';
import { canonicalPath } from './sim-path.ts';
import type { SimulatedProcess } from './simulated-host.ts';

export class SimulatedWakePipes implements WakePipes {
  /**
   * How often a sleeping thread checks for work without being woken. Infinity disables the check, so that it can't hide
   * a lost wake-up. Set the interval before the process first sleeps.
   */
  fallbackIntervalMs = 1000;
  /** How many times this process has written to a wake pipe. A real process would make a system call each time. */
  wakeCount = 0;
  /** Whether the wake-ups that this process sends get lost, as if the process were killed just before each wake-up. */
  dropsWakeUps = false;
  readonly wait = undefined;
  readonly #process: SimulatedProcess;
  readonly #scheduler: Scheduler;

  constructor(owner: SimulatedProcess, scheduler: Scheduler) {
    this.#process = owner;
    this.#scheduler = scheduler;
  }

  create(path: string): boolean {
    this.#process.host.wakePipes.set(canonicalPath(path), { onWake: undefined });
    return true;
  }

  claim(path: string): WakePipe | undefined {
    const pipe = this.#process.host.wakePipes.get(canonicalPath(path));
    if (pipe === undefined || pipe.onWake !== undefined) {
      return undefined;
    }
    let listener: (() => void) | undefined;
    pipe.onWake = () => this.#scheduler.soon(() => listener?.());
    return {
      listen: (newListener) => {
        listener = newListener;
      },
      setKeepAlive: () => undefined,
      close: this.#process.own(() => {
        listener = undefined;
        pipe.onWake = undefined;
      }),
    };
  }

  open(path: string): WakePipeWriter | undefined {
    let pipe = this.#process.host.wakePipes.get(canonicalPath(path));
    const wake = (): void => {
      this.wakeCount++;
      if (!this.dropsWakeUps) {
        pipe?.onWake?.();
      }
    };
    const close = (): void => {
      pipe = undefined;
    };
    return pipe && { wake, close };
  }

  yieldCpu(): void {
    // simulated processes do not compete for cores
  }
}
