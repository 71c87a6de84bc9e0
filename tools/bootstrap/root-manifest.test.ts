// SPDX-License-Identifier: Apache-2.0
/** For a git URL, npm reads only the root manifest. So it repeats what the packages declare. See prepare.mjs. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readPackages } from './packages.cjs';

const ROOT = join(__dirname, '..', '..');
const manifestOf = (directory: string) => JSON.parse(readFileSync(join(ROOT, directory, 'package.json'), 'utf8'));
const root = manifestOf('.');
const packages = readPackages(ROOT).map(({ directory }) => ({ ...manifestOf(directory), directory }));
const merged = (key: string, convert = (value: string, _directory: string) => value) =>
  Object.fromEntries(
    packages.flatMap((each) =>
      Object.entries<string>(each[key] ?? {}).map(([name, value]) => [name, convert(value, each.directory)]),
    ),
  );

it('the root manifest has all packages and their dependencies', () => {
  const links = Object.fromEntries(packages.map(({ name, directory }) => [name, `file:${directory}`]));
  expect(root.dependencies).toEqual({ ...merged('dependencies'), ...links });
  expect(root.optionalDependencies).toEqual(merged('optionalDependencies'));
});

it('the root manifest has all commands and files', () => {
  expect(root.bin).toEqual(merged('bin', (path, directory) => posix.join(directory, path)));
  const listed = root.files.join().match(/[\w.]+/g);
  expect(listed).toEqual(expect.arrayContaining(packages.flatMap(({ files }) => files)));
});
