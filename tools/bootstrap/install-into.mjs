// SPDX-License-Identifier: Apache-2.0
// Installs packages of this clone into another project: `npm run install-into -- ../my-project [client driver …]`.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ensureBundled, ensureDeclared } from './build.mjs';
import { npmCommand } from './npm-command.mjs';
import { readPackages } from './packages.cjs';

/** It installs client, driver, archive, cluster and typed services with it. */
const DEFAULT_PACKAGE = 'topics';
/** The project's manifest refers to the tarballs, so they stay in this directory of it. */
const VENDOR = 'vendor/aeron';
/**
 * These would query the public registry for the sibling packages, and install whatever has their names there.
 * `override` prevents that.
 */
const OTHER_MANAGERS = [
  { name: 'pnpm', lockFile: 'pnpm-lock.yaml', override: overrideInPnpm },
  { name: 'yarn', lockFile: 'yarn.lock', override: overrideInYarn },
];
const UNSUPPORTED_LOCK_FILE = 'bun.lock';

/** @returns the exit code. */
export async function installInto(root, [directory, ...chosen]) {
  const packages = new Map(readPackages(root).map((one) => [one.name, one]));
  const project = resolve(process.env['INIT_CWD'] ?? root, directory ?? '.');
  const names = chosen.length === 0 ? [DEFAULT_PACKAGE] : chosen.map((name) => name.replace('@aeron/', ''));
  const problem = problemOf(root, project, names, packages);
  if (problem !== undefined) {
    console.error(`${problem}\nusage: npm run install-into -- PROJECT [${[...packages.keys()].join(' ')}]`);
    return 2;
  }
  await ensureBundled(root, []);
  ensureDeclared(root);
  mkdirSync(join(project, VENDOR), { recursive: true });
  if (!existsSync(join(project, 'package.json'))) {
    writeFileSync(join(project, 'package.json'), `${JSON.stringify({ private: true, type: 'module' }, null, 2)}\n`);
  }
  const withImports = (name) => [name, ...packages.get(name).imports.flatMap(withImports)];
  const needed = [...new Set(names.flatMap(withImports))];
  const { version } = JSON.parse(readFileSync(join(root, 'lerna.json'), 'utf8'));
  const tarballOf = (name) => `file:${VENDOR}/aeron-${name}-${version}.tgz`;
  const workspaces = needed.map((name) => `--workspace=packages/${name}`);
  const status = npm(root, ['pack', '--loglevel=error', '--pack-destination', join(project, VENDOR), ...workspaces]);
  if (status !== 0) {
    return status;
  }
  const manager = otherManagerOf(project);
  if (manager === undefined) {
    return npm(project, ['install', '--no-audit', '--no-fund', '--loglevel=error', ...needed.map(tarballOf)]);
  }
  await manager.override(project, needed, tarballOf);
  const options = { cwd: project, stdio: 'inherit', shell: process.platform === 'win32' };
  const result = spawnSync(
    manager.name,
    ['add', ...needed.map((name) => `@aeron/${name}@${tarballOf(name)}`)],
    options,
  );
  if (result.error !== undefined) {
    console.error(`the project uses ${manager.name}, which can't be started: ${result.error.message}`);
  }
  return result.status ?? 1;
}

function problemOf(root, project, names, packages) {
  if (project === resolve(root)) {
    return 'name the folder of your project';
  }
  const unknown = names.find((name) => !packages.has(name));
  if (unknown !== undefined) {
    return `no such package: ${unknown}`;
  }
  return existsSync(join(project, UNSUPPORTED_LOCK_FILE))
    ? `only projects of npm, pnpm and Yarn are supported: found=${UNSUPPORTED_LOCK_FILE}`
    : undefined;
}

function otherManagerOf(project) {
  const { packageManager = '' } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
  return OTHER_MANAGERS.find(
    ({ name, lockFile }) => packageManager.startsWith(name) || existsSync(join(project, lockFile)),
  );
}

function overrideInYarn(project, names, tarballOf) {
  const path = join(project, 'package.json');
  const manifest = JSON.parse(readFileSync(path, 'utf8'));
  const own = Object.fromEntries(names.map((name) => [`@aeron/${name}`, tarballOf(name)]));
  writeFileSync(
    path,
    `${JSON.stringify({ ...manifest, resolutions: { ...manifest.resolutions, ...own } }, null, 2)}\n`,
  );
}

async function overrideInPnpm(project, names, tarballOf) {
  const { parseDocument } = await import('yaml');
  const path = join(project, 'pnpm-workspace.yaml');
  const settings = parseDocument(existsSync(path) ? readFileSync(path, 'utf8') : '');
  for (const name of names) {
    settings.setIn(['overrides', `@aeron/${name}`], tarballOf(name));
  }
  writeFileSync(path, settings.toString());
}

function npm(cwd, args) {
  const { command, first, shell } = npmCommand();
  // These variables would point the inner npm at this clone.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(package_|config_local_prefix)/.test(name)),
  );
  return spawnSync(command, [...first, ...args], { cwd, env, shell, stdio: 'inherit' }).status ?? 1;
}
