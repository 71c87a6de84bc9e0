// SPDX-License-Identifier: Apache-2.0
import { planRetention } from './plan-retention.ts';

it.each<[number | 'all', number, number[], number]>([
  [Number.POSITIVE_INFINITY, 0, [40, 50], 40],
  [45, 0, [40, 50], 40],
  [40, 0, [40, 50], 40],
  [35, 0, [30, 40, 50], 30],
  [0, 0, [20, 30, 40, 50], 20],
  ['all', 0, [40, 50], 0],
  ['all', 8, [10, 40, 50], 8],
])('if others need %s and the log starts at %d, it keeps %j', (needed, start, keptPositions, logStartPosition) => {
  expect(planRetention([10, 20, 30, 40, 50], 2, needed, start)).toEqual({ keptPositions, logStartPosition });
});

it.each([
  { positions: [10], keepCount: 2, needed: 40, logStartPosition: 0 },
  { positions: [10, 20], keepCount: 3, needed: 40, logStartPosition: 0 },
  { positions: [10, 20], keepCount: 2, needed: 40, logStartPosition: 10 },
  { positions: [10], keepCount: 1, needed: 40, logStartPosition: 10 },
  { positions: [10, 20, 30, 40], keepCount: 2, needed: 5, logStartPosition: 0 },
])(
  'keeps the log from $logStartPosition if $keepCount sets are wanted, $positions exist and $needed is needed',
  ({ positions, keepCount, needed, logStartPosition }) => {
    expect(planRetention(positions, keepCount, needed, 0)).toEqual({ keptPositions: positions, logStartPosition });
  },
);
