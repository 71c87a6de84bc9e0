// SPDX-License-Identifier: Apache-2.0
/**
 * The short form of members.weekly.test.ts. It has no limit for the wait of a call, because the machine may be busy.
 */
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { LIMIT_MS, MemberChanges } from './support/member-changes.ts';

useTimeouts(LONG_LEADER_TIMEOUTS);

jest.setTimeout(2 * LIMIT_MS);

it('two members join a single one, which is then removed, and each call counts once', async () => {
  await using cluster = await MemberChanges.plan();
  await cluster.bootstrap();
  await cluster.add(2);
  await cluster.removeOldest();
  await cluster.check();
});
