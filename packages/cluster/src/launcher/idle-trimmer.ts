// SPDX-License-Identifier: Apache-2.0
/** Releases the memory that V8 and byte arrays have freed, once the process is idle. glibc would keep it. */
import { realTime, trimMalloc } from '@aeron/core/internal';

/** A process counts as idle if it has used less CPU time than this between two checks. */
const IDLE_CPU_US = 100_000;
/** Trim only after the resident size changed by this fraction, because trimming a large process is slow. */
const TRIM_STEP_FRACTION = 0.01;
const CHECK_INTERVAL_MS = 1000;

let isChecking = false;

/** Starts the checks, unless this thread runs them already. They do not keep the process alive. */
export function trimWhenIdle(): void {
  if (isChecking) {
    return;
  }
  isChecking = true;
  let cpuUs = 0;
  let trimmedLength = 0;
  realTime
    .setInterval(() => {
      const { user, system } = process.cpuUsage();
      const isIdle = user + system - cpuUs < IDLE_CPU_US;
      const residentLength = process.memoryUsage.rss();
      cpuUs = user + system;
      if (isIdle && Math.abs(residentLength - trimmedLength) >= TRIM_STEP_FRACTION * residentLength) {
        // Trim after a shrink too, because garbage collection also frees malloc'd memory.
        trimMalloc();
        trimmedLength = process.memoryUsage.rss();
      }
    }, CHECK_INTERVAL_MS)
    .unref();
}
