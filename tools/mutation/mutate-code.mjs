// SPDX-License-Identifier: Apache-2.0
/** Runs Stryker on some lines of some files, with the tests of a group. */
import { join, resolve } from 'node:path';
import { Stryker } from '@stryker-mutator/core';

/** @param options those of Stryker that differ from the usual ones. @returns the mutants. */
export async function mutateCode(group, sources, options = {}) {
  const results = await new Stryker({
    group, // for runner.mjs
    mutate: sources.flatMap(({ path, lineRanges }) => lineRanges.map((lines) => `${path}:${lines.join('-')}`)),
    mutator: { excludedMutations: group.excludedMutations ?? [] },
    ignorePatterns: ['/*', '!/packages', '!/tests', '!/tsconfig*.json', 'dist'],
    tempDirName: '.build/mutation',
    cleanTempDir: 'always',
    disableTypeChecks: false,
    plugins: [join(import.meta.dirname, 'runner.mjs')],
    testRunner: 'bundle',
    testRunnerNodeArgs: ['--max-semi-space-size=64'],
    concurrency: 1,
    // A timeout counts as a kill, so a busy machine must not cause one.
    timeoutMS: 60_000,
    reporters: ['progress-append-only'],
    warnings: { slow: false, unknownOptions: false },
    ...options,
  }).runMutationTest();
  return results
    .filter(({ status }) => status !== 'Ignored')
    .map(({ fileName, location, replacement, status }) => {
      const source = sources.find(({ path }) => resolve(path) === resolve(fileName));
      const [start, end] = [location.start, location.end].map(({ line, column }) =>
        source.syntax.getPositionOfLineAndCharacter(line - 1, column - 1),
      );
      const isKilled = status === 'Killed' || status === 'Timeout';
      return { ...source.describe(start, end, replacement), path: source.path, ...location.start, status, isKilled };
    });
}
