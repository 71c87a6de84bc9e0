// SPDX-License-Identifier: Apache-2.0
/** Counts what the replicated path costs. See docs/internals/testing.md#measuring. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import type { Costs, Measure } from './meters.ts';

export interface CostTables extends Record<'alone' | 'mebibyte' | 'crowded' | 'shortMessages', Costs> {
  readonly errors: readonly string[];
}

export function totalOf({ byDirectory }: Costs, measure: Measure): number {
  return Object.values(byDirectory).reduce((sum, row) => sum + row[measure], 0);
}

/** The program is bundled, because jest and tsx add their own calls. @param root of the repository. */
export function countCosts(root: string): CostTables {
  const outfile = join(root, '.build', 'counted-cluster', 'main.mjs');
  const entryPoints = [join(root, 'tests', 'sim', 'wake', 'counted-cluster.ts')];
  const sources = { entryPoints, absWorkingDir: root, tsconfig: join(root, 'tsconfig.json') };
  buildSync({ ...sources, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  const run = (kind: string) => JSON.parse(execFileSync(process.execPath, [outfile, kind], { encoding: 'utf8' }));
  const [typed, raw] = [run('typed'), run('raw')];
  return { ...typed, ...raw, errors: [...typed.errors, ...raw.errors] };
}
