// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/cluster/consensus-module.
/** Our service under a Java consensus module, with clients of both implementations. */
import { ClusterClient, ClusteredServiceContainer } from '@aeron/cluster';
import { testLogger } from '@aeron/core/internal-testing';
import type { ClusterNodes } from '../../support/cluster-nodes.ts';
import { JavaPeer } from '../support/java-peer.ts';
import { eventually } from '../support/wait.ts';
import { CountingService, LOOP, TIMER } from './support/counting-service.ts';
import { CLUSTER_VERSION, startJavaNodes } from './support/java-nodes.ts';

const SECONDS = 1000;

describe('our service under a Java consensus module', () => {
  let peer: JavaPeer;
  let nodes: ClusterNodes;

  beforeAll(async () => {
    peer = await JavaPeer.start(CLUSTER_VERSION, 'ClusterPeer');
    nodes = await startJavaNodes(peer, { hasService: false });
  }, 60 * SECONDS);
  afterAll(async () => {
    await nodes?.close();
    await peer?.stop();
  }, 60 * SECONDS);

  const launch = async (): Promise<{ service: CountingService; container: ClusteredServiceContainer }> => {
    const service = new CountingService();
    const container = await ClusteredServiceContainer.launch({
      checksDivergence: true, // the Java consensus module must skip the digests
      service,
      aeronDirectoryName: nodes.directory(0, 'driver'),
      clusterDirectoryName: nodes.directory(0, 'cluster'),
      logger: testLogger(),
    });
    return { service, container };
  };

  it(
    'serves clients, timers and itself, and continues from a snapshot and the log after it',
    async () => {
      const first = await launch();
      await eventually('a leader', () => first.service.role === 'LEADER');
      const { ingressEndpoints } = nodes;
      await peer.call('cluster-connect', 'java', nodes.directory(0, 'driver'), ingressEndpoints);
      expect(await peer.call('cluster-ask', 'java', 'from Java')).toEqual(['1:from Java']);
      await peer.call('cluster-close', 'java');

      const client = await ClusterClient.connect({
        aeronDirectoryName: nodes.directory(0, 'driver'),
        ingressEndpoints,
      });
      const messages = client.messages();
      const next = async (): Promise<string | undefined> => (await messages.next()).value?.text();
      await client.offerAsync(LOOP);
      expect(await next()).toBe(`2:${LOOP}`);
      await eventually('a message of the service', () => first.service.count === 3);
      await client.offerAsync(TIMER);
      expect([await next(), await next()]).toEqual([`4:${TIMER}`, 'timer 4']);

      expect(await peer.call('control', '0', 'SNAPSHOT')).toEqual(['true']);
      await eventually('a snapshot', () => nodes.status(0)?.snapshotCount === 1);
      await client.offerAsync('behind the snapshot');
      expect(await next()).toBe('5:behind the snapshot');
      await client.close();

      await nodes.stop(0);
      await first.container.closed.catch(() => undefined);
      await nodes.startNode(0);
      const second = await launch();
      await eventually('the log behind the snapshot', () => second.service.count === 5);
      expect(second.service.log).toEqual(['behind the snapshot']);

      // A shutdown is a snapshot and a graceful stop of the member.
      await eventually('a leader', () => second.service.role === 'LEADER');
      await eventually('a shutdown', async () => (await peer.call('control', '0', 'SHUTDOWN'))[0] === 'true');
      await second.container.closed;
      // Events are warnings, which depend on which part stops first.
      expect(String(await peer.call('errors'))).not.toMatch(/Exception/);
    },
    120 * SECONDS,
  );
});
