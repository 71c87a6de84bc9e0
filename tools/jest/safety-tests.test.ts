// SPDX-License-Identifier: Apache-2.0
/** No test of safety may leave CI to save time. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { linksOf } from '../docs/links.ts';

const root = join(__dirname, '..', '..');
const filter: (paths: string[], tier: string) => { filtered: string[] } = createRequire(__filename)('./tiers.cjs');
const TABLE_OF_INVARIANTS = /^\| (invariant|guarantee) \|.*\n(\|.*\n)+/gm;

function filesOf(directory: string, pattern: RegExp): string[] {
  return readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => pattern.test(name))
    .map((name) => join(root, directory, name));
}

/** The tests are in the last column. */
function testsNamedIn(page: string): string[] {
  return (readFileSync(page, 'utf8').match(TABLE_OF_INVARIANTS) ?? [])
    .flatMap((table) => table.split('\n'))
    .flatMap((row) => linksOf(row.split(' | ').at(-1) ?? ''))
    .filter((link) => link.endsWith('.test.ts'))
    .map((link) => join(dirname(page), link));
}

function withWeeklyTests(paths: string[]): string[] {
  return paths
    .filter((path) => filter([path], 'weekly').filtered.length > 0 || readFileSync(path, 'utf8').includes(' @weekly'))
    .map((path) => relative(root, path));
}

it('CI runs every test that a table of invariants or guarantees names', () => {
  const paths = ['docs/internals', 'docs/concepts']
    .flatMap((directory) => filesOf(directory, /\.md$/))
    .flatMap(testsNamedIn);
  expect(paths.length).toBeGreaterThan(50);
  expect(withWeeklyTests(paths)).toEqual([]);
});

it('CI runs the tests that show that the checkers can fail', () => {
  const paths = filesOf('tests/sim', /(sabotage|checker|search)[.a-z]*\.test\.ts$/);
  expect(paths.length).toBeGreaterThan(5);
  expect(withWeeklyTests(paths)).toEqual([]);
});
