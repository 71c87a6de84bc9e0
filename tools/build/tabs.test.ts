// SPDX-License-Identifier: Apache-2.0
import { withTabs } from './tabs.ts';

it('indents code with tabs, but not the lines of a template', () => {
  const text = '`a\n  b $' + '{c}\n    d`';
  expect(withTabs(`{\n  {\n    print(${text});\n  }\n}`, 2)).toBe(`{\n\t{\n\t\tprint(${text});\n\t}\n}`);
});
