// SPDX-License-Identifier: Apache-2.0
/**
 * The script `declarations` of each package, which runs in its directory. It adds the type declarations to `dist`,
 * documents the settings in them (setting-comments.ts), and leaves one copy for both module formats (ADR 173).
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { SettingRows, SettingsTable } from '@aeron/core/internal';
import { build, type Options } from 'tsup';
import { withoutInternals } from './hide-internals.ts';
import { tableNamesIn, withSettingComments } from './setting-comments.ts';
import { withoutPrograms } from './tsup-preset.ts';

const root = resolve('..', '..');
const work = join(root, '.build', 'declarations', basename(process.cwd()));
const config = (await import(pathToFileURL('tsup.config.ts').href)).default as Options;
const entries = Object.entries(withoutPrograms(config.entry as Record<string, string>));

emitForEachFile();
for (const path of filesIn(work, /\.d\.ts$/)) {
  writeFileSync(path, withoutInternals(readFileSync(path, 'utf8')));
}
await bundle();
await documentSettings();
// The .d.cts files are the copy that stays. A .d.ts file can always import them, but the reverse needs TypeScript 5.8.
for (const [name] of entries) {
  writeFileSync(join('dist', `${name}.d.ts`), `export * from './${name}.cjs';\n`);
}

/**
 * The native compiler does this ten times as fast as the one that tsup would use. `npm run check` checks the types: the
 * built sibling packages omit their internal members.
 */
function emitForEachFile(): void {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const project = {
    extends: resolve('tsconfig.json'),
    compilerOptions: {
      noEmit: false,
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: resolve(),
      outDir: work,
    },
    files: entries.map(([, source]) => resolve(source)),
    include: [],
  };
  writeFileSync(join(work, 'tsconfig.json'), JSON.stringify(project));
  const tsc = join(root, 'node_modules', 'typescript-native', 'bin', 'tsc');
  execFileSync(process.execPath, [tsc, '-p', work], { stdio: ['ignore', process.stderr, 'inherit'] });
}

async function bundle(): Promise<void> {
  for (const path of filesIn('dist', /\.d\.c?ts$/)) {
    rmSync(path);
  }
  const entry = Object.fromEntries(entries.map(([name, source]) => [name, join(work, source.replace(/ts$/, 'd.ts'))]));
  await build({ config: false, entry, format: 'cjs', dts: { only: true }, silent: true });
}

async function documentSettings(): Promise<void> {
  const tables = new Map<string, SettingRows>();
  for (const path of filesIn('dist', /\.d\.cts$/)) {
    const declarations = readFileSync(path, 'utf8');
    for (const name of tableNamesIn(declarations)) {
      tables.set(name, tables.get(name) ?? (await rowsOf(name)));
    }
    writeFileSync(path, withSettingComments(declarations, tables));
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

function filesIn(directory: string, pattern: RegExp): string[] {
  const names = readdirSync(resolve(directory), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => pattern.test(name)).map((name) => resolve(directory, name));
}
