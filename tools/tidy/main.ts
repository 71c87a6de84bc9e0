// SPDX-License-Identifier: Apache-2.0
/** Lists every error, and exits with code 1 if there is one. With `--advice` it also lists the advice. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readSourceFiles } from './source-files.ts';
import { format, tidy } from './tidy.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const findings = tidy(readSourceFiles(root)).filter(({ advice }) => !advice || process.argv.includes('--advice'));
for (const finding of findings) {
  console.log(format(finding));
}
process.exitCode = findings.some((finding) => !finding.advice) ? 1 : 0;
