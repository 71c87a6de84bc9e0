// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by wake/cluster-wake-ups and the allocation tests, without these bounds.
/** The cost of the replicated path as counts, which are the same on each machine. See ADR 265. */
import { join } from 'node:path';
import { type Ledgers, takeLedgers } from './ledger.ts';
import { type Measure, totalOf } from './ledger-stages.ts';

const MIB = 1024 ** 2;
/** Heartbeats and timeouts of idle streams take a fixed share of the time, and so add a little to each command. */
const MAX_GROWTH = 1.1;
/** The sums over three members and their client. `print-ledger.ts` shows which stage has grown. */
const BOUNDS: [ledger: 'alone' | 'mebibyte', measure: Measure, bound: number][] = [
  ['alone', 'visits', 41],
  ['alone', 'calls', 4100],
  ['alone', 'systemCalls', 28],
  ['alone', 'fileCalls', 11],
  ['alone', 'wakeUps', 13],
  ['mebibyte', 'visits', 150],
  ['mebibyte', 'calls', 70_000],
  ['mebibyte', 'systemCalls', 190],
  ['mebibyte', 'wakeUps', 28],
  ['mebibyte', 'bytes', 42 * MIB],
];

let ledgers: Ledgers;

beforeAll(() => {
  ledgers = takeLedgers(join(__dirname, '..', '..', '..'));
  expect(ledgers.errors).toEqual([]);
}, 600_000);

it.each(BOUNDS)('the ledger %s has few %s', (name, measure, bound) => {
  expect(totalOf(ledgers[name], measure)).toBeGreaterThan(bound / 4);
  expect(totalOf(ledgers[name], measure)).toBeLessThanOrEqual(bound);
});

it('idle clients and recordings add few function calls to a command', () => {
  expect(totalOf(ledgers.crowded, 'calls')).toBeLessThanOrEqual(MAX_GROWTH * totalOf(ledgers.alone, 'calls'));
});
