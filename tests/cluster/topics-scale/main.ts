// SPDX-License-Identifier: Apache-2.0
/**
 * A topic server of three members with default settings, at the sizes that the reference page names: 1,000 topics, 200
 * producers and 100 consumers, and then 5 GiB of messages.
 * `npm run topics-scale -- [GIB]`.
 */
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';
import { MediaDriver } from '@aeron/driver';
import { connect } from '@aeron/topics';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import { processFootprint } from '../../support/proc.ts';
import { until } from '../../support/until.ts';

const [TOPIC_COUNT, PRODUCER_COUNT, CONSUMER_COUNT, MESSAGES_EACH] = [1000, 200, 100, 20];
const TOTAL_LENGTH = Number(process.argv[2] ?? 5) * 1024 ** 3;
const MAX_RESIDENT_MIB = 300;
/** V8 returns memory to the system on its own timer: usually within 30 s of idleness, with a watchdog after 100 s. */
const MAX_SHRINK_MS = 120_000;
const MAX_RESTART_MS = 5000;
const LIMIT_MS = 600_000;

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const nodes = await ClusterNodes.start({
  parentDirectory: tmpdir(),
  hasShippedDriverDirectories: true,
  // The only setting that is no default lets this program ask for snapshots.
  properties: { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' },
  launcher: async (all, id) => void all.serveTopics(id),
});
const peers = nodes.addresses;
const drivers = await Promise.all(range(4).map(() => MediaDriver.launchEmbedded()));
try {
  await run();
  console.log('1 passed, 0 failed');
} finally {
  await Promise.all(drivers.map((driver) => driver.close()));
  await nodes.stopAll();
  await nodes.close();
}

function open(index: number) {
  const { aeronDirectoryName } = drivers[index % drivers.length] as (typeof drivers)[0];
  return connect({ members: peers, aeronDirectoryName, connectTimeoutMs: LIMIT_MS });
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return Math.round(performance.now() - startMs);
}

/** @returns what the member has in MiB: all, and without the mapped files. */
function residentOf(memberId: number): { all: number; own: number } {
  const { residentBytes, privateBytes } = processFootprint(nodes.node(memberId).pid);
  return { all: Math.round(residentBytes / 2 ** 20), own: Math.round(privateBytes / 2 ** 20) };
}

async function run(): Promise<void> {
  const admin = await open(0);
  /** From the request until the leader has stored the set. */
  const takeSnapshot = async (): Promise<void> => {
    const tool = new ClusterTool(nodes.directory(admin.cluster.session?.leaderMemberId as number, 'cluster'));
    const newest = (): number =>
      Math.max(0, ...tool.recordingLog().map(({ type, logPosition }) => (type === 'SNAPSHOT' ? logPosition : 0)));
    const before = newest();
    await admin.cluster.requestSnapshot({ timeoutMs: LIMIT_MS });
    await until(() => newest() > before, 'a stored snapshot', LIMIT_MS);
  };
  /** The cluster rejects a request while it takes a snapshot automatically. @returns whether it has taken this one. */
  const timeSnapshot = async (timesMs: number[]): Promise<boolean> => {
    try {
      timesMs.push(await timed(takeSnapshot));
      return true;
    } catch (error) {
      assert.match(String(error), /Failed to switch/);
      return false;
    }
  };
  /** The median of five, after one that has written what was pending. */
  const snapshotMs = async (): Promise<number> => {
    const timesMs: number[] = [];
    for (const _ of range(6)) {
      await (await admin.topic('ticks')).publish('');
      await until(() => timeSnapshot(timesMs), 'the end of an automatic snapshot', LIMIT_MS);
      await sleep(500);
    }
    return timesMs.slice(1).sort((a, b) => a - b)[2] as number;
  };
  const emptySnapshotMs = await snapshotMs();
  console.log(`crowd: durationMs=${await timed(crowd)} topics=${(await admin.topics()).length}`);
  const crowdSnapshotMs = await snapshotMs();

  const topics = await Promise.all(range(TOPIC_COUNT).map((index) => admin.topic(`t${index}`)));
  const value = Buffer.alloc(16 * 1024, 1);
  let sentCount = 0;
  const fill = async (): Promise<void> => {
    while (sentCount * value.length < TOTAL_LENGTH) {
      // Half of the bytes go to one topic.
      await topics[sentCount++ % 2 === 0 ? 0 : (sentCount >> 1) % TOPIC_COUNT]?.publish(value);
    }
  };
  const fillMs = await timed(() => Promise.all(range(200).map(fill)));
  console.log(
    `filled: lengthMiB=${TOTAL_LENGTH / 1024 ** 2} durationMs=${fillMs} ${JSON.stringify(nodes.memberIds.map(residentOf))}`,
  );
  console.log(
    `snapshot: noTopicsMs=${emptySnapshotMs} shortTopicsMs=${crowdSnapshotMs} fullTopicsMs=${await snapshotMs()}`,
  );
  const describeResident = (): string => `residentMiB=${JSON.stringify(nodes.memberIds.map(residentOf))}`;
  const shrinkMs = await timed(() =>
    until(
      () => nodes.memberIds.every((memberId) => residentOf(memberId).all <= MAX_RESIDENT_MIB),
      () => `an idle member has too much memory: ${describeResident()} limit=${MAX_RESIDENT_MIB}`,
      MAX_SHRINK_MS,
    ),
  );
  console.log(`idle: shrinkMs=${shrinkMs} ${describeResident()}`);

  const id = ((admin.cluster.session?.leaderMemberId ?? 0) + 1) % peers.length;
  await nodes.kill(id);
  const restartMs = await timed(async () => {
    await nodes.startNode(id);
    await until(
      () => / follows | leads/.test(nodes.node(id).output),
      () => nodes.node(id).stderr,
      LIMIT_MS,
    );
  });
  console.log(`restart after kill -9: durationMs=${restartMs} ${JSON.stringify(residentOf(id))}`);
  await admin.close();
  assert.ok(restartMs <= MAX_RESTART_MS, `the restart is too slow: restartMs=${restartMs} limit=${MAX_RESTART_MS}`);
}

/** Each producer has five topics, and each consumer has ten: half of them by `consume`, and half by `work`. */
async function crowd(): Promise<void> {
  const clients = await Promise.all(range(PRODUCER_COUNT + CONSUMER_COUNT).map(open));
  const counts = range(TOPIC_COUNT).map(() => 0);
  const stop = new AbortController();
  const use = async (index: number, role: 'producer' | 'consumer'): Promise<void> => {
    const client = clients[role === 'producer' ? index % PRODUCER_COUNT : PRODUCER_COUNT + (index % CONSUMER_COUNT)];
    const topic = await (client as (typeof clients)[0]).topic(`t${index}`);
    const check = ({ value }: { value: Buffer }): void => assert.equal(Number(value), (counts[index] as number)++);
    if (role === 'producer') {
      for (const number of range(MESSAGES_EACH)) {
        await topic.publish(`${number}`, { key: 'k' });
      }
    } else if (index % 2 === 0) {
      await topic.work('c', { signal: AbortSignal.any([stop.signal]), onError: assert.ifError }, check);
    } else {
      for await (const message of topic.consume('c')) {
        check(message);
      }
    }
  };
  const running = Promise.all(range(TOPIC_COUNT).flatMap((index) => [use(index, 'consumer'), use(index, 'producer')]));
  await Promise.race([
    running,
    until(() => counts.every((count) => count === MESSAGES_EACH), 'all messages', LIMIT_MS),
  ]);
  stop.abort();
  await Promise.all([running, ...clients.map((client) => client.close())]);
}
