// SPDX-License-Identifier: Apache-2.0
/** The data of each release opens, whole. See docs/internals/testing.md#released-data. */
import { replay, SOURCES } from '../releases/recording.ts';
import { FIXTURES, releasedFixtures } from './fixtures.ts';
import { DATA_DIRECTORY, load } from './stored.ts';

it.each(releasedFixtures())('$release wrote $name', async ({ name, path }) => {
  await expect(FIXTURES[name]?.check(load(path))).resolves.toBeUndefined();
});

/** That log has each built-in call. The snapshots of the current code have other bytes, so only results count. */
it.each(SOURCES)('af4143442 wrote each built-in call, in the source %s', async (name) => {
  const path = `${DATA_DIRECTORY}/af4143442/feature-level-1.json.br`;
  const toCurrent = ({ view }: { view: readonly string[] }) => ({
    states: {},
    view: view.map((line) => line.replaceAll('"rights"', '"permissions"')),
  });
  await expect(replay(path, name, toCurrent)).resolves.toBeUndefined();
});
