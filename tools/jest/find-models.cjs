// SPDX-License-Identifier: Apache-2.0
/** Finds the model and property tests (docs/internals/testing.md#random-runs). */
const { globSync, readFileSync } = require('node:fs');
const { dirname, join, sep } = require('node:path');

/** The tests of the projects unit and sim, which need neither real time nor Java. */
const TESTS = ['packages/*/src/**/*.test.ts', 'tools/**/*.test.ts', 'tests/sim/**/*.test.ts'];
/** These scripts of whole clusters only take their timing from the seed. `npm run sim` explores clusters. */
const CLUSTER_SCRIPTS = /^tests\/sim\/(cluster-nodes|gateway|topics|typed)\//;
const SOURCE_OF_SEEDS = /^import .* from '(fast-check|[./a-z]+\/support\/seed\.ts)';$/m;
const NEIGHBOUR = /^(?:import .*|\}) from '(\.\/[^']+\.ts)';$/gm;

/** @returns the test files that import fast-check or the seed, or whose neighbour does so for them. */
function findModels(root) {
  const read = (path) => readFileSync(join(root, path), 'utf8');
  const isModel = (path) => {
    const text = read(path);
    const neighbours = [...text.matchAll(NEIGHBOUR)].map(([, name]) => read(join(dirname(path), name)));
    return [text, ...neighbours].some((each) => SOURCE_OF_SEEDS.test(each));
  };
  return globSync(TESTS, { cwd: root, exclude: ['**/node_modules'] })
    .map((path) => path.replaceAll(sep, '/'))
    .filter((path) => !CLUSTER_SCRIPTS.test(path) && isModel(path))
    .sort();
}

module.exports = { findModels };
