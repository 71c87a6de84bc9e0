// SPDX-License-Identifier: Apache-2.0
/**
 * Compares our SBE code with sbe-tool's Java, for random schemas and for schema files. Needs Java and Maven.
 *
 *     npm run script -- tests/interop/sbe/main.ts [--schemas 500] [--first SEED|random] [schema.xml …]
 */
import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { checkBatch, type Outcome } from './batch.ts';
import { randomSchema } from './random-schema.ts';

const BATCH_LENGTH = 125;

const { values, positionals } = parseArgs({
  options: { schemas: { type: 'string', default: '0' }, first: { type: 'string', default: '1' } },
  allowPositionals: true,
});
const first = values.first === 'random' ? randomInt(2 ** 30) : Number(values.first);
const build = fileURLToPath(new URL('../../../.build', import.meta.url));
mkdirSync(build, { recursive: true });
const folder = mkdtempSync(join(build, 'sbe-'));
const paths = positionals.map((path) => resolve(path));
for (let seed = first; seed < first + Number(values.schemas); seed++) {
  const path = join(folder, `seed-${seed}.xml`);
  writeFileSync(path, randomSchema(seed));
  paths.push(path);
}
const outcomes: Outcome[] = [];
for (let start = 0; start < paths.length; start += BATCH_LENGTH) {
  for (const outcome of checkBatch(paths.slice(start, start + BATCH_LENGTH), mkdtempSync(join(folder, 'batch-')))) {
    outcomes.push(outcome);
    console.log(`${basename(outcome.path)}: ${outcome.problem ?? `equal, messages=${outcome.messageCount}`}`);
  }
}
const failedCount = outcomes.filter(({ problem }) => problem !== undefined).length;
const messageCount = outcomes.reduce((sum, outcome) => sum + outcome.messageCount, 0);
console.log(`schemas=${outcomes.length} failed=${failedCount} messages=${messageCount}`);
if (failedCount === 0 && messageCount > 0) {
  rmSync(folder, { recursive: true });
} else {
  console.log(`Schemas and code are kept in ${folder}`);
  process.exitCode = 1;
}
