// SPDX-License-Identifier: Apache-2.0
/**
 * Backups, restores, a forced new cluster and the snapshots of a standby carry the files of a service. See
 * docs/internals/recovery.md#service-files.
 */
import { AeronArchive } from '@aeron/archive/low-level';
import { KEY_PROPERTIES, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { MessageWriter } from '../../../../packages/cluster/src/protocol/message-writer.ts';
import { type FileFixture, pathOf, withFileFixture } from '../file-fixture.ts';
import { BACKUP, BackupFixture, PROPERTIES, VAULT } from './backup-fixture.ts';

function backupFixtureOf({ cluster }: FileFixture): BackupFixture {
  return new BackupFixture(cluster as unknown as BackupFixture['cluster']);
}

it('the mirror of a ClusterBackup has the files, and a restore brings them back', () =>
  withFileFixture({ nodes: 1, stepMs: 4 }, async (site) => {
    const fixture = backupFixtureOf(site);
    await site.append('a', 70_000, 3);
    await site.cluster.snapshot();
    await site.append('a', 27);
    await fixture.mirror();
    await expect(fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints])).rejects.toThrow('a dedicated directory');
    site.cluster.permitLoss();
    await fixture.restoreAll();
    await site.expectWhole();
  }));

it('a forced new cluster keeps the files, and gives them to a member that joins', () =>
  withFileFixture(
    { stepMs: 8, properties: { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' } },
    async (site) => {
      const { cluster } = site;
      const [survivor] = site.followers;
      await site.append('a', 70_000);
      await cluster.snapshot();
      await site.append('a', 20);
      await site.expectWhole();
      await survivor.stop();
      for (const node of cluster.nodes) {
        node.kill();
      }
      cluster.permitLoss();
      expect(await backupFixtureOf(site).tool(survivor.host.name, '/data/cluster', ['force-new-cluster'])).toMatch(
        /^0 /,
      );
      survivor.start();
      await site.expectWhole([survivor]);
      const added = cluster.addNode();
      added.start();
      await site.expectWhole([survivor, added]);
    },
  ));

it('with keys, a replica may read the files, and no name leads out of their directory', () =>
  withFileFixture(
    {
      nodes: 1,
      stepMs: 4,
      properties: KEY_PROPERTIES,
      prepare: ({ world }) => {
        const { cryptography } = world.platform('clients');
        const roles = { node0: 'member', clients: 'client', [VAULT]: 'replica' } as const;
        const keys = Object.entries(roles).map(([name, role]) => testKey(cryptography, name, role));
        for (const key of keys) {
          writeKeys(world, key.name, key, keys);
        }
      },
    },
    async (site) => {
      const { cluster, leader } = site;
      const fixture = backupFixtureOf(site);
      await site.append('a', 100);
      await cluster.snapshot();
      const properties = { ...PROPERTIES, ...KEY_PROPERTIES };
      expect(await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints], { properties })).toMatch(
        /^0 .*backup is complete/s,
      );
      const local = await AeronArchive.connect({
        platform: cluster.world.platform(leader.host.name),
        aeronDirectoryName: '/dev/shm/aeron',
        controlRequestChannel: 'aeron:ipc',
      });
      const errorOf = async ({ session }: AeronArchive, request: { isDone: boolean; error: Error | undefined }) => {
        await cluster.until(() => session.poll() >= 0 && request.isDone);
        return request.error?.message;
      };
      const read = (archive: AeronArchive, changes: object = {}) => {
        const fields = { clusterId: 0, serviceId: 0, fileName: 'a.dat', position: 0, length: 100, ...changes };
        return errorOf(archive, archive.session.request('ReadFileRequest', fields));
      };
      const share = (archive: AeronArchive, path: string) =>
        errorOf(archive, archive.session.request('ShareFilesRequest', { clusterId: 0, directory: Buffer.from(path) }));
      expect(await share(local, '/data')).toContain('only a directory named service-files');
      expect(await read(local)).toBeUndefined();
      expect(await read(local, { position: 1 })).toBeUndefined();
      // A flood of false reports costs at most one check of the file in a second.
      const reads = site.watch(site.leader, 'read');
      const report = (position: number) => read(local, { position, length: 0 });
      await Promise.all(Array.from({ length: 80 }, (_, position) => report(position)));
      await cluster.advance(2500);
      expect([1, 2]).toContain(reads.filter((name) => name === 'a.dat').length);
      for (const changes of [
        { fileName: '../../node-state.dat' },
        { serviceId: -1 },
        { position: -1 },
        { length: 2 ** 30 },
      ]) {
        expect(await read(local, changes)).toContain('invalid file request');
      }
    },
  ));

it.each(['when asked', 'when it starts'])(
  "a member takes the snapshot of a standby %s, with that snapshot's files",
  (when) =>
    withFileFixture(
      { nodes: 1, stepMs: 4, properties: { 'aeron.cluster.accept.standby.snapshots': 'true' } },
      async (site) => {
        const { cluster, leader } = site;
        const fixture = backupFixtureOf(site);
        const tool = (command: string) => fixture.tool('node0', '/data/cluster', [command]);
        const countOf = (type: string) =>
          fixture.entries('node0', '/data/cluster').filter((entry) => entry.type === type && entry.isValid).length;
        await site.append('a', 70_000, 2);
        await cluster.snapshot();
        await fixture.mirror();
        const { platform } = await fixture.startArchive();
        const { aeron, session } = await AeronArchive.connect({ platform });
        session.request('ShareFilesRequest', { clusterId: 0, directory: Buffer.from(`${BACKUP}/service-files`) });
        // The state stays the same over this entry, so the backup's snapshot is what a standby would take.
        expect(await tool('standby-snapshot')).toMatch(/^0 /);
        const set = fixture.entries(VAULT, BACKUP).filter(({ type }) => type === 'SNAPSHOT');
        const position = (): number => leader.counter('COMMIT_POSITION')?.get() ?? 0;
        await cluster.until(() => position() > (set[0]?.logPosition ?? 0));
        const snapshots = set.map((entry) => ({ ...entry, logPosition: position(), archiveEndpoint: `${VAULT}:8010` }));
        const responseTo = { responseStreamId: 1, responseChannel: `aeron:udp?endpoint=${VAULT}:8030` };
        await aeron.addSubscription(responseTo.responseChannel, responseTo.responseStreamId);
        const publication = await aeron.addExclusivePublication('aeron:udp?endpoint=node0:9003', 108);
        const fields = {
          ...responseTo,
          correlationId: 7,
          encodedCredentials: new Uint8Array(0),
          version: 0,
          snapshots,
        };
        await cluster.until(() => new MessageWriter().send(publication, 'StandbySnapshot', fields));
        await cluster.until(() => countOf('STANDBY_SNAPSHOT') === 2);
        if (when === 'when asked') {
          await tool('replicate-standby-snapshot');
        } else {
          await leader.stop();
          leader.disk.delete(pathOf('a1'));
          leader.start();
        }
        await cluster.until(() =>
          fixture
            .entries('node0', '/data/cluster')
            .some(
              (entry) =>
                entry.type === 'SNAPSHOT' && entry.serviceId === -1 && entry.logPosition === snapshots[0]?.logPosition,
            ),
        );
        await site.expectWhole();
      },
    ),
);
