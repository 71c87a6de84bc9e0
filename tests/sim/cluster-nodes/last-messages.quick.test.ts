// SPDX-License-Identifier: Apache-2.0
/** An event on a new stream can overtake the messages that a client has not read yet. */

import { ClusterTool } from '@aeron/cluster';
import { AeronCluster } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { createCounter } from './counter-service.ts';

const responding = (count: number, length: number, closedIds: number[]) => (): ReturnType<typeof createCounter> => ({
  ...createCounter(),
  onSessionMessage(session) {
    for (let index = 0; index < count; index++) {
      session?.send(new Uint8Array(length).fill(index));
    }
    for (const id of closedIds) {
      this.cluster?.closeSession(id);
    }
  },
});

/** All these clients share one egress stream. */
async function connect(cluster: Pick<SimulatedCluster, 'awaitLeader'>) {
  const { aeron, id } = await cluster.awaitLeader();
  const received: number[] = [];
  const events: string[] = [];
  const client = await AeronCluster.connect(
    {
      onMessage: (_sessionId, _timestamp, buffer, offset) => void received.push(buffer.getUint8(offset)),
      onSessionEvent: ({ code }) => void events.push(code),
    },
    {
      aeron,
      ingressEndpoints: `${id}=node${id}:${9002 + 100 * id}`,
      egressChannel: `aeron:udp?endpoint=node${id}:7000|term-length=2m|rcv-wnd=128k`,
      egressStreamId: 102,
    },
  );
  return { client, received, events };
}

it('a client that sends to a closed session gets the last messages and the reason, and causes one more stream', () =>
  simulate({ service: responding(500, 1000, [1]), nodes: 1 }, async (cluster) => {
    const { client, received, events } = await connect(cluster);
    await cluster.until(() => client.offer('goodbye') > 0);
    await cluster.advance(100);
    const imageIds = new Set<number>();
    for (let turn = 0; turn < 200 && !client.isClosed; turn++) {
      client.offer('more');
      await cluster.advance(50);
      client.egressSubscription.images.forEach(({ correlationId }) => void imageIds.add(correlationId));
      client.pollEgress();
    }
    expect([received.length, events, imageIds.size]).toEqual([500, ['CLOSED'], 2]);
    expect(client.closeReason?.message).toContain('SERVICE_ACTION');
  }));

it('a session ends although another one, which reads nothing, blocks its last messages', () =>
  simulate({ service: responding(500, 1000, [1, 2]), nodes: 1 }, async (cluster) => {
    const { client, events } = await connect(cluster);
    await connect(cluster);
    await cluster.until(() => client.offer('goodbye') > 0);
    await cluster.advance(100);
    client.sendKeepAlive();
    await cluster.until(() => client.pollEgress() === 0 && client.isClosed, 7000);
    expect(events).toEqual(['CLOSED']);
  }));

it('two close notices on a shared stream give one event', () =>
  simulate({ service: responding(1, 8, [1]), nodes: 1 }, async (cluster) => {
    const { client, events } = await connect(cluster);
    await connect(cluster);
    await cluster.until(() => client.offer('goodbye') > 0);
    await cluster.advance(100);
    client.sendKeepAlive();
    await cluster.advance(100);
    await cluster.until(() => client.pollEgress() === 0 && client.isClosed);
    expect(events).toEqual(['CLOSED']);
  }));

it('the event of a new leader leaves no gap in the long messages of the former one', () =>
  simulate({ service: responding(8, 30_000, []) }, async (cluster) => {
    const { client, received } = await connect(cluster);
    await cluster.until(() => client.offer('question') > 0);
    await cluster.advance(100);
    const platform = cluster.world.platform((await cluster.awaitLeader()).host.name);
    await new ClusterTool('/data/cluster', { platform, print: () => undefined }).run('transfer-leadership');
    await cluster.advance(500);
    await cluster.throughout(500, () => void client.pollEgress());
    expect([client.state, received]).toEqual(['AWAIT_NEW_LEADER_CONNECTION', [0, 1, 2, 3, 4, 5, 6, 7]]);
  }));
