// SPDX-License-Identifier: Apache-2.0
// Builds the packages whose output is missing or older than a source, in dependency order.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureProgramsLinked } from './link-programs.mjs';
import { readPackages } from './packages.cjs';

export function ensureBuilt(root, { types, force = false }) {
  const toolsMs = newestMs(join(root, 'tools', 'build'));
  let upstreamMs = toolsMs;
  for (const folder of [...readPackages(root).map((one) => one.folder), 'samples', 'bench']) {
    const path = join(root, folder);
    if (!existsSync(join(path, 'tsup.config.ts'))) {
      continue;
    }
    const ownMs = Math.max(toolsMs, newestMs(path));
    upstreamMs = Math.max(upstreamMs, ownMs);
    const stamp = readStamp(root, folder);
    // Only declarations depend on other packages. The code imports them at run time.
    const isCurrent = types ? stamp.types && stamp.builtMs >= upstreamMs : stamp.builtMs >= ownMs;
    if (!force && isCurrent && existsSync(join(path, 'dist'))) {
      continue;
    }
    console.log(`Building ${folder} …`);
    const startedMs = Date.now();
    runTsup(root, path, types);
    if (types) {
      finishDeclarations(root, path);
    }
    writeStamp(root, folder, { builtMs: startedMs, types });
  }
  ensureProgramsLinked(root);
}

function runTsup(root, path, types) {
  const result = spawnSync(
    process.execPath,
    [join(root, 'node_modules', 'tsup', 'dist', 'cli-default.js'), '--silent'],
    {
      cwd: path,
      stdio: 'inherit',
      env: { ...process.env, AERON_BUILD_TYPES: types ? 'true' : 'false' },
    },
  );
  if (result.status !== 0) {
    console.error(`build of ${path} failed with status ${result.status}`);
    process.exit(1);
  }
}

function finishDeclarations(root, path) {
  const script = join(root, 'tools', 'build', 'finish-declarations.ts');
  execFileSync(process.execPath, ['--import', 'tsx', script, path], { cwd: root, stdio: 'inherit' });
}

function newestMs(path) {
  let newest = 0;
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.name === 'dist' || entry.name === 'node_modules' || entry.name.endsWith('.test.ts')) {
      continue;
    }
    const child = join(path, entry.name);
    newest = Math.max(newest, entry.isDirectory() ? newestMs(child) : statSync(child).mtimeMs);
  }
  return newest;
}

function stampPath(root, folder) {
  return join(root, '.build', `${folder.replaceAll('/', '-')}.json`);
}

function readStamp(root, folder) {
  const path = stampPath(root, folder);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : { builtMs: 0, types: false };
}

function writeStamp(root, folder, stamp) {
  mkdirSync(join(root, '.build'), { recursive: true });
  writeFileSync(stampPath(root, folder), JSON.stringify(stamp));
}
