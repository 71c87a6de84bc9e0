// SPDX-License-Identifier: Apache-2.0
/** Returns the memory that V8's parser and compiler have freed, once the process is idle. glibc would keep it. */
import { trimMalloc } from '@aeron/core/internal';

/** A process counts as idle if it has used less processor time than this between two checks. */
const IDLE_CPU_US = 100_000;
const TRIM_STEP_LENGTH = 1024 ** 2;

export class IdleTrimmer {
  #cpuUs = 0;
  #trimmedLength = 0;

  check(residentLength: number): void {
    const { user, system } = process.cpuUsage();
    const isIdle = user + system - this.#cpuUs < IDLE_CPU_US;
    this.#cpuUs = user + system;
    // A process that has shrunk has collected garbage, which frees memory of the C library too.
    if (isIdle && Math.abs(residentLength - this.#trimmedLength) >= TRIM_STEP_LENGTH) {
      trimMalloc();
      this.#trimmedLength = process.memoryUsage.rss();
    }
  }
}
