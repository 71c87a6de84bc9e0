// SPDX-License-Identifier: Apache-2.0
/** What a member has promised, or may have promised, gets from its record to its rules at each start. */
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { MemberFiles } from '../../../packages/cluster/src/files/member-files.ts';
import { count, createCounter, expectCount } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Cluster = SimulatedCluster<Counter>;
type Node = SimulatedNode<Counter>;

/** Longer than a restarted quorum waits for unreachable members. */
const ELECTION_MS = 6000;

function run(script: (cluster: Cluster, leader: Node, follower: Node) => Promise<void>): Promise<unknown> {
  return simulate({ service: createCounter, stepMs: 2 }, async (cluster) => {
    await expectCount(cluster, await count(await cluster.connect()));
    const follower = cluster.nodes.find((node) => node !== cluster.leader) as Node;
    await follower.stop();
    await script(cluster, cluster.leader as Node, follower);
  });
}

function filesOf({ world }: Cluster, { errors, host }: Node): MemberFiles {
  return new MemberFiles(world.platform(host.name), '/data/cluster', {
    canRepair: true,
    onError: (error) => errors.push(error),
  });
}

/** Runs the member until it starts its first election. @returns its record at that moment. */
async function recordAfterStart(cluster: Cluster, node: Node) {
  node.crashOnElectionState('CANVASS', 'kill');
  node.start();
  await cluster.until(() => !node.isRunning);
  return filesOf(cluster, node).record;
}

it('a restarted member follows no leader before its stored vote', () =>
  run(async (cluster, _, node) => {
    filesOf(cluster, node).propose(50, 0, 0);
    node.start();
    await cluster.until(() => node.isReady);
    expect(node.leadershipTermId).toBeGreaterThan(50);
  }));

it('a wiped member takes the latest term as its vote, and needs all voters until it has completed an election', () =>
  run(async (cluster, leader, node) => {
    node.wipeDisk();
    const vote = { candidateTermId: leader.leadershipTermId };
    expect(await recordAfterStart(cluster, node)).toMatchObject({ isRejoining: true, vote });
    node.crashOnElectionState('FOLLOWER_CATCHUP_INIT', 'kill');
    node.start();
    await cluster.until(() => !node.isRunning);
    leader.kill();
    node.start();
    await cluster.until(() => node.electionState === 'CANVASS');
    await cluster.throughout(ELECTION_MS, () => expect(cluster.leader).toBeUndefined());
    await expectCount(cluster, 1);
    await node.stop();
    expect(filesOf(cluster, node).record.isRejoining).toBe(false);
  }));

it.each([
  { kind: 'CORRUPT', wasRejoining: false, isRejoining: false },
  { kind: 'CORRUPT', wasRejoining: true, isRejoining: true },
  { kind: 'LOST', wasRejoining: false, isRejoining: true },
] as const)(
  'a repair keeps the vote, and trusts only a known end of the log: %j',
  ({ kind, wasRejoining, isRejoining }) =>
    run(async (cluster, _, node) => {
      await cluster.snapshot();
      const files = filesOf(cluster, node);
      files.propose(50, 0, 0);
      files.change({ isRejoining: wasRejoining, repairCause: { kind, reason: 'a test' } });
      expect(await recordAfterStart(cluster, node)).toMatchObject({ isRejoining, vote: { candidateTermId: 50 } });
    }),
);

it('a member without a record votes as cautiously as after a repair', () =>
  run(async (cluster, _, node) => {
    for (const path of node.disk.files().filter((each) => each.includes('member-state'))) {
      node.disk.delete(path);
    }
    expect((await recordAfterStart(cluster, node)).isRejoining).toBe(true);
  }));
