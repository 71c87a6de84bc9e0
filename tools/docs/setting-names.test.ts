// SPDX-License-Identifier: Apache-2.0
/** A renamed setting must not live on in a comment, least of all in the declarations that users see. */
import { join } from 'node:path';
import { readSourceFiles } from '../tidy/source-files.ts';
import { settingsPage } from './settings-page.ts';

const NAME = /(?<![\w./@-])aeron(\.[a-zA-Z][\w-]*){2,}(?![\w(*-]|\.[\w*])/g;
const COMMENT_LINE = /^\s*(\/\/|\/\*|\*).*$/gm;

it('each dotted name in a comment is a setting, or a name that the code uses', () => {
  const sources = readSourceFiles(join(__dirname, '..', '..')).filter(
    ({ path, isTest }) => path.startsWith('packages/') && !isTest,
  );
  const code = sources.map(({ text }) => text.replaceAll(COMMENT_LINE, ''));
  const known = new Set([settingsPage(), ...code].flatMap((text) => text.match(NAME) ?? []));
  const mentions = sources.flatMap(({ path, text }) =>
    (text.match(COMMENT_LINE)?.join('\n').match(NAME) ?? []).map((name) => ({ path, name })),
  );
  expect(mentions.length).toBeGreaterThan(20);
  expect(mentions.filter(({ name }) => !known.has(name))).toEqual([]);
});
