// SPDX-License-Identifier: Apache-2.0
/** Lists every error, and exits with code 1 if there is one. With `--advice` it also lists the advice. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CEILINGS_PATH, checkCeilings, countLines } from './ceilings.ts';
import { readSourceFiles } from './source-files.ts';
import { format, tidy } from './tidy.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const files = readSourceFiles(root);
const ceilings = JSON.parse(readFileSync(join(root, CEILINGS_PATH), 'utf8'));
const findings = [...tidy(files), ...checkCeilings(countLines(files), ceilings)].filter(
  ({ advice }) => !advice || process.argv.includes('--advice'),
);
for (const finding of findings) {
  console.log(format(finding));
}
process.exitCode = findings.some((finding) => !finding.advice) ? 1 : 0;
