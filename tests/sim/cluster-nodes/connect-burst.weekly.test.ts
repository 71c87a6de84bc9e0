// SPDX-License-Identifier: Apache-2.0
/**
 * More clients than connect at a time, and than a new leader adds at a time. many-clients.weekly.test.ts has 1,000.
 */
import { simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const CLIENT_COUNT = 36;
const TIMEOUT_MS = 8000;

it('the clients of one thread connect in sequence, keep their sessions through a failover, and return after a blackout', () =>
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

it('overdue attempts keep their permits while others succeed, but do not block the rest for long', () =>
  simulate({ service: createCounter, nodes: 1, stepMs: 16 }, async (cluster) => {
    const first = await cluster.connect();
    const shared = { aeron: first.aeron, platform: first.config.platform, connectTimeoutMs: 60_000 };
    cluster.world.network.filters.push(({ targetPort }) => targetPort === 7000);
    const blocked = { ...shared, egressChannel: 'aeron:udp?endpoint=clients:7000' };
    // A client with port 0 would first ask the system for a window, and so join the queue later.
    const healthy = { ...shared, egressChannel: 'aeron:udp?endpoint=clients:7001' };
    // The first attempt sees a success. The last two fill the other permits, and are not overdue during this test.
    const patient = { ...blocked, messageTimeoutNs: 60e9 };
    const ahead = [blocked, healthy, patient, patient].map((options) => cluster.connect(options));
    const startMs = cluster.nowMs;
    await cluster.connect(healthy);
    const timeoutCount = Math.floor(((cluster.nowMs - startMs) * 1e6) / first.config.settings.messageTimeoutNs);
    cluster.heal();
    await Promise.all(ahead);
    expect(timeoutCount).toBe(2);
  }));

it('a session waits for its permit as long as the new leader contacts others of its Aeron client', () =>
  simulate({ service: createCounter, stepMs: 8 }, async (cluster) => {
    const first = await cluster.connect();
    const shared = { aeron: first.aeron, platform: first.config.platform, newLeaderTimeoutNs: TIMEOUT_MS * 1e6 };
    const onPort = (port: number) =>
      cluster.connect({ ...shared, egressChannel: `aeron:udp?endpoint=clients:${port}` });
    const [late, never] = [await onPort(7001), await onPort(7002)];
    const sessionId = late.session?.clusterSessionId;
    const unreachable = new Set([7001, 7002]);
    cluster.world.network.filters.push(
      ({ targetHost, targetPort }) => targetHost === 'clients' && unreachable.has(targetPort),
    );
    const leader = await cluster.awaitLeader();
    const follower = cluster.nodes.find((node) => node !== leader);
    leader.kill();
    follower?.pause();
    await cluster.until(() => !late.isConnected && !never.isConnected);

    const endMs = cluster.nowMs + TIMEOUT_MS;
    follower?.resume();
    await cluster.until(() => first.isConnected && first.session?.leaderMemberId !== leader.id);
    // Wait only just past the session's timeout, because the leader needs up to 1.7 s more to repeat its SETUP frame.
    await cluster.advance(endMs + 100 - cluster.nowMs);
    expect(late.session?.leaderMemberId).toBe(leader.id);
    unreachable.delete(7001);
    await cluster.until(() => late.isConnected);
    expect(late.session?.clusterSessionId).toBe(sessionId);
    await cluster.until(() => never.session === undefined);
  }));
