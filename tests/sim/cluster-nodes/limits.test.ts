// SPDX-License-Identifier: Apache-2.0
/**
 * Sizes and losses that a cluster must survive, on whole nodes in virtual time. Each run also compares all entries,
 * responses and snapshots of all members.
 */
import { simulate } from '@aeron/cluster/testing';
import { SEED } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { expectService } from './expect-service.ts';
import { createTally as service } from './tally-service.ts';

const LEADER_KILLS = Number(process.env['AERON_SIM_KILLS'] ?? 12);

it.each(variants([3, 5, 7], (nodes) => nodes === 7))(
  '%i members serve without the largest minority, not without one more, and after a power failure of all',
  (nodes) =>
    simulate({ service, nodes, seed: SEED }, async (cluster) => {
      const client = await cluster.connect();
      await expectService(cluster, client);
      const followers = cluster.random.shuffle(cluster.nodes.filter(({ role }) => role === 'FOLLOWER'));
      for (const node of [await cluster.awaitLeader(), ...followers].slice(0, nodes >> 1)) {
        node.losePower();
      }
      await expectService(cluster, client);
      cluster.nodes.find(({ role }) => role === 'FOLLOWER')?.losePower();
      await expect(expectService(cluster, client, 1000)).rejects.toThrow('does not respond');
      for (const node of cluster.nodes) {
        node.losePower();
      }
      await cluster.recover();
      await expectService(cluster, client);
      await cluster.snapshot();
    }),
);

it('ten services restart from their snapshots', () =>
  simulate({ service: Array.from({ length: 10 }, () => service), seed: SEED }, async (cluster) => {
    await cluster.runFaults({ durationMs: 0, message: (_, index) => `${index}` });
    await cluster.until(() => cluster.nodes.every(({ services }) => services.every(({ isComplete }) => isComplete)));
  }));

/** A member that starts waits this long for an absent one. */
const QUICK_START = { 'aeron.cluster.leader.heartbeat.timeout': '2s', 'aeron.cluster.startup.canvass.timeout': '4s' };

it('messages of three services are applied once over many terms, and an absent member catches up on all of them', () =>
  simulate({ service: [service, service, service], seed: SEED, properties: QUICK_START }, async (cluster) => {
    const client = await cluster.connect();
    cluster.nodes[2]?.kill();
    for (let kills = 0; kills < LEADER_KILLS; kills++) {
      await expectService(cluster, client);
      for (let count = cluster.random.nextBetween(5, 15); count > 0; count--) {
        client.offer(`${cluster.nowMs} ${'x'.repeat(5000)}`);
        await cluster.advance(1);
      }
      const leader = await cluster.awaitLeader();
      leader.kill();
      leader.start();
    }
    await cluster.recover();
    await cluster.until(() => cluster.nodes.every(({ services }) => services.every(({ isComplete }) => isComplete)));
    await cluster.snapshot();
    expect(cluster.nodes[2]?.leadershipTermId).toBeGreaterThanOrEqual(LEADER_KILLS);
  }));

it.each([
  ['LEADER', 'send'],
  ['LEADER', 'receive'],
  ['FOLLOWER', 'send'],
  ['FOLLOWER', 'receive'],
])("the others serve while a %s can't %s", (role, direction) =>
  simulate({ service, seed: SEED }, async (cluster) => {
    const client = await cluster.connect();
    const victim = cluster.random.pick(cluster.nodes.filter((node) => node.role === role));
    for (const other of cluster.nodes.filter((node) => node !== victim)) {
      cluster.partitionOneWay(direction === 'send' ? victim : other, direction === 'send' ? other : victim);
    }
    await expectService(cluster, client);
    await cluster.advance(4000);
    await expectService(cluster, client, 1000);
    await cluster.recover();
  }),
);

it('members whose disks are all full at the same time lose nothing, and serve again when there is space', () =>
  simulate(
    { service, seed: SEED, allowsNodeFailures: true, properties: { 'aeron.cluster.storage.reserve.bytes': '0' } },
    async (cluster) => {
      const client = await cluster.connect();
      for (const node of cluster.nodes) {
        node.fillDisk(cluster.random.nextInt(100_000));
      }
      for (let count = 0; count < 200; count++) {
        client.offer(`${cluster.nowMs} ${'x'.repeat(5000)}`);
        await cluster.advance(5);
      }
      await expect(expectService(cluster, client, 3000)).rejects.toThrow('does not respond');
      await cluster.recover();
      await expectService(cluster, client);
      await cluster.snapshot();
      expect(cluster.nodes.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
    },
  ));

it('with a storage reserve, full members accept no messages, but keep sessions, elect and take snapshots', () => {
  const properties = { 'aeron.cluster.storage.reserve.bytes': '4m', 'aeron.cluster.session.timeout': '3s' };
  return simulate({ service, seed: SEED, properties }, async (cluster) => {
    const client = await cluster.connect();
    const sessionId = client.session?.clusterSessionId;
    for (const node of cluster.nodes) {
      node.fillDisk(Math.round(4.3 * 2 ** 20));
    }
    for (let count = 0; count < 1000; count++) {
      client.offer(`${cluster.nowMs} ${'x'.repeat(5000)}`);
      await cluster.advance(4);
    }
    expect(cluster.leader?.errors.at(-1)?.message).toContain('disk space is low, so the cluster accepts no messages');
    cluster.leader?.kill();
    await cluster.snapshot();
    await expect(expectService(cluster, client, 4000)).rejects.toThrow('does not respond');
    await cluster.recover();
    await expectService(cluster, client);
    expect(client.session?.clusterSessionId).toBe(sessionId);
  });
});
