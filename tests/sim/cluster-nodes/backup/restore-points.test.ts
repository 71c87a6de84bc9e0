// SPDX-License-Identifier: Apache-2.0
/** Restore points. See docs/internals/recovery.md#backups. */
import { BackupDirectory, backupFileSources } from '@aeron/cluster/restore-points/backup-directory';
import { StoredLog } from '@aeron/cluster/tools/stored-log';
import { encodeFormatHeaders, FORMATS } from '@aeron/core/internal';
import { FileFixture, PURGING, pathOf, writeAndPurge } from '../file-fixture.ts';
import { BACKUP, PROPERTIES, VAULT } from './backup-fixture.ts';
import { BackupHost, onBackupHost } from './backup-host.ts';

const RESTORE = 'restore /new/cluster /new/archive';
const OFTEN = { ...PROPERTIES, 'aeron.cluster.backup.interval': '1s' };

it('a run continues after a purge, copies only what is new, and each point restores independently', () =>
  onBackupHost(PURGING, async (vault, site) => {
    await site.append('z', 500);
    const first = await vault.backUp();
    expect(first.text).toContain('snapshotPosition=none');
    await writeAndPurge(site);
    const second = await vault.backUp();
    expect((await vault.backUp()).addedBytes).toBe(0);
    await site.append('a', 500);
    await site.delete('a1');
    await site.cluster.snapshot();
    await site.cluster.until(() => !site.has(site.leader, 'a1'));
    await site.append('a', 27);
    const reads = site.watch(site.leader, 'read');
    const last = await vault.backUp();
    expect(last.addedBytes).toBeLessThan(5000);
    expect(reads.filter((name) => name === 'a.dat')).toHaveLength(1);
    expect(await vault.run('list-points')).toMatch(/^0 (point=\d time=.*\n {2}covers .*\n?){4}$/);
    for (const { pointId, lengths } of [first, second]) {
      await vault.expectRestore({ pointId }, lengths);
    }
    expect(await vault.run('prune-points', { keepLast: 1, isDryRun: true })).toContain('ids=[1,2,3]');
    expect(await vault.run('prune-points', { keepLast: 1, keepWithinMs: '1d' })).toBe(
      '0 retained restore points: count=4',
    );
    expect(await vault.run('prune-points', { keepWithinMs: 0 })).toMatch(/ids=\[1,2,3\] freedBytes=7\d{4}\n/);
    await vault.expectRestore({}, last.lengths);
  }));

it('a restore ends at a time or a position, also between the snapshots of two points', () =>
  onBackupHost({}, async (vault, site) => {
    const { cluster, leader } = site;
    await site.append('a', 100);
    await cluster.snapshot();
    await vault.backUp();
    await site.append('a', 200);
    await cluster.advance(50);
    const lengths = new Map(site.lengths);
    const targets = [new Date(leader.host.epochMs()).toISOString(), String(leader.counter('COMMIT_POSITION')?.get())];
    await cluster.advance(50);
    await site.delete('a');
    await cluster.snapshot();
    await vault.backUp();
    for (const to of targets) {
      await vault.expectRestore({ to }, lengths);
    }
    for (const to of ['99999999', '1999-01-01T00:00Z', '2999-01-01T00:00Z']) {
      expect(await vault.run(RESTORE, { to })).toMatch(
        /^INVALID_ARGUMENT .*does not cover.*point \d covers.*list-points/,
      );
    }
    expect(await vault.run(RESTORE, { to: '2030-01-01T00:00' })).toContain('a time with its zone');
    expect(await vault.run(RESTORE, { pointId: 9 })).toContain('restore point not found');
    expect(await vault.run('invalidate-latest-snapshot')).toMatch(/^INVALID_ARGUMENT .*is a backup.*restore .*--point/);
  }));

it('a directory takes points of a new incarnation, whose files have the same names and other bytes', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 100);
    const first = await vault.backUp();
    await site.append('a', 300);
    await site.cluster.snapshot();
    const old = await vault.backUp();
    await vault.expectRestore({ pointId: 1 }, first.lengths);
    const restored = new FileFixture(site.cluster, await site.cluster.connect(), []);
    restored.lengths.set('a', 100);
    await vault.accept('is a different incarnation than at the previous backup');
    await restored.append('a', 150);
    await restored.append('a', 150);
    await site.cluster.snapshot();
    const young = await new BackupHost(restored).backUp();
    expect(await vault.run(RESTORE, { to: '256' })).toMatch(/different cluster incarnations .* --point 1 or --point 3/);
    expect(backupFileSources(vault.files, BACKUP).map(({ label }) => label.at(-1))).toEqual(['4', '2']);
    for (const [{ pointId, lengths }, blockCount] of [
      [old, 2],
      [young, 3],
    ] as const) {
      await vault.expectRestore({ pointId }, lengths);
      expect(site.leader.service.cluster?.files.scan('a', 0, 400)).toHaveLength(blockCount);
    }
  }));

it('a run finds the corruption in the parts that it would share, and repairs the older points', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 7000, 2);
    await site.cluster.snapshot();
    await site.append('a', 30);
    await vault.backUp();
    await site.append('a', 30);
    const { lengths } = await vault.backUp();
    const [point] = vault.points;
    const filePart = point?.files[0]?.parts[0]?.name;
    [filePart, point?.log.parts[0]?.name, point?.snapshots[1]?.parts[0]?.name].map((name) => vault.flip(name));
    vault.files.deleteFile(`${BACKUP}/${point?.files[1]?.parts[0]?.name}`);
    expect(await vault.run('prune-points', { keepLast: 1 })).toMatch(/^1 .*nothing was deleted/s);
    expect((await vault.backUp()).text.match(/is corrupt/g)).toHaveLength(4);
    expect(await vault.run('verify-backup')).toMatch(/^0 .*points=3/);

    vault.flip(filePart);
    expect((await vault.backUp({ isQuick: true })).addedBytes).toBe(0);
    expect(await vault.run(RESTORE)).toMatch(/checksum does not match.*verify-backup/);
    expect(vault.host.disk.filesBelow('/new')).toEqual([]);
    expect(await vault.run('verify-backup')).toMatch(/^1 .*corruptPoints=\[1,2,3,4\]/s);
    expect(await vault.run('list-points')).toContain('CORRUPT');
    expect((await vault.backUp({ isQuick: true })).addedBytes).toBe(7000);

    vault.flip('points/00000005.point');
    expect(await vault.run(RESTORE)).toContain('manifest is corrupt');
    await vault.expectRestore({ pointId: 2 }, lengths);
    vault.files.write(`${BACKUP}/points/00000005.point`, encodeFormatHeaders({ ...FORMATS.restorePoint, version: 2 }));
    expect(await vault.run('backup')).toMatch(/newer release: .* version=2/);
  }));

it('a run continues from a newer snapshot if the member deletes what it is copying', () =>
  onBackupHost(PURGING, async (vault, site) => {
    const { cluster, leader } = site;
    const { faults } = vault.host.disk;
    await writeAndPurge(site);
    faults.syncMs = Number.POSITIVE_INFINITY;
    const running = vault.backUp();
    await cluster.until(() => vault.host.disk.filesBelow(BACKUP).filter((path) => path.endsWith('.new')).length >= 2);
    await site.delete('a1');
    await site.fillLog();
    await cluster.snapshot();
    await cluster.until(() => !site.has(leader, 'a1'));
    faults.syncMs = 1;
    const { text, lengths } = await running;
    expect(text).toContain('retrying the backup: the member purged the snapshot');
    await vault.expectRestore({}, lengths);
  }));

it('a run finds the leader, takes each block from a member that has it, and takes no uncommitted log', () =>
  onBackupHost({ nodes: 3 }, async (vault, site) => {
    const { cluster, followers, leader } = site;
    const backUpFrom = (directory: string, id: number) =>
      vault.fixture.tool(VAULT, directory, ['backup', `${vault.fixture.endpoints.split(',')[id]}`]);
    await site.append('a', 1000, 2);
    await cluster.snapshot();
    leader.disk.flipBit(pathOf('a'), 99);
    expect(await backUpFrom(BACKUP, followers[0].id)).toMatch(/^0 /);
    cluster.nodes.map(({ disk }) => disk.flipBit(pathOf('a1'), 99));
    expect(await backUpFrom('/other', leader.id)).toMatch(
      /^1 .*incomplete: no intact copy.*name=a1.*repair BACKUP_DIR/s,
    );
    followers.map((node) => node.kill());
    site.call('append a 50 1').catch(() => undefined);
    expect(await backUpFrom(BACKUP, leader.id)).toMatch(/^1 /);
    expect(vault.points).toHaveLength(1);
  }));

it('a following backup continues after a failover, prunes, and can be read meanwhile', () =>
  onBackupHost({ ...PURGING, nodes: 3 }, async (vault, site) => {
    const { cluster } = site;
    const stop = new AbortController();
    const untilCaughtUp = () =>
      cluster.until(
        () => vault.points.at(-1)?.log.stopPosition === (cluster.leader?.counter('COMMIT_POSITION')?.get() ?? -1),
      );
    const following = vault.run('backup', { follow: true, keepLast: 1, properties: OFTEN, signal: stop.signal });
    await untilCaughtUp();
    const [first] = vault.points;
    await site.append('z', 100);
    await untilCaughtUp();
    expect(await vault.run(RESTORE, { pointId: 1 })).toContain(`logPosition=${first?.log.stopPosition} point=1`);
    expect(await vault.run('backup')).toContain('another command is modifying');
    const reader = new BackupDirectory(vault.files, BACKUP).lockToRead();
    const hasFirstPart = () => vault.files.kind(`${BACKUP}/${first?.log.parts[0]?.name}`) === 'file';
    await writeAndPurge(site);
    await cluster.until(() => vault.points[0]?.snapshots.length === 2);
    await cluster.advance(200);
    expect(hasFirstPart()).toBe(true);
    reader.close();
    site.leader.kill();
    await cluster.until(() => cluster.leader !== undefined);
    await site.delete('z');
    await untilCaughtUp();
    await cluster.until(() => !hasFirstPart());
    stop.abort();
    expect(await following).toMatch(/^0 .*retrying the backup.*up to date/s);
    await vault.expectRestore({}, new Map(site.lengths));
  }));

it('a following backup notices within seconds that its member is killed, and asks the others first', () =>
  onBackupHost({ nodes: 3 }, async (vault, { cluster, leader }) => {
    const stop = new AbortController();
    const lines: string[] = [];
    const properties = {
      ...PROPERTIES,
      'aeron.image.liveness.timeout': '10s',
      'aeron.archive.message.timeout': '10s',
      'aeron.cluster.backup.response.timeout': '10s',
    };
    // The second attempt would start with the second endpoint.
    const endpoints = vault.fixture.endpoints.split(',');
    const ordered = endpoints.toSpliced(leader.id, 1).toSpliced(1, 0, `${endpoints[leader.id]}`);
    const options = { follow: true, properties, signal: stop.signal, print: (line: string) => void lines.push(line) };
    const following = vault.run(`backup ${ordered}`, options);
    await cluster.until(() => lines.length === 1);
    leader.kill();
    await cluster.until(() => lines.length === 3, 7000);
    stop.abort();
    await following;
    expect(lines.join('\n')).toMatch(
      /up to date.*\n.*retrying the backup: no response from the member.*\n.*up to date/,
    );
  }));

it('a following backup exits with an error if the cluster stays down', () =>
  onBackupHost({}, async (vault, site) => {
    site.leader.kill();
    expect(await vault.run('backup', { follow: true, followTimeoutMs: '4s' })).toMatch(/^1 .*incomplete: no member/s);
  }));

it('a full disk stops a backup safely, and a restore checks the free space first', () =>
  onBackupHost({}, async (vault, site) => {
    await site.append('a', 70_000, 4);
    await site.cluster.snapshot();
    await vault.backUp();
    await site.append('a', 100);
    vault.host.disk.faults.failNext({ operation: 'write', pathIncludes: '.part' }, 'ENOSPC');
    expect(await vault.run('backup', { follow: true })).toMatch(/^1 .*ENOSPC.*prune-points/);
    const platform = site.cluster.world.platform(VAULT);
    platform.files.usableSpace = () => 250_000;
    expect(await vault.run(RESTORE, { platform })).toMatch(/^STORAGE_SPACE .*nothing was written/);
    platform.files.usableSpace = () => 450_000;
    expect(await vault.run(RESTORE, { platform })).toMatch(/^0 member restored(?!.*Grants and limits)/s);
  }));

it('corruption without a copy fails a run, and the advice leads to a point with all else', () =>
  onBackupHost(PURGING, async (vault, site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    leader.disk.flipBit(pathOf('a2'), 15_000);
    expect(await vault.run('backup')).toMatch(/^1 .*name=a2.*CLUSTER_DIR repair BACKUP_DIR\. Then back up again/s);
    await site.call('give-up a2 10000 20000');
    expect(await vault.fixture.tool(leader.host.name, '/data/cluster', ['snapshot'])).toMatch(/^0 /);
    await site.fillLog();
    await site.append('b', 100);
    const reads = site.watch(leader, 'read');
    await vault.backUp();
    expect(reads).not.toContain('a1.dat'); // the failed run has copied it
    cluster.permitLoss();
    await vault.fixture.restoreAll();
    await cluster.until(() => leader.service.cluster?.files.length('b') === 100);
    expect(['a', 'a1', 'a2'].map((name) => site.holes(leader, name))).toEqual(['', '', '10000-20000']);
  }));

it.each([false, true])('a run that may not delete parts ends, and prunes only once: follow=%s', (follow) =>
  onBackupHost({}, async (vault) => {
    await vault.backUp();
    await vault.backUp();
    const unused = `${'0'.repeat(32)}.part`;
    vault.files.write(`${BACKUP}/archive/${unused}`, Buffer.from('unused'));
    vault.host.disk.faults.failNext({ operation: 'delete', pathIncludes: unused, count: 4 }, 'EPERM');
    const text = await vault.run('backup', { follow, keepLast: 2 });
    expect(text).toMatch(/^1 .*EPERM/s);
    expect(vault.points.map(({ id }) => id)).toEqual([2, 3]);
  }),
);

it('a following backup that connects again continues with its point, and evicts no older point', () =>
  onBackupHost({}, async (vault, site) => {
    const { cluster, leader } = site;
    await vault.backUp();
    await site.append('a', 100);
    const stop = new AbortController();
    const following = vault.run('backup', { follow: true, keepLast: 2, signal: stop.signal });
    await cluster.until(() => vault.points.length === 2);
    const stopPosition = vault.points.at(-1)?.log.stopPosition ?? 0;
    leader.kill();
    await cluster.recover();
    await cluster.until(() => (vault.points.at(-1)?.log.stopPosition ?? 0) > stopPosition);
    stop.abort();
    expect(await following).toMatch(/^0 .*retrying the backup/s);
    expect(vault.points.map(({ id }) => id)).toEqual([1, expect.any(Number)]);
    await vault.expectRestore({}, new Map(site.lengths));
  }));

it('a run continues without the log between two points if the member has corruption there', () =>
  onBackupHost({}, async (vault, site) => {
    await vault.backUp();
    await site.fillLog();
    await site.append('a', 100);
    await site.cluster.snapshot();
    site.leader.disk.flipBit('/data/archive/0-0.rec', 100_000);
    expect((await vault.backUp()).text).toMatch(/retrying the backup: .*corrupt frame.*backup is complete/s);
    site.cluster.permitLoss();
    await vault.fixture.restoreAll();
    await site.expectWhole();
  }));

it('inspect and compare reject --archive-dir for restore points, which have no archive', () =>
  onBackupHost({}, async (vault) => {
    await vault.backUp();
    const call = { platform: { files: vault.files }, directory: BACKUP, settings: { archiveDirectoryName: '/other' } };
    expect(() => new StoredLog(call as never)).toThrow('--archive-dir');
  }));
