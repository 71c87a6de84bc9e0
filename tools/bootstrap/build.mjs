// SPDX-License-Identifier: Apache-2.0
// Builds what is missing or older than its sources. Bundles import each other only at run time, so they are built in
// any order. Declarations need those of the packages below them, so Lerna schedules them.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ensureProgramsLinked } from './link-programs.mjs';
import { readPackages } from './packages.cjs';

/** Each process first loads the compiler, so more of them gain nothing. */
const MAX_PROCESSES = 4;

/** Bundles all packages and the `others`, which are folders such as `samples`. */
export async function ensureBundled(root, others, { force = false } = {}) {
  const toolsMs = sourcesOf(join(root, 'tools', 'build')).newestMs;
  const stale = [...readPackages(root).map(({ folder }) => folder), ...others]
    .map((folder) => ({ folder, ...bundledSourcesOf(root, folder) }))
    .filter(
      ({ folder, newestMs }) =>
        force ||
        !existsSync(join(root, folder, 'dist')) ||
        readMarker(root, folder).bundledMs < Math.max(toolsMs, newestMs),
    );
  if (stale.length > 0) {
    console.log(`Building ${stale.map(({ folder }) => folder.replace('packages/', '')).join(', ')} …`);
    const bundledMs = Date.now();
    const shares = divide(stale, Math.min(MAX_PROCESSES, availableParallelism(), stale.length));
    const statuses = await Promise.all(shares.map((folders) => bundle(root, folders)));
    exitOnFailure('the build', statuses.find((status) => status !== 0) ?? 0);
    for (const { folder } of stale) {
      writeMarker(root, folder, { bundledMs, declaredMs: 0 });
    }
  }
  ensureProgramsLinked(root);
}

/** Adds the type declarations to the bundles of the packages. */
export function ensureDeclared(root) {
  const packages = readPackages(root);
  const stale = [];
  for (const { name, folder, imports } of packages) {
    if (readMarker(root, folder).declaredMs === 0 || stale.some((earlier) => imports.includes(earlier.name))) {
      stale.push({ name, folder });
    }
  }
  if (stale.length === 0) {
    return;
  }
  console.log(`Writing the declarations of ${stale.map(({ name }) => name).join(', ')} …`);
  const lerna = join(root, 'node_modules', 'lerna', 'dist', 'cli.js');
  const scopes = stale.map(({ name }) => `--scope=@aeron/${name}`);
  const { status } = spawnSync(process.execPath, [lerna, 'run', 'declarations', '--loglevel=warn', ...scopes], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  exitOnFailure('lerna run declarations', status);
  for (const { folder } of stale) {
    writeMarker(root, folder, { ...readMarker(root, folder), declaredMs: Date.now() });
  }
}

/** @returns `count` lists of folders with about the same length of sources. */
function divide(folders, count) {
  const shares = Array.from({ length: count }, () => ({ folders: [], length: 0 }));
  for (const { folder, length } of folders.toSorted((a, b) => b.length - a.length)) {
    const smallest = shares.reduce((a, b) => (b.length < a.length ? b : a));
    smallest.folders.push(folder);
    smallest.length += length;
  }
  return shares.map((share) => share.folders);
}

function bundle(root, folders) {
  const script = join(root, 'tools', 'build', 'bundle.mjs');
  const child = spawn(process.execPath, [script, ...folders.map((folder) => join(root, folder))], { stdio: 'inherit' });
  return new Promise((resolve) => child.once('close', (status, signal) => resolve(status ?? signal)));
}

function exitOnFailure(what, status) {
  if (status !== 0) {
    console.error(`${what} failed with status ${status}`);
    process.exit(1);
  }
}

/** The benchmarks also bundle helpers of the tests. */
function bundledSourcesOf(root, folder) {
  return sourcesOf(join(root, folder), folder === 'bench' ? sourcesOf(join(root, 'tests', 'support')) : undefined);
}

/** @returns the time of the newest source file, and the sum of their lengths. */
function sourcesOf(path, sum = { newestMs: 0, length: 0 }) {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.name === 'dist' || entry.name === 'node_modules' || entry.name.endsWith('.test.ts')) {
      continue;
    }
    const child = join(path, entry.name);
    if (entry.isDirectory()) {
      sourcesOf(child, sum);
    } else {
      const { mtimeMs, size } = statSync(child);
      sum.newestMs = Math.max(sum.newestMs, mtimeMs);
      sum.length += size;
    }
  }
  return sum;
}

function markerPath(root, folder) {
  return join(root, '.build', `${folder.replaceAll('/', '-')}.json`);
}

function readMarker(root, folder) {
  const path = markerPath(root, folder);
  return { bundledMs: 0, declaredMs: 0, ...(existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {}) };
}

function writeMarker(root, folder, marker) {
  mkdirSync(join(root, '.build'), { recursive: true });
  writeFileSync(markerPath(root, folder), JSON.stringify(marker));
}
