// SPDX-License-Identifier: Apache-2.0
// In CI, sim/cluster-nodes/lost-majority proves the same.
import { useShippedTimeouts } from '../support/timeouts.ts';
import { LIMIT_MS, MemberChanges } from './support/member-changes.ts';

useShippedTimeouts();

jest.setTimeout(2 * LIMIT_MS);

it('after the loss of the majority, a member continues as a new cluster, and grows again', async () => {
  await using cluster = await MemberChanges.plan();
  await cluster.bootstrap();
  await cluster.add(2);
  await cluster.forceNewest();
  await cluster.add(2);
  await cluster.check();
});
