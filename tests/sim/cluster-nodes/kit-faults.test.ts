// SPDX-License-Identifier: Apache-2.0
/** The faults of the test kit have the effects that they promise. */
import { type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter as service } from './counter-service.ts';

const PATH = '/data/file';

it('corrupts files permanently, and loses the data of a failed sync', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const node = cluster.leader as SimulatedNode;
    const { disk } = node;
    const stored = (): number[] => {
      node.losePower('lost');
      return [...disk.copy(PATH).data];
    };
    disk.restore({ path: PATH, data: Uint8Array.of(1, 2, 3), length: 3 });
    disk.flipBit(PATH, 1, 2);
    expect(stored()).toEqual([1, 6, 3]);
    disk.truncate(PATH, 2);
    expect(stored()).toEqual([1, 6]);

    const file = cluster.world.platform(node.host.name).files.open(PATH, 'read-write');
    file.write(0, Uint8Array.of(9), 0, 1);
    disk.failSyncs();
    expect(() => file.sync()).toThrow('EIO');
    file.sync();
    expect([...disk.copy(PATH).data]).toEqual([9, 6]);
    expect(stored()).toEqual([1, 6]);

    disk.delete(PATH);
    expect(stored).toThrow('ENOENT');
  }));

it('crashes at a disk call and in an election state, and slows syncs down', async () => {
  const { trace } = await simulate({ service, nodes: 1 }, async (cluster) => {
    const node = cluster.leader as SimulatedNode;
    const client = await cluster.connect();
    node.disk.slowSyncs(300);
    const startMs = cluster.nowMs;
    await count(client);
    expect(cluster.nowMs - startMs).toBeGreaterThanOrEqual(300);
    node.disk.heal();

    node.crashAtDiskCall(1, 'kill', '.rec');
    client.offer('lost');
    await cluster.until(() => !node.isRunning);
    node.crashOnElectionState('CLOSED');
    node.start();
    await cluster.until(() => !node.isRunning);
    await cluster.recover();
    expect(cluster.leader?.service.count).toBe(1);
  });
  expect(trace.join()).toMatch(/crashes: operation=.*crashes: electionState=CLOSED/s);
});

it('drops the log, or long datagrams', () =>
  simulate({ service }, async (cluster) => {
    const client = await cluster.connect();
    const leader = await cluster.awaitLeader();
    for (const fault of [() => cluster.breakLogPath(leader), () => cluster.limitMtu(leader, 500)]) {
      const before = leader.service.count;
      fault();
      client.offer('x'.repeat(1000));
      await cluster.throughout(300, () => expect(leader.service.count).toBe(before));
      cluster.heal();
      await cluster.until(() => leader.service.count > before);
    }
  }));

it('still sees a node whose driver has paused for longer than a client may be inactive', () =>
  simulate({ service, nodes: 3 }, async (cluster) => {
    const node = cluster.nodes.find(({ role }) => role === 'FOLLOWER') as SimulatedNode;
    // `node.aeron` pauses with the driver, so it misses 10.02 s. That would close a client in another process.
    node.pause('driver');
    await cluster.advance(7000);
    node.pause();
    await cluster.advance(3020);
    // The driver continues first. A part that ran before its next heartbeat would rightly time it out.
    node.resume();
    for (const part of ['archive', 'module', 'service'] as const) {
      node.pause(part);
    }
    await cluster.advance(100);
    node.resume();
    await cluster.advance(15_000); // longer than any liveness timeout
    expect(node.aeron?.isClosed).toBe(false);
    const { failure, isRunning, role, isReady } = node;
    expect({ failure, isRunning, role, isReady }).toEqual({ isRunning: true, role: 'FOLLOWER', isReady: true });
  }));
