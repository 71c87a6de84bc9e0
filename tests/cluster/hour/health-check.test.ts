// SPDX-License-Identifier: Apache-2.0
import { alarmingLines, type Point, pausesOf, trendsOf } from './health-check.ts';

it.each<[string, Point['measure'], (minute: number) => number, boolean]>([
  ['a cache that fills up', 'memory', (minute) => 100 + 5 * Math.min(minute, 20), true],
  ['a leak of 1 MiB a minute', 'memory', (minute) => 100 + minute, false],
  ['a descriptor that leaks every third minute', 'descriptors', (minute) => 90 + minute / 3, false],
  ['a later restart after a snapshot', 'restartedDescriptors', (minute) => (minute < 40 ? 109 : 115), true],
  ['files that pile up across restarts', 'restartedDescriptors', (minute) => 90 + 2 * minute, false],
  ['a disk that retention frees', 'disk', (minute) => 500 + 50 * (minute % 5), true],
  ['a process that could not be measured', 'memory', () => Number.NaN, false],
])('the assessment of %s', (_, measure, valueAt, isStable) => {
  const points = Array.from({ length: 60 }, (_, minute) => ({ measure, name: 'a', minute, value: valueAt(minute) }));
  expect(trendsOf(points, 60)).toMatchObject([{ isStable }]);
});

it('only a kill exempts the warnings that follow it, but no stack', () => {
  const line = (minute: number, text: string) => ({ name: 'a', minute, text });
  const alarming = [line(9.9, 'WARNING: early'), line(10.1, '    at main (a.js:1)'), line(12, 'a peer is silent')];
  const lines = [
    line(1, '2027-01-02T12:00:00.000Z INFO  consensus[0]: member 0 leads'),
    line(10.1, 'election started'),
    ...alarming,
  ];
  expect(alarmingLines(lines, [{ name: 'a', minute: 10, isKill: true }])).toEqual(alarming);
  expect(alarmingLines(lines, [{ name: 'a', minute: 10, isKill: false }])).toEqual(lines.slice(1));
});

it.each([
  [10, true],
  [400, false],
])('the assessment of %i pauses in an hour', (count, areRare) => {
  const lines = Array(count).fill({ name: 'a', minute: 30, text: 'member 0 paused for 104 ms' });
  expect(pausesOf(lines, 60)).toEqual({ count, areRare });
});
