// SPDX-License-Identifier: Apache-2.0
import { History } from './monitor.ts';

it('keeps every sample of five minutes, and averages of an hour', () => {
  const history = new History();
  for (let second = 0; second <= 4500; second++) {
    history.add(1000 * second, new Map([['a', second % 3]]));
  }
  const { timesMs, series } = history.plots(() => true);
  expect([timesMs[0], timesMs.at(-301), timesMs.length]).toEqual([900_000, 4_200_000, 220 + 301]);
  expect([series[0]?.values.slice(0, 3), series[0]?.values.slice(-3)]).toEqual([
    [1, 1, 1],
    [1, 2, 0],
  ]);
});

it('does not give a new series the values of one that is gone', () => {
  const history = new History();
  history.add(0, new Map([['old', 1]]));
  history.add(400_000, new Map([['new', 2]]));
  expect(history.plots(() => true).series).toEqual([{ name: 'new', values: [null, 2] }]);
});
