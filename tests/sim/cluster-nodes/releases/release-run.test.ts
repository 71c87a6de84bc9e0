// SPDX-License-Identifier: Apache-2.0
/** A few seeds of the scenario `service-releases`, and the plans that have once lost data. */
import { TableStore } from '../../../../packages/typed/src/state/tables.ts';
import type { ReleasePlan } from './release-plan.ts';
import { ReleaseRun } from './release-run.ts';

const RIGHT: ReleasePlan = {
  kind: 'sbe',
  change: 'field',
  version: 'right',
  method: 'rolling',
  rollbackAfter: undefined,
  rollbackMethod: 'rolling',
  skipsUnknown: true,
  declaresReader: true,
};
const RENAMED: ReleasePlan = { ...RIGHT, kind: 'typed', change: 'table', version: 'forgotten', method: 'shutdown' };

afterEach(() => jest.restoreAllMocks());

it.each([4, 7])('seed %i keeps all acknowledged sales', async (seed) => {
  expect((await new ReleaseRun(seed).run()).messages).toBeGreaterThan(0);
});

it.each<[string, ReleasePlan, string[]]>([
  ['a new SBE field behind a switch needs no fix', RIGHT, ['ends with new']],
  [
    'the previous build is redeployed unchanged',
    { ...RIGHT, rollbackAfter: 3, rollbackMethod: 'shutdown' },
    ['rollback', 'ends with old'],
  ],
  [
    'a rollback of all members at once is rejected while the feature flag is on',
    { ...RIGHT, change: 'message', rollbackAfter: 4, rollbackMethod: 'at once' },
    ['rollback', 'fix: newer snapshot', 'ends with new'],
  ],
  [
    'without a declaration, a rollback of all members at once is rejected too',
    { ...RIGHT, change: 'message', declaresReader: false, rollbackAfter: 4, rollbackMethod: 'at once' },
    ['rollback', 'fix: newer snapshot', 'ends with new'],
  ],
  [
    'without a declaration, it needs the setting',
    { ...RIGHT, declaresReader: false, rollbackAfter: 3, rollbackMethod: 'shutdown' },
    ['rollback', 'fix: newer snapshot', 'ends with old-accepting'],
  ],
  [
    'the previous build of a typed service is redeployed unchanged',
    { ...RIGHT, kind: 'typed', rollbackAfter: 2, rollbackMethod: 'shutdown' },
    ['rollback', 'ends with old'],
  ],
  [
    'old code that skips messages rejects a new snapshot format',
    { ...RIGHT, change: 'snapshot', rollbackAfter: 5 },
    ['rollback', 'fix: newer snapshot', 'ends with new'],
  ],
  [
    'a new SBE field without a switch is undone @weekly',
    { ...RIGHT, version: 'patch' },
    ['fix: undo', 'ends with old'],
  ],
  ['a renamed table is rejected @weekly', RENAMED, ['fix: restore', 'ends with old']],
])('%s', async (_, plan, expected) => {
  const { actions } = await new ReleaseRun(1, plan).run();
  expect([...actions.keys()].slice(1)).toEqual(expected);
});

it('notices if a renamed table is not rejected @weekly', async () => {
  jest.spyOn(TableStore.prototype, 'namesWithRows').mockReturnValue([]);
  await expect(new ReleaseRun(1, RENAMED).run()).rejects.toThrow('a confirmed sale is lost');
});
