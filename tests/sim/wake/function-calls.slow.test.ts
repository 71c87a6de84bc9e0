// SPDX-License-Identifier: Apache-2.0
/**
 * The cost of a request as a count, which is the same on each machine. The program is bundled, because jest adds calls
 * of its own.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { totalOf } from '../../../bench/src/function-calls.ts';

const ROOT = join(__dirname, '..', '..', '..');
const MAX_CALLS = 4100;
/** Heartbeats and timeouts of idle streams take a fixed share of the time, and so add a little to each command. */
const MAX_GROWTH = 1.1;

it('a typed command takes few function calls in three members and its client, also beside idle clients and recordings', () => {
  const outfile = join(ROOT, '.build', 'counted-cluster', 'main.mjs');
  const sources = { entryPoints: [join(__dirname, 'counted-cluster.ts')], tsconfig: join(ROOT, 'tsconfig.json') };
  buildSync({ ...sources, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  const { alone, crowded, errors } = JSON.parse(execFileSync(process.execPath, [outfile], { encoding: 'utf8' }));
  expect(errors).toEqual([]);
  expect(totalOf(alone)).toBeGreaterThan(MAX_CALLS / 4);
  expect(totalOf(alone)).toBeLessThanOrEqual(MAX_CALLS);
  expect(totalOf(crowded)).toBeLessThanOrEqual(MAX_GROWTH * totalOf(alone));
}, 120_000);
