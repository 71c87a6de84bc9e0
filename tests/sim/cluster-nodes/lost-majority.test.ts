// SPDX-License-Identifier: Apache-2.0
import { CATALOG_HEADER_LENGTH, ENTRY_HEADER_LENGTH } from '@aeron/archive/storage/catalog-layout';
import { ClusterTool, type ClusterToolOptions } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { RECORDING_DESCRIPTOR_STOP_POSITION_OFFSET } from '@aeron/codecs/internal-archive';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { variants } from '../../support/variants.ts';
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

async function run(
  cluster: SimulatedCluster,
  { host }: SimulatedNode,
  command: string,
  given: ClusterToolOptions,
): Promise<[number, string]> {
  const lines: string[] = [];
  const options = { platform: cluster.world.platform(host.name), print: (line: string) => lines.push(line), ...given };
  return [await new ClusterTool('/data/cluster', options).run(command), lines.join('\n')];
}

function force(cluster: SimulatedCluster, node: SimulatedNode, isDryRun = false): Promise<[number, string]> {
  return run(cluster, node, 'force-new-cluster', { isDryRun });
}

async function expectRejection(
  cluster: SimulatedCluster,
  node: SimulatedNode,
  text: RegExp,
  options: ClusterToolOptions = {},
): Promise<void> {
  for (const isDryRun of [false, true]) {
    const result = await run(cluster, node, 'force-new-cluster', { ...options, isDryRun });
    expect(result).toEqual([1, expect.stringMatching(text)]);
  }
}

const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };

const survivors = variants(['follower', 'standby'], (kind) => kind === 'follower');

it.each(survivors)('a %s that has missed calls bootstraps a new cluster, which rejects the old one', (kind) =>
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
    await cluster.advance(200); // the survivor stores the commit position after a delay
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
    expect(await force(cluster, survivor)).toEqual([0, expect.stringContaining('already the only voter')]);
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

it('the dry run shows which survivor has an acknowledged call that neither knows to be committed', () =>
  simulateService({ service, stepMs: 8 }, async ({ cluster, connect }) => {
    const client = await connect();
    await client.add();
    await cluster.settle();
    await cluster.advance(1500); // the members sync the commit position once a second
    const [behind, ahead] = cluster.nodes.filter((node) => node !== cluster.leader) as [SimulatedNode, SimulatedNode];
    const { leadershipTermId } = ahead;
    const filesOf = ({ host }: SimulatedNode) => cluster.world.platform(host.name).files;
    const paths = [0, 1].map((copy) => `/data/cluster/member-state-${copy}.dat`);
    const synced = paths.map((path) => [path, filesOf(ahead).read(path).slice()] as const);
    await behind.stop();
    await client.add();
    cluster.nodes.map((node) => node.kill());
    // A power failure can lose the commit position of the last second.
    synced.forEach(([path, bytes]) => void filesOf(ahead).write(path, bytes));
    cluster.permitLoss();

    const texts = [(await force(cluster, behind, true))[1], (await force(cluster, ahead, true))[1]];
    const figures = (name: string) => texts.map((text) => Number(new RegExp(`${name}=(\\d+)`).exec(text)?.[1]));
    const [committed = 0] = figures('commitPosition');
    expect(figures('commitPosition')).toEqual([committed, committed]);
    expect(figures('logEndPosition').map((end) => Math.sign(end - committed))).toEqual([0, 1]);
    expect(figures('lastTermId')).toEqual([leadershipTermId, leadershipTermId]);

    await expectRejection(cluster, behind, /--archive-dir/, { archiveDirectoryName: '/elsewhere' });
    behind.disk.flipBit('/data/archive/0-0.rec', 40);
    await expectRejection(cluster, behind, /is missing committed entries.*salvage/);

    // One wrong bit hides the acknowledged call from the ranking, though salvage can correct it.
    const flipBit = () => ahead.disk.flipBit('/data/archive/0-0.rec', committed + 40);
    flipBit();
    expect(await force(cluster, ahead, true)).toEqual([
      0,
      expect.stringMatching(/may be acknowledged writes after.*salvage/),
    ]);
    expect(await run(cluster, ahead, 'salvage', { isDryRun: true })).toEqual([
      0,
      expect.stringContaining(`logPosition=${figures('logEndPosition')[1]} `),
    ]);
    flipBit();

    await force(cluster, ahead);
    ahead.start();
    expect(await (await connect()).add()).toBe(3);
  }));

it.each(variants(['purged', 'corrupt', 'intact'], (log) => log === 'corrupt'))(
  'a survivor with a corrupt snapshot needs salvage unless the log before it is intact: %s',
  (log) =>
    simulateService({ service, stepMs: 8 }, async ({ cluster, connect }) => {
      const client = await connect();
      await client.add();
      await cluster.snapshot();
      await client.add();
      const survivor = cluster.nodes.find((node) => node !== cluster.leader) as SimulatedNode;
      if (log === 'purged') {
        survivor.wipeDisk(); // the log of a repaired member starts at the snapshots
        await cluster.recover();
      }
      await cluster.settle();
      cluster.nodes.map((node) => node.kill());
      cluster.permitLoss();
      survivor.disk.flipBit('/data/archive/1-0.rec', 40);
      if (log === 'corrupt') {
        survivor.disk.flipBit('/data/archive/0-0.rec', 40);
      }

      if (log === 'intact') {
        expect(await force(cluster, survivor)).toEqual([0, expect.stringMatching(/snapshots .* are corrupt/)]);
      } else {
        await expectRejection(cluster, survivor, /snapshots .* are corrupt.*nothing was changed.*salvage/s);
        expect(await run(cluster, survivor, 'salvage', {})).toEqual([0, expect.stringContaining('discarded: nothing')]);
      }
      survivor.start();
      expect(await (await connect()).add()).toBe(3);
    }),
);

it.each(['a start', 'salvage'])('%s helps if the catalog ends the log before the snapshots', (fix) => {
  const trace: string[] = [];
  return simulateService({ service, stepMs: 8, log: (line) => trace.push(line) }, async ({ cluster, connect }) => {
    await (await connect()).add();
    await cluster.snapshot();
    const survivor = cluster.nodes.find((node) => node !== cluster.leader) as SimulatedNode;
    await survivor.stop();
    cluster.nodes.map((node) => node.kill());
    cluster.permitLoss();
    const { files } = cluster.world.platform(survivor.host.name);
    const path = '/data/archive/archive.catalog';
    const offset = CATALOG_HEADER_LENGTH + ENTRY_HEADER_LENGTH + RECORDING_DESCRIPTOR_STOP_POSITION_OFFSET;
    files.write(path, files.read(path).fill(0, offset, offset + 8));

    await expectRejection(cluster, survivor, /is missing committed entries.*start the member once.*salvage/);
    if (fix === 'salvage') {
      expect(await run(cluster, survivor, 'salvage', {})).toEqual([0, expect.stringContaining('discarded: nothing')]);
    } else {
      survivor.start();
      await cluster.until(() => trace.some((line) => line.includes('restored a catalog entry')));
      await survivor.stop();
      expect(await force(cluster, survivor)).toEqual([0, expect.stringContaining('new cluster')]);
    }
    survivor.start();
    expect(await (await connect()).add()).toBe(2);
  });
});

it('salvage reports that an intact member needs none', () =>
  simulateService({ service, stepMs: 8 }, async ({ cluster, connect }) => {
    await (await connect()).add();
    const follower = cluster.nodes.find((node) => node !== cluster.leader) as SimulatedNode;
    await cluster.settle();
    await follower.stop();
    expect(await run(cluster, follower, 'salvage', {})).toEqual([
      1,
      expect.stringMatching(/is intact.*Start the member/),
    ]);
  }));
