// SPDX-License-Identifier: Apache-2.0
/** Signal handling and output for a command-line process. */

import { once } from 'node:events';
import * as os from 'node:os';
import {
  type LogLevel,
  type MessageText,
  printableLines,
  realTime,
  withFields,
  withJournalPriority,
} from '@aeron/base/internal';
import { EXIT_FAILURE, EXIT_SUCCESS, SIGNAL_EXIT_CODE_BASE } from './exit-codes.ts';

const PARENT_CHECK_INTERVAL_MS = 500;
const BLOCKED_OUTPUT_CHECK_MS = 2000;
/**
 * A repeated signal within this time is ignored. Ctrl-C can arrive twice: from the terminal, which signals the whole
 * process group, and from a parent such as npm or `node --watch`, which forwards the signal.
 */
const SIGNAL_DEBOUNCE_MS = 1000;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Text to print, in chunks of any length. */
export type ProgramText = AsyncIterable<string> | Iterable<string>;

/**
 * Handles SIGINT and SIGTERM. The first signal aborts the controller `shutdownController`, so that the process shuts
 * down gracefully. A further signal exits the process immediately, unless that signal comes within a second of the
 * first. Windows has no graceful SIGTERM, so a parent process with an IPC channel can send the message 'close' instead.
 *
 * @param onSignal gets the exit code for a command interrupted by this signal.
 */
export function stopOnSignals(shutdownController: AbortController, onSignal: (status: number) => void): void {
  let forcesExitOnRepeat = false;
  const enableForcedExit = (): void => {
    forcesExitOnRepeat = true;
  };
  // Enable the forced exit in a `setImmediate` callback, which runs after pending signals are handled. The timer alone
  // is not enough: if the shutdown blocks the event loop, the timer fires before those signals are handled.
  shutdownController.signal.addEventListener('abort', () =>
    realTime.setTimeout(() => realTime.setImmediate(enableForcedExit), SIGNAL_DEBOUNCE_MS).unref(),
  );
  // Never remove these listeners. The `log-update` package exits the process on a signal that has no other listener.
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      if (forcesExitOnRepeat) {
        process.exit(SIGNAL_EXIT_CODE_BASE + os.constants.signals[signal]);
      }
      if (!shutdownController.signal.aborted) {
        onSignal(SIGNAL_EXIT_CODE_BASE + os.constants.signals[signal]);
        stop(shutdownController, withFields`received signal=${signal}`);
      }
    });
  }
  process.on(
    'message',
    (message) => message === 'close' && stop(shutdownController, 'requested by the parent process'),
  );
  process.channel?.unref(); // the channel must not keep this process alive
}

/**
 * If `npx` started this process through a shell, aborts `shutdownController` when that parent process exits. `npx`
 * passes SIGTERM only to the shell, so a server would otherwise keep running unnoticed.
 */
export function stopWhenNpxExits(shutdownController: AbortController): void {
  if (process.env['npm_command'] !== 'exec') {
    return;
  }
  const { ppid } = process;
  const timer = realTime.setInterval(() => {
    if (process.ppid !== ppid) {
      realTime.clearInterval(timer);
      stop(shutdownController, 'the parent process exited');
    }
  }, PARENT_CHECK_INTERVAL_MS);
  timer.unref();
}

function stop(shutdownController: AbortController, cause: MessageText): void {
  const { text, fields } = withFields`shutting down: ${cause}`;
  shutdownController.abort(Object.assign(new DOMException(text, 'AbortError'), { fields }));
}

/** Call this after shutdown. It exits if output is stuck in a blocked pipe, which would keep the process alive. */
export function exitIfOutputIsBlocked(): void {
  const isBlocked = (): boolean => process.stdout.writableLength + process.stderr.writableLength > 0;
  realTime.setInterval(() => isBlocked() && process.exit(), BLOCKED_OUTPUT_CHECK_MS).unref();
}

/** Prints a warning or an error of a tool to standard error. */
export function printDiagnostic(text: string, level: LogLevel = 'error'): void {
  console.error(withJournalPriority(printableLines(text), level, 2));
}

/** Writes to standard output and respects backpressure, so that long output does not accumulate in memory. */
export async function print(text: ProgramText): Promise<void> {
  for await (const chunk of text) {
    if (!process.stdout.write(chunk)) {
      await drainOutput();
    }
  }
}

/**
 * Waits until standard output accepts more. A command calls it between results whose number has no bound. It always
 * yields to the event loop, so that the command notices a closed pipe or a signal.
 *
 * @throws the signal's reason.
 */
export async function drainOutput(signal?: AbortSignal): Promise<void> {
  await (process.stdout.writableNeedDrain
    ? once(process.stdout, 'drain', { signal })
    : new Promise<void>((resolve) => realTime.setImmediate(resolve)));
  signal?.throwIfAborted();
}

/** Exits if the output can't be written. A reader that closes the pipe, as `head` does, is not a failure. */
export function onOutputError(error: NodeJS.ErrnoException): never {
  if (error.code === 'EPIPE') {
    process.exit(EXIT_SUCCESS);
  }
  printDiagnostic(`failed to write to standard output: ${error.message}`);
  process.exit(EXIT_FAILURE);
}

/** The second line of a usage error, which tells the user where to find help. */

export const USAGE_ADVICE = 'Run with --help for usage.';

/**
 * Formats a usage error as two lines. The full help text is not printed, because the user would overlook the error in
 * it.
 *
 * @param problem commander's error message, such as `error: unknown option '--wtach'`, with a suggestion on the next
 *   line.
 */
export function usageErrorText(program: string, problem: string): string {
  const text = problem
    .trim()
    .replace(/^error: /, '')
    .replace(/\s+/g, (space) => (space.includes('\n') ? ' ' : space));
  return `${program}: ${text}\n${USAGE_ADVICE}\n`;
}
