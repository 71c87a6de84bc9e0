// SPDX-License-Identifier: Apache-2.0

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ERROR_CODES } from '../../packages/base/src/values/aeron-error.ts';
import { WARNING_CODES } from '../../packages/base/src/values/warning-codes.ts';
import { readSourceFiles } from '../tidy/source-files.ts';
import { PAGES } from './pages.ts';
import { basicSettings, settingsPage } from './settings-page.ts';

const root = join(__dirname, '..', '..');

it.each(Object.entries(PAGES))('docs/reference/%s is up to date; if not, run `npm run docs`', (name, page) => {
  expect(readFileSync(join(root, 'docs', 'reference', name), 'utf8')).toBe(page());
});

it('every error code is used', () => {
  const sources = readSourceFiles(root).filter(({ path, isTest }) => path.startsWith('packages/') && !isTest);
  const text = sources.map((source) => source.text).join('\n');
  const unused = Object.keys({ ...ERROR_CODES, ...WARNING_CODES }).filter((code) => !text.includes(`'${code}'`));
  expect(unused).toEqual([]);
});

it('about 40 settings are basic, and the page shows each before all others', () => {
  const basic = Object.values(basicSettings()).flatMap((rows) => Object.keys(rows));
  expect(basic.length).toBeGreaterThanOrEqual(35);
  expect(basic.length).toBeLessThanOrEqual(45);
  const [first = ''] = settingsPage().split('<details>');
  expect(first.match(/(?<=^\| `)\w+(?=` \|)/gm)).toEqual(basic);
});
