// SPDX-License-Identifier: Apache-2.0
/** Interrupts code that runs too long, even inside a regular expression. */

import { type Context, createContext, Script } from 'node:vm';
import { NS_PER_MS } from '../time-units.ts';
import { readSystemFile } from './system-file.ts';

/** A run that times out is retried, unless it used at least this fraction of `limitMs` as CPU time. */
const MIN_CPU_FRACTION = 1 / 2;
/** Retries stop when the timeout reaches this multiple of `limitMs`, as blocked code never uses enough CPU time. */
const MAX_TIMEOUT_FACTOR = 8;
const US_PER_MS = 1000;

/** Created on first use, because a context takes memory and most threads never need it. */
let runner: { readonly script: Script; readonly context: Context } | undefined;

/** Implements `Host.runWithTimeout`. */
export function runWithTimeout<Result>(limitMs: number, run: () => Result): { readonly result: Result } | undefined {
  runner ??= { script: new Script('run()'), context: createContext({ run: undefined }) };
  const { script, context } = runner;
  // The `node:vm` timeout is wall-clock time, which includes waiting for a CPU. So a run that got little CPU time is
  // retried with a longer timeout.
  for (let timeout = Math.ceil(limitMs); ; timeout *= 2) {
    const startCpuTimeMs = cpuTimeMs();
    context['run'] = run;
    try {
      return { result: script.runInContext(context, { timeout, displayErrors: false }) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
        throw error;
      }
    } finally {
      context['run'] = undefined;
    }
    if (cpuTimeMs() - startCpuTimeMs >= MIN_CPU_FRACTION * limitMs || timeout >= MAX_TIMEOUT_FACTOR * limitMs) {
      return undefined;
    }
  }
}

/** The CPU time of this thread, or of the whole process if the system does not report it per thread. */
function cpuTimeMs(): number {
  // Only Linux has this file.
  const runningNs = Number.parseInt(readSystemFile('/proc/thread-self/schedstat') ?? '', 10);
  if (runningNs > 0) {
    return runningNs / NS_PER_MS;
  }
  const { user, system } = process.cpuUsage();
  return (user + system) / US_PER_MS;
}
