// SPDX-License-Identifier: Apache-2.0
/** The clock and scheduler interfaces, for code that waits or times out. */

export const NS_PER_MS = 1_000_000;

export interface NanoClock {
  /** Monotonic time in ns. */
  nanoTime(): number;
}

/** Runs callbacks later, on the event loop or in virtual time. */
export interface Scheduler {
  /**
   * Runs the callback in the next event loop iteration.
   *
   * @param keepAlive whether the process stays alive until the callback has run; default true.
   * @returns a handle for `cancel`.
   */
  soon(callback: () => void, keepAlive?: boolean): unknown;
  /**
   * Runs the callback after `delayMs`, which is rounded up to whole ms.
   *
   * @param keepAlive whether the process stays alive until the callback has run.
   */
  after(delayMs: number, callback: () => void, keepAlive: boolean): unknown;
  /** Cancels a callback. A no-op if it has already run. */
  cancel(handle: unknown): void;
}
