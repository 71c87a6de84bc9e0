// SPDX-License-Identifier: Apache-2.0
/** Keeps the memory of a member near the size of its state. See ADR 197. */
import v8 from 'node:v8';

/** A small heap that may grow only a little is collected so often that it costs a tenth of the rate. */
const SMALL_GROWTH_PERCENT = 200;
const LARGE_GROWTH_PERCENT = 30;
const LARGE_RESIDENT_LENGTH = 256 * 1024 ** 2;
const CHECK_INTERVAL_MS = 1000;

let isLimited = false;

/**
 * Tells V8 how far a heap may grow between two full collections; its own choice is up to 300 percent. That applies to
 * all threads of the process, so the size of the process decides.
 */
export function limitHeapGrowth(): void {
  const isNode = !('deno' in process.versions || 'bun' in process.versions);
  if (isLimited || !isNode || process.execArgv.some((option) => /^--heap[-_]growing[-_]percent\b/.test(option))) {
    return;
  }
  isLimited = true;
  v8.setFlagsFromString(`--heap-growing-percent=${SMALL_GROWTH_PERCENT}`);
  const timer = setInterval(() => {
    if (process.memoryUsage.rss() >= LARGE_RESIDENT_LENGTH) {
      v8.setFlagsFromString(`--heap-growing-percent=${LARGE_GROWTH_PERCENT}`);
      clearInterval(timer);
    }
  }, CHECK_INTERVAL_MS).unref();
}
