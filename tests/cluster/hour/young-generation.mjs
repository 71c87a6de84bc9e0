// SPDX-License-Identifier: Apache-2.0
/**
 * Each thread of each process of the hour preloads this module, and then keeps the size of its young generation, in
 * bytes, in the file `PID-THREAD` of the directory that `AERON_HOUR_YOUNG_DIRECTORY` names.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapSpaceStatistics } from 'node:v8';
import { threadId } from 'node:worker_threads';

const INTERVAL_MS = 2000;
const directory = process.env.AERON_HOUR_YOUNG_DIRECTORY;
const name = `${process.pid}-${threadId}`;

setInterval(() => {
  const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
  const unfinished = join(directory, `new-${name}`);
  writeFileSync(unfinished, String(young.physical_space_size));
  renameSync(unfinished, join(directory, name));
}, INTERVAL_MS).unref();
process.on('exit', () => rmSync(join(directory, name), { force: true }));
