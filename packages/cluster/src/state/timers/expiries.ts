// SPDX-License-Identifier: Apache-2.0
/**
 * The module reads the log ahead of its services. So a timer can expire in the log before the service of this member
 * schedules it. See ADR 85.
 */
import type { Timer } from './timer-heap.ts';

/** A TimerEvent in the log. */
export interface Expiry {
  readonly correlationId: bigint;
  readonly logPosition: number;
  readonly timestamp: number;
}

/**
 * Whether the event ends a timer with its id that was scheduled at this position. Timestamps are rounded, so the
 * deadline is, too.
 */
export function ends(expiry: Expiry, { deadline }: Timer, scheduledPosition = -1): boolean {
  return scheduledPosition < expiry.logPosition && Number(deadline) <= expiry.timestamp;
}

/** The committed events that a service may not have reached yet. */
export class Expiries {
  /** The last one of each timer, in the order of the log. It ends all timers that an earlier one ends. */
  readonly #latest = new Map<bigint, Expiry>();
  readonly #servicePositions: number[];

  constructor(serviceCount: number) {
    this.#servicePositions = Array.from({ length: serviceCount }, () => -1);
  }

  /** Whether all services tell their positions. Those of the reference don't. */
  get knowsPositions(): boolean {
    return !this.#servicePositions.includes(-1);
  }

  get size(): number {
    return this.#latest.size;
  }

  add(expiry: Expiry): void {
    if (this.knowsPositions) {
      this.#latest.delete(expiry.correlationId);
      this.#latest.set(expiry.correlationId, expiry);
    }
  }

  hasEnded(timer: Timer, scheduledPosition: number): boolean {
    const expiry = this.#latest.get(timer.correlationId);
    return expiry !== undefined && ends(expiry, timer, scheduledPosition);
  }

  /** Forgets the events that all services have reached. */
  onServicePosition(serviceId: number, logPosition: number): void {
    if (serviceId in this.#servicePositions) {
      this.#servicePositions[serviceId] = logPosition;
    }
    const slowest = Math.min(...this.#servicePositions);
    for (const expiry of this.#latest.values()) {
      if (expiry.logPosition > slowest) {
        break;
      }
      this.#latest.delete(expiry.correlationId);
    }
  }
}
