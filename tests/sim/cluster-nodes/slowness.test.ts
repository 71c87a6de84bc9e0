// SPDX-License-Identifier: Apache-2.0
/**
 * Slow is not dead: on slow machines and networks, with keys and the timeouts that ship, work finishes and is not
 * started over.
 */
import type { ClusteredService } from '@aeron/cluster';
import { ELECTION_STATES } from '@aeron/cluster/consensus/states';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { count, createCounter, expectCount } from './counter-service.ts';
import { giveKeys } from './swarm/keys.ts';

/** With a tenth of a CPU, a repair takes about a minute, which is all that `settle` waits. */
const RETURN_LIMIT_MS = 70_000;

const followerOf = ({ leader, nodes }: SimulatedCluster) => nodes.find((node) => node !== leader) as SimulatedNode;
const failuresOf = ({ errors }: SimulatedNode) => errors.filter(({ message }) => !/recording repaired/.test(message));

it.each<[string, (cluster: SimulatedCluster) => void]>([
  [
    'a tenth of a CPU each and a round trip of 150 ms',
    (cluster) => [cluster.delay(75), cluster.nodes.map((node) => node.limitCpu(0.1))],
  ],
  ['a round trip of 1.2 s', (cluster) => cluster.delay(600)],
])('with %s, a client connects, and members return with and without their disks', (_, slowDown) =>
  simulate({ service: createCounter, properties: KEY_PROPERTIES, prepare: giveKeys, stepMs: 16 }, async (cluster) => {
    await cluster.settle();
    slowDown(cluster);
    const client = await cluster.connect();
    const leader = await cluster.awaitLeader();
    const { leadershipTermId } = leader;
    const follower = followerOf(cluster);
    await cluster.snapshot();
    for (const remove of [() => follower.kill(), () => follower.wipeDisk()]) {
      remove();
      await count(client);
      follower.start();
      await cluster.until(() => follower.role === 'FOLLOWER', RETURN_LIMIT_MS);
      await cluster.settle();
    }
    expect([cluster.leader?.id, leader.leadershipTermId]).toEqual([leader.id, leadershipTermId]);
    expect(failuresOf(follower)).toEqual([]);
    await expectCount(cluster, 2);
  }),
);

it('a client that retries while the leader cannot respond gets one session', () =>
  simulate({ service: createCounter, nodes: 1, stepMs: 16 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    await cluster.connect();
    await cluster.settle();
    const { entryCount } = cluster;
    cluster.world.network.filters.push(({ targetPort }) => targetPort === 7000);
    const connecting = cluster.connect({ egressChannel: 'aeron:udp?endpoint=clients:7000', connectTimeoutMs: 20_000 });
    await cluster.advance(13_000); // longer than the timeouts of client and leader
    cluster.heal();
    await count(await connecting);
    expect([cluster.entryCount - entryCount, leader.counter('CLIENT_TIMEOUTS')?.get()]).toEqual([2, 0]);
  }));

it('a follower that is too late for the live log catches up, without an error or another election', () =>
  simulate({ service: createCounter, stepMs: 4 }, async (cluster) => {
    await cluster.settle();
    const follower = followerOf(cluster);
    const client = await cluster.connect();
    await cluster.settle();
    follower.kill();
    follower.start();
    await cluster.until(() => follower.counter('ELECTION_STATE')?.get() === ELECTION_STATES.FOLLOWER_LOG_AWAIT);
    follower.pause('driver');
    await count(client);
    follower.resume();
    await cluster.settle();
    expect(failuresOf(follower)).toEqual([]);
  }));

it('a leader stays while it writes its snapshot, although the others have finished theirs long ago', () => {
  let wait: (service: ClusteredService) => Promise<void> | undefined;
  const service = (): ClusteredService => ({
    ...createCounter(),
    async *onTakeSnapshot() {
      for (let i = 0; i < 4; i++) {
        await wait(this);
        yield '0';
      }
    },
  });
  return simulate({ service, stepMs: 16 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const { leadershipTermId } = leader;
    wait = (each) => (each === leader.service ? cluster.advance(4000) : undefined);
    await cluster.snapshot();
    expect([leader.role, leader.leadershipTermId]).toEqual(['LEADER', leadershipTermId]);
  });
});

it('a snapshot counts although one member is down, and the other one needs 40 s longer for its own', () => {
  let wait: (service: ClusteredService) => Promise<void> | undefined;
  const service = (): ClusteredService => ({
    ...createCounter(),
    async *onTakeSnapshot() {
      await wait(this);
      yield '0';
    },
  });
  return simulate({ service, stepMs: 32 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    followerOf(cluster).kill();
    wait = (each) => (each === leader.service ? undefined : cluster.advance(40_000));
    await cluster.snapshot();
    expect(leader.counter('SNAPSHOT_COUNT')?.get()).toBe(1);
  });
});
