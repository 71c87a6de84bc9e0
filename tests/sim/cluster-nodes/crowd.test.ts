// SPDX-License-Identifier: Apache-2.0
/** More clients than connect at a time, and than a new leader adds at a time. many-clients.nightly.test.ts has 1,000. */
import { simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const CLIENT_COUNT = 36;

it('the clients of one thread connect in turns, keep their sessions through a failover, and return after a blackout', () =>
  simulate({ service: createCounter, stepMs: 8 }, async (cluster) => {
    const first = await cluster.connect();
    const shared = { aeron: first.aeron, platform: first.config.platform };
    const clients = await Promise.all(Array.from({ length: CLIENT_COUNT }, () => cluster.connect(shared)));
    const sessionIds = () => clients.map(({ session }) => session?.clusterSessionId);
    const before = sessionIds();
    const leader = await cluster.awaitLeader();
    const follower = cluster.nodes.find((node) => node !== leader);
    const imageCount = cluster.world.platform(`${follower?.host.name}`).files.list('/dev/shm/aeron/images').length;
    expect(imageCount).toBeLessThan(CLIENT_COUNT);

    leader.kill();
    await cluster.until(() => clients.every((each) => each.isConnected && each.session?.leaderMemberId !== leader.id));
    expect(new Set(await Promise.all(clients.map((client) => count(client)))).size).toBe(CLIENT_COUNT);
    expect(sessionIds()).toEqual(before);

    cluster.nodes.map((node) => node.kill());
    await cluster.recover();
    await cluster.until(() => sessionIds().every((id) => id !== undefined && !before.includes(id)));
    expect(new Set(await Promise.all(clients.map((client) => count(client)))).size).toBe(CLIENT_COUNT);
  }));
