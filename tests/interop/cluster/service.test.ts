// SPDX-License-Identifier: Apache-2.0
/** Our service under a consensus module of the reference, with clients of both implementations. */
import { ClusterClient, ClusteredServiceContainer } from '@aeron/cluster';
import { eventually } from '../support/wait.ts';
import { CountingService, LOOP, TIMER } from './support/counting-service.ts';
import { ReferenceCluster, type ReferenceNode } from './support/reference-cluster.ts';

const SECONDS = 1000;

describe('our service under a consensus module of the reference', () => {
  let cluster: ReferenceCluster;
  let node: ReferenceNode;

  beforeAll(async () => {
    cluster = await ReferenceCluster.start({ hasService: false });
    node = cluster.nodes[0] as ReferenceNode;
  }, 60 * SECONDS);
  afterAll(() => cluster?.close(), 60 * SECONDS);

  const launch = async (): Promise<{ service: CountingService; container: ClusteredServiceContainer }> => {
    const service = new CountingService();
    const container = await ClusteredServiceContainer.launch({
      checksDivergence: true, // the consensus module of the reference must skip the digests
      service,
      aeronDirectoryName: node.aeronDirectory,
      clusterDirectoryName: `${node.directory}/cluster`,
      notice: () => undefined,
    });
    return { service, container };
  };

  it(
    'serves clients, timers and itself, and goes on from a snapshot and the log behind it',
    async () => {
      const first = await launch();
      await eventually('a leader', () => first.service.role === 'LEADER');
      const { peer, ingressEndpoints } = cluster;
      await peer.call('cluster-connect', 'java', node.aeronDirectory, ingressEndpoints);
      expect(await peer.call('cluster-ask', 'java', 'from Java')).toEqual(['1:from Java']);
      await peer.call('cluster-close', 'java');

      const client = await ClusterClient.connect({
        aeronDirectoryName: node.aeronDirectory,
        ingressEndpoints,
        messageTimeoutNs: '30s',
      });
      const messages = client.messages();
      const next = async (): Promise<string | undefined> => (await messages.next()).value?.text();
      await client.offerAsync(LOOP);
      expect(await next()).toBe(`2:${LOOP}`);
      await eventually('a message of the service', () => first.service.count === 3);
      await client.offerAsync(TIMER);
      expect([await next(), await next()]).toEqual([`4:${TIMER}`, 'timer 4']);

      expect(await cluster.ask(node, 'control', 'SNAPSHOT')).toBe('true');
      await eventually('a snapshot', async () => (await cluster.ask(node, 'snapshots')) === '1');
      await client.offerAsync('behind the snapshot');
      expect(await next()).toBe('5:behind the snapshot');
      await client.close();

      await cluster.stopNode(node);
      await first.container.closed.catch(() => undefined);
      await cluster.startNode(node);
      const second = await launch();
      await eventually('the log behind the snapshot', () => second.service.count === 5);
      expect(second.service.log).toEqual(['behind the snapshot']);

      // A shutdown is a snapshot and the end of the member, in order.
      await eventually('a leader', () => second.service.role === 'LEADER');
      await eventually('a shutdown', async () => (await cluster.ask(node, 'control', 'SHUTDOWN')) === 'true');
      await second.container.closed;
      expect(await cluster.errors()).not.toMatch(/Exception/); // events are warnings, which depend on who ends first
    },
    120 * SECONDS,
  );
});
