// SPDX-License-Identifier: Apache-2.0
/** Signals and output of the process of a program. */
import { once } from 'node:events';
import * as os from 'node:os';

export const EXIT_FAILURE = 1;
const EXIT_BY_SIGNAL = 128;
const PARENT_CHECK_INTERVAL_MS = 500;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Text to print, in pieces of any length. */
export type ProgramText = AsyncIterable<string> | Iterable<string>;

/** Ctrl-C is the usual way to end a tool that runs until it is stopped, so that is a success. */
export function toolSignalStatus(signalNumber: number): number {
  return signalNumber === os.constants.signals.SIGINT ? 0 : EXIT_BY_SIGNAL + signalNumber;
}

/**
 * The first signal aborts `stopping`, so that the program ends in order. The second one ends the process at once.
 * Windows has no orderly SIGTERM, so a parent with a channel to this process can send the message 'close' instead.
 *
 * @param statusOf exit status by the number of the signal.
 */
export function stopOnSignals(stopping: AbortController, statusOf: (signalNumber: number) => number): void {
  // The listeners are never removed: log-update would end the process by itself if there were no others.
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      if (stopping.signal.aborted) {
        process.exit(EXIT_BY_SIGNAL + os.constants.signals[signal]);
      }
      process.exitCode = statusOf(os.constants.signals[signal]);
      stopping.abort();
    });
  }
  process.on('message', (message) => message === 'close' && stopping.abort());
  process.channel?.unref(); // the channel must not keep this process alive
}

/**
 * Aborts `stopping` when the shell is gone through which npx has started this process. npx passes SIGTERM to that shell only, which would
 * leave a server running that nobody knows of.
 */
export function stopWithNpx(stopping: AbortController): void {
  if (process.env['npm_command'] !== 'exec') {
    return;
  }
  const { ppid } = process;
  const timer = setInterval(() => {
    if (process.ppid !== ppid) {
      clearInterval(timer);
      stopping.abort();
    }
  }, PARENT_CHECK_INTERVAL_MS);
  timer.unref();
}

/** Prints at the pace of the reader, so that a long text does not pile up in memory. */
export async function print(text: ProgramText): Promise<void> {
  for await (const piece of text) {
    if (!process.stdout.write(piece)) {
      await once(process.stdout, 'drain');
    }
  }
}

/** Ends the program if its output can't be written. A reader that has closed the pipe, as `head` does, is no failure. */
export function onOutputError(error: NodeJS.ErrnoException): never {
  if (error.code === 'EPIPE') {
    process.exit(0);
  }
  console.error(`can't write to standard output: ${error.message}`);
  process.exit(EXIT_FAILURE);
}

/** The two lines that a program prints about a command line that it can't use: what is wrong, and where to read on. */

export const USAGE_ADVICE = '--help shows what is expected.';

/**
 * Replaces the full help text, in which the line that matters would be lost.
 *
 * @param problem message of the command-line library: `error: unknown option '--wtach'`, with a suggestion on the next line.
 */
export function usageErrorText(program: string, problem: string): string {
  const text = problem
    .trim()
    .replace(/^error: /, '')
    .replace(/\s*\n\s*/g, ' ');
  return `${program}: ${text}\n${USAGE_ADVICE}\n`;
}
