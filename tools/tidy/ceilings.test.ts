// SPDX-License-Identifier: Apache-2.0
import { checkCeilings, countLines } from './ceilings.ts';
import { parseSource } from './source-files.ts';

it.each([
  ['packages/core/src/a.ts', 3],
  ['packages/core/src/bin/a.ts', 3],
  ['packages/core/page/a.tsx', 3],
  ['packages/core/src/testing/kit/a.ts', 3],
  ['packages/core/src/testing/simulate-a.ts', 3],
  ['packages/core/src/testing/a.ts', undefined],
  ['packages/core/src/fixtures/a.ts', undefined],
  ['packages/core/src/generated/a.ts', undefined],
  ['packages/core/src/a.test.ts', undefined],
  ['tools/core/src/a.ts', undefined],
])('%s counts as %s lines', (path, count) => {
  expect(countLines([parseSource(path, '// why\n\nf();\n')]).get('core')).toBe(count);
});

it.each([
  ['packages at their ceilings', { core: 10, client: 5 }, 0],
  ['a package above its ceiling, although another has room', { core: 9, client: 6 }, 1],
  ['a package without a ceiling', { core: 10 }, 1],
  ['ceilings that use all the growth', { core: 12, client: 5 }, 0],
  ['ceilings that exceed the growth', { core: 12, client: 6 }, 1],
])('%s', (_, packages, errorCount) => {
  const counts = new Map(Object.entries({ core: 10, client: 5 }));
  const findings = checkCeilings(counts, { releasedTotal: 15, maxGrowth: 2, packages });
  expect(findings.filter(({ advice }) => !advice)).toHaveLength(errorCount);
});
