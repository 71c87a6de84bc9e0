// SPDX-License-Identifier: Apache-2.0
/** Our services and our client while the leader of three consensus modules of the reference goes and comes back. */
import { ClusterClient, ClusteredServiceContainer, type ClusterSessionFacts } from '@aeron/cluster';
import { eventually } from '../support/wait.ts';
import { CountingService } from './support/counting-service.ts';
import { ReferenceCluster, type ReferenceNode } from './support/reference-cluster.ts';

const SECONDS = 1000;
/** A busy machine must not cause elections or end the session. The leader stops in order, so nobody waits this long. */
const PATIENT = {
  'aeron.cluster.leader.heartbeat.timeout': '10s',
  'aeron.cluster.startup.canvass.timeout': '60s',
  'aeron.cluster.session.timeout': '60s',
};

describe('our services under three consensus modules of the reference', () => {
  let cluster: ReferenceCluster;
  const containers: ClusteredServiceContainer[] = [];

  beforeAll(async () => {
    cluster = await ReferenceCluster.start({ hasService: false, memberCount: 3, settings: PATIENT });
  }, 90 * SECONDS);
  afterAll(async () => {
    await Promise.allSettled(containers.map((container) => container.close()));
    await cluster?.close();
  }, 60 * SECONDS);

  const launch = async ({ aeronDirectory, directory }: ReferenceNode): Promise<CountingService> => {
    const service = new CountingService();
    containers.push(
      await ClusteredServiceContainer.launch({
        service,
        aeronDirectoryName: aeronDirectory,
        clusterDirectoryName: `${directory}/cluster`,
        notice: () => undefined,
      }),
    );
    return service;
  };

  it(
    'go on without the leader, and are equal again when it is back',
    async () => {
      const services = await Promise.all(cluster.nodes.map(launch));
      await eventually('a leader', () => services.some(({ role }) => role === 'LEADER'));
      const leader = cluster.nodes[services.findIndex(({ role }) => role === 'LEADER')] as ReferenceNode;
      const others = cluster.nodes.filter((node) => node !== leader);
      await using client = await ClusterClient.connect({
        aeronDirectoryName: others[0]?.aeronDirectory,
        ingressEndpoints: cluster.ingressEndpoints,
        messageTimeoutNs: '30s',
        // A client with credentials shows its session's secret to the new leader. That must not disturb the reference.
        credentialsSupplier: { encodedCredentials: () => Buffer.from('user'), onChallenge: () => Buffer.from('') },
      });
      const changes: ClusterSessionFacts[] = [];
      client.on('leaderChanged', (session) => changes.push(session));
      const ask = async (text: string): Promise<void> => {
        const isAnswer = (message: { text(): string }): boolean => message.text().endsWith(`:${text}`);
        await client.request(text, isAnswer, { timeoutMs: 60 * SECONDS, isRepeatable: true });
      };
      await ask('with the first leader');
      const { session } = client;
      await cluster.stopNode(leader);
      await ask('with the second leader');
      expect(changes[0]).toMatchObject({ clusterSessionId: session?.clusterSessionId });
      expect(changes.at(-1)?.leaderMemberId).not.toBe(leader.memberId);

      await cluster.startNode(leader);
      const returned = await launch(leader);
      await ask('with all members');
      const staying = services.filter((_, memberId) => memberId !== leader.memberId);
      await eventually('equal services', () => {
        const logs = [returned, ...staying].map(({ log }) => log.join());
        return logs.every((log) => log === logs[0] && log.endsWith('with all members'));
      });
    },
    180 * SECONDS,
  );
});
