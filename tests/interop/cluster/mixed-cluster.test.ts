// SPDX-License-Identifier: Apache-2.0
/** Three members of both implementations, in processes of their own. */
import { until } from '../../support/until.ts';
import { ClusterStage, type NodeKind, type StageNode } from './support/cluster-stage.ts';
import { CountingClient } from './support/counting-client.ts';
import { repeatingOnKnownStall } from './support/known-stall.ts';

const SECONDS = 1000;

let stage: ClusterStage;

afterEach(() => stage?.close());

const otherKind = ({ kind }: StageNode): NodeKind => (kind === 'ours' ? 'reference' : 'ours');

/** Restarts followers until the leader is the only one of its kind. Then the next leader is of the other kind. */
async function singleOutLeader(client: CountingClient): Promise<StageNode> {
  for (;;) {
    const leader = await stage.level();
    const twin = stage.nodes.find((node) => node !== leader && node.kind === leader.kind);
    if (twin === undefined) {
      return leader;
    }
    await stage.stop(twin);
    await client.ask('without a follower');
    await stage.startNode(twin, otherKind(leader));
  }
}

/** @returns the last number of the service. */
async function loseLeadersAndTakeSnapshot(): Promise<number> {
  await using client = await CountingClient.connect(stage.ingressEndpoints);
  const killed = new Set<NodeKind>();
  while (killed.size < 2) {
    const leader = await singleOutLeader(client);
    const kind = leader.kind as NodeKind;
    await client.ask('with all members');
    await stage.level();
    await stage.kill(leader);
    killed.add(kind);
    await client.ask(`without the leader of kind ${kind}`);
    await stage.startNode(leader, kind);
  }
  await stage.level();
  await client.ask('in the snapshot');
  await client.client.requestSnapshot();
  await until(
    () => stage.nodes.every((node) => stage.counter(node, 'snapshotCount') === 1),
    'a snapshot on each member',
  );
  await client.ask('behind the snapshot');
  return client.count;
}

it(
  'a mixed cluster loses a leader of each kind, catches up, takes snapshots, and restarts from them',
  repeatingOnKnownStall(
    () => stage,
    async () => {
      stage = await ClusterStage.start(['reference', 'ours', 'ours'], {
        'aeron.cluster.leader.heartbeat.timeout': '4s',
      });
      await stage.level();
      const count = await loseLeadersAndTakeSnapshot();
      await stage.level();

      const swapped = stage.nodes.map(otherKind);
      await Promise.all(stage.nodes.map((node) => stage.kill(node)));
      await Promise.all(stage.nodes.map((node) => stage.startNode(node, swapped[node.memberId] as NodeKind)));
      await stage.level();
      await using client = await CountingClient.connect(stage.ingressEndpoints);
      client.count = count;
      await client.ask('after the restart');
      // A member that had replayed the whole log would have taken the snapshot again.
      expect(stage.nodes.map((node) => stage.counter(node, 'snapshotCount'))).toEqual([0, 0, 0]);
    },
  ),
  400 * SECONDS,
);
