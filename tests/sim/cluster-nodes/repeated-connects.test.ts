// SPDX-License-Identifier: Apache-2.0
/** A client retries its connect request while it has no response. The leader may have opened the session by then. */

import { AeronCluster, AsyncConnect, type OpenedSession } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { responseChannelOf } from '../../../packages/cluster/src/client/cluster-channels.ts';
import { offerConnectRequest } from '../../../packages/cluster/src/client/session-request.ts';
import { createCounter as service } from './counter-service.ts';

/** Longer than a client waits before it retries its request. */
const OVERDUE_MS = 4500;

const sessionCount = ({ leader }: SimulatedCluster) => leader?.counter('OPEN_SESSIONS')?.get();

async function sessionOf(cluster: SimulatedCluster, connecting: AsyncConnect): Promise<OpenedSession> {
  await cluster.until(() => connecting.poll() !== undefined);
  return connecting.poll() as OpenedSession;
}

it('a client whose session is slow to commit gets it, although it is the last that fits', () => {
  const properties = { 'aeron.cluster.max.sessions': '2', 'aeron.cluster.leader.heartbeat.timeout': '10s' };
  return simulate({ service, properties, stepMs: 8 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const { aeron, config } = await cluster.connect();
    for (const node of cluster.nodes.filter((each) => each !== leader)) {
      cluster.partitionOneWay(node, leader);
    }
    const connecting = new AsyncConnect(aeron, config);
    await cluster.throughout(OVERDUE_MS, () => expect(connecting.poll()).toBeUndefined());
    cluster.heal();
    expect((await sessionOf(cluster, connecting)).clusterSessionId).toBe(2);
    await cluster.throughout(500, () => expect(sessionCount(cluster)).toBe(2));
  });
});

it('a request that crosses its response has no effect, and is a new request on another publication', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const { aeron, config } = await cluster.connect();
    const session = await sessionOf(cluster, new AsyncConnect(aeron, config));
    await cluster.until(() => sessionCount(cluster) === 2); // The counter follows with the next tick.
    const onSessionEvent = jest.fn();
    const client = new AeronCluster(aeron, config, { onMessage: () => undefined, onSessionEvent }, session);
    const responseChannel = responseChannelOf(session.subscription.tryResolveChannelEndpointPort() as string);
    const request = { correlationId: session.correlationId, responseChannel, replaced: undefined };
    const own = session.ingress.poll();
    expect(own && offerConnectRequest(own, config, request)).toBeGreaterThan(0);
    await cluster.until(() => client.pollEgress() > 0);
    await cluster.throughout(500, () => expect(sessionCount(cluster)).toBe(2));

    const other = await aeron.addExclusivePublication('aeron:udp?endpoint=node0:9002|term-length=64k', 101);
    await cluster.until(() => offerConnectRequest(other, config, request) > 0);
    await cluster.until(() => sessionCount(cluster) === 3);
    client.offer('mine');
    await cluster.until(() => client.pollEgress() === 0 && node.service.count === 1);
    expect(onSessionEvent).not.toHaveBeenCalled();
  }));

it('a client that has missed its response gets a new session, because it may have missed messages too', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const { aeron, config } = await cluster.connect();
    const getSubscription = jest.spyOn(aeron, 'getSubscription');
    const connecting = new AsyncConnect(aeron, config);
    await cluster.until(() => connecting.poll() === undefined && connecting.step === 'AWAIT_CONNECT_RESPONSE');
    const egress = getSubscription.mock.results.at(-1)?.value as OpenedSession['subscription'];
    await cluster.until(() => egress.poll(() => undefined, 1) > 0); // drops the event
    await cluster.until(() => connecting.poll() !== undefined, OVERDUE_MS);
    expect(connecting.poll()?.clusterSessionId).toBe(3);
  }));
