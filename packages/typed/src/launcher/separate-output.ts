// SPDX-License-Identifier: Apache-2.0
/**
 * Separates a tool's output from the output of the user's code. Loggers write directly to file descriptor 1, even from
 * worker threads, and Node can't redirect that descriptor. So the tool runs itself again as a child process, whose
 * descriptor 1 is the parent's standard error.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as os from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { SIGNAL_EXIT_CODE_BASE } from '@aeron/core/internal';

/** The environment variable that is set only in the child process. Its value is the child's temporary directory. */
const CHILD_TEMP_DIR_VARIABLE = 'TYPED_TOOL_CHILD_SCRATCH';
const OUTPUT_DESCRIPTOR = 3;

/** Reruns the current command line as a child process. @returns its exit code, or undefined if it was aborted. */
export async function runInChild(scratchRoot: string | undefined, signal: AbortSignal): Promise<number | undefined> {
  const root = scratchRoot ?? os.tmpdir();
  mkdirSync(root, { recursive: true });
  const tempDirectory = mkdtempSync(join(root, 'aeron-typed-'));
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    env: { ...process.env, [CHILD_TEMP_DIR_VARIABLE]: tempDirectory },
    stdio: ['inherit', 2, 2, 'pipe'],
  });
  // Use SIGKILL, because a graceful exit could hang: pino retries indefinitely to flush into a closed pipe.
  const kill = (): void => void child.kill('SIGKILL');
  signal.addEventListener('abort', kill);
  process.once('exit', () => {
    kill();
    rmSync(tempDirectory, { recursive: true, force: true, maxRetries: 3 });
  });
  (child.stdio[OUTPUT_DESCRIPTOR] as Readable).pipe(process.stdout, { end: false });
  const [status, signalName] = (await once(child, 'close')) as [number | null, NodeJS.Signals];
  return signal.aborted ? undefined : (status ?? SIGNAL_EXIT_CODE_BASE + os.constants.signals[signalName]);
}

/** In a child of `runInChild`, returns its temporary directory and a blocking `print` to the parent's stdout. */
export function parentOutput(): { print(line: string): void; scratchDirectoryName: string } | undefined {
  const scratchDirectoryName = process.env[CHILD_TEMP_DIR_VARIABLE];
  return scratchDirectoryName === undefined
    ? undefined
    : { scratchDirectoryName, print: (line) => writeFileSync(OUTPUT_DESCRIPTOR, `${line}\n`) };
}
