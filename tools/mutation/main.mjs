// SPDX-License-Identifier: Apache-2.0
/**
 * Mutates the code of rights, validation and deliveries. It fails if a mutant survives without an excuse, or if an
 * excuse has no survivor. The arguments choose files by their names, such as `guard.ts`.
 */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Stryker } from '@stryker-mutator/core';
import ts from 'typescript';
import { EXCUSES } from './excuses.mjs';
import { compileSuite, firstFailureOf } from './suite.mjs';
import { TABLE_PATH, TARGETS } from './targets.mjs';

process.chdir(join(import.meta.dirname, '..', '..'));
const known = [...TARGETS.map(({ path }) => path), TABLE_PATH].map((path) => basename(path));
const files = process.argv.length > 2 ? process.argv.slice(2) : known;
if (!files.every((file) => known.includes(file))) {
  console.error(`name only files that are mutated: given=${files} known=${known}`);
  process.exit(2);
}
const chosen = TARGETS.filter(({ path }) => files.includes(basename(path)));
const all = [
  ...(chosen.length > 0 ? await mutateCode(chosen) : []),
  ...(files.includes(basename(TABLE_PATH)) ? await mutateRights() : []),
];
const counts = Object.fromEntries(files.map((file) => [file, judge(file, all)]));
console.table(counts);
if (Object.values(counts).some(({ killed, survived, staleExcuses }) => killed === 0 || survived + staleExcuses > 0)) {
  console.error('Kill each survivor with a test, remove the code, or give a reason in tools/mutation/excuses.mjs.');
  process.exitCode = 1;
}

async function mutateCode(targets) {
  const sources = new Map(targets.map(({ path }) => [basename(path), parse(path)]));
  const results = await new Stryker({
    mutate: targets.flatMap(
      ({ path, only }) => only?.map((name) => rangeOf(sources.get(basename(path)), name)) ?? path,
    ),
    ignorePatterns: ['/*', '!/packages', '!/tsconfig*.json', 'dist'],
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
    warnings: { slow: false },
  }).runMutationTest();
  return results.map(({ fileName, location, replacement, status }) => {
    const file = basename(fileName);
    const { syntax, declarations } = sources.get(file);
    const [start, end] = [location.start, location.end].map(({ line, column }) =>
      syntax.getPositionOfLineAndCharacter(line - 1, column - 1),
    );
    const within = declarations.findLast(({ node }) => node.pos <= start && end <= node.end)?.name;
    const isKilled = status === 'Killed' || status === 'Timeout';
    return { file, within, from: oneLine(syntax.text.slice(start, end)), to: oneLine(replacement), isKilled };
  });
}

/** Stryker would only replace a right by an empty text. A real mistake replaces it by another right. */
async function mutateRights() {
  const { tests, table } = (await compileSuite())();
  const failure = await firstFailureOf(tests);
  if (failure !== undefined) {
    throw new Error(`a test fails without a mutant: ${failure.message}`);
  }
  const mutants = [];
  for (const [within, row] of Object.entries(table.BUILT_IN_CALLS)) {
    const from = row.right;
    for (const to of Object.keys(table.NEEDED_RIGHTS).filter((right) => right !== from)) {
      row.right = to;
      const isKilled = (await firstFailureOf(tests)) !== undefined;
      mutants.push({ file: basename(TABLE_PATH), within, from, to, isKilled });
    }
    row.right = from;
  }
  return mutants;
}

/** Prints the problems of one file. Each excuse covers one survivor. @returns the row of the summary. */
function judge(file, mutants) {
  const excuses = new Set(EXCUSES[file]);
  const row = { killed: 0, excused: 0, survived: 0 };
  for (const { within, from, to, isKilled } of mutants.filter((each) => each.file === file)) {
    const excuse = [...excuses].find((each) => each.within === within && each.from === from && each.to === to);
    if (isKilled) {
      row.killed++;
    } else if (excuse?.reason) {
      excuses.delete(excuse);
      row.excused++;
    } else {
      console.error(`a mutant survives in ${file}: ${JSON.stringify({ within, from, to })}`);
      row.survived++;
    }
  }
  for (const excuse of excuses) {
    console.error(`an excuse for ${file} has no survivor, so delete it: ${JSON.stringify(excuse)}`);
  }
  return { ...row, staleExcuses: excuses.size };
}

/** Finds the functions, the members of classes and the constants of a module. An outer one precedes those in it. */
function parse(path) {
  const syntax = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
  const declarations = [];
  const visit = (node) => {
    const isConstant = ts.isVariableDeclaration(node) && node.parent.parent.parent === syntax;
    if (isConstant || ts.isFunctionDeclaration(node) || ts.isClassElement(node)) {
      declarations.push({ name: node.name?.text ?? 'constructor', node });
    }
    ts.forEachChild(node, visit);
  };
  visit(syntax);
  return { syntax, declarations };
}

function rangeOf({ syntax, declarations }, name) {
  const node = declarations.find((each) => each.name === name)?.node;
  if (node === undefined) {
    throw new Error(`tools/mutation/targets.mjs names code that does not exist: path=${syntax.fileName} name=${name}`);
  }
  const lines = [node.getStart(), node.end].map((position) => syntax.getLineAndCharacterOfPosition(position).line + 1);
  return `${syntax.fileName}:${lines.join('-')}`;
}

/** An excuse must outlast a change of comments, or of line breaks. */
function oneLine(code) {
  return code
    .replace(/(^|\s)\/\/ .*|\/\*[\s\S]*?\*\//g, '')
    .replace(/\s+/g, ' ')
    .trim();
}
