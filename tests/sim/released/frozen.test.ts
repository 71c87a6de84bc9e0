// SPDX-License-Identifier: Apache-2.0
/** Each stored format has a fixture, and no fixture changes. See docs/internals/testing.md#released-data. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { FORMATS } from '@aeron/core/internal';
import { FIXTURES, releasedFixtures, sumLineOf } from './fixtures.ts';
import { load, NAMES_DIRECTORY, type Stored, SUMS_PATH } from './stored.ts';

const PAGE = readFileSync('docs/reference/FORMATS.md', 'utf8');
/** These formats exist only while the processes that use them run. */
const NOT_STORED = [
  'AEVC',
  'wake-ups',
  'aeron-envelope',
  'aeron-gateway',
  'aeron-http',
  'aeron-security',
  'aeron-subjects',
];
/** The formats without a header of their own: what the path or the content of such a file looks like. */
const SIGNS: Readonly<Record<string, RegExp>> = {
  'aeron-service-file': /^\S*\/service-files\/0\/journal\.dat /,
  'aeron-topic': /^\S*\.seg\.dat /,
  'aeron-typed': /^\S*\.rec .*aeron-typed-\d/s,
  'aeron-log': /^\S*\/0-0\.rec .*aeron\.publish/s,
  'aeron-private-key': /^\S*\.key aeron-private-key/,
  'aeron-peers': /^peers\.txt /,
  'aeron-revocations': /^revoked\.txt /,
  'aeron-key': /^\S*\.token ey/,
  'aeron-view': /^\S*\.json .*"aeron-view\/\d/s,
};

const rows = Array.from(PAGE.matchAll(/^\| `?([\w-]+)`? \| \d+ \| (?!\d)/gm), ([, name = '']) => name);
const formats = rows.filter((name) => /^aeron-/.test(name) && !NOT_STORED.includes(name));
const released = releasedFixtures();

it('the page lists each format of the code', () => {
  expect(rows).toEqual(expect.arrayContaining([...Object.values(FORMATS).map(({ magic }) => magic), ...NOT_STORED]));
});

/** Each file as its path and its content. */
function textsOf({ filesByHost }: Stored): string[] {
  return Object.values(filesByHost).flatMap((files) =>
    Object.entries(files).map(([path, [, bytes]]) => `${path} ${atob(bytes)}`),
  );
}

const hasFormat = (files: readonly string[], format: string): boolean =>
  files.some((file) => (SIGNS[format] ?? new RegExp(`^\\S* ${format} +\\d`)).test(file));

/** A format that no release has yet needs a fixture that writes it, which the next release then stores. */
it('each stored format has a fixture', async () => {
  const files = released.flatMap(({ path }) => textsOf(load(path)));
  let missing = formats.filter((format) => !hasFormat(files, format));
  for (const fixture of Object.values(FIXTURES)) {
    const written = missing.length === 0 ? [] : textsOf(await fixture.write());
    missing = missing.filter((format) => !hasFormat(written, format));
  }
  expect(missing).toEqual([]);
});

it('each released fixture has its check', () => {
  expect(released.filter(({ name }) => FIXTURES[name] === undefined)).toEqual([]);
});

it('no released file has changed or gone, and each is listed', () => {
  const lines = readFileSync(SUMS_PATH, 'utf8').trimEnd().split('\n');
  const paths = lines.map((line) => line.slice(66));
  expect(paths.map(sumLineOf)).toEqual(lines);
  const names = readdirSync(NAMES_DIRECTORY).map((name) => `${NAMES_DIRECTORY}/${name}`);
  expect(paths).toEqual(expect.arrayContaining([...released.map(({ path }) => path), ...names]));
});

it('no commit has changed or removed a line of that list for stored data', () => {
  // Only a clone has a history. A shallow one has the last commit.
  const { stdout } = spawnSync('git', ['log', '--patch', '--format=', '--', SUMS_PATH], { encoding: 'utf8' });
  const committed = stdout?.match(/(?<=^\+)[\da-f]{64} .*/gm) ?? [];
  const ofData = committed.filter((line) => !line.includes(NAMES_DIRECTORY));
  expect(readFileSync(SUMS_PATH, 'utf8').split('\n')).toEqual(expect.arrayContaining(ofData));
});
