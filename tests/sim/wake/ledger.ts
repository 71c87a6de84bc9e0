// SPDX-License-Identifier: Apache-2.0
/** Takes the ledger. The program is bundled, because jest and tsx add calls of their own. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import type { Ledger } from './ledger-stages.ts';

export interface Ledgers extends Record<'alone' | 'mebibyte' | 'crowded', Ledger> {
  readonly errors: readonly string[];
}

/** @param root of the repository. */
export function takeLedgers(root: string): Ledgers {
  const outfile = join(root, '.build', 'counted-cluster', 'main.mjs');
  const entryPoints = [join(root, 'tests', 'sim', 'wake', 'counted-cluster.ts')];
  const sources = { entryPoints, absWorkingDir: root, tsconfig: join(root, 'tsconfig.json') };
  buildSync({ ...sources, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return JSON.parse(execFileSync(process.execPath, [outfile], { encoding: 'utf8' }));
}
