// SPDX-License-Identifier: Apache-2.0
/**
 * Measures how much a call allocates on the JavaScript heap. For tests only. The measurement compares the size of the
 * heap before and after batches of calls, so nothing else should run concurrently.
 */

const WARM_UP_CALLS = 10_000;
const CALLS_PER_BATCH = 1000;
const DEFAULT_CALLS = 1_000_000;
/** The measurement stops early after this many consecutive batches without allocation. */
const ALLOCATION_FREE_BATCHES = 10;
const NEGLIGIBLE_BYTES = 0.5;
/** Makes V8 compile and collect garbage on the main thread. Results then vary by under 1 byte per call. */
const PREDICTABLE_FLAG = '--predictable';

/**
 * Measures how much `operation` allocates. Interpreted code boxes numbers, so the operation is called repeatedly until
 * V8 has compiled it and the allocations stop. An operation that really allocates is called `calls` times, after a
 * warm-up.
 *
 * @param thresholdBytes the threshold in bytes per call below which a batch counts as allocation-free.
 * @returns bytes per call. This is the median of the last batches, so a garbage collection or a recompilation in one
 * batch does not count.
 * @throws Error if Node runs without `--predictable`, because the result would then depend on the load of the machine.
 */
export function allocationPerCall(
  operation: () => void,
  calls = DEFAULT_CALLS,
  thresholdBytes = NEGLIGIBLE_BYTES,
): number {
  if (!process.execArgv.includes(PREDICTABLE_FLAG)) {
    throw new Error(
      `measuring allocation needs node ${PREDICTABLE_FLAG}; for the tests, use npm test -- --selectProjects allocation`,
    );
  }
  for (let i = 0; i < WARM_UP_CALLS; i++) {
    operation();
  }
  const overhead = Math.min(...Array.from({ length: 5 }, () => Math.abs(heapGrowthOfBatch(() => undefined))));
  const growths: number[] = [];
  let allocationFreeBatches = 0;
  for (let done = 0; done < calls && allocationFreeBatches < ALLOCATION_FREE_BATCHES; done += CALLS_PER_BATCH) {
    const perCall = (heapGrowthOfBatch(operation) - overhead) / CALLS_PER_BATCH;
    growths.push(perCall);
    allocationFreeBatches = Math.abs(perCall) < thresholdBytes ? allocationFreeBatches + 1 : 0;
  }
  const withoutGc = growths
    .slice(-ALLOCATION_FREE_BATCHES)
    .filter((growth) => growth > -NEGLIGIBLE_BYTES)
    .sort((a, b) => a - b);
  return withoutGc[withoutGc.length >> 1] ?? Number.POSITIVE_INFINITY;
}

function heapGrowthOfBatch(operation: () => void): number {
  const before = process.memoryUsage().heapUsed;
  for (let i = 0; i < CALLS_PER_BATCH; i++) {
    operation();
  }
  return process.memoryUsage().heapUsed - before;
}
