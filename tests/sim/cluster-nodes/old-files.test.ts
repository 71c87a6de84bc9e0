// SPDX-License-Identifier: Apache-2.0
/** A member has lost a directory, and a file from before that loss comes back. Its counters may be the higher ones. */
import { encodeNodeState } from '@aeron/cluster/files/node-state-file';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { variants } from '../../support/variants.ts';
import { count, createCounter, expectCount, hasReported } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Cluster = SimulatedCluster<Counter>;
type Node = SimulatedNode<Counter>;

/** Longer than a restarted quorum waits for unreachable members. */
const ELECTION_MS = 6000;
/** The member syncs and checks its files in the first second after an election. */
const REST_MS = 1500;

function run(script: (cluster: Cluster, roles: [Node, Node, Node]) => Promise<void>): Promise<unknown> {
  return simulate({ service: createCounter, stepMs: 8, timeLimitMs: 300_000 }, (cluster) => {
    const leader = cluster.leader as Node;
    return script(cluster, [leader, ...(cluster.nodes.filter((node) => node !== leader) as [Node, Node])]);
  });
}

function deleteBelow({ disk }: Node, directory: string): void {
  for (const path of disk.files().filter((each) => each.startsWith(directory))) {
    disk.delete(path);
  }
}

const LOSSES = [
  ...['archive/archive.catalog', 'archive/0.commit', 'archive/0-0.rec'].flatMap((path) => [
    ['/data/', path] as const,
    ['/data/archive/', path] as const,
  ]),
  ['/data/', 'cluster/member-state-0.dat'] as const,
  ...['cluster/recording.log', 'cluster/member-state-0.dat', 'cluster/node-state.dat'].map(
    (path) => ['/data/cluster/', path] as const,
  ),
];
const CASES = LOSSES.flatMap((loss) => ['stopped', 'running', 'restarted'].map((state) => [...loss, state] as const));
const IN_CI = [
  '/data/,archive/archive.catalog,stopped',
  '/data/,archive/0.commit,stopped',
  '/data/cluster/,cluster/member-state-0.dat,restarted',
];

it.each(variants(CASES, (each) => IN_CI.includes(each.join())))(
  'nothing is lost if a member loses %s, rejoins, and gets back %s of the %s member',
  (directory, path, state) =>
    run(async (cluster, [leader, witness, lagging]) => {
      const client = await cluster.connect();
      await count(client);
      await cluster.settle();
      if (state !== 'running') {
        await witness.stop();
      }
      if (state === 'restarted') {
        await expectCount(cluster, 1);
      }
      const older = witness.disk.copy(`/data/${path}`);
      await witness.stop();
      deleteBelow(witness, directory);
      await expectCount(cluster, 1);
      await cluster.advance(REST_MS);

      await lagging.stop();
      const completed = await count(client);
      leader.kill();
      await (state === 'running' ? witness.stop() : witness.kill());
      witness.disk.restore(older);
      witness.start();
      lagging.start();
      await cluster.advance(ELECTION_MS);
      await expectCount(cluster, completed);
    }),
);

it('a member whose log has a later term than its old recording.log does not follow the deposed leader', () =>
  run(async (cluster, [deposed, ...others]) => {
    const client = await cluster.connect();
    await count(client);
    await cluster.advance(REST_MS);
    const older = cluster.nodes.map(({ disk }) => disk.copy('/data/cluster/recording.log'));
    // The leader receives from the others until their ballot, so it stays leader for 3 s more.
    for (const node of others) {
      cluster.partitionOneWay(deposed, node);
    }
    await cluster.until(() => others.some(({ electionState }) => electionState?.endsWith('BALLOT')));
    cluster.partition(deposed);
    await client.offerAsync('x'.repeat(20));
    await cluster.until(() => others.every(({ role, leadershipTermId }) => role && leadershipTermId > 0));
    const [witness, leader] = ['FOLLOWER', 'LEADER'].map((wanted) => others.find(({ role }) => role === wanted)) as [
      Node,
      Node,
    ];
    await cluster.advance(100);
    await witness.stop();
    deleteBelow(witness, '/data/cluster/');
    witness.disk.restore(older[witness.id] as (typeof older)[number]);
    cluster.heal();
    cluster.partition(leader);
    witness.start();
    await cluster.advance(ELECTION_MS);
    await expectCount(cluster, 1);
  }));

it('a term in the log that is far beyond recording.log counts as corruption, because Java Aeron writes no frame checksums', () =>
  run(async (cluster, [, node]) => {
    const completed = await count(await cluster.connect());
    const older = node.disk.copy('/data/cluster/recording.log');
    const vote = encodeNodeState({ candidateTermId: 1100, logPosition: 0, timestamp: 1 });
    for (const each of cluster.nodes) {
      await each.stop();
      each.disk.overwrite('/data/cluster/node-state.dat', 0, vote);
    }
    await expectCount(cluster, completed);
    await cluster.advance(REST_MS);
    await node.stop();
    deleteBelow(node, '/data/cluster/');
    node.disk.restore(older);
    await expectCount(cluster, completed);
    expect(hasReported(node, 'disagree about leadership terms')).toBe(true);
  }));
