// SPDX-License-Identifier: Apache-2.0
/** Unused directories. */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

let count = 0;

/** A directory in shared memory. */
export function newDirectory(name: string): string {
  return join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), `aeron-bench-${process.pid}-${name}-${++count}`);
}
