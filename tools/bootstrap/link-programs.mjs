// SPDX-License-Identifier: Apache-2.0
// Makes the commands of the packages available to npx in a clone. npm links commands during the installation, but here
// they are built later.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { npmCommand } from './npm-command.mjs';

export function ensureProgramsLinked(root) {
  const missing = manifests(root).filter(({ bin = {} }) => Object.keys(bin).some((name) => !isLinked(root, name)));
  if (missing.length === 0) {
    return;
  }
  const { command, first, shell } = npmCommand();
  const names = missing.map(({ name }) => name);
  const result = spawnSync(command, [...first, 'rebuild', '--ignore-scripts', '--loglevel=error', ...names], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
    shell,
  });
  if (result.status !== 0) {
    console.error(`npm rebuild failed with status ${result.status}; npx will not find the programs of ${names}`);
  }
}

function manifests(root) {
  return readdirSync(join(root, 'packages'))
    .map((directory) => join(root, 'packages', directory, 'package.json'))
    .filter(existsSync)
    .map((path) => JSON.parse(readFileSync(path, 'utf8')));
}

function isLinked(root, name) {
  return existsSync(join(root, 'node_modules', '.bin', name));
}
