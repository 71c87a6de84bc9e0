// SPDX-License-Identifier: Apache-2.0
/** Runs a sample: stops it cleanly after a signal, and prints failures in one line. */
import { isAeronError } from '@aeron/core';

const STOP_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** The abort reason after SIGINT or SIGTERM. */
export const INTERRUPTED = 'interrupted';

/**
 * Runs `main`. SIGINT and SIGTERM abort `stopping`. A second signal does nothing, because under npm one Ctrl-C can
 * arrive twice. The exit code is also 0 after an interruption.
 */
export async function runProgram(name: string, main: (stopping: AbortSignal) => Promise<void>): Promise<void> {
  const controller = new AbortController();
  const stop = (): void => controller.abort(INTERRUPTED);
  for (const signal of STOP_SIGNALS) {
    process.on(signal, stop);
  }
  try {
    await main(controller.signal);
  } catch (error) {
    // Pending operations reject after an interruption. That is not a failure.
    if (!controller.signal.aborted) {
      console.error(`${name}: ${describeFailure(error)}`);
      process.exitCode = 1;
    }
  } finally {
    for (const signal of STOP_SIGNALS) {
      process.off(signal, stop);
    }
  }
}

/** One line for an Aeron error, otherwise all details. */
export function describeFailure(error: unknown): string {
  if (isAeronError(error)) {
    return `${error.code}: ${error.message}`;
  }
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
