// SPDX-License-Identifier: Apache-2.0
/**
 * Loaded by `--import count-calls.js?folder=…` into each thread. The file `window` in that folder says from when and until when to
 * count function calls. The counts are written beside it.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { threadId } from 'node:worker_threads';
import { countFunctionCalls } from '../function-calls.ts';

const POLL_MS = 200;

const folder = new URL(import.meta.url).searchParams.get('folder') as string;
const takeCounts = countFunctionCalls();
const pause = (durationMs: number): Promise<void> => sleep(durationMs, undefined, { ref: false });

void (async () => {
  while (!existsSync(join(folder, 'window'))) {
    await pause(POLL_MS);
  }
  const { fromMs, untilMs } = JSON.parse(readFileSync(join(folder, 'window'), 'utf8'));
  await pause(fromMs - Date.now());
  takeCounts();
  await pause(untilMs - Date.now());
  writeFileSync(join(folder, `counts-${process.pid}-${threadId}.json`), JSON.stringify(takeCounts()));
})();
