// SPDX-License-Identifier: Apache-2.0
/** The short form of members.nightly.test.ts. It has no limit for the wait of a call, because the machine may be busy. */
import { PATIENCE } from '../support/patience.ts';
import { ChangingCluster, LIMIT_MS } from './support/changing-cluster.ts';

jest.setTimeout(2 * LIMIT_MS);

it('two members join a single one, which is then removed, and each call counts once', async () => {
  await using cluster = new ChangingCluster(PATIENCE);
  await cluster.found();
  await cluster.add(2);
  await cluster.removeOldest();
  await cluster.check();
});
