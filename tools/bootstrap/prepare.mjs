// SPDX-License-Identifier: Apache-2.0
// Builds the packages when npm installs this repository from a git URL. npm then packs the `files` of the root
// manifest, and links each `@aeron/…` dependency of that manifest into the user's project.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBundled, ensureDeclared } from './build.mjs';
import { readPackages } from './packages.cjs';

// npm sets this variable only in the temporary clone of a git dependency. `npx` in a user's clone runs this script too.
if (process.env['_PACOTE_NO_PREPARE_'] !== undefined) {
  const root = process.cwd();
  await ensureBundled(root, []);
  ensureDeclared(root);
  for (const { directory } of readPackages(root)) {
    // npm treats a linked package as one under development: it wants its devDependencies, and runs its scripts.
    const path = join(root, directory, 'package.json');
    const { devDependencies: _bundled, scripts: _scripts, ...manifest } = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`);
  }
}
