// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { itUnless } from '../../../../../tests/support/skips.ts';
import { runWithTimeout } from './run-with-timeout.ts';

const block = (): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
const NO_THREAD_TIMES = existsSync('/proc/thread-self/schedstat')
  ? undefined
  : 'the test needs the CPU time of a single thread';

itUnless(NO_THREAD_TIMES)('a run that got no CPU time is retried', () => {
  let runCount = 0;
  expect(runWithTimeout(200, () => (++runCount === 1 ? block() : 'done'))).toEqual({ result: 'done' });
});

it('a run that blocks each time is abandoned', () => {
  expect(runWithTimeout(2, block)).toBeUndefined();
});
