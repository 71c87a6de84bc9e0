// SPDX-License-Identifier: Apache-2.0
/**
 * Restoring and pruning use one clock and one cluster, and a point reaches as far back as its member. See
 * docs/internals/recovery.md#backups.
 */
import { SlewedClock } from '@aeron/cluster/state/cluster-clock';
import { variants } from '../../../support/variants.ts';
import { PURGING, writeAndPurge } from '../file-fixture.ts';
import { momentOf, onBackupHost } from './backup-host.ts';

const RESTORE = 'restore /new/cluster /new/archive';
const DAY_MS = 86_400_000;

afterEach(() => jest.restoreAllMocks());

it("the clock of the backup's machine decides neither what is restored nor what is pruned", () =>
  onBackupHost({}, async (vault, site) => {
    vault.host.setClockBy(DAY_MS);
    await site.append('a', 100);
    await vault.backUp();
    await site.append('a', 200);
    const { to, lengths } = await momentOf(site);
    await site.delete('a');
    expect(await vault.run(RESTORE, { to })).toContain('does not cover');
    await vault.backUp();
    vault.host.setClockBy(365 * DAY_MS);
    await vault.backUp({ keepWithinMs: '14d' });
    expect(vault.points).toHaveLength(3);
    await vault.expectRestore({ to }, lengths);
  }));

it('the last point before a mistake stays, even if the cluster was idle for longer than --keep-within', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 100);
    await vault.backUp();
    await site.cluster.advance(2000);
    await vault.backUp();
    await site.delete('a');
    await vault.backUp({ keepWithinMs: '1s' });
    expect(vault.points.map(({ id }) => id)).toEqual([2, 3]);
  }));

it('an emptied server is backed up only once it is accepted, and the old points stay until they are dropped', () =>
  onBackupHost({}, async (vault, { cluster, leader }) => {
    await vault.backUp();
    cluster.permitLoss();
    leader.wipeDisk();
    await cluster.recover();
    await vault.accept('is a different incarnation than at the previous backup', {
      keepLast: 1,
      acceptedIncarnation: 'another',
    });
    expect((await vault.backUp({ keepLast: 1 })).text).toMatch(/ids=\[2\].*earlier incarnations are retained/s);
    const [old, young] = vault.points.map(({ incarnation }) => ({ droppedIncarnation: incarnation }));
    expect(await vault.run('prune-points', young)).toContain('only the restore points of an earlier incarnation');
    expect(await vault.run('prune-points', old)).toMatch(/^0 .*ids=\[1\]/s);
  }));

it('a server whose disk is reverted to an older state counts as another incarnation', () =>
  onBackupHost({}, async (vault, site) => {
    const { cluster, leader } = site;
    const { files } = cluster.world.platform(leader.host.name);
    await site.append('a', 100);
    const image = leader.host.disk.filesBelow('/data').map((path) => [path, files.read(path).slice()] as const);
    await site.append('a', 200);
    const { pointId, lengths } = await vault.backUp();
    cluster.permitLoss();
    leader.kill();
    image.forEach(([path, bytes]) => void cluster.world.platform(leader.host.name).files.write(path, bytes));
    await cluster.recover();
    await vault.accept('is missing log entries that the backup has', { keepLast: 1 });
    await vault.backUp({ keepLast: 1 });
    await vault.expectRestore({ pointId }, lengths);
  }));

it.each([
  ['begins its term at the same position', false],
  ['has had a further election', true],
])('a disk that was reverted is noticed after its log has grown again, if it %s', (_, restarts) =>
  onBackupHost({}, async (vault, site) => {
    const { cluster, leader } = site;
    const files = () => cluster.world.platform(leader.host.name).files;
    await site.append('a', 100);
    leader.kill();
    const image = leader.host.disk.filesBelow('/data').map((path) => [path, files().read(path).slice()] as const);
    await cluster.recover();
    await site.delete('a');
    await site.append('b', 200);
    const { pointId, lengths } = await vault.backUp();
    cluster.permitLoss();
    leader.kill();
    image.forEach(([path, bytes]) => void files().write(path, bytes));
    await cluster.recover();
    await site.call(`delete none ${'x'.repeat(1000)}`);
    if (restarts) {
      leader.kill();
      await cluster.recover();
    }
    await vault.accept('is missing log entries that the backup has', { keepLast: 1 });
    await vault.expectRestore({ pointId }, lengths);
  }),
);

it('corruption of the last entry that a point has copied does not count as another incarnation', () =>
  onBackupHost({}, async (vault, site) => {
    const { cluster, leader } = site;
    await site.append('a', 100);
    await vault.backUp();
    await site.append('a', 100);
    await cluster.snapshot();
    const { files } = cluster.world.platform(leader.host.name);
    const bytes = files.read('/data/archive/0-0.rec');
    const index = Buffer.from(bytes).indexOf('append a');
    files.write('/data/archive/0-0.rec', bytes.with(index, 0));
    expect((await vault.backUp()).text).toContain('omits the log');
  }));

it('pruning keeps a point with a corrupt manifest, if it may be the last one of an earlier incarnation', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 100);
    const { pointId, lengths } = await vault.backUp();
    site.cluster.permitLoss();
    site.leader.wipeDisk();
    await site.cluster.recover();
    await vault.accept('is a different incarnation than at the previous backup');
    vault.flip('points/00000001.point');
    expect((await vault.backUp({ keepLast: 1 })).text).toMatch(/ids=\[2\].*Replace that file/s);
    vault.flip('points/00000001.point');
    await vault.expectRestore({ pointId }, lengths);
  }));

it('a restored cluster offers no restore for a time in a gap between the points of its predecessor', () =>
  onBackupHost(PURGING, async (vault, site) => {
    await site.append('a', 100);
    const { pointId, lengths } = await vault.backUp();
    await site.append('a', 200);
    const { to } = await momentOf(site);
    await writeAndPurge(site);
    await vault.backUp();
    expect(await vault.run(RESTORE, { to })).toContain('does not cover');
    await vault.expectRestore({ pointId }, lengths);
    await vault.accept('is a different incarnation than at the previous backup');
    expect(await vault.run(RESTORE, { to })).toMatch(
      /point 2 shows that an earlier cluster incarnation.*add --point 3/,
    );
    await vault.expectRestore({ to, pointId: 3 }, lengths);
  }));

it('a restored cluster offers no restore for a time at which its predecessor had more', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 100);
    const { pointId, lengths } = await vault.backUp();
    await site.append('a', 200);
    await vault.backUp();
    const { to } = await momentOf(site);
    await vault.expectRestore({ pointId }, lengths);
    await vault.accept('is a different incarnation than at the previous backup');
    expect(await vault.run(RESTORE, { to })).toContain('Use --point 2 instead of --to');
    await vault.expectRestore({ to, pointId: 3 }, lengths);
  }));

it('a restore rejects a time that the log passes twice, as under a Java leader whose clock is set back', () =>
  onBackupHost({}, async (vault, site) => {
    const { to } = await momentOf(site);
    await site.append('a', 100);
    jest.spyOn(SlewedClock.prototype, 'time').mockReturnValue(Date.parse(to) - 10);
    await site.append('a', 100);
    jest.restoreAllMocks();
    await site.append('a', 100);
    await vault.backUp();
    expect(await vault.run(RESTORE, { to })).toMatch(/time moved backwards.*Pass a log position to --to/);
  }));

const KEEPING_TWO = { ...PURGING, properties: { ...PURGING.properties, 'aeron.cluster.retention.snapshots': '2' } };

const ORIGINS = [
  ['the start of the log', false],
  ['the oldest snapshot', true],
] as const;
const origins = variants(ORIGINS, ([, purges]) => purges);

it.each(origins)('a single point reaches back to %s, past a snapshot after the mistake', (_, purges) =>
  onBackupHost(purges ? KEEPING_TWO : {}, async (vault, site) => {
    if (purges) {
      await site.fillLog();
      await site.cluster.snapshot();
      await writeAndPurge(site);
    }
    await site.append('a', 100);
    const { to, lengths } = await momentOf(site);
    await site.delete('a');
    await site.cluster.snapshot();
    await site.cluster.advance(1000);
    await vault.backUp();
    expect((await vault.backUp({ keepLast: 1 })).addedBytes).toBe(0);
    const older = vault.points[0]?.older;
    expect(older?.snapshots).toHaveLength(purges ? 2 : 0);
    vault.flip(older?.log.parts[0]?.name);
    expect(await vault.run('verify-backup')).toMatch(/^1 .*only a restore to an earlier point with --to/s);
    await vault.backUp({ keepLast: 1 });
    await vault.expectRestore({ to }, lengths);
  }),
);
