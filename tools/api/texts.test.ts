// SPDX-License-Identifier: Apache-2.0
/** Rewording an error or a description must not change an API report. `widenStrings` keeps a text out of its type. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const API = join(__dirname, 'reports');

/** @returns the string literals that contain white space, which no code or name does. */
function textsOf(report: string): string[] {
  const declarations = report.replaceAll(/^(\s*\/\/|>|#|```).*/gm, '');
  const literals = declarations.match(/(['"`])(?:\\.|(?!\1).)*\1/g) ?? [];
  return literals.filter((literal) => /\s/.test(literal.replaceAll(/\$\{.*?\}/g, '')));
}

it.each(readdirSync(API))('%s has no string as a literal type', (name) => {
  expect(textsOf(readFileSync(join(API, name), 'utf8'))).toEqual([]);
});

it.each([
  ["readonly doc: 'The client may not do this.';", 1],
  ['export const FORMS = "a size such as 64k";', 1],
  ["readonly TOO_STALE: 'It can\\'t be.';", 1],
  ["type Role = 'leader' | 'follower';", 0],
  ["// Warning: the symbol 'A b' isn't exported", 0],
])('the search for strings in %s finds %i', (line, count) => {
  expect(textsOf(line)).toHaveLength(count);
});
