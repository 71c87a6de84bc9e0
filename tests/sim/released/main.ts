// SPDX-License-Identifier: Apache-2.0
/** `npm run freeze` stores the data and the public names of the current commit, which then counts as released. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SUPPORTED_LEVELS } from '@aeron/cluster/config/feature-levels';
import { FIXTURES, sumLineOf } from './fixtures.ts';
import { DATA_DIRECTORY, NAMES_DIRECTORY, SUMS_PATH, save } from './stored.ts';

const run = (...command: [string, ...string[]]): string =>
  execFileSync(command[0], command.slice(1), { encoding: 'utf8' });

const commit = run('git', 'rev-parse', '--short=9', 'HEAD').trim();
const directory = `${DATA_DIRECTORY}/${commit}`;
if (existsSync(directory)) {
  throw new Error(`a release is never recorded again: path=${directory}`);
}
const changes = run('git', 'status', '--porcelain');
if (changes !== '') {
  throw new Error(`a release is a commit, so commit or remove these changes first:\n${changes}`);
}

// A failure must leave nothing behind, so everything is computed before the first file is written.
const names = run(process.execPath, 'tools/api/main.mjs', '--names');
const storedByPath = new Map<string, unknown>();
for (const [name, fixture] of Object.entries(FIXTURES)) {
  const stored = await fixture.write();
  await fixture.check(stored);
  storedByPath.set(`${directory}/${name}.json.br`, stored);
}

mkdirSync(directory);
storedByPath.forEach((stored, path) => void save(path, stored));
// The names of earlier releases are among these, or the changelog has explained why they are gone.
rmSync(NAMES_DIRECTORY, { recursive: true });
mkdirSync(NAMES_DIRECTORY);
const namesPath = `${NAMES_DIRECTORY}/${commit}.txt`;
writeFileSync(namesPath, names);
const levelPath = `tests/sim/releases/data/feature-level-${SUPPORTED_LEVELS.newestLevel}.json.br`;
const sums = readFileSync(SUMS_PATH, 'utf8').replace(new RegExp(`^.* ${NAMES_DIRECTORY}/.*\n`, 'm'), '');
const paths = [...storedByPath.keys(), namesPath, levelPath].filter((path) => !sums.includes(path));
writeFileSync(SUMS_PATH, sums + paths.map((path) => `${sumLineOf(path)}\n`).join(''));
console.log(`Commit these files and ${SUMS_PATH}:\n${paths.join('\n')}`);
