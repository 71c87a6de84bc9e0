// SPDX-License-Identifier: Apache-2.0
/**
 * Kills members of a cluster of three under load, and checks after each one that no confirmed message is lost, doubled
 * or out of order.
 */

import { ClusterNodes, type ClusterNodesOptions } from '../../support/cluster-nodes.ts';
import { SHORT_TIMEOUTS } from '../../support/timeouts.ts';
import { LedgerClient } from '../support/ledger-client.ts';

/** After that the request was lost, or there was no leader. */
const REQUEST_LIMIT_MS = 20_000;
/** In one of so many rounds the member is killed while the cluster takes a snapshot, with which later ones start. */
const SNAPSHOT_EVERY = 3;

export type Victim = 'leader' | 'follower' | 'all';

/** @param print takes a line about each kill. @throws Error with the first thing that is wrong. */
export async function killMembers(
  victims: readonly Victim[],
  print: (line: string) => void,
  options: ClusterNodesOptions = {},
): Promise<void> {
  await using nodes = await ClusterNodes.start({
    ...options,
    properties: { ...SHORT_TIMEOUTS.leader, ...options.properties },
  });
  await using ledger = await LedgerClient.start(nodes);
  ledger.client.on('sessionLost', ({ message }) => print(message));
  for (const [round, victim] of victims.entries()) {
    await ledger.untilAnswered();
    if (round % SNAPSHOT_EVERY === 1) {
      const isAccepted = (): Promise<boolean> =>
        ledger.client.requestSnapshot({ timeoutMs: REQUEST_LIMIT_MS }).then(
          () => true,
          () => false, // there was no leader, or it was busy
        );
      await nodes.until(isAccepted, 'the cluster takes a snapshot');
    }
    print(`${round}: ${await killAndRestart(nodes, ledger, victim)}`);
  }
}

/** @returns what it has cost. */
async function killAndRestart(nodes: ClusterNodes, ledger: LedgerClient, victim: Victim): Promise<string> {
  const { memberIds } = nodes;
  const leaderId = ledger.client.session?.leaderMemberId ?? 0;
  const killedIds = { leader: [leaderId], follower: [(leaderId + 1) % memberIds.length], all: memberIds }[victim];
  const killedMs = Date.now();
  await Promise.all(killedIds.map((id) => nodes.kill(id)));
  if (victim === 'all') {
    await nodes.startAll();
  }
  await ledger.untilAnswered();
  const outageMs = Date.now() - killedMs;
  await nodes.startAll();
  const count = await ledger.checkMembers();
  return `killed ${victim} ${killedIds}: messages=${count} outageMs=${outageMs} totalMs=${Date.now() - killedMs}`;
}
