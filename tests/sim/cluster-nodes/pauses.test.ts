// SPDX-License-Identifier: Apache-2.0
/**
 * The log does not wait for snapshots and retention. A step of these simulations takes 1 ms, and a sync that blocks
 * holds its process.
 */
import type { ClusterClient, ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { MODULE_STATES } from '../../../packages/cluster/src/consensus/states.ts';
import { count, createCounter, expectCount, TOGGLE } from './counter-service.ts';

const SYNC_MS = 20;
/** The entry is committed as any other. Then the service takes its copy, and the module takes its own. */
const MAX_STEPS_AFTER_COMMIT = 3;

const COUNTED = {
  hasFixedOrder: true,
  properties: { 'aeron.cluster.retention.snapshots': '1', 'aeron.cluster.retention.interval': '100ms' },
};

const snapshotCount = (node: SimulatedNode) => node.counter('SNAPSHOT_COUNT')?.get();
const isHoldingLog = (node: SimulatedNode) => node.counter('CONSENSUS_MODULE_STATE')?.get() === MODULE_STATES.SNAPSHOT;

/** Calls one after the other, until `work` has ended. */
async function maxCallMs(cluster: SimulatedCluster, call: () => Promise<unknown>, work: Promise<unknown>) {
  let isOver = false;
  let longestMs = 0;
  const calling = async () => {
    while (!isOver) {
      const startMs = cluster.nowMs;
      await call();
      longestMs = Math.max(longestMs, cluster.nowMs - startMs);
    }
  };
  const ended = work.finally(() => {
    isOver = true;
  });
  await Promise.all([ended, calling()]);
  return longestMs;
}

/** Takes two snapshots on slow disks and purges the first, while a client calls. */
async function expectNoPause(cluster: SimulatedCluster, call: () => Promise<unknown>): Promise<void> {
  await cluster.settle();
  for (const node of cluster.nodes) {
    node.disk.slowSyncs(SYNC_MS);
  }
  await call();
  const usualMs = await maxCallMs(cluster, call, cluster.advance(300));
  const leader = await cluster.awaitLeader();
  const holds: number[] = [];
  let heldSteps = 0;
  let lastPosition: number | undefined;
  const takeSnapshots = async () => {
    for (let goal = 1; goal <= 2; goal++) {
      await cluster.until(() => cluster.requestSnapshot());
      await cluster.until(() => {
        const position = leader.counter('COMMIT_POSITION')?.get();
        heldSteps = isHoldingLog(leader) && position === lastPosition ? heldSteps + 1 : 0;
        holds[goal - 1] = heldSteps > 0 ? heldSteps : (holds[goal - 1] ?? 0); // the last count starts at the commit
        lastPosition = position;
        return cluster.nodes.every((node) => snapshotCount(node) === goal);
      });
    }
    const isPurged = (node: SimulatedNode) => node.disk.files().filter((path) => path.endsWith('-0.rec')).length <= 3;
    await cluster.until(() => cluster.nodes.every(isPurged)); // the log, and one set
  };
  expect(await maxCallMs(cluster, call, takeSnapshots())).toBeLessThanOrEqual(2 * usualMs);
  expect(cluster.nodes.map((node) => node.counter('PAUSES')?.get())).toEqual([0, 0, 0]);
  expect(Math.max(...holds)).toBeLessThanOrEqual(MAX_STEPS_AFTER_COMMIT);
}

const many = (last: string) => [...Array<string>(2000).fill('-1'), last];

it.each<[string, (count: string) => ReturnType<NonNullable<ClusteredService['onTakeSnapshot']>>]>([
  ['nothing', () => []],
  ['a generator', (text) => many(text).values()],
])('a call takes at most twice as long during the snapshot of a service that returns %s', (_, contentsOf) => {
  const service = () => {
    const counter = createCounter();
    counter.onTakeSnapshot = () => contentsOf(String(counter.count));
    return counter;
  };
  return simulate({ service, ...COUNTED }, async (cluster) => {
    const client = await cluster.connect();
    await expectNoPause(cluster, () => count(client));
  });
});

it.each([5000])('a typed command takes at most twice as long during a snapshot: rowCount=%i', (rowCount) => {
  const service = defineService({ version: 1, state: { rows: table<number, number>() } }).command(
    'fill',
    v.number(),
    ({ state }, end) => {
      for (let key = Math.max(end - 1000, 0); key < end; key++) {
        state.rows.set(key, key);
      }
    },
  );
  return simulateService({ service, ...COUNTED }, async ({ cluster, connect }) => {
    const client = await connect();
    for (let end = 1000; end <= rowCount; end += 1000) {
      await client.fill(end);
    }
    await expectNoPause(cluster, () => client.fill(0));
  });
});

/** Its snapshot is a generator over the live state, in a buffer that it uses again. */
function createLiveCounter() {
  const counter = createCounter();
  const bytes = Buffer.alloc(8, ' ');
  counter.onTakeSnapshot = function* () {
    for (let i = 0; i < 5000; i++) {
      bytes.write(String(counter.count).padEnd(8));
      yield bytes;
    }
    bytes.write('garbage!');
  };
  return counter;
}

/** Starts a snapshot, and continues with the log. @returns the count. */
async function countDuringSnapshot(cluster: SimulatedCluster, client: ClusterClient): Promise<number> {
  const leader = await cluster.awaitLeader();
  await cluster.until(() => cluster.requestSnapshot());
  await cluster.until(() => isHoldingLog(leader));
  const result = await count(client);
  expect(snapshotCount(leader)).toBe(0);
  return result;
}

it('a snapshot has the state of its entry, although the service has continued', () =>
  simulate({ service: createLiveCounter }, async (cluster) => {
    const client = await cluster.connect();
    await count(client);
    expect(await countDuringSnapshot(cluster, client)).toBe(2);
    await cluster.until(() => cluster.nodes.every((node) => snapshotCount(node) === 1));
    for (const node of cluster.nodes) {
      node.losePower();
    }
    await expectCount(cluster, 2);
    expect(cluster.nodes.map(snapshotCount)).toEqual([0, 0, 0]); // a replay would have taken it again
  }));

it('a new leader takes no snapshot before its last one is stored, and serves clients meanwhile', () => {
  let gate: Promise<void> | undefined;
  async function* write(text: string) {
    await gate;
    yield text;
  }
  const service = () => {
    const counter = createCounter();
    counter.onTakeSnapshot = () => ({ inBackground: write(String(counter.count)) });
    return counter;
  };
  return simulate({ service }, async (cluster) => {
    const client = await cluster.connect();
    let isOpen = false;
    gate = cluster.until(() => isOpen);
    await countDuringSnapshot(cluster, client);
    cluster.leader?.kill();
    const leader = await cluster.awaitLeader();
    await cluster.until(() => cluster.requestSnapshot());
    await cluster.throughout(100, () => expect(isHoldingLog(leader)).toBe(false));
    expect(await count(client)).toBe(2);
    isOpen = true;
    await cluster.until(() => snapshotCount(leader) === 2);
    await expectCount(cluster, 2);
  });
});

it('a follower stores its snapshot before it terminates, although the leader has finished long before', () => {
  const gates = new Map<unknown, Promise<void>>();
  const service = () => {
    const counter = createCounter();
    async function* write(text: string) {
      await gates.get(counter);
      yield text;
    }
    counter.onTakeSnapshot = () => ({ inBackground: write(String(counter.count)) });
    return counter;
  };
  return simulate({ service }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    await count(await cluster.connect());
    const slow = cluster.nodes.find((node) => node !== leader) as typeof leader;
    gates.set(slow.service, cluster.advance(1000));
    await cluster.until(() => cluster.requestSnapshot());
    await cluster.until(() => leader.counter('CONTROL_TOGGLE')?.compareAndSet(TOGGLE.NEUTRAL, TOGGLE.ABORT) === true);
    expect(snapshotCount(slow)).toBe(0);
    await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning));
    await expectCount(cluster, 1);
    await cluster.throughout(200, () => expect(cluster.nodes.map(snapshotCount)).toEqual([0, 0, 0]));
  });
});

it('a member counts its pauses, and names a slow disk and a slow snapshot', () => {
  const lines: string[] = [];
  let gate: Promise<void> | undefined;
  const service = () => ({
    ...createCounter(),
    async *onTakeSnapshot() {
      await gate;
      yield '0';
    },
  });
  return simulate({ service, nodes: 1, log: (line) => lines.push(line) }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const client = await cluster.connect();
    const causes = () => lines.flatMap((line) => /member 0 paused for \d+ ms: ([a-z ]*[a-z])/.exec(line)?.[1] ?? []);
    node.disk.slowSyncs(300);
    await count(client);
    await cluster.until(() => causes().length > 0);
    expect(causes()).toEqual(['its archive took that long to write and sync the log']);
    node.disk.heal();
    gate = cluster.advance(1400);
    await cluster.snapshot();
    expect(causes().slice(1)).toEqual([
      'appends to the log were paused until the services reached the snapshot position and copied their state',
    ]);
    expect(node.counter('PAUSES')?.get()).toBe(2);
  });
});
