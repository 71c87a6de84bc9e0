// SPDX-License-Identifier: Apache-2.0
/** Cluster time from a clock that the application supplies. */
import {
  AeronError,
  ConfigurationError,
  type ErrorHandler,
  requireSyncResult,
  toError,
  withFields,
} from '@aeron/core/internal';
import { type ClusterTime, UNITS_PER_MS } from './cluster-clock.ts';

/**
 * Your own source of cluster time, such as a precise hardware clock, or a clock that a test advances. Only the leader's
 * clock is used. It supplies the timestamps of log entries, and drives timer expiry. If the clock goes backwards,
 * cluster time stops until the clock has caught up. Session and election timeouts do not use this clock.
 *
 * @source aeron-cluster/ClusterClock
 */
export interface ClusterClock {
  /** The unit of `time`, which must be the same on all members. It replaces the setting `timeUnit`. */
  readonly timeUnit?: 'MILLIS' | 'MICROS' | 'NANOS';
  /** The time since the Unix epoch. Each entry reads it, so it must be fast. A `bigint` is rounded to a number. */
  time(): number | bigint;
}

const MAX_TIME = 2 ** 63;

/** @throws ConfigurationError if the clock has an unknown unit, or can't be read. */
export function checkClusterClock(clock: ClusterClock): void {
  try {
    readTime(clock);
  } catch (cause) {
    throw new ConfigurationError(`cannot read the supplied cluster clock: ${toError(cause).message}`, { cause });
  }
  if (clock.timeUnit !== undefined && !Object.hasOwn(UNITS_PER_MS, clock.timeUnit)) {
    throw new ConfigurationError(
      withFields`a cluster clock must use MILLIS, MICROS or NANOS: timeUnit=${clock.timeUnit}`,
    );
  }
}

export class SuppliedClock implements ClusterTime {
  readonly #clock: ClusterClock;
  readonly #unitsPerMs: number;
  readonly #onError: ErrorHandler;
  #latestTime = 0;
  #isFailing = false;

  constructor(clock: ClusterClock, timeUnit: keyof typeof UNITS_PER_MS, onError: ErrorHandler) {
    this.#clock = clock;
    this.#unitsPerMs = UNITS_PER_MS[timeUnit];
    this.#onError = onError;
  }

  /** Returns cluster time. Never throws, because callers may be appending an entry or storing a term. */
  time(): number {
    try {
      this.advanceTo(readTime(this.#clock));
      this.#isFailing = false;
    } catch (cause) {
      if (!this.#isFailing) {
        this.#isFailing = true;
        const text = `cluster time is frozen while the supplied clock cannot be read: ${toError(cause).message}`;
        this.#onError(new AeronError('CLUSTER_CLOCK', text, { cause }));
      }
    }
    return this.#latestTime;
  }

  timeMs(): number {
    return this.time() / this.#unitsPerMs;
  }

  /** Always 0, because the supplied clock may jump to any deadline at any moment. */
  nsUntil(): number {
    return 0;
  }

  advanceTo(timestamp: number): void {
    this.#latestTime = Math.max(this.#latestTime, timestamp);
  }
}

function readTime(clock: ClusterClock): number {
  const rawTime = requireSyncResult('time', clock.time());
  const time = Math.floor(Number(rawTime));
  if (!(time >= 0 && time < MAX_TIME)) {
    throw new RangeError(`a time must be a number from 0 to 2^63: time=${rawTime}`);
  }
  return time;
}
