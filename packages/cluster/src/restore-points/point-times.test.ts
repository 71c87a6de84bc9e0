// SPDX-License-Identifier: Apache-2.0
import { agesMsOf } from './point-times.ts';

const DAY_MS = 86_400_000;

it.each([
  ['right clocks', [0, 1, 2, 3, 4], [0, 1, 2, 3, 4], [3, 2, 1, 0, 0]],
  ['two jumps of cluster time', [0, 1, 32, 63, 64], [0, 1, 2, 3, 4], [3, 2, 1, 0, 0]],
  ["two jumps of the backup's clock", [0, 1, 2, 3, 4], [0, 1, 32, 63, 64], [3, 2, 1, 0, 0]],
  ['a shared clock that is ahead', [0, 1, 2, 3, 34], [0, 1, 2, 3, 34], [3, 2, 1, 0, 0]],
  ['a shared clock that was ahead', [0, 31, 32, 33, 34], [0, 31, 2, 3, 4], [2, 1, 1, 0, 0]],
  ['a shared clock that was behind', [0, 0, 2, 3, 4], [0, -900, 2, 3, 4], [2, 2, 1, 0, 0]],
])('nightly points age, but never too fast, with %s', (_, clusterDays, backupDays, expected) => {
  const points = clusterDays.map((day, index) => ({
    timeMs: day * DAY_MS,
    takenAtMs: (backupDays[index] ?? 0) * DAY_MS,
  }));
  expect(agesMsOf(points).map((ageMs) => Math.round(ageMs / DAY_MS))).toEqual(expected);
});
