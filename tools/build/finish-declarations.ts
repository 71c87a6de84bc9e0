// SPDX-License-Identifier: Apache-2.0
/**
 * The last step of a build with declarations: `tsx finish-declarations.ts PACKAGE_FOLDER`. It documents the settings (setting-comments.ts),
 * and leaves one copy of the declarations for both module formats (ADR 173).
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { SettingRows, SettingsTable } from '@aeron/core/internal';
import { tableNamesIn, withSettingComments } from './setting-comments.ts';

const [packageFolder = '.'] = process.argv.slice(2);
const tables = new Map<string, SettingRows>();

for (const path of filesIn('dist', /\.d\.cts$/)) {
  const declarations = readFileSync(path, 'utf8');
  for (const name of tableNamesIn(declarations)) {
    tables.set(name, tables.get(name) ?? (await rowsOf(name)));
  }
  writeFileSync(path, withSettingComments(declarations, tables));
}

// The .d.cts files are the copy that stays. A .d.ts file can always import them, but the reverse needs TypeScript 5.8.
for (const path of filesIn('dist', /\.d\.ts$/)) {
  const entry = path.replace(/\.d\.ts$/, '.cjs');
  if (existsSync(entry)) {
    writeFileSync(path, `export * from './${basename(entry)}';\n`);
  } else {
    rmSync(path);
  }
}

/** Not every table is exported by its package, so it is loaded from its source file. */
async function rowsOf(name: string): Promise<SettingRows> {
  const path = filesIn('src', /\.ts$/).find((each) => readFileSync(each, 'utf8').includes(`export const ${name} =`));
  if (path === undefined) {
    console.warn(`no source file exports this table, so its settings get no comments: table=${name}`);
    return {};
  }
  return ((await import(pathToFileURL(path).href))[name] as SettingsTable).rows;
}

function filesIn(folder: string, pattern: RegExp): string[] {
  const names = readdirSync(resolve(packageFolder, folder), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => pattern.test(name)).map((name) => resolve(packageFolder, folder, name));
}
