// SPDX-License-Identifier: Apache-2.0
/** The time that the code of a service takes in a simulation. Without `simulateWork` it takes none. */
import { AeronError, type Clock, NS_PER_MS } from '@aeron/core/internal';

let running: ServiceThread | undefined;

/**
 * Lets the callback or handler that calls it take this much virtual time, in which its service does nothing else. Use
 * it to test how a service behaves under overload. Outside of a simulated service it has no effect.
 */
export function simulateWork(durationMs: number): void {
  if (!(durationMs >= 0 && Number.isFinite(durationMs))) {
    throw new AeronError('INVALID_ARGUMENT', `expected a duration of 0 or more: durationMs=${durationMs}`);
  }
  running?.spend(durationMs * NS_PER_MS);
}

/** Its clock runs ahead while the service works, and the service then rests until the world has caught up. */
export class ServiceThread {
  readonly clock: Clock;
  readonly #worldClock: Clock;
  #busyUntilNs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#worldClock = clock;
    this.clock = { ...clock, nanoTime: () => Math.max(clock.nanoTime(), this.#busyUntilNs) };
  }

  spend(durationNs: number): void {
    this.#busyUntilNs = this.clock.nanoTime() + durationNs;
  }

  /** Runs a duty cycle, unless the last one still lasts. @returns the work count. */
  run(invoker: { invoke(): number }): number {
    if (this.#worldClock.nanoTime() < this.#busyUntilNs) {
      return 1;
    }
    running = this;
    try {
      return invoker.invoke();
    } finally {
      running = undefined;
    }
  }
}
