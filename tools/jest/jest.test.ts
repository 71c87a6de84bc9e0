// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const root = join(__dirname, '..', '..');
const load = createRequire(__filename);

describe('the tier of a test file', () => {
  const filter: (paths: string[], tier: string) => { filtered: string[] } = load('./tiers.cjs');
  const tiersOf = (path: string): string[] =>
    ['quick', 'slow', 'weekly'].filter((tier) => filter([join(root, path)], tier).filtered.length > 0);

  it.each([
    ['packages/core/src/a.test.ts', 'quick'],
    ['packages/core/src/a.slow.test.ts', 'slow'],
    ['packages/core/src/allocation.test.ts', 'slow'],
    ['packages/core/src/a.allocation.test.ts', 'slow'],
    ['tests/sim/a.test.ts', 'quick'],
    ['tests/sim/cluster-nodes/swarm/a.test.ts', 'slow'],
    ['tests/system/a.test.ts', 'slow'],
    ['tests/system/a.quick.test.ts', 'quick'],
    ['tests/interop/a.weekly.test.ts', 'weekly'],
    ['tests/readme/a.test.ts', 'weekly'],
  ])('%s is only %s', (path, tier) => expect(tiersOf(path)).toEqual([tier]));

  it('must exist', () => expect(() => filter([], 'hourly')).toThrow('tier=hourly'));
});

it('finds the models, whether they use fast-check or their own generator', () => {
  const models: string[] = load('./find-models.cjs').findModels(root);
  const expected = ['tests/sim/streams/model.test.ts', 'packages/cluster/src/state/timers.test.ts'];
  expect(models).toEqual(expect.arrayContaining(expected));
  expect(models).not.toContain('tests/sim/streams/contracts.test.ts');
  expect(models).not.toContain('tests/sim/cluster-nodes/members.test.ts');
});

it.each([
  ['slow', '1 failed, 3 passed, 4 total'],
  [undefined, '1 failed, 7 passed, 8 total'],
])(
  'test files share the modules of packages, but no helpers, spies, variables or failures: tier=%s',
  (tier, summary) => {
    const test = `
    import { Shared } from '../packages/a/shared.ts';
    import { helper } from './helper.ts';
    it('starts clean', () => {
      expect([new Shared().answer(), helper.useCount++, process.env.LEFT_BEHIND]).toEqual([42, 0, undefined]);
      jest.spyOn(Shared.prototype, 'answer').mockReturnValue(0);
      process.env.LEFT_BEHIND = 'true';
    });
    it('is the first user of the package', () => expect(Shared.useCount++).toBe(0));
    it('is dear @weekly', () => {});
    describe('all of these @weekly', () => { it('are dear', () => {}); });`;
    const files = {
      'package.json': '{}',
      'packages/a/shared.ts': 'export class Shared { static useCount = 0; answer() { return 42; } }',
      'tests/helper.ts': 'export const helper = { useCount: 0 };',
      'tests/one.test.ts': test,
      'tests/two.test.ts': test,
    };
    const rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'aeron-jest-')));
    try {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(rootDir, name)), { recursive: true });
        writeFileSync(join(rootDir, name), text);
      }
      const config = JSON.stringify({
        rootDir,
        cacheDirectory: join(rootDir, '.cache'),
        testEnvironment: join(__dirname, 'environment.cjs'),
        runtime: join(__dirname, 'runtime.cjs'),
        transform: { '\\.ts$': [load.resolve('@swc/jest'), { jsc: { parser: { syntax: 'typescript' } } }] },
      });
      const jestProgram = join(root, 'node_modules', 'jest', 'bin', 'jest.js');
      const env = { ...process.env, FORCE_COLOR: '0', AERON_TEST_TIER: tier };
      const options = { cwd: rootDir, encoding: 'utf8', env } as const;
      const { stderr } = spawnSync(process.execPath, [jestProgram, '--runInBand', '--config', config], options);
      expect(stderr).toContain(summary);
      expect(stderr).toMatch(/● is the first user of the package[\s\S]*\.test\.ts:9:/);
    } finally {
      rmSync(rootDir, { recursive: true, force: true });
    }
  },
);
