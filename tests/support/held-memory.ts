// SPDX-License-Identifier: Apache-2.0
/** What the files of a driver take on their file system. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const BLOCK_LENGTH = 512;

/** Bytes that each log of a driver holds, publications first. */
export function heldByLogs(directory: string): number[] {
  return ['publications', 'images'].flatMap((dir) =>
    readdirSync(join(directory, dir)).map((name) => statSync(join(directory, dir, name)).blocks * BLOCK_LENGTH),
  );
}
