// SPDX-License-Identifier: Apache-2.0
import { CallerLogLimiter } from './caller-log-limiter.ts';

it('admits the first log message of a caller while many others flood the log, and bounds the sum', () => {
  const records = new CallerLogLimiter();
  const admitted = (callerOf: (index: number) => string, count: number, nowMs = 0): number =>
    Array.from({ length: count }, (_, index) => records.admit(callerOf(index), nowMs)).filter(Boolean).length;
  expect(admitted(() => 'mallory', 1000)).toBe(20);
  expect(admitted((index) => `helper ${index % 50}`, 5000)).toBe(80);
  expect(admitted(() => 'alice', 2)).toBe(1);
  expect(admitted((index) => `crowd ${index}`, 5000)).toBe(899);
  expect(admitted(() => 'mallory', 1000, 1000)).toBe(20);
});
