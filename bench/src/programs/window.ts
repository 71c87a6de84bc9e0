// SPDX-License-Identifier: Apache-2.0
/** A period in which a program measures itself: the amount of work, the duration and the CPU time. */

const NS_PER_MS = 1e6;
const NS_PER_US = 1e3;

export interface WindowResult {
  readonly count: number;
  readonly elapsedNs: number;
  /** Of all threads of the process. */
  readonly cpuNs: number;
}

/** Elapsed time since its start. */
export class Stopwatch {
  readonly #startMs = performance.now();

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }
}

export class MeasuredWindow {
  readonly #stopwatch = new Stopwatch();
  readonly #startCpu = process.cpuUsage();
  readonly #startCount: number;

  /** @param count number of operations before the period. */
  constructor(count: number) {
    this.#startCount = count;
  }

  get elapsedMs(): number {
    return this.#stopwatch.elapsedMs;
  }

  /** @param count number of operations until now. */
  end(count: number): WindowResult {
    const { user, system } = process.cpuUsage(this.#startCpu);
    return {
      count: count - this.#startCount,
      elapsedNs: this.elapsedMs * NS_PER_MS,
      cpuNs: (user + system) * NS_PER_US,
    };
  }
}

/** Reports the results to the parent process. */
export function report(result: object): void {
  process.stdout.write(`${JSON.stringify(result)}\n`);
}

/** Lets timers, signals and the client's conductor run. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/**
 * The event loop runs after round trips of this total time, so that the client sends its heartbeats. A count would not
 * do, because a round trip takes milliseconds if both ends share a core.
 */
export const YIELD_INTERVAL_MS = 10;
