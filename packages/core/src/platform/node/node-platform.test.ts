// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { NodeScheduler } from './node-platform.ts';

it.each([2 ** 31, Number.POSITIVE_INFINITY])(
  'a delay beyond the range of a timer does not expire immediately: %d',
  async (delayMs) => {
    const scheduler = new NodeScheduler();
    let hasRun = false;
    const handle = scheduler.after(delayMs, () => (hasRun = true), false);
    await sleep(10);
    scheduler.cancel(handle);
    expect(hasRun).toBe(false);
  },
);
