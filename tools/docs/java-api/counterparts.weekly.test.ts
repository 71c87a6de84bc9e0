// SPDX-License-Identifier: Apache-2.0
/** Checks our side of docs/reference/JAVA.md. tests/interop/api-map.weekly.test.ts checks Java's side. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OurExports, programOf } from '../../../tests/support/public-exports.ts';
import { CLASSES, javaPage } from '../java-page.ts';
import { PACKAGES } from './classes.ts';
import { type AdviceRow, namesOf, REFERENCE } from './rows.ts';

/** The names that advice refers to, in the form `entry:path`. */
function referencesOf(rows: readonly AdviceRow[], ours = ''): string[] {
  return rows
    .flatMap(([, advice]) => [...advice.matchAll(REFERENCE)])
    .map(([, entry, path]) => (entry === undefined ? `${ours}.${path}` : `${entry}:${path}`));
}

const members = CLASSES.flatMap(({ ours, same }) => namesOf(same).map((name) => `${ours}.${name}`));
const references = [
  ...members,
  ...CLASSES.flatMap(({ ours, other }) => [ours, ...referencesOf(other, ours)]),
  ...PACKAGES.flatMap(({ same, other }) => [
    ...Object.entries(same).flatMap(([entry, names]) => namesOf(names).map((name) => `${entry}:${name}`)),
    ...referencesOf(other),
  ]),
];
const entries = [...new Set(references.map((reference) => reference.split(':')[0]))];
const [entriesPath, habitsPath] = [join(__dirname, 'entries.ts'), join(__dirname, 'habits.ts')];
const habits = readFileSync(`${habitsPath}.txt`, 'utf8');
const program = programOf(join(__dirname, '..', '..', '..'), {
  [entriesPath]: entries.map((entry) => `import {} from '@aeron/${entry}';`).join('\n'),
  [habitsPath]: habits,
});
const ourExports = new OurExports(program, entriesPath);

function find(reference: string) {
  const [entry, path = ''] = reference.replace('()', '').split(':');
  return ourExports.find(`@aeron/${entry}`, path);
}

it('each counterpart is exported and public', () => {
  const hidden = ['client:UnsafeBuffer', 'client:Aeron.context', 'client/low-level:Agent.schedule'];
  expect([...references, ...hidden].filter((reference) => find(reference) === undefined)).toEqual(hidden);
});

it('a member is shown with parentheses if it is a method, and only then', () => {
  expect(members.filter((member) => ourExports.isMethod(find(member)) !== member.endsWith('()'))).toEqual([]);
});

/** A line that does not compile ends with a comment: the name that its author would search for, and the replacement. */
describe('the lines that a Java programmer writes from habit', () => {
  const SEARCH = /\/\/ (.+) → (.+)$/;
  const lines = habits.trim().split('\n');
  const searched = lines.filter((line) => SEARCH.test(line));

  it('compile, unless they name a replacement', () => {
    const file = program.getSourceFile(habitsPath);
    const errors = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
    const failing = errors.map(({ start = 0 }) => file?.getLineAndCharacterOfPosition(start).line);
    expect(lines.filter((_, index) => failing.includes(index))).toEqual(searched);
  });

  it.each(searched)('lead to their replacement on the page: %s', (line) => {
    const [, name = '', replacement = ''] = SEARCH.exec(line) ?? [];
    const hits = javaPage()
      .split('\n')
      .filter((text) => new RegExp(`\\b${name}\\b`).test(text));
    expect(hits.join('\n')).toContain(replacement);
  });
});
