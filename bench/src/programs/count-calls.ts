// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the function calls of a thread. `--import count-calls.js?folder=…` loads it into each thread of a process. It
 * waits for the file `window` in that directory, counts from its `fromMs` to its `untilMs`, and writes
 * `counts-PID-THREAD.json` into the directory.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { threadId } from 'node:worker_threads';
import { countFunctionCalls } from '../function-calls.ts';

const POLL_MS = 200;

const directory = new URL(import.meta.url).searchParams.get('folder') as string;
const takeCounts = countFunctionCalls();
const pause = (durationMs: number): Promise<void> => sleep(durationMs, undefined, { ref: false });

const countInWindow = async (): Promise<void> => {
  while (!existsSync(join(directory, 'window'))) {
    await pause(POLL_MS);
  }
  const { fromMs, untilMs } = JSON.parse(readFileSync(join(directory, 'window'), 'utf8'));
  await pause(fromMs - Date.now());
  takeCounts();
  await pause(untilMs - Date.now());
  writeFileSync(join(directory, `counts-${process.pid}-${threadId}.json`), JSON.stringify(takeCounts()));
};
void countInWindow();
