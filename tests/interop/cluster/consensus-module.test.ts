// SPDX-License-Identifier: Apache-2.0
/** One member in every combination of consensus module, service and client. Each goes on with the files of the one before. */

import { join } from 'node:path';
import { ClusterClient } from '@aeron/cluster';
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

it(
  "our module challenges the reference's client",
  async () => {
    stage = await ClusterStage.start(['ours'], {
      'aeron.cluster.authenticator.supplier': join(__dirname, '../archive/support/node-security.mjs'),
    });
    const target = ['client', (await stage.level()).aeronDirectory, stage.ingressEndpoints];
    await expect(java.call('cluster-connect', ...target, 'guess')).rejects.toThrow('session failed authentication');
    await java.call('cluster-connect', ...target, 'answer');
    expect(await java.call('cluster-ask', 'client', 'hello')).toEqual(['1:hello']);
    await java.call('cluster-close', 'client');
  },
  120 * SECONDS,
);

it(
  "the reference's module challenges our client",
  async () => {
    stage = await ClusterStage.start(['reference'], {
      'aeron.cluster.authenticator.supplier': 'interop.ArchiveAuthenticator',
    });
    const { aeronDirectory: aeronDirectoryName } = await stage.level();
    const { ingressEndpoints } = stage;
    const connect = (response: string) =>
      ClusterClient.connect({
        aeronDirectoryName,
        ingressEndpoints,
        messageTimeoutNs: '30s',
        credentialsSupplier: {
          encodedCredentials: () => Buffer.from('admin:challenge'),
          onChallenge: (challenge) => Buffer.from(Buffer.from(challenge).toString() === 'question' ? response : ''),
        },
      });
    await expect(connect('guess')).rejects.toMatchObject({ code: 'AUTHENTICATION_REJECTED' });
    await using client = await connect('answer');
    expect((await client.request('hello', () => true, { timeoutMs: 30 * SECONDS })).text()).toBe('1:hello');
  },
  120 * SECONDS,
);
