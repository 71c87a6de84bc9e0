// SPDX-License-Identifier: Apache-2.0
/**
 * Timers of the services, in cluster time. All members keep them; only the leader lets them expire.
 *
 * Ids and deadlines are chosen by the services and use all 64 bits.
 */
export interface Timer {
  readonly correlationId: bigint;
  readonly deadline: bigint;
}

/** @returns false if the timer could not be dealt with now. It stays, and the poll ends. */
export type TimerHandler = (timer: Timer) => boolean;

/** Expired timers per poll. */
export const TIMER_POLL_LIMIT = 20;

export interface TimerService {
  readonly size: number;
  /** No timer is due before this time. After a poll that finds nothing, it is in the future. */
  readonly earliestDeadline: number;
  get(correlationId: bigint): Timer | undefined;
  /** A timer with the same id is replaced. */
  schedule(timer: Timer): void;
  /** @returns whether there was such a timer. */
  cancel(correlationId: bigint): boolean;
  /** Passes the timers whose deadline is not after `now` to the handler, the earliest first. @returns their number. */
  poll(now: number, onExpired: TimerHandler): number;
  /** Returns all timers, in no particular order. */
  timers(): Iterable<Timer>;
}
