// SPDX-License-Identifier: Apache-2.0
/** Clients keep the members and the incarnation that they have learnt. */
import { ClusterTool } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';

const service = defineService({ version: 1, state: { rows: table<true>() } })
  .command('add', v.string(), ({ state }, id) => void state.rows.set(id, true))
  .query('ids', v.void(), ({ state }) => [...state.rows.keys()]);

const MAX_SESSIONS = 'aeron.cluster.max.sessions';

const only = ({ address }: SimulatedNode) => ({
  ingressEndpoints: `0=${address.replace(/\d+$/, (port) => String(Number(port) + 2))}`,
});

/** Makes the member a separate cluster, as an operator does who believes that the others are lost. */
async function fork(cluster: SimulatedCluster, node: SimulatedNode): Promise<void> {
  await node.stop();
  cluster.permitLoss();
  const options = { platform: cluster.world.platform(node.host.name), print: () => undefined };
  expect(await new ClusterTool('/data/cluster', options).run('force-new-cluster')).toBe(0);
  cluster.partition(node); // it would refuse to start if it could reach them
  node.start();
  await cluster.until(() => node.isReady && node.role === 'LEADER');
  cluster.heal();
}

it.each(['leader', 'follower'])('a client that was given only the %s continues without it after a blackout', (kind) =>
  simulateService({ service, stepMs: 8 }, async ({ cluster, connect }) => {
    const named = cluster.nodes.find((node) => (node === cluster.leader) === (kind === 'leader')) as SimulatedNode;
    const client = await connect(only(named));
    await client.add('first');
    cluster.nodes.map((node) => node.losePower());
    cluster.nodes.filter((node) => node !== named).map((node) => node.start());
    await client.add('second', { timeoutMs: 120_000 });
    expect(await client.ids()).toEqual(['first', 'second']);
  }),
);

it('clients stay with their incarnation while one of its members responds, and report when they change', () =>
  simulateService({ service, stepMs: 20 }, async ({ cluster, connect }) => {
    const forked = cluster.nodes.find((node) => node !== cluster.leader) as SimulatedNode;
    const [first, second] = cluster.nodes.filter((node) => node !== forked) as [SimulatedNode, SimulatedNode];
    const handled: Error[] = [];
    const errorHandler = (error: Error) => void handled.push(error);
    const listening = await connect({ ...only(forked), errorHandler });
    const silent = await connect({ errorHandler });
    const received: Error[] = [];
    listening.cluster.on('incarnationChanged', (error) => received.push(error));
    const { incarnationId } = listening.cluster;
    await listening.add('old');
    await cluster.settle();
    await fork(cluster, forked);

    // The forked member is the only one that accepts sessions until the others are back, and they are full at first.
    [first, second].map((node) => node.losePower());
    for (const node of [first, second]) {
      node.properties[MAX_SESSIONS] = '1';
      node.start();
    }
    await cluster.until(() => listening.cluster.session === undefined && silent.cluster.session === undefined);
    await cluster.until(() => (listening.cluster.session ?? silent.cluster.session) !== undefined);
    const rejected = listening.cluster.session === undefined ? listening : silent;
    await expect(rejected.add('no room', { timeoutMs: 40_000 })).rejects.toMatchObject({
      code: 'TIMEOUT',
      outcome: 'not-applied',
      message: expect.stringContaining('members of another incarnation responded'),
    });
    for (const node of [first, second]) {
      node.losePower();
      delete node.properties[MAX_SESSIONS];
      node.start();
    }
    await Promise.all([listening.add('after the fork'), silent.add('also after the fork')]);
    expect([(await silent.ids()).sort(), silent.cluster.incarnationId, received, handled]).toEqual([
      ['after the fork', 'also after the fork', 'old'],
      incarnationId,
      [],
      [],
    ]);

    [first, second].map((node) => node.kill());
    await expect(listening.add('meant for the old one', { timeoutMs: 120_000 })).rejects.toMatchObject({
      code: 'INCARNATION_CHANGED',
    });
    await cluster.until(() => silent.cluster.incarnationId !== incarnationId);
    const change = expect.objectContaining({ code: 'CLUSTER_INCARNATION_CHANGED' });
    expect([received, handled]).toEqual([[change], [change]]);
    await listening.add('new');
    expect(await silent.ids()).toEqual(['old', 'new']);
  }));
