// SPDX-License-Identifier: Apache-2.0
/** Runs a command, and removes all processes and driver directories that it leaves behind, however it exits. */
import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import { Subprocess } from '../../support/child.ts';
import { findProcesses, isAlive } from '../../support/proc.ts';
import { driverDirectories, staleDriverDirectories } from './driver-directories.ts';

/** All processes of a run inherit this variable, so those that outlive the run are found whoever their parent is. */
const RUN_MARK = 'AERON_INTEROP_RUN';
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** How long a process that is exiting anyway may take. */
const GRACE_MS = 5000;

export interface RunResult {
  readonly status: number;
  /** What was left behind, and is gone now: a failure of the run. */
  readonly leftovers: readonly string[];
}

/** A signal to this process stops the command, and what it has started, first. */
export async function guardedRun(
  command: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv; readonly stdio?: 'inherit' | 'ignore' } = {},
): Promise<RunResult> {
  for (const directory of staleDriverDirectories(isAlive)) {
    rmSync(directory, { recursive: true, force: true }); // of a run that was killed together with its guard
  }
  const mark = `${process.pid}-${Date.now()}`;
  const child = new Subprocess(command, args, {
    stdio: 'inherit',
    ...options,
    env: { ...process.env, ...options.env, [RUN_MARK]: mark },
  });
  const forward = (signal: NodeJS.Signals): boolean => child.signal(signal);
  for (const signal of SIGNALS) {
    process.on(signal, forward);
  }
  const exit = await child.exited;
  const status = exit.code ?? (exit.signal === null ? 1 : 128 + constants.signals[exit.signal]);
  const leftovers = [...(await endProcesses(mark)), ...removeDirectories(child.pid)];
  for (const signal of SIGNALS) {
    process.off(signal, forward);
  }
  return { status, leftovers };
}

async function endProcesses(mark: string): Promise<string[]> {
  const findLeft = () => findProcesses('environ', `${RUN_MARK}=${mark}\0`);
  const deadlineMs = Date.now() + GRACE_MS;
  let left = findLeft();
  while (left.length > 0 && Date.now() < deadlineMs) {
    await new Promise((resolve) => setTimeout(resolve, 50));
    left = findLeft();
  }
  const named = left.map((pid) => `process ${pid}`);
  while (left.length > 0) {
    for (const pid of left) {
      killQuietly(pid);
    }
    await new Promise((resolve) => setTimeout(resolve, 10));
    left = findLeft();
  }
  return named;
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // gone meanwhile
  }
}

/** The process of the tests names the directories after itself. */
function removeDirectories(pid: number): string[] {
  const directories = driverDirectories(pid);
  for (const directory of directories) {
    rmSync(directory, { recursive: true, force: true });
  }
  return directories;
}
