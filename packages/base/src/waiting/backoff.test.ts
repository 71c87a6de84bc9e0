// SPDX-License-Identifier: Apache-2.0
import { Backoff } from './backoff.ts';

it('doubles the delay up to the maximum, and starts over after a reset', () => {
  const backoff = new Backoff(10, 50);
  expect(Array.from({ length: 5 }, () => backoff.next())).toEqual([10, 20, 40, 50, 50]);
  backoff.reset();
  expect(backoff.next()).toBe(10);
});

it('jitter gives half of the delay to all of it, and does not affect later delays', () => {
  const backoff = new Backoff(100, 1000);
  expect([backoff.next(-(2 ** 31)), backoff.next(0), backoff.next(2 ** 31 - 1), backoff.next()]).toEqual([
    50, 150, 400, 800,
  ]);
});
