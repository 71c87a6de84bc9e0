// SPDX-License-Identifier: Apache-2.0
/**
 * A single server with a corrupt log or snapshot names a command, and works after it. See
 * docs/internals/recovery.md#salvage.
 */
import type { ClusterToolOptions } from '@aeron/cluster';
import { FIXES } from '@aeron/cluster/consensus/start-rejections';
import { variants } from '../../support/variants.ts';
import { type Cluster, runTool } from '../cluster-nodes/operator/machine.ts';
import { range, run, type TopicsFixture, texts } from './fixture.ts';

type Node = TopicsFixture['cluster']['nodes'][number];

const SINGLE = {
  nodes: 1,
  allowsNodeFailures: true,
  stepMs: 8,
  properties: { 'aeron.cluster.retention.snapshots': '2', 'aeron.cluster.retention.interval': '100ms' },
};
const COUNT = 80;
const GARBAGE = Buffer.from('garbage');

const textOf = (offset: number): string => `<message ${offset}>`.padEnd(5000);
const recordingsOf = ({ disk }: Node, pattern: RegExp): string[] =>
  disk.files().filter((path) => pattern.test(path.replace('/data/archive/', '')));

/** Snapshots follow the messages 59 and 69, and the start of the log is purged. */
async function fillAndKill({ client, cluster }: TopicsFixture): Promise<Node> {
  const [node] = cluster.nodes as [Node];
  const orders = await client.topic('orders');
  for (const offset of range(COUNT)) {
    await orders.publish(textOf(offset));
    await (offset === 59 || offset === 69 ? cluster.snapshot() : undefined);
  }
  await cluster.until(() => !node.disk.files().includes('/data/archive/0-0.rec'));
  node.kill();
  cluster.permitLoss();
  return node;
}

/** Where the log has a message. */
function placeOf(node: Node, offset: number): [path: string, position: number] {
  const places = recordingsOf(node, /^0-.*rec$/).map((path): [string, number] => [
    path,
    Buffer.from(node.disk.copy(path).data).indexOf(`<message ${offset}>`),
  ]);
  return places.find(([, position]) => position >= 0) as [string, number];
}

async function expectRejection({ cluster }: TopicsFixture, node: Node): Promise<void> {
  node.start();
  await cluster.until(() => node.failure !== undefined || node.isReady);
  expect(node.failure?.message).toContain('cluster-tool /data/cluster salvage');
  await node.stop();
}

function salvage({ cluster }: TopicsFixture, node: Node, options: ClusterToolOptions = {}, killAfterMs?: number) {
  return runTool(cluster as Cluster, node.host.name, ['/data/cluster', 'salvage'], killAfterMs, undefined, options);
}

async function expectService({ cluster, connect }: TopicsFixture, node: Node, count: number): Promise<void> {
  node.start();
  const orders = await (await connect()).topic('orders');
  await orders.publish('new');
  await cluster.until(() => recordingsOf(node, /^[0-4]-.*rec$/).length === 0);
  node.losePower();
  node.start();
  expect(await texts(orders.read({ end: 'now' }))).toEqual([...range(count).map(textOf), 'new']);
}

const CORRUPTIONS: [string, number, (node: Node) => unknown][] = [
  ['one wrong bit in the log', COUNT, (node) => node.disk.flipBit(...placeOf(node, 75))],
  ['garbage in the log', 75, (node) => node.disk.overwrite(...placeOf(node, 75), GARBAGE)],
  [
    'garbage in the log, and a snapshot without any file',
    75,
    (node) => [
      node.disk.overwrite(...placeOf(node, 75), GARBAGE),
      recordingsOf(node, /^3[-.]/).map((path) => node.disk.delete(path)),
    ],
  ],
  ['a log that is cut off', 75, (node) => node.disk.truncate(...placeOf(node, 75))],
  ['no log', 70, (node) => recordingsOf(node, /^0-.*rec$/).map((path) => node.disk.delete(path))],
  [
    'garbage in the log, and no commit file',
    75,
    (node) => [node.disk.overwrite(...placeOf(node, 75), GARBAGE), node.disk.delete('/data/archive/0.commit')],
  ],
  [
    'one wrong bit in each snapshot',
    COUNT,
    (node) => recordingsOf(node, /^[1-4]-0.rec$/).map((path) => node.disk.flipBit(path, 50)),
  ],
  [
    'garbage in the newest snapshot, and in the log before it',
    65,
    (node) => [
      node.disk.overwrite('/data/archive/3-0.rec', 50, GARBAGE),
      node.disk.overwrite(...placeOf(node, 65), GARBAGE),
    ],
  ],
];
const corruptions = variants(CORRUPTIONS, ([name]) => /one wrong bit|cut off/.test(name));

it.each(corruptions)('with %s, salvage keeps %i messages', (_, count, corruption) =>
  run(async (fixture) => {
    const node = await fillAndKill(fixture);
    corruption(node);
    await expectRejection(fixture, node);
    const { text } = await salvage(fixture, node);
    expect(text).toMatch(count === COUNT ? /discarded: nothing/ : /discarded: lostBytes=\d+/);
    await expectService(fixture, node, count);
  }, SINGLE),
);

it('a dry run changes nothing, and an interrupted salvage can be repeated', () =>
  run(async (fixture) => {
    const node = await fillAndKill(fixture);
    node.disk.overwrite(...placeOf(node, 75), GARBAGE);
    expect((await salvage(fixture, node, { isDryRun: true })).text).toMatch(/discarded: lostBytes=\d+/);
    await expectRejection(fixture, node);
    await fixture.cluster.advance('11s'); // a power failure can bring back the last heartbeat in the mark file
    let killAfterMs = 1;
    for (; !(await salvage(fixture, node, {}, killAfterMs)).isDone && killAfterMs < 200; killAfterMs += 4) {
      node.losePower();
    }
    expect(killAfterMs).toBeGreaterThan(1);
    await expectService(fixture, node, 75);
    await fixture.cluster.until(() => recordingsOf(node, /rec$/).length === 3);
  }, SINGLE));

it('without any intact start, salvage changes nothing, and names the other options @weekly', () =>
  run(async (fixture) => {
    const node = await fillAndKill(fixture);
    recordingsOf(node, /^[1-4]-0.rec$/).forEach((path) => void node.disk.delete(path));
    const { isDone, text } = await salvage(fixture, node);
    expect([isDone, text]).toEqual([false, expect.stringContaining(`${FIXES.RESTORE}. ${FIXES.BOOTSTRAP}`)]);
    node.wipeDisk();
    node.start();
    expect(await (await fixture.connect()).topics()).toEqual([]);
  }, SINGLE));
