// SPDX-License-Identifier: Apache-2.0
/** Older archive files bring back an entry that a deposed leader truncated. It is not one of the next term. */
import { readRecordingLog } from '@aeron/cluster/files/recording-log';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter, hasReported } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Cluster = SimulatedCluster<Counter>;
type Node = SimulatedNode<Counter>;

const SEGMENT = '/data/archive/0-0.rec';
const COMMIT_FILE = '/data/archive/0.commit';
const CATALOG = '/data/archive/archive.catalog';
/** Its frame is as long as the first one of the next term, so each position after it still fits. */
const DEAD = 'never committed';

function hasDeadEntry({ disk }: Node): boolean {
  return disk.files().some((path) => path.endsWith('.rec') && Buffer.from(disk.copy(path).data).includes(DEAD));
}

/**
 * @returns the files from before the truncation. The node is down, has truncated the entry, and knows the next term.
 */
async function depose(cluster: Cluster, node: Node, paths: readonly string[]) {
  const client = await cluster.connect();
  await count(client);
  await cluster.settle();
  cluster.partition(node);
  await client.offerAsync(DEAD);
  await cluster.until(() => hasDeadEntry(node));
  await cluster.advance(200); // longer than the interval in which the commit file confirms what was recorded
  const copies = paths.map((path) => node.disk.copy(path));
  await cluster.until(() => cluster.leader !== undefined && cluster.leader !== node);
  const { leadershipTermId } = cluster.leader as Node;
  await client.close();
  cluster.heal();
  const { files } = cluster.world.platform(node.host.name);
  await cluster.until(() =>
    readRecordingLog(files, '/data/cluster').some((entry) => entry.leadershipTermId === leadershipTermId),
  );
  node.kill();
  expect(hasDeadEntry(node)).toBe(false);
  return copies;
}

it.each([
  ['commit file and catalog', [COMMIT_FILE, CATALOG], 'the log is corrupt'],
  [
    'commit file, catalog and log',
    [COMMIT_FILE, CATALOG, SEGMENT],
    'the log is missing the start of a leadership term',
  ],
])('a member notices an entry of a dead term after its %s went back', (_, paths, text) =>
  simulate({ service: createCounter, stepMs: 2 }, async (cluster) => {
    const node = cluster.leader as Node;
    for (const copy of await depose(cluster, node, paths)) {
      node.disk.restore(copy);
    }
    await cluster.recover();
    await count(await cluster.connect());
    await cluster.until(() => cluster.nodes.every(({ isReady, service }) => isReady && service.count === 2));
    expect(hasReported(node, text)).toBe(true);
    await cluster.until(() => !hasDeadEntry(node));
  }),
);
