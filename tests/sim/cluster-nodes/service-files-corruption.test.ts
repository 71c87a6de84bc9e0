// SPDX-License-Identifier: Apache-2.0
/**
 * Corruption in the files of a service costs only the blocks that it has hit. See
 * docs/internals/recovery.md#service-files.
 */
import { BACKUP, BackupFixture, VAULT } from './backup/backup-fixture.ts';
import { hasReported } from './counter-service.ts';
import {
  FILES_DIRECTORY,
  type FileFixture,
  type FileNode,
  PURGING,
  pathOf,
  withFileFixture,
  writeAndPurge,
} from './file-fixture.ts';

const corruptionAt = (node: FileNode, name: string, position: number) =>
  node.service.cluster?.files.corruptionAt(name, position);
const corruptBytes = (node: FileNode) => node.counter('CONTAINER_CORRUPT_BYTES')?.get();

/** Makes a backup. @returns a function that runs `repair` with it. */
async function backUp({ cluster }: FileFixture): Promise<(node: FileNode) => Promise<string>> {
  const fixture = new BackupFixture(cluster as unknown as BackupFixture['cluster']);
  expect(await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints])).toMatch(/^0 /);
  return ({ host }) => {
    const [from, to] = [cluster.world.platform(VAULT).files, cluster.world.platform(host.name).files];
    const copy = (path: string): void => {
      to.createDirectories(path);
      for (const each of from.list(path).map((name) => `${path}/${name}`)) {
        from.kind(each) === 'directory' ? copy(each) : to.write(each, from.read(each));
      }
    };
    copy(BACKUP);
    return fixture.tool(host.name, '/data/cluster', ['repair', BACKUP]);
  };
}

it('members and a standby repair one file from each other while they run, also with bad sectors and lost files', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader, followers } = site;
    await writeAndPurge(site);
    cluster.addNode({ standby: true }).start();
    await site.expectWhole();
    const services = cluster.nodes.map(({ service }) => service);
    for (const node of cluster.nodes) {
      node.disk.flipBit(pathOf('a'), 10_001 * node.id);
      node.disk.addBadSector(pathOf('a'), node === leader ? 50_000 : 69_999);
    }
    expect(site.holes(leader, 'a')).toBe(`${10_000 * leader.id}-${10_000 * (leader.id + 1)},40000-60000`);
    expect(corruptionAt(leader, 'a', 40_000)?.isRepairing).toBe(true);
    await cluster.until(() => cluster.nodes.filter((node) => site.holes(node, 'a') !== '').length === 0, 5000);
    leader.disk.delete(pathOf('a1'));
    followers[0].disk.truncate(pathOf('a1'), 15_000);
    followers[1].disk.addBadSector(pathOf('a2'), 69_999);
    await site.append('a', 70_000, 3);
    await cluster.until(() => site.reports(/service file repaired/).length === 7, 5000);
    await site.expectWhole();
    expect(site.reports(/is corrupt|is still corrupt/)).toHaveLength(7);
    expect(cluster.nodes.map(corruptBytes)).toEqual([0, 0, 0, 0]);
    expect(cluster.nodes.every(({ service }, index) => service === services[index])).toBe(true);
  }));

it('without any copy the cluster serves and replaces a member, until a backup repairs one block and one is abandoned', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    const [wiped, other] = site.followers;
    await writeAndPurge(site);
    const repair = await backUp(site);
    await site.append('new', 500);
    await site.fillLog();
    await cluster.snapshot();
    await cluster.until(() => site.reports(/retention/).length >= 6);
    for (const node of cluster.nodes) {
      node.disk.flipBit(pathOf('a'), 25_000);
      node.disk.flipBit(pathOf('new'), 100);
    }
    wiped.wipeDisk();
    expect(site.holes(leader, 'a')).toBe('20000-30000');
    await cluster.until(() => corruptionAt(leader, 'a', 20_000)?.isRepairing === false, 4500);
    expect(corruptionAt(leader, 'a', 20_000)?.problem).toContain(`member ${wiped.id}: it could not be reached`);
    expect(corruptionAt(leader, 'a', 20_000)?.problem).toContain(
      `member ${other.id}: its copy is corrupt in that range`,
    );
    await cluster.recover();
    await cluster.until(() => corruptBytes(wiped) === 10_500);
    expect(await repair(other)).toMatch(
      /^1 repaired: .*a\.dat positions=20000-30000.*still corrupt: .*new\.dat positions=0-500/s,
    );
    await site.call('give-up new 0 500');
    cluster.setIdleStep(50);
    await cluster.until(() => cluster.nodes.every((node) => corruptBytes(node) === 0), 15_000);
    expect(site.reports(new RegExp(`node${leader.id} .*is still corrupt`))).toHaveLength(1);
    await site.append('new', 100);
    await cluster.snapshot();
    wiped.wipeDisk();
    await cluster.recover();
    for (const node of cluster.nodes) {
      expect([site.holes(node, 'a'), site.holes(node, 'new'), corruptionAt(node, 'new', 0)]).toEqual([
        '',
        '0-500',
        undefined,
      ]);
    }
    expect(await repair(wiped)).toMatch(/^0 .*repairedBytes=0/);
  }));

it('a member whose corruption only another one has found learns of it, and gets the block after a repair of the third', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    const repair = await backUp(site);
    for (const node of cluster.nodes) {
      node.disk.flipBit(pathOf('a'), 25_000);
    }
    expect(site.holes(leader, 'a')).toBe('20000-30000');
    await cluster.until(() => cluster.nodes.every((node) => corruptBytes(node) === 10_000), 5000);
    expect(await repair(site.followers[0])).toMatch(/^0 /);
    cluster.setIdleStep(50);
    await cluster.until(() => site.reports(/service file repaired/).length === 3, 15_000);
    await site.expectWhole();
  }));

it('a member that starts with a corrupt file logs the problem as resolved only after the repair', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, followers } = site;
    const resolutions = () => site.reports(/problem=REPAIR_NEEDED .*PROBLEM_RESOLVED/);
    await writeAndPurge(site);
    const repair = await backUp(site);
    await followers[0].stop();
    cluster.world.platform(followers[0].host.name).files.rename(FILES_DIRECTORY, '/data/elsewhere');
    cluster.nodes.filter((node) => node !== followers[0]).map(({ disk }) => disk.flipBit(pathOf('a'), 25_000));
    await cluster.recover();
    expect([corruptBytes(followers[0]), resolutions()]).toEqual([10_000, []]);
    expect(await repair(followers[0])).toMatch(/^0 /);
    cluster.setIdleStep(50);
    await cluster.until(() => resolutions().length === 1, 15_000);
  }));

it('corruption that a backup reports restarts no member, until one reads it and writes it again for all', () =>
  withFileFixture({ stepMs: 8 }, async (site) => {
    const { cluster, followers } = site;
    const fixture = new BackupFixture(cluster as unknown as BackupFixture['cluster']);
    await site.append('a', 1000);
    await cluster.snapshot();
    cluster.nodes.map(({ disk }) => disk.flipBit(pathOf('a'), 99));
    expect(await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints])).toMatch(/^1 /);
    await cluster.until(() => cluster.nodes.every((node) => corruptBytes(node) === 1000), 5000);
    await cluster.throughout(2000, () => expect(site.reports(/must restart/)).toEqual([]));
    expect(site.holes(followers[0], 'a')).toBe('0-1000');
    expect(corruptionAt(followers[0], 'a', 0)?.isRepairing).toBe(true);
    cluster.setIdleStep(50);
    await cluster.until(() => site.reports(/service file repaired/).length === 2, 30_000);
    await site.expectWhole();
  }));

it('a member alone writes again what its log has, also from before its newest snapshot', () =>
  withFileFixture({ nodes: 1, stepMs: 8 }, async (site) => {
    const { cluster, leader } = site;
    await site.append('a', 70_000);
    await cluster.snapshot();
    leader.disk.flipBit(pathOf('a'), 500);
    const { service } = leader;
    expect(site.holes(leader, 'a')).toBe('0-70000');
    await cluster.until(() => leader.service !== service);
    await site.expectWhole();
    expect(hasReported(leader, 'is still corrupt')).toBe(false);
  }));

it('a member alone starts and continues without its files, and the advised repair brings them back', () =>
  withFileFixture({ ...PURGING, nodes: 1, allowsNodeFailures: true }, async (site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    const repair = await backUp(site);
    await site.append('a1', 100);
    await cluster.snapshot();
    await site.fillLog();
    await cluster.snapshot();
    await cluster.until(() => !leader.disk.files().includes('/data/archive/0-262144.rec'));
    await leader.stop();
    cluster.world.platform(leader.host.name).files.rename(FILES_DIRECTORY, '/data/elsewhere');
    await cluster.recover();
    expect(hasReported(leader, 'the directory with ALL files of a service is missing')).toBe(true);
    await site.append('a', 100);
    await cluster.snapshot();
    expect([site.holes(leader, 'a'), corruptBytes(leader), leader.isReady]).toEqual(['0-70000', 210_100, true]);
    site.call('check a').catch(() => undefined);
    await cluster.until(() => !leader.isRunning);
    expect(leader.failure?.message).toContain('cluster-tool /data/cluster repair BACKUP_DIR');
    expect(site.reports(/force-new-cluster|must restart/)).toEqual([]);
    expect(await repair(leader)).toMatch(/^1 .*repairedBytes=210000 corruptBytes=100/s);
    await cluster.recover();
    expect([await site.call('check a'), site.holes(leader, 'a1')]).toEqual(['70100', '70000-70100']);
  }));

it('members whose entry needs a block without any copy wait, and continue after a repair of one of them', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    const repair = await backUp(site);
    for (const node of cluster.nodes) {
      node.disk.flipBit(pathOf('a'), 25_000);
    }
    site.call('check a').catch(() => undefined);
    await cluster.until(() => site.reports(/newer snapshots. To repair the file from a backup/).length >= 2);
    cluster.setIdleStep(50);
    await cluster.throughout(5000, () => expect(site.reports(/must restart/).length).toBeLessThanOrEqual(6));
    expect(site.reports(/force-new-cluster/)).toEqual([]);
    expect(await repair(leader)).toMatch(/^0 /);
    await site.expectWhole();
  }));

it('a member that responds with an error may still have a copy', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    const [witness, other] = site.followers;
    await writeAndPurge(site);
    [leader, other].forEach(({ disk }) => void disk.flipBit(pathOf('a'), 25_000));
    witness.host.disk.faults.failNext({ operation: 'open', pathIncludes: pathOf('a') }, 'EMFILE');
    expect(site.holes(leader, 'a')).toBe('20000-30000');
    await cluster.until(() => corruptionAt(leader, 'a', 20_000)?.isRepairing === false);
    expect(corruptionAt(leader, 'a', 20_000)).toMatchObject({
      mayHaveCopy: true,
      problem: expect.stringMatching(/EMFILE/),
    });
    await cluster.until(() => site.holes(leader, 'a') === '');
  }));
