// SPDX-License-Identifier: Apache-2.0
/** Writes the reference pages, the restart table and the setting names. `--check` only fails if one is stale. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PAGES } from './pages.ts';
import { GUARANTEES_PATH, withRestartTable } from './restart-table.ts';
import { SETTING_NAMES_PATH, settingNamesSource } from './setting-names.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const files = Object.entries(PAGES).map(([name, page]) => [`docs/reference/${name}`, page()] as const);
const others = [
  [SETTING_NAMES_PATH, settingNamesSource(root)],
  [GUARANTEES_PATH, withRestartTable(readFileSync(join(root, GUARANTEES_PATH), 'utf8'))],
] as const;
for (const [name, text] of [...files, ...others]) {
  const path = join(root, name);
  if (!process.argv.includes('--check')) {
    writeFileSync(path, text);
  } else if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    console.error(`${name} is out of date. Run \`npm run docs\` and commit the result.`);
    process.exitCode = 1;
  }
}
