// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { TIMESTAMP_WINDOW_SIZE, TimestampWindow } from './keyring.ts';
import { REPLAY_WINDOW_LENGTH, ReplayWindow } from './link.ts';

it.each([3, 100, 9000, 40_000])('the replay window agrees with a set, with jumps of up to %i', (jump) => {
  const random = new SeededRandom(seedOf(jump));
  const window = new ReplayWindow();
  const seen = new Set<number>();
  let highest = -1;
  for (let i = 0; i < 20_000; i++) {
    const edge = highest - REPLAY_WINDOW_LENGTH + random.nextBetween(-2, 2);
    const counter = Math.max(0, random.chance(0.1) ? edge : highest + random.nextBetween(-2 * jump, jump));
    const isFresh = !seen.has(counter) && highest - counter <= REPLAY_WINDOW_LENGTH;
    if (window.isFresh(counter) !== isFresh) {
      throw new Error(`wrong response: counter=${counter} highest=${highest} isFresh=${isFresh}`);
    }
    if (isFresh) {
      window.accept(counter);
      seen.add(counter);
      highest = Math.max(highest, counter);
    }
  }
  expect(seen.size).toBeGreaterThan(2000);
});

it('the timestamp window accepts each timestamp once, and one in a second of those that it has evicted', () => {
  const window = new TimestampWindow();
  const accept = (nowMs: number, ...timestamps: number[]) => timestamps.map((each) => window.accept(each, nowMs));
  expect(accept(0, 20, 10, 20, 10)).toEqual([true, true, false, false]);
  accept(0, ...Array.from({ length: TIMESTAMP_WINDOW_SIZE }, (_, i) => 100 + i));
  expect(accept(0, 10, 15, 20, 100, 21, 21)).toEqual([true, false, false, false, true, false]);
  expect([...accept(999, 10), ...accept(1000, 10, 11)]).toEqual([false, true, false]);
  window.confirm(10);
  expect(accept(1000, 10, 11, 12, 11)).toEqual([false, true, true, false]);
});
