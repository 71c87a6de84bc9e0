// SPDX-License-Identifier: Apache-2.0
/** Writes the pages of docs/reference and the setting names. With `--check` it only fails if one is stale. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PAGES } from './pages.ts';
import { SETTING_NAMES_PATH, settingNamesSource } from './setting-names.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const files = Object.entries(PAGES).map(([name, page]) => [`docs/reference/${name}`, page()] as const);
for (const [name, text] of [...files, [SETTING_NAMES_PATH, settingNamesSource(root)]]) {
  const path = join(root, name);
  if (!process.argv.includes('--check')) {
    writeFileSync(path, text);
  } else if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    console.error(`${name} is out of date. Run \`npm run docs\` and commit the result.`);
    process.exitCode = 1;
  }
}
