// SPDX-License-Identifier: Apache-2.0
import { isSuperlinear } from './sweep.ts';

it.each([
  [false, 120, false],
  [false, 1000, true],
  [true, 12, false],
  [true, 100, true],
])('with isConstant=%s, growth from 10 ms to %d ms is too fast: %s', (isConstant, cpuMs, expected) => {
  const row = { size: 1, unit: 'messages', isConstant };
  expect(isSuperlinear({ row, usual: { cpuMs: 10, elapsedMs: 10 }, large: { cpuMs, elapsedMs: 10 } })).toBe(expected);
});
