// SPDX-License-Identifier: Apache-2.0
/** Three members of both implementations, in separate processes. */

import type { ClusterNodes } from '../../support/cluster-nodes.ts';
import { SHORT_TIMEOUTS } from '../../support/timeouts.ts';
import { until } from '../../support/until.ts';
import { CountingClient } from './support/counting-client.ts';
import { killForRestart, kindOf, type NodeKind, ofKind, startMixedNodes, untilCaughtUp } from './support/java-nodes.ts';

const SECONDS = 1000;

const otherKind = (nodes: ClusterNodes, memberId: number): NodeKind => (nodes.isOurs(memberId) ? 'java' : 'ours');

/** Restarts followers until the leader is the only one of its kind. Then the next leader is of the other kind. */
async function singleOutLeader(nodes: ClusterNodes, client: CountingClient): Promise<number> {
  for (;;) {
    const leader = await untilCaughtUp(nodes);
    const twin = nodes.memberIds.find((node) => node !== leader && kindOf(nodes, node) === kindOf(nodes, leader));
    if (twin === undefined) {
      return leader;
    }
    await nodes.stop(twin);
    await client.ask('without a follower');
    await nodes.startNode(twin, ofKind(otherKind(nodes, leader)));
  }
}

/** @returns the last number of the service. */
async function loseLeadersAndTakeSnapshot(nodes: ClusterNodes): Promise<number> {
  await using client = await CountingClient.connect(nodes.ingressEndpoints);
  const killed = new Set<NodeKind>();
  while (killed.size < 2) {
    const leader = await singleOutLeader(nodes, client);
    const kind = kindOf(nodes, leader);
    await client.ask('with all members');
    await untilCaughtUp(nodes);
    await killForRestart(nodes, leader);
    killed.add(kind);
    await client.ask(`without the leader of kind ${kind}`);
    await nodes.startNode(leader, ofKind(kind));
  }
  await untilCaughtUp(nodes);
  await client.ask('in the snapshot');
  await client.client.requestSnapshot();
  await until(
    () => nodes.memberIds.every((node) => nodes.status(node)?.snapshotCount === 1),
    'a snapshot on each member',
  );
  await client.ask('behind the snapshot');
  return client.count;
}

it(
  'a mixed cluster loses a leader of each kind, catches up, takes snapshots, and restarts from them',
  async () => {
    await using nodes = await startMixedNodes(['java', 'ours', 'ours'], { properties: SHORT_TIMEOUTS.leader });
    await untilCaughtUp(nodes);
    const count = await loseLeadersAndTakeSnapshot(nodes);
    await untilCaughtUp(nodes);

    const swapped = nodes.memberIds.map((node) => otherKind(nodes, node));
    await Promise.all(nodes.memberIds.map((node) => killForRestart(nodes, node)));
    await Promise.all(nodes.memberIds.map((node) => nodes.startNode(node, ofKind(swapped[node] as NodeKind))));
    await untilCaughtUp(nodes);
    await using client = await CountingClient.connect(nodes.ingressEndpoints);
    client.count = count;
    await client.ask('after the restart');
    // A member that had replayed the whole log would have taken the snapshot again.
    expect(nodes.memberIds.map((node) => nodes.status(node)?.snapshotCount)).toEqual([0, 0, 0]);
  },
  400 * SECONDS,
);

it(
  'a member with the default log channel follows the first leader if that is a Java member with its default',
  async () => {
    const LOG_CHANNEL = 'aeron.cluster.log.channel';
    const java = ofKind('java', {}, { [LOG_CHANNEL]: 'aeron:udp?term-length=64m' });
    await using nodes = await startMixedNodes(
      [java, (all, memberId) => all.runProgram(memberId, { [LOG_CHANNEL]: undefined })],
      { properties: { 'aeron.cluster.appointed.leader.id': '0' } },
    );
    expect(await untilCaughtUp(nodes)).toBe(0);
    await using client = await CountingClient.connect(nodes.ingressEndpoints);
    await client.ask('with both members');
  },
  120 * SECONDS,
);
