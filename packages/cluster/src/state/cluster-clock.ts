// SPDX-License-Identifier: Apache-2.0
import { type Clock, NS_PER_MS } from '@aeron/core/internal';

export const UNITS_PER_MS = { MILLIS: 1, MICROS: 1000, NANOS: NS_PER_MS } as const;

/**
 * The time in the entries of the log. It counts from 1970 and never goes back. Timeouts use the monotonic clock.
 *
 * @source aeron-cluster/MillisecondClusterClock, aeron-cluster/NanosecondClusterClock
 */
export class ClusterClock {
  readonly #clock: Pick<Clock, 'epochMs'>;
  readonly #unitsPerMs: number;
  #latest = 0;

  constructor(clock: Pick<Clock, 'epochMs'>, timeUnit: keyof typeof UNITS_PER_MS = 'MILLIS') {
    this.#clock = clock;
    this.#unitsPerMs = UNITS_PER_MS[timeUnit];
  }

  time(): number {
    this.advanceTo(this.#clock.epochMs() * this.#unitsPerMs);
    return this.#latest;
  }

  /** The shortest time until the clock reaches this value, in ns. */
  nsUntil(timestamp: number): number {
    return ((timestamp - this.time()) / this.#unitsPerMs) * NS_PER_MS;
  }

  /** Advances to the time of an earlier leader's entry, so that later entries are not older. */
  advanceTo(timestamp: number): void {
    this.#latest = Math.max(this.#latest, timestamp);
  }
}
