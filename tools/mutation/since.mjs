// SPDX-License-Identifier: Apache-2.0
/** Mutates the lines of the packages that have changed since a commit, and lists the mutants that no test notices. */
import { existsSync, readFileSync } from 'node:fs';
import { changedLinesSince, git, listFiles } from './changed-lines.mjs';
import { EXEMPTIONS } from './exemptions.mjs';
import { mutateCode } from './mutate-code.mjs';
import { NearestTests } from './nearest-tests.mjs';
import { Source } from './source.mjs';
import { GROUPS, WORDING } from './targets.mjs';

const PRODUCT = /^packages\/[^/]+\/src\/(?!(.*\/)?(generated|testing|fixtures)\/).*(?<!\.test|\.d)\.ts$/;
/** Each mutant gets the quickest of the tests that reach it, as many as take this long together. */
const TEST_BUDGET_MS = 3000;
/** Without mutants, the tests of a file may take this long. The remaining ones are left out. */
const FILE_BUDGET_MS = 15_000;
const MAX_CODE_LENGTH = 100;

/**
 * @param paths only the changes in these files or directories are mutated. A test file among them is run for each file.
 * @returns the exit code.
 */
export async function mutateChanges(commit, paths) {
  const problem = argumentProblem(commit, paths);
  if (problem !== undefined) {
    console.error(problem);
    return 2;
  }
  const namedTests = paths.filter((path) => path.endsWith('.test.ts'));
  const selected = paths.filter((path) => !namedTests.includes(path));
  const sources = [...changedLinesSince(commit, selected)]
    .filter(([path]) => PRODUCT.test(path))
    .map(([path, lineRanges]) => new Source({ path, lineRanges }));
  if (sources.length === 0) {
    console.log(`No code of a package has changed: since=${commit} paths=${selected}`);
    return 0;
  }
  const testsByFile = chooseTests(sources, namedTests, changedLinesSince(commit));
  const testPaths = [...new Set(Object.values(testsByFile).flat())];
  const group = {
    testPaths,
    testsByFile,
    // Test files are named to check the survivors, so no test is left out then.
    testBudgetMs: namedTests.length > 0 ? Number.MAX_SAFE_INTEGER : TEST_BUDGET_MS,
    fileBudgetMs: namedTests.length > 0 ? undefined : FILE_BUDGET_MS,
    excludedMutations: WORDING,
  };
  const options = {
    ignorePatterns: ['/.build', 'dist', 'target'],
    timeoutMS: 10_000,
    dryRunTimeoutMinutes: 60,
    allowEmpty: true,
  };
  const mutants = await mutateCode(group, sources, options);
  const untested = sources.filter(({ path }) => testsByFile[path].length === 0);
  return report(mutants) + untested.length > 0 ? 1 : 0;
}

function argumentProblem(commit, paths) {
  try {
    git('rev-parse', '--verify', '--end-of-options', `${commit}^{commit}`);
  } catch {
    return `--since needs a commit: since=${commit}`;
  }
  const missing = paths.find((path) => !existsSync(path));
  return missing && `no such file or directory in the repository: path=${missing}`;
}

function chooseTests(sources, namedTests, changes) {
  const files = listFiles('--cached', '--others', '--', 'packages/*.ts', 'tests/*.ts').filter(existsSync);
  const nearest = new NearestTests(new Map(files.map((path) => [path, readFileSync(path, 'utf8')])));
  const testsByFile = {};
  for (const { path } of sources) {
    const groups = Object.values(GROUPS).filter(({ targets }) => targets.some((target) => target.path === path));
    const listed = groups.flatMap(({ testPaths }) => testPaths);
    testsByFile[path] = [...new Set([...namedTests, ...listed, ...nearest.of(path, changes)])];
    console.log(`${path} is tested by ${testsByFile[path].map((test) => `\n    ${test}`).join('') || 'nothing'}`);
  }
  return testsByFile;
}

/** @returns the number of survivors. */
function report(mutants) {
  // A mutant that crashes the process of the tests has been noticed too.
  const survivors = mutants
    .filter(({ isKilled, status }) => !isKilled && status !== 'RuntimeError')
    .filter(({ file, within, from, to }) =>
      (EXEMPTIONS[file] ?? []).every((each) => each.within !== within || each.from !== from || each.to !== to),
    )
    .sort((a, b) => a.path.localeCompare(b.path) || a.line - b.line || a.column - b.column);
  for (const { path, line, status, from, to } of survivors) {
    const verdict = status === 'NoCoverage' ? 'not reached' : 'survives';
    console.log(`${path}:${line}: ${verdict}: ${shortened(from)}  =>  ${shortened(to)}`);
  }
  console.log(`mutants=${mutants.length} survivors=${survivors.length}`);
  return survivors.length;
}

function shortened(code) {
  return code.length > MAX_CODE_LENGTH ? `${code.slice(0, MAX_CODE_LENGTH)}…` : code;
}
