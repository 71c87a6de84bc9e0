// SPDX-License-Identifier: Apache-2.0
import { measureTail, sustainedRateOf } from './offered-rates.ts';

/** Five seconds of a server that serves 3,800 calls a second, and pauses from 1 s to 1.5 s. */
async function timeCalls(perSecond: number): Promise<Float64Array> {
  let freeAtMs = 0;
  return Float64Array.from({ length: 5 * perSecond }, (_, index) => {
    const dueMs = (1000 * index) / perSecond;
    freeAtMs = Math.max(freeAtMs, dueMs, dueMs >= 1000 ? 1500 : 0) + 1000 / 3800;
    return freeAtMs - dueMs;
  });
}

it('a pause shows in the tail, and a growing backlog gives no figure', async () => {
  const values = await measureTail({ timeCalls, memoryBytes: () => 0 });
  expect(values['p50Ms.2000']).toBeLessThan(1);
  expect(values['p99Ms.2000']).toBeGreaterThan(450);
  expect(values['p99Ms.4000']).toBeUndefined();
});

it.each([
  [[9, 100, 9], 2000],
  [[9, 101, 9], 200],
  [[101, 9, 9], 0],
])('with p99s of %j ms, the sustained rate is %i', (times, rate) => {
  const values = Object.fromEntries([200, 1000, 2000].map((each, index) => [`p99Ms.${each}`, times[index] as number]));
  expect(sustainedRateOf(values)).toBe(rate);
});
