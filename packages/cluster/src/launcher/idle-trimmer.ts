// SPDX-License-Identifier: Apache-2.0
/** Returns the memory that V8's parser and compiler have freed, once the process is idle. glibc would keep it. */
import { trimMalloc } from '@aeron/core/internal';

/** A process counts as idle if it has used less processor time than this between two checks. */
const IDLE_CPU_US = 100_000;
const TRIM_STEP_LENGTH = 1024 ** 2;
/** In a larger process, a trim takes long and saves little. */
const MAX_RESIDENT_LENGTH = 256 * 1024 ** 2;
const CHECK_INTERVAL_MS = 1000;

let timer: NodeJS.Timeout | undefined;

/** Starts the checks, unless this thread runs them already. They do not keep the process alive. */
export function trimWhenIdle(): void {
  let cpuUs = 0;
  let trimmedLength = 0;
  timer ??= setInterval(() => {
    const { user, system } = process.cpuUsage();
    const isIdle = user + system - cpuUs < IDLE_CPU_US;
    const residentLength = process.memoryUsage.rss();
    cpuUs = user + system;
    if (residentLength >= MAX_RESIDENT_LENGTH) {
      clearInterval(timer);
    } else if (isIdle && Math.abs(residentLength - trimmedLength) >= TRIM_STEP_LENGTH) {
      // A process that has shrunk has collected garbage, which frees memory of the C library too.
      trimMalloc();
      trimmedLength = process.memoryUsage.rss();
    }
  }, CHECK_INTERVAL_MS).unref();
}
