// SPDX-License-Identifier: Apache-2.0
/** Returns freed memory to the operating system once the process is idle. Otherwise glibc's malloc would keep it. */
import { realTime, trimMalloc } from '@aeron/core/internal';

/** A process counts as idle if it has used less CPU time than this between two checks. */
const MAX_IDLE_CPU_TIME_US = 100_000;
/** Trim only after the resident size changed by this fraction, because trimming a large process is slow. */
const MIN_RSS_CHANGE_FRACTION = 0.01;
const CHECK_INTERVAL_MS = 1000;

let isChecking = false;

/** Starts a periodic check that trims memory when idle, once per thread. The timer does not keep the process alive. */
export function trimWhenIdle(): void {
  if (isChecking) {
    return;
  }
  isChecking = true;
  let lastCpuTimeUs = 0;
  let rssAfterLastTrim = 0;
  realTime
    .setInterval(() => {
      const { user, system } = process.cpuUsage();
      const isIdle = user + system - lastCpuTimeUs < MAX_IDLE_CPU_TIME_US;
      const rssBytes = process.memoryUsage.rss();
      lastCpuTimeUs = user + system;
      if (isIdle && Math.abs(rssBytes - rssAfterLastTrim) >= MIN_RSS_CHANGE_FRACTION * rssBytes) {
        // Also trim if the resident size went down, because garbage collection frees malloc'd memory too.
        trimMalloc();
        rssAfterLastTrim = process.memoryUsage.rss();
      }
    }, CHECK_INTERVAL_MS)
    .unref();
}
