// SPDX-License-Identifier: Apache-2.0
/**
 * A member that is missing a part of its service's files gets it from the others. See
 * docs/internals/recovery.md#service-files.
 */
import { hasReported } from './counter-service.ts';
import { type FileFixture, type FileNode, PURGING, pathOf, withFileFixture, writeAndPurge } from './file-fixture.ts';

/** Starts a node. @returns the files that it writes until it is whole. */
async function copiesOf(site: FileFixture, node: FileNode): Promise<string[]> {
  node.start();
  const writes = site.watch(node, 'write');
  await site.expectWhole();
  return [...new Set(writes)];
}

it('a start copies only the missing and the short file, and keeps its snapshots', () =>
  withFileFixture(PURGING, async (site) => {
    const [node] = site.followers;
    await writeAndPurge(site);
    await node.stop();
    node.disk.delete(pathOf('a'));
    node.disk.truncate(pathOf('a1'), 69_000);
    expect(await copiesOf(site, node)).toEqual(['a.dat', 'a1.dat']);
    expect(site.reports(/\d copied/)).toEqual([expect.stringContaining('service files: fileCount=2 length=80000')]);
  }));

it('an empty disk, a member that joins and a standby get all files, and one left behind gets what is new', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    const [wiped, behind] = site.followers;
    await site.append('gone', 100);
    await writeAndPurge(site);
    wiped.wipeDisk();
    await cluster.recover();
    await site.expectWhole();
    await behind.stop();
    await site.append('a', 600_000);
    await site.append('new', 20);
    await site.delete('gone');
    await site.fillLog();
    await cluster.snapshot();
    await cluster.until(() => [site.leader, wiped].every((node) => !site.has(node, 'gone')));
    expect(await copiesOf(site, behind)).toEqual(['a.dat', 'new.dat']);
    expect(site.reports(/copied service files/).at(-1)).toContain('fileCount=2 length=600020');
    await cluster.until(() => !site.has(behind, 'gone'));
    cluster.addNode().start();
    await site.expectWhole();
    cluster.addNode({ standby: true }).start();
    await site.expectWhole();
  }));

it('a file whose last sector is bad gets its rest, and that sector', () =>
  withFileFixture(PURGING, async (site) => {
    const [behind, other] = site.followers;
    await site.append('gone', 100);
    await writeAndPurge(site);
    await behind.stop();
    behind.disk.addBadSector(pathOf('a1'), 69_999);
    await site.append('a1', 1000);
    await site.delete('gone');
    await site.fillLog();
    await site.cluster.snapshot();
    await site.cluster.until(() => [site.leader, other].every((node) => !site.has(node, 'gone')));
    expect(await copiesOf(site, behind)).toContain('a1.dat');
  }));

it('a read of a corrupt block ends the entry without a response, even if the service catches it, and the file is repaired', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    leader.disk.flipBit(pathOf('a1'), 5);
    const writes = site.watch(leader, 'write');
    expect(await site.call('swallow a1')).toBe('70000');
    await site.expectWhole();
    expect(writes).toEqual(['a1.dat']);
    expect(hasReported(leader, `path=${pathOf('a1')}: the service needs a file block that is corrupt`)).toBe(true);
    expect(cluster.nodes.some((node) => hasReported(node, 'diverged'))).toBe(false);
  }));

it('a member alone repairs from its log what lies after a snapshot, and otherwise reports what to do', () =>
  withFileFixture({ ...PURGING, nodes: 1, allowsNodeFailures: true }, async (site) => {
    const { cluster, leader } = site;
    await writeAndPurge(site);
    await site.append('a', 70_000);
    leader.disk.flipBit(pathOf('a'), 100_000);
    const { service } = leader;
    site.call('check a').catch(() => undefined);
    await cluster.until(() => leader.service !== service);
    await site.expectWhole();
    const intact = leader.disk.copy(pathOf('a2'));
    leader.disk.flipBit(pathOf('a2'), 7);
    cluster.setIdleStep(50);
    await cluster.until(() => hasReported(leader, 'there is no other member'), 130_000);
    expect(leader.isReady).toBe(true);
    site.call('check a2').catch(() => undefined);
    await cluster.until(() => !leader.isRunning);
    expect(leader.failure?.message).toMatch(
      /a2\.dat: the service needs a file block.*cluster repair BACKUP_DIR.*restore the same backup/s,
    );
    leader.disk.restore(intact);
    await cluster.recover();
    await site.expectWhole();
  }));

it('the scrub finds a flipped bit that is never read, and the repair skips a source with a corrupt copy', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    await writeAndPurge(site);
    const corrupt = cluster.nodes.slice(0, 2);
    for (const node of corrupt) {
      node.disk.flipBit(pathOf('a'), 1000 + node.id);
    }
    cluster.setIdleStep(50);
    await cluster.until(() => corrupt.every((node) => hasReported(node, 'a.dat: blocks are corrupt')), 130_000);
    await cluster.until(() => site.reports(/service file repaired/).length === 2);
    await site.expectWhole();
  }));

it('members that each lack other files repair each other, in whatever order they start', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    await writeAndPurge(site);
    for (const node of cluster.nodes) {
      node.kill();
      // Each file is left on one member only.
      for (const name of ['a', 'a1', 'a2'].filter((_, index) => index !== node.id)) {
        node.disk.delete(pathOf(name));
      }
    }
    cluster.setIdleStep(50);
    for (const node of cluster.nodes.slice(0, 2)) {
      node.start();
      await cluster.until(() => hasReported(node, 'member 2: it could not be reached'));
    }
    await cluster.recover();
    await cluster.until(() => site.reports(/service file repaired/).length === 3);
    await site.expectWhole();
  }));

it('a member whose files differ is found to diverge at the next snapshot, and writes them again', () =>
  withFileFixture({ ...PURGING, checksDeterminism: false }, async (site) => {
    const { cluster } = site;
    const [node] = site.followers;
    await writeAndPurge(site);
    node.service.isFaulty = true;
    await site.append('a', 70_000);
    await site.append('b', 70_000);
    cluster.requestSnapshot();
    await cluster.until(() => hasReported(node, 'diverged') && !node.service.isFaulty);
    await site.expectWhole();
  }));

it('retention keeps a deleted file while a member copies it', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    const [node, other] = site.followers;
    await site.append('slow', 100, 30);
    await site.append('last', 100);
    await writeAndPurge(site);
    node.wipeDisk();
    node.start();
    await cluster.until(() => site.has(node, 'slow'));
    node.disk.slowSyncs(100);
    await site.delete('last');
    const count = site.leader.counter('SNAPSHOT_COUNT')?.get() ?? 0;
    cluster.requestSnapshot();
    await cluster.until(() =>
      [site.leader, other].every((each) => each.counter('SNAPSHOT_COUNT')?.get() === count + 1),
    );
    expect(site.has(node, 'last')).toBe(false);
    await cluster.until(() => site.has(node, 'last'));
    node.disk.heal();
    await site.expectWhole();
    await cluster.until(() => [site.leader, other].every((each) => !site.has(each, 'last')));
    expect(hasReported(node, 'no intact copy')).toBe(false);
  }));
