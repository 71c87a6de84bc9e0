// SPDX-License-Identifier: Apache-2.0
import { TimeSeries } from './monitor.ts';

it('keeps every sample of five minutes, and averages of an hour', () => {
  const timeSeries = new TimeSeries();
  for (let second = 0; second <= 4500; second++) {
    timeSeries.add(1000 * second, new Map([['a', second % 3]]));
  }
  const { timesMs, series } = timeSeries.plots(() => true);
  expect([timesMs[0], timesMs.at(-301), timesMs.length]).toEqual([900_000, 4_200_000, 220 + 301]);
  expect([series[0]?.values.slice(0, 3), series[0]?.values.slice(-3)]).toEqual([
    [1, 1, 1],
    [1, 2, 0],
  ]);
});

it('does not give a new series the values of one that is gone', () => {
  const timeSeries = new TimeSeries();
  timeSeries.add(0, new Map([['old', 1]]));
  timeSeries.add(400_000, new Map([['new', 2]]));
  expect(timeSeries.plots(() => true).series).toEqual([{ name: 'new', values: [null, 2] }]);
});
