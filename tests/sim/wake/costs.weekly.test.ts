// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by wake/cluster-wake-ups and the allocation tests, without these bounds.
/**
 * The cost of the replicated path as counts, which are the same on each machine. See
 * docs/internals/testing.md#measuring.
 */
import { join } from 'node:path';
import { type CostTables, countCosts, totalOf } from './costs.ts';
import type { Measure } from './meters.ts';

const MIB = 1024 ** 2;
/** Heartbeats and timeouts of idle streams take a fixed share of the time, and so add a little to each command. */
const MAX_GROWTH = 1.1;
/**
 * The sums over three members and their client. `print-costs.ts` shows which directory has grown. Function calls have
 * no bound, because a refactoring changes their number.
 */
const BOUNDS: [table: 'alone' | 'mebibyte' | 'shortMessages', measure: Measure, bound: number][] = [
  // Group commit visits the leader's ingress three times for each batch, to start, shorten and end its wait.
  ['alone', 'visits', 43],
  ['alone', 'systemCalls', 28],
  ['alone', 'fileCalls', 11],
  ['alone', 'wakeUps', 13],
  // The congestion window divides a burst. A static window of 2 MiB needs 116 visits and 20 wake-ups.
  // The streams to one host share that window, which costs another 3 to 6 %.
  ['mebibyte', 'visits', 190],
  ['mebibyte', 'systemCalls', 200],
  ['mebibyte', 'wakeUps', 32],
  ['mebibyte', 'bytes', 42 * MIB],
  // A static window needs 79.
  ['shortMessages', 'systemCalls', 100],
  ['shortMessages', 'fileCalls', 27],
];

let tables: CostTables;

beforeAll(() => {
  tables = countCosts(join(__dirname, '..', '..', '..'));
  expect(tables.errors).toEqual([]);
}, 600_000);

it.each(BOUNDS)('the cost table %s has few %s', (name, measure, bound) => {
  expect(totalOf(tables[name], measure)).toBeGreaterThan(bound / 4);
  expect(totalOf(tables[name], measure)).toBeLessThanOrEqual(bound);
});

// Both counts come from the same code, so a refactoring changes them alike.
it('idle clients and recordings add few function calls to a command', () => {
  expect(tables.alone.functionCalls).toBeGreaterThan(0);
  expect(tables.crowded.functionCalls).toBeLessThanOrEqual(MAX_GROWTH * tables.alone.functionCalls);
});
