// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../platform/platform.ts';
import { Progress } from './progress.ts';

const MIB = 1024 * 1024;

it('prints only after a stage has run for a while, and while a part of it is left', () => {
  let nowNs = 0;
  const lines: string[] = [];
  const progress = new Progress({ nanoTime: () => nowNs } as Clock, (line) => lines.push(line));
  nowNs = 10e9;
  progress.begin('copying', 2 * MIB);
  progress.advance(MIB);
  nowNs = 20e9;
  progress.advance(MIB);
  progress.expect(2 * MIB);
  progress.advance(MIB);
  expect(lines).toEqual(['copying: 3.0 of 4.0 MiB (75%)']);
});
