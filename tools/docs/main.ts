// SPDX-License-Identifier: Apache-2.0
/** Writes the generated pages of docs/reference. With `--check` it writes nothing, and fails if a page is stale. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PAGES } from './pages.ts';

const docs = join(dirname(fileURLToPath(import.meta.url)), '..', '..', 'docs', 'reference');
for (const [name, page] of Object.entries(PAGES)) {
  const path = join(docs, name);
  if (!process.argv.includes('--check')) {
    writeFileSync(path, page());
  } else if (!existsSync(path) || readFileSync(path, 'utf8') !== page()) {
    console.error(`docs/reference/${name} is out of date. Run \`npm run docs\` and commit the result.`);
    process.exitCode = 1;
  }
}
