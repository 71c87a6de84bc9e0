// SPDX-License-Identifier: Apache-2.0
/** Simulates the time that a service's code takes. Unless that code calls `simulateWork`, it takes no virtual time. */
import { type Clock, checkArgument, Expect, NS_PER_MS } from '@aeron/core/internal';

let currentThread: ServiceThread | undefined;

/**
 * Simulates `durationMs` of work in the calling callback or handler. The service does nothing else during that virtual
 * time. Use it to test how a service behaves under overload. Outside of a simulated service it has no effect.
 */
export function simulateWork(durationMs: number): void {
  checkArgument('durationMs', durationMs, Expect.number(0, Number.MAX_SAFE_INTEGER));
  currentThread?.addBusyTime(durationMs * NS_PER_MS);
}

/** A service's simulated thread. Work advances its clock. It then waits until the simulation's clock catches up. */
export class ServiceThread {
  readonly clock: Clock;
  readonly #worldClock: Clock;
  #busyUntilNs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#worldClock = clock;
    this.clock = { ...clock, nanoTime: () => Math.max(clock.nanoTime(), this.#busyUntilNs) };
  }

  addBusyTime(durationNs: number): void {
    this.#busyUntilNs = this.clock.nanoTime() + durationNs;
  }

  /** Runs a duty cycle, unless the previous cycle is still running in virtual time. @returns the work count. */
  run(invoker: { invoke(): number }): number {
    if (this.#worldClock.nanoTime() < this.#busyUntilNs) {
      return 1;
    }
    currentThread = this;
    try {
      return invoker.invoke();
    } finally {
      currentThread = undefined;
    }
  }
}
