// SPDX-License-Identifier: Apache-2.0
import { ClusterTool } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { hasReported } from './counter-service.ts';

const service = defineService({
  version: 1,
  state: { counts: table<number>() },
  events: { added: v.number() },
}).command('add', v.void(), ({ emit, state }) => {
  const count = (state.counts.get('n') ?? 0) + 1;
  state.counts.set('n', count);
  emit('added', count);
  return count;
});

async function force(cluster: SimulatedCluster, { host }: SimulatedNode, isDryRun = false): Promise<[number, string]> {
  const lines: string[] = [];
  const options = { platform: cluster.world.platform(host.name), print: (line: string) => lines.push(line), isDryRun };
  return [await new ClusterTool('/data/cluster', options).run('force-new-cluster'), lines.join('\n')];
}

const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };

it.each(['follower', 'standby'])('a %s that has missed calls begins a new cluster, which refuses the old one', (kind) =>
  simulateService({ service, stepMs: 8, properties }, async ({ cluster, connect }) => {
    const client = await connect();
    await client.add();
    await cluster.snapshot();
    const survivor =
      kind === 'standby' ? cluster.addNode({ standby: true }) : cluster.nodes.find((node) => node !== cluster.leader);
    if (survivor === undefined) {
      throw new Error('there is no follower');
    }
    survivor.start();
    await cluster.until(() => survivor.isReady);
    await client.add();
    const kept = (await client.status()).checkpoint;
    await cluster.settle();
    await cluster.advance(200); // the survivor stores the commit position in its own time
    await expect(force(cluster, survivor)).rejects.toThrow('stop it first');
    survivor.kill();
    await client.add();
    const lost = (await client.status()).checkpoint;
    const others = cluster.nodes.filter((node) => node !== survivor);
    others.map((node) => node.kill());
    cluster.permitLoss();
    await cluster.advance(11_000); // the mark files of the killed nodes expire

    expect(await force(cluster, survivor, true)).toEqual([0, expect.stringMatching(/may be lost.*dry run/s)]);
    expect(await force(cluster, survivor)).toEqual([0, expect.stringMatching(/commitPosition=[1-9].*new cluster/s)]);
    expect(await force(cluster, survivor)).toEqual([0, expect.stringContaining('only voter already')]);
    survivor.losePower();
    survivor.start();
    const later = await connect();
    expect([await later.add(), await later.add()]).toEqual([3, 4]);
    expect((await later.events.read({ from: kept }).next()).value).toMatchObject({ data: 3 });
    await expect(later.events.read({ from: lost }).next()).rejects.toMatchObject({ code: 'INCARNATION_CHANGED' });

    const [old] = others as [SimulatedNode];
    const { leadershipTermId } = survivor;
    old.start();
    await cluster.until(() => hasReported(survivor, 'belongs to another cluster'));
    expect([old.isReady, survivor.leadershipTermId]).toEqual([false, leadershipTermId]);
    old.kill();

    const added = cluster.addNode();
    added.start();
    await cluster.until(() => added.isReady);
    expect([await later.add(), (await later.cluster.members()).length]).toEqual([5, 2]);
  }),
);
