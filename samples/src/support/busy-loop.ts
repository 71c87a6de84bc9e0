// SPDX-License-Identifier: Apache-2.0
/**
 * A busy loop for programs that only send or poll. It runs without a
 * pause, but returns to the event loop every few milliseconds. Signals, timers and the client's
 * conductor, which sends heartbeats to the driver, run there.
 */
import type { IdleStrategy } from '@aeron/core';
import { INTERRUPTED } from './program.ts';

/** Returned by the work function to end the loop. */
export const DONE = -1;

const SLICE_MS = 5;
/** Reading the clock costs as much as sending a message, so it is read only every few passes. */
const ROUNDS_PER_CLOCK_READ = 64;
const NS_PER_MS = 1_000_000;

/**
 * Calls `work` until it returns DONE or `stopping` is aborted.
 *
 * @param work returns the amount of work done. 0 lets the idle strategy decide how to continue.
 * @throws the reason of the signal, unless it is an interruption.
 */
export async function busyLoop(work: () => number, idleStrategy: IdleStrategy, stopping: AbortSignal): Promise<void> {
  let isDone = false;
  while (!isDone && !stopping.aborted) {
    const sliceEndMs = performance.now() + SLICE_MS;
    let idleNs = 0;
    do {
      for (let round = 0; round < ROUNDS_PER_CLOCK_READ && idleNs === 0 && !isDone; round++) {
        const workCount = work();
        isDone = workCount === DONE;
        idleNs = idleStrategy.idle(Math.max(workCount, 0));
      }
    } while (idleNs === 0 && !isDone && performance.now() < sliceEndMs);
    if (!isDone) {
      await yieldToEventLoop(idleNs);
    }
  }
  if (!isDone && stopping.reason !== INTERRUPTED) {
    throw stopping.reason;
  }
}

/** @param idleNs how long to sleep. The event loop has a resolution of one millisecond. */
function yieldToEventLoop(idleNs: number): Promise<void> {
  return new Promise((resolve) => {
    if (idleNs > 0) {
      setTimeout(resolve, Math.max(1, Math.round(idleNs / NS_PER_MS)));
    } else {
      setImmediate(resolve);
    }
  });
}
