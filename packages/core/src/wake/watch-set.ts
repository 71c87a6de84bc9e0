// SPDX-License-Identifier: Apache-2.0
/**
 * What the schedules of one thread, or the schedule of one client, need to be woken. `Schedule` arms the wait queues.
 */
import type { Sleeper } from './sleeper.ts';

/** A store is visible to all cores long before this time is over. */
export const STORE_DELAY_NS = 200_000;

/**
 * `standing`: armed before each visit; its job polls while the wait queue is not announced. `optional`: the same, but
 * it never makes its job poll. `on-demand`: as `standing`, from `want` until the next signal.
 */
export type WatchKind = 'standing' | 'optional' | 'on-demand';

export interface Watch {
  /** Has the watch armed before the next visit. */
  want(): void;
  /** Call it before the memory of the wait queue is unmapped. Idempotent. */
  close(): void;
}

/** A test for work that nothing announces, and that is too rare to poll for. It costs less than a pass. */
export interface Probe {
  readonly intervalNs: number;
  /** Wakes the job if it has work. @returns whether it did. */
  look(): boolean;
}

export class WatchSet {
  /** A thread that is woken calls it at least once in its interval. */
  probe: Probe | undefined = undefined;
  readonly sleeper: Sleeper;
  /**
   * Whether the thread idles by the strategy `wake`. Only then do sockets wake its jobs, and deadlines use their slack.
   */
  isWoken = false;
  /** Whether jobs arm their wait queues. If not, a job polls from its next signal on. */
  isArming = false;
  /** See `Datagrams.scan`. */
  scanSockets: (() => void) | undefined = undefined;
  /** Whether the current pass has not scanned the sockets yet. */
  isScanDue = false;

  constructor(sleeper: Sleeper) {
    this.sleeper = sleeper;
  }
}
