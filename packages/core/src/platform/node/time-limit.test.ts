// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { runWithin } from './time-limit.ts';

const block = (): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
// Elsewhere, the time of other threads counts too.
const itWithThreadTimes = existsSync('/proc/thread-self/schedstat') ? it : it.skip;

itWithThreadTimes('a run that has got no processor is repeated', () => {
  let runCount = 0;
  expect(runWithin(200, () => (++runCount === 1 ? block() : 'done'))).toEqual({ result: 'done' });
});

it('a run that blocks each time is given up', () => {
  expect(runWithin(2, block)).toBeUndefined();
});
