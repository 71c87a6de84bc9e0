// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the generated code: `npm run codegen`. Files in generated directories that no table generates are removed.
 * With `--check` it writes nothing, and fails if something would change.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readPackages } from '../bootstrap/packages.cjs';
import { generate, generatedDirectory } from './generate.ts';
import { sourcePaths } from './source-paths.ts';
import { TABLES } from './tables.ts';
import { USER_CODE_DIRECTORIES, userCode } from './user-schemas.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const files = [...generate(TABLES), ...userCode(root), sourcePaths(readPackages(root))];
const directories = new Set([
  ...TABLES.map((source) => generatedDirectory(source.directory)),
  ...USER_CODE_DIRECTORIES,
]);
const isCheck = process.argv.includes('--check');
let changed = 0;

for (const directory of directories) {
  if (!isCheck) {
    mkdirSync(join(root, directory), { recursive: true });
  }
  const wanted = new Set(files.filter((file) => dirname(file.path) === directory).map((file) => basename(file.path)));
  for (const name of readdirSync(join(root, directory))) {
    if (!wanted.has(name)) {
      apply(() => rmSync(join(root, directory, name)));
    }
  }
}
for (const { path, text } of files) {
  if (readText(join(root, path)) !== text) {
    apply(() => writeFileSync(join(root, path), text));
  }
}
process.stdout.write(`codegen: files=${files.length} changed=${changed}\n`);
if (isCheck && changed > 0) {
  process.stderr.write('Generated code does not match its tables. Run `npm run codegen` and commit the result.\n');
  process.exitCode = 1;
}

function apply(change: () => void): void {
  changed++;
  if (!isCheck) {
    change();
  }
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}
