// SPDX-License-Identifier: Apache-2.0
/** Waits for other processes by checking a condition repeatedly, never by sleeping for a fixed time. */

const LIMIT_MS = 60_000;
const MAX_PAUSE_MS = 20;
/**
 * A costly check, such as one that reads all counters, is followed by a pause of this many times its duration. So it
 * takes a tenth of a core.
 */
const PAUSE_FACTOR = 9;
const MAX_IDLE_MS = 100;

/**
 * Pauses between two attempts, for a tenth of the time that was waited so far. So a short wait ends quickly, and a long
 * one leaves the CPU to the processes that it waits for.
 *
 * @param sinceMs `Date.now()` at the start of the wait, or at its last progress.
 * @param shortestMs the minimum pause.
 */
export function pause(sinceMs: number, shortestMs = 0): Promise<void> {
  const waitedMs = Date.now() - sinceMs;
  const pauseMs = Math.max(shortestMs, Math.min(MAX_PAUSE_MS, waitedMs / 10));
  return new Promise((resolve) =>
    waitedMs < 2 && pauseMs <= 1 ? setImmediate(resolve) : setTimeout(resolve, pauseMs),
  );
}

/**
 * Waits until the condition returns a value other than undefined, null or false.
 *
 * @param describe the condition, for the error message.
 * @returns the value.
 */
export async function until<T>(
  condition: () => T | undefined | false | null | Promise<T | undefined | false | null>,
  describe: string | (() => string),
  limitMs = LIMIT_MS,
): Promise<T> {
  const startMs = Date.now();
  for (;;) {
    const checkStartMs = performance.now();
    const pending = condition();
    const restMs = Math.min(MAX_IDLE_MS, PAUSE_FACTOR * (performance.now() - checkStartMs));
    const result = await pending;
    if (result !== undefined && result !== false && result !== null) {
      return result;
    }
    if (Date.now() - startMs > limitMs) {
      throw new Error(`timeout after ${limitMs} ms: ${typeof describe === 'string' ? describe : describe()}`);
    }
    await pause(startMs, restMs);
  }
}
