// SPDX-License-Identifier: Apache-2.0
/** A cluster that can commit can also elect, when all of its disks are slow. */
import { type ClusterClient, ClusterTool } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';
import { failoverLimitMs, timeNextTerm } from './failover.ts';

const SLOWEST_SYNC_MS = 2000;

interface Fixture {
  readonly cluster: SimulatedCluster;
  readonly client: ClusterClient;
  readonly leader: SimulatedNode;
}

/** No member has timed a slow sync when the script starts. */
function play(script: (fixture: Fixture) => Promise<void>, { nodes = 3, stepMs = 16, syncMs = SLOWEST_SYNC_MS } = {}) {
  return simulate({ service: createCounter, nodes, stepMs }, async (cluster) => {
    const client = await cluster.connect();
    await cluster.settle();
    cluster.setIdleStep(3 * stepMs);
    for (const { disk } of cluster.nodes) {
      disk.slowSyncs(syncMs);
    }
    await script({ cluster, client, leader: await cluster.awaitLeader() });
  });
}

async function expectOneBallot({ cluster, leader }: Fixture, endTerm: () => unknown, syncMs = SLOWEST_SYNC_MS) {
  const { leadershipTermId } = leader;
  expect(await timeNextTerm(cluster, endTerm)).toBeLessThanOrEqual(failoverLimitMs(syncMs));
  expect(cluster.leader?.leadershipTermId).toBe(leadershipTermId + 1);
}

it.each([
  { nodes: 3, syncMs: 1, stepMs: 1 },
  { nodes: 3, syncMs: 300, stepMs: 4 },
  { nodes: 5, syncMs: SLOWEST_SYNC_MS },
])('one ballot replaces a dead leader in time: %j', (options) =>
  play((fixture) => expectOneBallot(fixture, () => fixture.leader.kill(), options.syncMs), options),
);

it('a failover is in time although one survivor is still syncing entries that the other must copy', () =>
  play(
    async (fixture) => {
      const { client, cluster, leader } = fixture;
      cluster.partitionOneWay(leader, cluster.nodes.find((node) => node !== leader) as SimulatedNode);
      for (let i = 0; i < 4; i++) {
        client.offer('one more');
        await cluster.advance(100);
      }
      await expectOneBallot(fixture, () => leader.kill(), 1000);
    },
    { stepMs: 2, syncMs: 1000 },
  ));

it('a leader that was partitioned is replaced, truncates its log, and follows', () =>
  play(async (fixture) => {
    const { client, cluster, leader } = fixture;
    await expectOneBallot(fixture, () => {
      cluster.partition(leader);
      client.offer('never committed');
    });
    cluster.heal();
    await cluster.settle();
    expect(await count(client)).toBe(1);
  }));

it('a transfer of leadership succeeds', () =>
  play(async (fixture) => {
    const platform = fixture.cluster.world.platform(fixture.leader.host.name);
    const transfer = new ClusterTool('/data/cluster', { platform, print: () => undefined }).run('transfer-leadership');
    await Promise.all([transfer, expectOneBallot(fixture, () => undefined)]);
    expect(fixture.leader.role).toBe('FOLLOWER');
  }));

it.each([
  ['a restart of all members @weekly', 'kill', 1],
  ['a first start', 'wipeDisk', 0],
] as const)('one ballot follows %s', (_, end, termId) =>
  play(async ({ cluster }) => {
    cluster.permitLoss(end === 'wipeDisk');
    for (const node of cluster.nodes) {
      node[end]();
      node.start();
    }
    await timeNextTerm(cluster, () => undefined);
    expect(cluster.leader?.leadershipTermId).toBe(termId);
  }),
);
