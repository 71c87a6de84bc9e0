// SPDX-License-Identifier: Apache-2.0
/**
 * A WatchSet holds the state that is needed to wake the schedules of one thread, or the schedule of one client.
 * `Schedule` arms the wait queues.
 */
import { Batching } from './batching.ts';
import type { Sleeper } from './sleeper.ts';

/** A generous upper bound on the time until a memory write is visible to all CPU cores. */
export const MAX_WRITE_VISIBILITY_NS = 200_000;

/**
 * The kinds of watches. A watch links a wait queue to the job that the queue wakes. A `persistent` watch is armed
 * before each run, and its job polls while the wait queue is not marked as always signalled. An `optional` watch is
 * armed in the same way, but never makes its job poll. An `on-demand` watch acts like a `persistent` watch, but only
 * from a call of `requestArm` until the next signal.
 */
export type WatchKind = 'persistent' | 'optional' | 'on-demand';

export interface Watch {
  /** Asks the schedule to arm this watch before the next run of its job. */
  requestArm(): void;
  /** Closes the watch. Call this method before the memory of the wait queue is unmapped. Idempotent. */
  close(): void;
}

/** A periodic check for work that sends no wake-up and is too rare to poll for. It is cheaper than a duty cycle. */
export interface PeriodicCheck {
  readonly intervalNs: number;
  /** Wakes the job if there is work for it. @returns whether the job was woken. */
  check(): boolean;
}

export class WatchSet {
  /** A periodic check for work. A thread with the idle strategy `wake` runs it at least once per `intervalNs`. */
  probe: PeriodicCheck | undefined = undefined;
  readonly sleeper: Sleeper;
  readonly batching = new Batching();
  /**
   * Whether the thread uses the idle strategy `wake`. Only then do sockets wake the thread's jobs, and only then may a
   * timer fire late by the slack given to `wakeAt`.
   */
  isWoken = false;
  /** An offset added to `nanoTime` before timer deadlines are rounded, so that different processes wake together. */
  timerPhaseNs = 0;
  /** Whether jobs arm their wait queues. If false, a job switches to polling after its next signal. */
  isArming = false;
  /** See `Datagrams.scan`. */
  scanSockets: (() => void) | undefined = undefined;
  /** Whether the current duty cycle has yet to check the sockets for datagrams. */
  needsSocketScan = false;

  constructor(sleeper: Sleeper) {
    this.sleeper = sleeper;
  }
}
