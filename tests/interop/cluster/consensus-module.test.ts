// SPDX-License-Identifier: Apache-2.0
/** One member in every combination of consensus module, service and client. Each goes on with the files of the one before. */
import { until } from '../../support/until.ts';
import { ReferencePeer } from '../support/reference-peer.ts';
import { ClusterStage, type NodeKind, type StageNode } from './support/cluster-stage.ts';
import { CountingClient } from './support/counting-client.ts';
import { CLUSTER_VERSION } from './support/reference-cluster.ts';

const SECONDS = 1000;

let stage: ClusterStage | undefined;
let java: ReferencePeer;

beforeAll(async () => {
  java = await ReferencePeer.start(CLUSTER_VERSION, 'ClusterPeer');
});
afterEach(() => stage?.close());
afterAll(() => java?.kill());

it.each<[string, NodeKind[]]>([
  ['Millisecond', ['reference', 'our module, reference service', 'reference module, our service', 'ours']],
  ['Nanosecond', ['ours', 'reference']],
])(
  'modules and services of both kinds serve both clients, and share snapshots and log: %s clock',
  async (clock, kinds) => {
    const cluster = await ClusterStage.start(kinds.slice(0, 1), {
      'aeron.cluster.clock': `io.aeron.cluster.${clock}ClusterClock`,
    });
    stage = cluster;
    const [node] = cluster.nodes as [StageNode];
    let count = 0;
    for (const kind of kinds) {
      if (node.kind !== kind) {
        await cluster.stop(node);
        await cluster.startNode(node, kind);
      }
      await cluster.level();
      expect(cluster.counter(node, 'snapshotCount')).toBe(0); // a replay of the whole log would take the snapshots again
      await using ours = await CountingClient.connect(cluster.ingressEndpoints);
      ours.count = count;
      await ours.ask('in the snapshot');
      await ours.client.requestSnapshot();
      await until(() => cluster.counter(node, 'snapshotCount') === 1, `a snapshot of ${kind}`);
      count = ours.count + 1;
      await java.call('cluster-connect', 'client', node.aeronDirectory, cluster.ingressEndpoints);
      expect(await java.call('cluster-ask', 'client', kind)).toEqual([`${count}:${kind}`]);
      await java.call('cluster-close', 'client');
    }
  },
  300 * SECONDS,
);
