// SPDX-License-Identifier: Apache-2.0
/** Disks in the wrong place or from the wrong time. No member discards what it knows to be committed. */
import { ClusterTool } from '@aeron/cluster';
import { type FileCopy, type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter, expectCount, hasReported, TOGGLE } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Cluster = SimulatedCluster<Counter>;
type Node = SimulatedNode<Counter>;

/** Longer than a restarted quorum waits for unreachable members. */
const ELECTION_MS = 6000;

function run(seed: number, script: (cluster: Cluster, roles: [Node, Node, Node]) => Promise<void>): Promise<unknown> {
  return simulate({ service: createCounter, seed, stepMs: 8, allowsNodeFailures: true }, (cluster) => {
    const leader = cluster.leader as Node;
    return script(cluster, [leader, ...(cluster.nodes.filter((node) => node !== leader) as [Node, Node])]);
  });
}

function copyOf({ disk }: Node, directory = '/data/'): FileCopy[] {
  return disk.files().flatMap((path) => (path.startsWith(directory) ? disk.copy(path) : []));
}

function mount({ disk }: Node, volume: readonly FileCopy[], directory = '/data/'): void {
  for (const path of disk.files().filter((each) => each.startsWith(directory))) {
    disk.delete(path);
  }
  for (const file of volume) {
    disk.restore(file);
  }
}

it('rejects the volume of an earlier cluster, and that of another member, and names both ids', async () => {
  let [volume, oldId]: [FileCopy[], unknown] = [[], undefined];
  await run(1001, async (cluster, [leader]) => {
    await count(await cluster.connect());
    await leader.stop(); // one more term than the next cluster has
    await cluster.awaitLeader();
    await expectCount(cluster, 1);
    const [node] = cluster.nodes as [Node];
    oldId = node.service.cluster?.incarnationId;
    await node.stop();
    volume = copyOf(node);
  });
  await run(1, async (cluster) => {
    const client = await cluster.connect();
    await count(client);
    await expectCount(cluster, await count(client));
    const ids = new Set(cluster.nodes.map(({ service }) => service.cluster?.incarnationId));
    expect([...ids]).toEqual([expect.stringMatching(/^[\da-f]{12}$/)]);
    const [node, second, third] = cluster.nodes as [Node, Node, Node];
    cluster.nodes.map((each) => each.kill());
    mount(node, volume);
    cluster.nodes.map((each) => each.start());
    await cluster.until(() => [second, third].every(({ isReady, service }) => isReady && service.count === 2));
    expect(node.isReady).toBe(false);
    expect(hasReported(second, `foundIncarnationId=${oldId} ownIncarnationId=${[...ids]}`)).toBe(true);
    expect(hasReported(node, `foundIncarnationId=${[...ids]} ownIncarnationId=${oldId}`)).toBe(true);

    await node.stop();
    mount(node, copyOf(second));
    node.start();
    await cluster.until(() => !node.isRunning);
    expect(node.failure?.message).toContain('belongs to another member: foundMemberId=1 memberId=0');

    node.wipeDisk();
    await expectCount(cluster, 2);
  });
});

it('neither uses nor deletes the log of another cluster, if only the archive is the wrong volume', async () => {
  let archive: FileCopy[] = [];
  await run(1001, async (cluster, [leader]) => {
    const client = await cluster.connect();
    for (let index = 0; index < 8; index++) {
      await count(client);
    }
    await leader.stop();
    archive = copyOf(leader, '/data/archive/');
  });
  await run(1, async (cluster, [node]) => {
    await expectCount(cluster, await count(await cluster.connect()));
    cluster.nodes.map((each) => each.kill());
    mount(node, archive, '/data/archive/');
    await expectCount(cluster, 1);
    expect(hasReported(node, 'is not the log that this member wrote')).toBe(true);
    await cluster.throughout(2000, () => expect(node.disk.files()).toContain('/data/archive/0-0.rec'));
  });
});

it('a member whose empty log was filled from another member accepts it as its own at the next start', () =>
  run(1, async (cluster, [leader, emptied]) => {
    const client = await cluster.connect();
    await count(client);
    await leader.stop(); // the log of an earlier term is replicated, not caught up
    await cluster.awaitLeader();
    await expectCount(cluster, await count(client));
    emptied.kill();
    emptied.wipeDisk();
    await expectCount(cluster, 2);
    emptied.kill();
    await expectCount(cluster, 2);
    expect(hasReported(emptied, 'needs a repair')).toBe(false);
  }));

it('a log that starts afresh from a snapshot is not mixed with the old log of a member that was left out', () =>
  run(1, async (cluster, [leader, second, forgotten]) => {
    await expectCount(cluster, await count(await cluster.connect()));
    leader.counter('CONTROL_TOGGLE')?.set(TOGGLE.SHUTDOWN);
    await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning));
    for (const { host, properties } of [leader, second]) {
      properties['aeron.cluster.leader.heartbeat.timeout'] = '2s';
      properties['aeron.cluster.startup.canvass.timeout'] = '4s'; // with an empty log they wait this long for the third
      const options = { platform: cluster.world.platform(host.name), print: () => undefined };
      expect(await new ClusterTool('/data/cluster', options).run('reconfigure')).toBe(0);
    }
    cluster.permitLoss();
    cluster.nodes.map((each) => each.start());
    await cluster.until(() => leader.isReady && second.isReady);
    expect([leader.service.count, second.service.count, forgotten.isReady]).toEqual([1, 1, false]);
    expect(hasReported(forgotten, 'belongs to another cluster')).toBe(true);
    forgotten.wipeDisk();
    await expectCount(cluster, 1);
  }));

/** The leader is killed. The only other member with the last acknowledged entries is rolled back to before them. */
async function goBack(cluster: Cluster, [leader, witness, lagging]: Node[] & [Node, Node, Node], directory: string) {
  const client = await cluster.connect();
  await count(client);
  lagging.kill();
  await cluster.advance(200);
  const older = copyOf(witness, directory);
  await count(client);
  const completed = await count(client);
  await cluster.advance(50);
  leader.kill();
  witness.kill();
  mount(witness, older, directory);
  witness.start();
  lagging.start();
  return completed;
}

it('a member whose archive has gone back by a moment elects no leader', () =>
  run(1, async (cluster, roles) => {
    const completed = await goBack(cluster, roles, '/data/archive/');
    await cluster.until(() => hasReported(roles[1], 'the log is missing committed entries'));
    await cluster.until(() => cluster.leader === undefined);
    await cluster.throughout(ELECTION_MS, () => expect(cluster.leader).toBeUndefined());
    await expectCount(cluster, completed);
  }));

it('a killed leader keeps its acknowledged entries if the others have lost them unnoticed', () =>
  run(1, async (cluster, roles) => {
    const [leader] = roles;
    await goBack(cluster, roles, '/data/');
    cluster.permitLoss();
    await cluster.awaitLeader();
    const log = (): string => Buffer.from(leader.disk.copy('/data/archive/0-0.rec').data).toString('base64');
    const before = log();
    for (let restart = 0; restart < 2; restart++) {
      leader.errors.length = 0;
      leader.start();
      await cluster.until(() => hasReported(leader, 'the leader is missing committed entries'));
      leader.kill();
    }
    expect(log() === before).toBe(true);
  }));
