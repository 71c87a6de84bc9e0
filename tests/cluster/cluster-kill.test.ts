// SPDX-License-Identifier: Apache-2.0
/**
 * Kills members of a cluster of three under load, and checks after each one that no acknowledged message is lost,
 * duplicated or out of order.
 */

import { ClusterNodes } from '../support/cluster-nodes.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { LedgerClient } from './support/ledger-client.ts';

/** After that the request was lost, or there was no leader. */
const REQUEST_LIMIT_MS = 20_000;

type Victim = 'leader' | 'follower' | 'all';

jest.setTimeout(400_000);

it('loses no acknowledged message when the leader is killed, then a follower, and then all members', async () => {
  await using nodes = await ClusterNodes.start({ properties: SHORT_TIMEOUTS.leader });
  await using ledger = await LedgerClient.start(nodes);
  for (const victim of ['leader', 'follower', 'all'] as const) {
    await ledger.untilResponse();
    if (victim === 'follower') {
      // The follower is killed while the cluster takes a snapshot, from which all members start in the last round.
      const isAccepted = (): Promise<boolean> =>
        ledger.client.requestSnapshot({ timeoutMs: REQUEST_LIMIT_MS }).then(
          () => true,
          () => false, // there was no leader, or it was busy
        );
      await nodes.until(isAccepted, 'the cluster takes a snapshot');
    }
    await killAndRestart(nodes, ledger, victim);
  }
});

async function killAndRestart(nodes: ClusterNodes, ledger: LedgerClient, victim: Victim): Promise<void> {
  const { memberIds } = nodes;
  const leaderId = ledger.client.session?.leaderMemberId ?? 0;
  const killedIds = { leader: [leaderId], follower: [(leaderId + 1) % memberIds.length], all: memberIds }[victim];
  await Promise.all(killedIds.map((id) => nodes.kill(id)));
  if (victim === 'all') {
    await nodes.startAll();
  }
  await ledger.untilResponse();
  await nodes.startAll();
  await ledger.checkMembers();
}
