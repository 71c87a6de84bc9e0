// SPDX-License-Identifier: Apache-2.0
/**
 * Runs each micro-benchmark in its own process, because the compiler optimises for the types that a process has used.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Not a benchmark. */
const SHARED = ['micro.ts'];

/** @returns 1 if one failed. */
export function runMicro(root: string, text: string): number {
  const directory = join(root, 'bench', 'micro');
  const files = readdirSync(directory).filter(
    (name) => name.endsWith('.ts') && !SHARED.includes(name) && name.includes(text),
  );
  if (files.length === 0) {
    throw new Error(`no micro-benchmark has a name that contains ${text}`);
  }
  let failures = 0;
  for (const name of files) {
    console.log(`\n${name}`);
    const tsx = join(root, 'node_modules', 'tsx', 'dist', 'cli.mjs');
    const { status } = spawnSync(process.execPath, [tsx, join(directory, name)], { stdio: 'inherit', cwd: root });
    failures += status === 0 ? 0 : 1;
  }
  return failures === 0 ? 0 : 1;
}
