// SPDX-License-Identifier: Apache-2.0
import { SeededRandom } from '@aeron/core/testing';
import { REPLAY_WINDOW_LENGTH, ReplayWindow } from './replay-window.ts';
import { TIMESTAMPS_KEPT, TimestampWindow } from './timestamp-window.ts';

it.each([3, 100, 9000, 40_000])('the replay window agrees with a set, with jumps of up to %i', (jump) => {
  const random = new SeededRandom(jump);
  const window = new ReplayWindow();
  const seen = new Set<number>();
  let highest = -1;
  for (let i = 0; i < 20_000; i++) {
    const edge = highest - REPLAY_WINDOW_LENGTH + random.nextBetween(-2, 2);
    const counter = Math.max(0, random.chance(0.1) ? edge : highest + random.nextBetween(-2 * jump, jump));
    const isFresh = !seen.has(counter) && highest - counter <= REPLAY_WINDOW_LENGTH;
    if (window.isFresh(counter) !== isFresh) {
      throw new Error(`wrong answer: counter=${counter} highest=${highest} isFresh=${isFresh}`);
    }
    if (isFresh) {
      window.accept(counter);
      seen.add(counter);
      highest = Math.max(highest, counter);
    }
  }
  expect(seen.size).toBeGreaterThan(2000);
});

it('the timestamp window takes each timestamp once, also after it has forgotten it', () => {
  const window = new TimestampWindow();
  expect([20, 10, 20, 10].map((each) => window.accept(each))).toEqual(['fresh', 'fresh', 'seen', 'seen']);
  for (let i = 0; i < TIMESTAMPS_KEPT; i++) {
    window.accept(100 + i);
  }
  expect([10, 15, 20, 100, 21, 21].map((each) => window.accept(each)).join()).toBe(
    'too-old,too-old,too-old,seen,fresh,too-old',
  );
});
