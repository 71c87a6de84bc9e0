// SPDX-License-Identifier: Apache-2.0
import { markdownTable } from './table.ts';

it('a table in Markdown keeps bars in cells', () => {
  expect(markdownTable(['a', 'b', 'c'], [['x|y', 'z', '1']])).toBe(
    '| a | b | c |\n| --- | --- | ---: |\n| x\\|y | z | 1 |',
  );
});
