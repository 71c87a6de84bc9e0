// SPDX-License-Identifier: Apache-2.0
/**
 * Two corrupt files on one member. It is the only other member with the last acknowledged message, and the leader is
 * down. So it must not elect a leader with the member that lags, unless it still has that message.
 */
import { type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { variants } from '../../support/variants.ts';
import { count, createCounter } from './counter-service.ts';

type Node = SimulatedNode<ReturnType<typeof createCounter>>;

const PATHS = [
  'archive/archive.catalog',
  'archive/0.commit',
  'archive/0-0.rec',
  'cluster/recording.log',
  'cluster/member-state-0.dat',
  'cluster/member-state-1.dat',
  'cluster/node-state.dat',
];
/** Longer than a restarted quorum waits for unreachable members. */
const ELECTION_MS = 6000;

/** The first file is replaced by an older copy. */
const PAIRS = PATHS.flatMap((first, index) => [
  ...PATHS.filter((second) => second !== first).map((second) => [first, 'deleted', second] as const),
  ...PATHS.slice(index + 1).map((second) => [first, 'older', second] as const),
]);
/**
 * Only the archive's files change with a message. No member can detect that log and commit file have both missed one.
 */
const RECENT_PAIRS = PAIRS.filter(
  (pair) => !pair.join().includes('cluster/') && pair.join() !== 'archive/0.commit,older,archive/0-0.rec',
);
const CASES = [
  ...PAIRS.map((pair) => ['term', ...pair] as const),
  ...RECENT_PAIRS.map((pair) => ['message', ...pair] as const),
];
const IN_CI = [
  'term,archive/0.commit,older,archive/0-0.rec',
  'term,cluster/member-state-0.dat,older,cluster/member-state-1.dat',
  'message,archive/0.commit,deleted,archive/0-0.rec',
];

it.each(variants(CASES, (each) => IN_CI.includes(each.join())))(
  'nothing is lost with copies from before the last %s: older %s, %s %s',
  (age, first, corruption, second) =>
    simulate({ service: createCounter, stepMs: 8, timeLimitMs: 200_000 }, async (cluster) => {
      const oldLeader = cluster.leader as Node;
      const client = await cluster.connect();
      await count(client);
      await cluster.settle();
      const copyFiles = ({ disk }: Node) => [first, second].map((path) => disk.copy(`/data/${path}`));
      const ofLastTerm = cluster.nodes.map(copyFiles);

      // A vote, a term, an extension of the log and a snapshot change each of the files.
      await oldLeader.stop();
      await cluster.recover();
      await cluster.snapshot();
      const leader = cluster.leader as Node;
      const [witness, lagging] = cluster.nodes.filter((node) => node !== leader) as [Node, Node];
      await count(client);
      await lagging.stop();
      const older = age === 'term' ? (ofLastTerm[witness.id] ?? []) : copyFiles(witness);
      const completed = await count(client);
      leader.kill();
      witness.kill();
      for (const [index, copy] of older.entries()) {
        if (index === 1 && corruption === 'deleted') {
          witness.disk.delete(copy.path);
        } else {
          witness.disk.restore(copy);
        }
      }
      witness.start();
      lagging.start();
      await cluster.advance(ELECTION_MS);
      await cluster.recover();
      await cluster.until(() => cluster.nodes.every(({ isReady, service }) => isReady && service.count === completed));
    }),
);
