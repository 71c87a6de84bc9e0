// SPDX-License-Identifier: Apache-2.0
/** Corrupt files on whole nodes. The kit fails a run in which a node exits, or a service gets a changed entry. */
import type { ClusterClient } from '@aeron/cluster';
import { readRecordingLog } from '@aeron/cluster/files/recording-log';
import { readProblems } from '@aeron/cluster/status/readiness';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { SEED } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { count, createCounter, hasReported } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Node = SimulatedNode<Counter>;
type Copy = ReturnType<Node['disk']['copy']>;

/** Frame header and session header. */
const HEADERS_LENGTH = 64;

class RepairSite {
  readonly cluster: SimulatedCluster<Counter>;
  readonly leader: Node;
  readonly followers: readonly [Node, Node, ...Node[]];
  readonly #client: ClusterClient;
  #count = 0;

  constructor(cluster: SimulatedCluster<Counter>, client: ClusterClient) {
    this.cluster = cluster;
    this.leader = cluster.leader as Node;
    this.followers = cluster.nodes.filter((node) => node !== this.leader) as [Node, Node];
    this.#client = client;
  }

  async write(): Promise<void> {
    await count(this.#client);
    this.#count = await count(this.#client);
    await this.cluster.settle();
  }

  /** Without a service id, that of the log. */
  recordingId(node: Node, serviceId?: number): number | undefined {
    return readRecordingLog(this.cluster.world.platform(node.host.name).files, '/data/cluster').findLast((entry) =>
      serviceId === undefined ? entry.type === 'TERM' : entry.type === 'SNAPSHOT' && entry.serviceId === serviceId,
    )?.recordingId;
  }

  segment(node: Node, serviceId?: number): string {
    return `/data/archive/${this.recordingId(node, serviceId)}-0.rec`;
  }

  /** Flips a bit in the last client message. @returns the path of the file. */
  flipLog(node: Node, frameOffset = HEADERS_LENGTH): string {
    const path = this.segment(node);
    node.disk.flipBit(
      path,
      Buffer.from(node.disk.copy(path).data).lastIndexOf('one more') - HEADERS_LENGTH + frameOffset,
    );
    return path;
  }

  async expectWhole(): Promise<void> {
    const { cluster } = this;
    await cluster.recover();
    await cluster.until(() => cluster.nodes.every(({ isReady, service }) => isReady && service.count === this.#count));
  }

  says(node: Node, text: string): Promise<void> {
    return this.cluster.until(
      () => node.aeron !== undefined && readProblems(node.aeron.countersReader, 0).join().includes(text),
    );
  }
}

function withAdviceFixture(
  nodes: number,
  script: (site: RepairSite) => Promise<void>,
  allowsNodeFailures = false,
): Promise<unknown> {
  return simulate(
    { service: createCounter, nodes, seed: SEED, allowsNodeFailures, timeLimitMs: 200_000 },
    async (cluster) => {
      await cluster.settle();
      const site = new RepairSite(cluster, await cluster.connect());
      await site.write();
      await script(site);
    },
  );
}

/** The path, and the offset of a byte that matters. */
const FILES: Record<string, (site: RepairSite, node: Node) => [string, number]> = {
  'recording.log': () => ['/data/cluster/recording.log', 8],
  'node-state.dat': () => ['/data/cluster/node-state.dat', 27],
  'a state copy': () => ['/data/cluster/member-state-0.dat', 160 + 24],
  'the mark file of the module': () => ['/data/cluster/cluster-mark.dat', 10],
  'the mark file of the service': () => ['/data/cluster/cluster-mark-service-0.dat', 13],
  'the mark file of the archive': () => ['/data/archive/archive-mark.dat', 10],
  'the catalog': () => ['/data/archive/archive.catalog', 113],
  'the commit file of the log': (site, node) => [`/data/archive/${site.recordingId(node)}.commit`, 64 + 20],
  'the log': (site, node) => [
    site.segment(node),
    Buffer.from(node.disk.copy(site.segment(node)).data).lastIndexOf('one more'),
  ],
  'the snapshot of the service': (site, node) => [site.segment(node, 0), 56],
  'the snapshot of the module': (site, node) => [site.segment(node, -1), 56],
};

const CORRUPTIONS: Record<string, (disk: Node['disk'], path: string, offset: number, older: Copy) => void> = {
  flipped: (disk, path, offset) => disk.flipBit(path, offset, 3),
  cut: (disk, path, offset) => disk.truncate(path, offset),
  emptied: (disk, path) => disk.truncate(path, 0),
  deleted: (disk, path) => disk.delete(path),
  older: (disk, path, _, older) => disk.restore({ ...older, path }),
};

/** In CI, a file gets a flipped bit, and the log is also truncated and replaced by an older copy. */
function corruptionsOf(file: string) {
  return variants(
    Object.entries(CORRUPTIONS),
    ([kind]) => kind === 'flipped' || (file === 'the log' && ['cut', 'older'].includes(kind)),
  );
}

const corruptFiles = variants(Object.entries(FILES), ([file]) =>
  ['recording.log', 'the log', 'the snapshot of the service'].includes(file),
);

it.each(corruptFiles)('a stopped follower recovers from each kind of corruption in %s', (file, locate) =>
  withAdviceFixture(3, async (site) => {
    const [node] = site.followers;
    await site.cluster.snapshot();
    for (const [, corruption] of corruptionsOf(file)) {
      const older = node.disk.copy(locate(site, node)[0]);
      await site.cluster.snapshot();
      await site.write();
      await node.stop();
      corruption(node.disk, ...locate(site, node), older);
      await site.expectWhole();
    }
  }),
);

const corruptions = variants(Object.entries(CORRUPTIONS), ([name]) => name === 'flipped');
it.each(corruptions)('a running follower gets an intact log back after it was %s', (_, corruption) =>
  withAdviceFixture(3, async (site) => {
    const [node] = site.followers;
    const older = node.disk.copy(site.segment(node));
    await site.write();
    const messageCount = (): number =>
      node.disk.files().includes(site.segment(node))
        ? Buffer.from(node.disk.copy(site.segment(node)).data)
            .toString('latin1')
            .split('one more').length - 1
        : 0;
    corruption(node.disk, older.path, Buffer.from(older.data).indexOf('one more'), older);
    await site.write();
    while (messageCount() < site.leader.service.count) {
      await site.cluster.advance(500);
    }
    await site.expectWhole();
  }),
);

it('a running member whose archive directory is deleted terminates, and the next start repairs it', () =>
  withAdviceFixture(
    3,
    async (site) => {
      const [node] = site.followers;
      site.cluster.world.platform(node.host.name).files.deleteTree('/data/archive');
      await site.cluster.until(() => !node.isRunning, 30_000);
      await site.expectWhole();
    },
    true,
  ));

it('two of five members repair frame headers concurrently, and then delete their old logs', () =>
  withAdviceFixture(5, async (site) => {
    const [first, second] = site.followers;
    await Promise.all([first.stop(), second.stop()]);
    const [path] = [site.flipLog(first, 1), site.flipLog(second, 6)];
    await site.expectWhole();
    await site.cluster.until(() => [first, second].every(({ disk }) => !disk.files().includes(path)));
  }));

it('a leader that finds corruption transfers leadership, and repairs it without a supervisor', () =>
  withAdviceFixture(3, async (site) => {
    await site.followers[0].stop();
    await site.write();
    const path = site.flipLog(site.leader);
    site.followers[0].start();
    await site.cluster.until(() => !site.leader.disk.files().includes(path));
    await site.expectWhole();
    expect(site.cluster.leader).not.toBe(site.leader);
  }));

it('a corrupt member does not vote, reports why, and keeps its log while no intact copy exists', () =>
  withAdviceFixture(3, async (site) => {
    const { cluster, leader } = site;
    const [lagging, corrupt] = site.followers;
    await lagging.stop();
    await site.write();
    await Promise.all([leader.stop(), corrupt.stop()]);
    const path = site.flipLog(corrupt);
    site.flipLog(leader);
    lagging.start();
    corrupt.start();
    await site.says(corrupt, `waiting for other members: memberIds=${leader.id}: the log is corrupt`);
    leader.start();
    await site.says(corrupt, 'no member is known to have an intact copy: the log is corrupt');
    await cluster.throughout(6000, () =>
      expect([cluster.leader, corrupt.isReady, site.segment(corrupt)]).toEqual([undefined, false, path]),
    );
  }));

it('a repair survives power failures', () =>
  withAdviceFixture(3, async (site) => {
    const [node] = site.followers;
    await site.cluster.snapshot();
    await site.write();
    await node.stop();
    const path = site.flipLog(node);
    for (let call = 1; node.disk.files().includes(path); call += 5) {
      node.crashAtDiskCall(call, 'power', 'member-state');
      node.start();
      await site.cluster.until(() => !node.isRunning || !node.disk.files().includes(path));
    }
    node.cancelCrashes();
    await site.expectWhole();
  }));

it.each([
  ['archive', 'the log is missing committed entries'],
  ['cluster', 'disagree about leadership terms'],
])('an older copy of the whole %s directory is found and repaired', (directory, text) =>
  withAdviceFixture(3, async (site) => {
    const [node] = site.followers;
    await site.cluster.advance(1500);
    await node.stop();
    const paths = node.disk.files().filter((path) => path.startsWith(`/data/${directory}/`));
    const copies = paths.map((path) => node.disk.copy(path));
    await site.leader.stop();
    await site.expectWhole();
    await site.cluster.advance(1500);
    await node.stop();
    for (const copy of copies) {
      node.disk.restore(copy);
    }
    await site.expectWhole();
    expect(hasReported(node, text)).toBe(true);
  }),
);

it('a single member restores files while it runs, falls back to an older snapshot, and stops without its log', () =>
  withAdviceFixture(
    1,
    async (site) => {
      const { cluster, leader: node } = site;
      await cluster.snapshot();
      await site.write();
      await cluster.snapshot();
      await site.write();
      node.disk.delete('/data/cluster/recording.log');
      await cluster.until(() => hasReported(node, 'a corrupt file was repaired'));

      // A file of Java Aeron has no state copies. Here it names the service's older snapshot.
      await node.stop();
      const file = node.disk.copy('/data/cluster/recording.log');
      node.disk.restore({ ...file, data: file.data.slice().copyWithin(3 * 64, 64, 72) });
      node.disk.delete('/data/cluster/member-state-0.dat');
      node.disk.delete('/data/cluster/member-state-1.dat');
      await site.expectWhole();
      expect(hasReported(node, 'does not contain the expected snapshot')).toBe(true);

      await node.stop();
      site.flipLog(node);
      node.start();
      await cluster.until(() => !node.isRunning);
      expect(node.failure?.message).toMatch(
        /the log is corrupt: recordingId=0 position=\d+.*rejection=NO_SOURCE.*restore the same backup/,
      );
    },
    true,
  ));
