// SPDX-License-Identifier: Apache-2.0
/**
 * When a test file runs (docs/internals/testing.md#tiers). Its suffix determines that, as in `replay.slow.test.ts`.
 * Without one, its directory does.
 *
 *     quick      `npm test`, CI and the weekly run
 *     slow       CI and the weekly run
 *     weekly     the weekly run; the release check names a few of these files
 *
 * The tiers quick and slow also leave out each test whose title ends with `@weekly`: see environment.cjs.
 */
const { join, relative, sep } = require('node:path');

const TIERS = ['quick', 'slow', 'weekly'];
const SUFFIX = /\.(quick|slow|weekly)\.test\.ts$/;
/** For a file without such a suffix, the first row that matches its path counts. All other files are quick. */
const DEFAULT_TIERS = [
  [/[/.]allocation\.test\.ts$/, 'slow'],
  [/^tests\/readme\//, 'weekly'],
  [/^tests\/(sim\/cluster-nodes|system|cluster|browser|packaging|interop)\//, 'slow'],
];

/** @param path relative to the root of the repository, with slashes. */
function tierOf(path) {
  return SUFFIX.exec(path)?.[1] ?? DEFAULT_TIERS.find(([pattern]) => pattern.test(path))?.[1] ?? 'quick';
}

/** Jest's `filter`. It keeps the files of the tier in AERON_TEST_TIER, or all files without that variable. */
module.exports = function filter(paths, tier = process.env['AERON_TEST_TIER']) {
  if (tier !== undefined && !TIERS.includes(tier)) {
    throw new Error(`the tier must be one of ${TIERS.join(', ')}: tier=${tier}`);
  }
  const inRepository = (path) => relative(join(__dirname, '..', '..'), path).replaceAll(sep, '/');
  return { filtered: paths.filter((path) => tier === undefined || tierOf(inRepository(path)) === tier) };
};
