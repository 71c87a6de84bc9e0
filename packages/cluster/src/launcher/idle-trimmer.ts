// SPDX-License-Identifier: Apache-2.0
/** Returns freed memory to the operating system once the process is idle. Otherwise glibc's malloc would keep it. */
import { realTime, trimMalloc } from '@aeron/core/internal';

/** A process counts as idle if it has used less CPU time than this between two checks. */
const IDLE_CPU_US = 100_000;
/** Trim only after the resident size changed by this fraction, because trimming a large process is slow. */
const TRIM_STEP_FRACTION = 0.01;
const CHECK_INTERVAL_MS = 1000;

let isChecking = false;

/** Starts a periodic check that trims memory when idle, once per thread. The timer does not keep the process alive. */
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
        // Also trim if the resident size went down, because garbage collection frees malloc'd memory too.
        trimMalloc();
        trimmedLength = process.memoryUsage.rss();
      }
    }, CHECK_INTERVAL_MS)
    .unref();
}
