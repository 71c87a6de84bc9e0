// SPDX-License-Identifier: Apache-2.0
/**
 * Runs clusters with drawn settings, and reports the values that no passing run has used:
 *
 *     npm run script -- tests/settings/main.ts [simulated] [real] [java] [--first SEED] [--seeds COUNT]
 *
 * `java` gives the draws of `real` to a mixed cluster. Without `--seeds`, there are enough seeds for all values.
 */
import { parseArgs } from 'node:util';
import { CLUSTER_VERSION } from '../interop/cluster/support/java-nodes.ts';
import { compilePeer } from '../interop/support/java-jar.ts';
import { LONG_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { cycleLengthOf, type DrawKind, drawSettings, unusedValues, VALUES } from './draw.ts';
import { runReal } from './real-run.ts';
import type { Properties } from './row.ts';
import { SettingsRun } from './simulated-run.ts';

const DAY_MS = 86_400_000;
const RUNS: Record<string, [DrawKind, (drawn: Properties, seed: number) => Promise<unknown>]> = {
  simulated: ['simulated', (drawn, seed) => new SettingsRun(seed).run(drawn)],
  real: ['real', (drawn) => runReal(drawn, ['ours', 'ours', 'ours'])],
  java: ['real', (drawn, seed) => runReal(drawn, seed % 2 === 0 ? ['java', 'ours', 'ours'] : ['ours', 'java', 'java'])],
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { first: { type: 'string' }, seeds: { type: 'string' } },
});
const names = positionals.length > 0 ? positionals : Object.keys(RUNS);
// The steps of one night take the same seeds.
const first = Number(values.first ?? Math.floor(Date.now() / DAY_MS) * cycleLengthOf('simulated'));
useTimeouts(LONG_TIMEOUTS);
if (names.includes('java')) {
  compilePeer(CLUSTER_VERSION);
}
const passed: Properties[] = [];
for (const name of names) {
  if (RUNS[name] === undefined) {
    throw new RangeError(`run=${name} is none of ${Object.keys(RUNS).join(', ')}`);
  }
  const [kind, run] = RUNS[name];
  for (let seed = first; seed < first + Number(values.seeds ?? cycleLengthOf(kind)); seed++) {
    const drawn = drawSettings(seed, kind);
    const startMs = Date.now();
    try {
      await run(drawn, seed);
      passed.push(drawn);
      console.log(`${name}: seed ${seed} has passed in ${Date.now() - startMs} ms`);
    } catch (error) {
      console.error(`${name}: seed ${seed} has failed with AERON_DRAWN='${JSON.stringify(drawn)}'\n`, error);
      process.exitCode = 1;
    }
  }
}
if (names.includes('simulated') && names.includes('real')) {
  report();
}

function report(): void {
  for (const [name, row] of Object.entries(VALUES)) {
    if ('reason' in row) {
      console.log(`${name} has no values to draw. ${row.reason}`);
    }
  }
  const unused = unusedValues(passed);
  console.log([`Values that no passing run has used: ${unused.length}`, ...unused].join('\n  '));
  if (unused.length > 0) {
    process.exitCode = 1;
  }
}
