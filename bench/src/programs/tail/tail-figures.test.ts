// SPDX-License-Identifier: Apache-2.0
import { figuresOf } from './tail-figures.ts';

it('a pause counts for each call that it delays, and for the snapshot that it overlaps', () => {
  // A call every 10 ms for 10 s. Each takes 1 ms, but nothing is answered from 4 s to 4.5 s.
  const timesMs = Float64Array.from({ length: 1000 }, (_, i) => (i >= 400 && i < 450 ? 4500 - 10 * i : 1));
  timesMs[900] = 7;
  const { values, timelineMs } = figuresOf(timesMs, 100, [[4100, 4600]]);
  const rounded = Object.entries(values).map(([name, value]) => [name, Math.round(value)]);
  expect(Object.fromEntries(rounded)).toEqual({ p50: 1, p99: 400, p999: 490, longest: 500, during: 500, without: 7 });
  expect(timelineMs.slice(15, 19)).toEqual([1, 500, 250, 1]);
});
