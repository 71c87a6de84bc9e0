// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by sim/cluster-nodes/members.
import { useShippedTimeouts } from '../support/timeouts.ts';
import { LIMIT_MS, MemberChanges } from './support/member-changes.ts';

useShippedTimeouts();

jest.setTimeout(4 * LIMIT_MS);

it('a cluster grows from 1 to 3 to 5, gets five new machines and shrinks to 3, and no call waits for 3 s', async () => {
  await using cluster = await MemberChanges.plan();
  await cluster.bootstrap();
  await cluster.add(2);
  await cluster.add(2);
  for (let count = 0; count < 5; count++) {
    await cluster.add();
    await cluster.removeOldest();
  }
  await cluster.removeOldest();
  await cluster.removeOldest();
  const longestMs = await cluster.check();
  console.log(`the longest call: waitedMs=${Math.round(longestMs)}`);
  expect(longestMs).toBeLessThan(3000);
});
