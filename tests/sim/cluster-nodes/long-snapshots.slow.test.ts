// SPDX-License-Identifier: Apache-2.0
/** Snapshots that take much longer than the timeout of a graceful stop to write, to load or to copy. */
import type { ClusterClient, ClusteredService } from '@aeron/cluster';
import { CLUSTER_TOGGLE } from '@aeron/cluster/module/base/control-toggle';
import { Maintenance } from '@aeron/cluster/module/operating/maintenance';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const MESSAGE_COUNT = 12;
let trace: string[];
let beforeMessage: (index: number) => unknown;

beforeEach(() => {
  trace = [];
  beforeMessage = () => undefined;
});
afterEach(() => jest.restoreAllMocks());

function optionsOf(nodes: number, isInBackground: boolean, messageCount = MESSAGE_COUNT) {
  async function* write() {
    for (let index = 0; index < messageCount; index++) {
      await beforeMessage(index);
      yield 'x'.repeat(20_000);
    }
  }
  const service = (): ClusteredService => ({
    ...createCounter(),
    async onStart(_cluster, snapshot) {
      for await (const _ of snapshot ?? []) {
        await beforeMessage(0);
      }
    },
    onTakeSnapshot: () => (isInBackground ? { inBackground: write() } : write()),
  });
  return { service, nodes, stepMs: 8, checksDeterminism: false, log: (line: string) => trace.push(line) };
}

/** Does what a sole member does when it stops. @returns its error, if any, and how long it took. */
async function takeLastSnapshot(cluster: SimulatedCluster, client?: ClusterClient | null) {
  const poll = jest.spyOn(Maintenance.prototype, 'poll');
  if (client !== null) {
    await count(client ?? (await cluster.connect()));
  }
  await cluster.until(() => poll.mock.contexts.length > 0);
  const startMs = cluster.nowMs;
  const outcomes: (Error | undefined)[] = [];
  const outcome = { resolve: () => outcomes.push(undefined), reject: (error: Error) => outcomes.push(error) };
  (poll.mock.contexts.at(-1) as Maintenance).takeLastSnapshot(outcome);
  await cluster.until(() => outcomes.length > 0, 60_000);
  return { error: outcomes[0], seconds: Math.floor((cluster.nowMs - startMs) / 1000) };
}

/** The numbers of bytes in the progress messages with this code. */
function progress(code: string): number[] {
  return trace.flatMap((line) => /doneBytes=(\d+)/.exec(line.endsWith(`[${code}]`) ? line : '')?.[1] ?? []).map(Number);
}

describe.each([false, true])('the last snapshot: inBackground=%s', (isInBackground) => {
  it('is completed while it makes progress, and writing and loading it are logged', () =>
    simulate(optionsOf(1, isInBackground), async (cluster) => {
      const node = await cluster.awaitLeader();
      beforeMessage = () => cluster.advance(1000);
      expect(await takeLastSnapshot(cluster)).toEqual({ error: undefined, seconds: MESSAGE_COUNT });
      expect(node.counter('SNAPSHOT_COUNT')?.get()).toBe(1);
      await node.stop();
      node.start();
      await cluster.awaitLeader();
      const [written = 0, writtenLater, loaded = 0, loadedLater, ...more] = progress('SNAPSHOT_PROGRESS');
      expect([writtenLater, loadedLater, more]).toEqual([expect.any(Number), expect.any(Number), []]);
      expect(writtenLater).toBeGreaterThan(written);
      expect(loadedLater).toBeGreaterThan(loaded);
    }));

  it('is abandoned 5 s after its last progress', () =>
    simulate(optionsOf(1, isInBackground), async (cluster) => {
      await cluster.awaitLeader();
      beforeMessage = (index) => (index < 3 ? cluster.advance(1000) : new Promise(() => undefined));
      const error = expect.objectContaining({ code: 'TIMEOUT' });
      expect(await takeLastSnapshot(cluster)).toEqual({ error, seconds: 3 + 5 });
    }));
});

it('the last snapshot waits for a slow disk, and a short snapshot logs no progress', () =>
  simulate(optionsOf(1, true), async (cluster) => {
    const node = await cluster.awaitLeader();
    beforeMessage = (index) => index === MESSAGE_COUNT - 1 && node.disk.slowSyncs(2000);
    const { error, seconds } = await takeLastSnapshot(cluster);
    expect([error, seconds > 5, progress('SNAPSHOT_PROGRESS')]).toEqual([undefined, true, []]);
  }));

it('the last snapshot is not repeated, and nothing enters the log after it', () =>
  simulate(optionsOf(1, false), async (cluster) => {
    const node = await cluster.awaitLeader();
    const client = await cluster.connect();
    await takeLastSnapshot(cluster, client);
    const position = node.counter('COMMIT_POSITION')?.get();
    client.offer('late');
    await cluster.advance(500);
    expect(await takeLastSnapshot(cluster, null)).toEqual({ error: undefined, seconds: 0 });
    expect([node.counter('SNAPSHOT_COUNT')?.get(), node.counter('COMMIT_POSITION')?.get()]).toEqual([1, position]);
  }));

it.each(['suspended', 'in an election'])('the last snapshot fails at once if the member is %s', (state) =>
  simulate(optionsOf(state === 'suspended' ? 1 : 2, false), async (cluster) => {
    const node = await cluster.awaitLeader();
    if (state === 'suspended') {
      node.counter('CONTROL_TOGGLE')?.set(CLUSTER_TOGGLE.SUSPEND);
      await cluster.advance(200);
    } else {
      cluster.nodes.find((each) => each !== node)?.kill();
      await cluster.until(() => node.electionState === 'CANVASS');
    }
    const error = expect.objectContaining({ code: 'CLUSTER' });
    expect(await takeLastSnapshot(cluster, null)).toEqual({ error, seconds: 0 });
  }),
);

it('an empty member logs the progress of a long copy', () =>
  simulate(optionsOf(3, true, 250), async (cluster) => {
    const leader = await cluster.awaitLeader();
    const follower = cluster.nodes.find((node) => node !== leader) as SimulatedNode;
    await count(await cluster.connect());
    await cluster.snapshot();
    follower.kill();
    follower.wipeDisk();
    cluster.delayMember(follower, 200);
    follower.start();
    await cluster.until(() => progress('REPAIR_PROGRESS').some((doneBytes) => doneBytes > 0), 60_000);
    await cluster.recover();
    expect(follower.role).toBe('FOLLOWER');
  }));
