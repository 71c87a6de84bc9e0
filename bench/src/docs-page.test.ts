// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pagesWithFigures } from './docs-page.ts';

it.each(pagesWithFigures(join(__dirname, '..', '..')))(
  '%s matches bench/results; if not, run `npm run bench -- --docs`',
  (path, content) => expect(readFileSync(path, 'utf8')).toBe(content),
);
