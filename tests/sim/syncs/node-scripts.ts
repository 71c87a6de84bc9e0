// SPDX-License-Identifier: Apache-2.0
/** What whole nodes, their backups and cluster-tool guarantee for power failures. */
import { crc32 } from 'node:zlib';
import { AeronArchive } from '@aeron/archive/low-level';
import { storedRecordings } from '@aeron/archive/storage/stored-recordings';
import { Aeron } from '@aeron/client';
import { readNewestCopy, validEntries } from '@aeron/cluster/files/member-record';
import { MessageWriter } from '@aeron/cluster/protocol/message-writer';
import { BackupDirectory } from '@aeron/cluster/restore-points/backup-directory';
import { partsOf } from '@aeron/cluster/restore-points/manifest';
import type { Platform } from '@aeron/core/internal';
import { BACKUP, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { type BackupHost, onBackupHost } from '../cluster-nodes/backup/backup-host.ts';
import { pathOf } from '../cluster-nodes/file-fixture.ts';
import { describeMember, openMember } from './member-scripts.ts';
import type { PowerCuts, Script } from './power-cuts.ts';

const CLUSTER = '/data/cluster';
const ARCHIVE = '/data/archive';
const CONSENSUS_STREAM_ID = 108;
const NO_SNAPSHOT = 'vote=\\S+( term:\\S+)+';

const readMember = (platform: Platform): string => describeMember(openMember(platform, CLUSTER));

async function runTool({ fixture }: BackupHost, command: string): Promise<void> {
  expect(await fixture.tool('node0', CLUSTER, [command])).toMatch(/^0 /);
}

/** Runs a script on a single node that has a service's file and a snapshot. The node's record is watched. */
function afterSnapshot(run: (vault: BackupHost, cuts: PowerCuts) => Promise<void>, properties = {}): Script['run'] {
  return (cuts) =>
    onBackupHost({ seed: 1, properties }, async (vault, site) => {
      await site.append('a', 1000);
      await site.cluster.snapshot();
      cuts.watch(site.leader.host, readMember);
      await run(vault, cuts);
    });
}

/** Lists the ids of the restore points. @throws if a part is missing or corrupt. */
function readPoints({ files }: Platform): string {
  const { points, parts, corruptIds } = new BackupDirectory(files, BACKUP).load();
  for (const part of points.flatMap(partsOf)) {
    parts.read(part);
  }
  return [...points.map(({ id }) => id), ...corruptIds.map((id) => `${id} corrupt`)].join();
}

/** Counts the sets of snapshots that the record lists. @throws if their recordings or the log before them are lost. */
function readSnapshots(platform: Platform): string {
  const content = readNewestCopy(platform.files, CLUSTER)?.recordingLog ?? new Uint8Array();
  const snapshots = validEntries(content)?.filter(({ type, isValid }) => type === 'SNAPSHOT' && isValid) ?? [];
  const recordings = storedRecordings(platform.files, ARCHIVE);
  const endOf = (recordingId: number): number => {
    const { startPosition = 0, messages } = recordings?.get(recordingId) ?? {};
    return [...(messages?.(startPosition, Number.POSITIVE_INFINITY) ?? [])].at(-1)?.position ?? startPosition;
  };
  for (const { recordingId, logPosition } of snapshots) {
    expect(endOf(recordingId)).toBeGreaterThanOrEqual(Math.max(1, recordings?.get(recordingId)?.stopPosition ?? 0));
    expect(endOf(0)).toBeGreaterThanOrEqual(logPosition);
  }
  return `sets=${snapshots.length / 2}`;
}

export const NODE_SCRIPTS: readonly Script[] = [
  ...[pathOf('a'), `${ARCHIVE}/0-0.rec`, `${ARCHIVE}/1-0.rec`, `${ARCHIVE}/2-0.rec`].map(
    (slowPath): Script => ({
      title: `a listed snapshot has waited for the sync of ${slowPath}, even at sync level 0`,
      needs: [],
      run: (cuts) =>
        onBackupHost({ seed: 1, properties: { 'aeron.archive.file.sync.level': '0' } }, async ({ fixture }, site) => {
          const { cluster, leader } = site;
          leader.host.disk.faults.extraSyncMs = (path) => (path === slowPath ? 2000 : 0);
          await site.append('a', 1000);
          await cluster.until(() => cluster.requestSnapshot());
          await cluster.until(() => fixture.entries('node0', CLUSTER).some(({ type }) => type === 'SNAPSHOT'));
          cuts.watch(
            leader.host,
            (platform) => `${readSnapshots(platform)} fileLength=${platform.files.length(pathOf('a'))}`,
          );
          cuts.confirm('sets=1 fileLength=1000');
        }),
    }),
  ),
  {
    title: "the service's files of a snapshot survive",
    needs: [
      'file-maintenance.ts #startSync startSync',
      'file-maintenance.ts makeDurable #syncDirectories',
      'file-maintenance.ts #syncDirectories startDirectorySync',
    ],
    run: afterSnapshot(async ({ site }, cuts) => {
      cuts.watch(site.leader.host, ({ files }) => `${files.length(pathOf('a'))}`);
      cuts.confirm('1000');
      await site.append('b', 100);
      cuts.watch(site.leader.host, ({ files }) => `${files.length(pathOf('b'))}`);
      await cuts.change('100', () => site.cluster.snapshot());
    }),
  },
  {
    title: 'the commit position of a running member survives after a while',
    needs: ['recovery-monitor.ts #check syncCommit'],
    run: (cuts) =>
      onBackupHost({ seed: 1 }, async (_, site) => {
        await site.append('a', 1000);
        const position = site.leader.counter('COMMIT_POSITION')?.get();
        cuts.watch(site.leader.host, (platform) => `${openMember(platform, CLUSTER).record.commitPosition}`);
        await cuts.change(`${position}`, () => site.cluster.advance(2000));
      }),
  },
  {
    title: 'the end of the log after a shutdown survives, and so does a log that is seeded from it',
    needs: [
      'effect-actions.ts #terminate sync',
      'recording-log.ts replaceRecordingLog replaceFile',
      'recording-log-commands.ts seedRecordingLog syncFile',
    ],
    run: afterSnapshot(async (vault, cuts) => {
      const { cluster, leader } = vault.site;
      await runTool(vault, 'shutdown');
      await cluster.until(() => !leader.isRunning);
      cuts.watch(leader.host, readMember);
      cuts.confirm('vote=\\S+ term:0-\\d+ .*');
      const checksum = crc32(cluster.world.platform('node0').files.read(`${CLUSTER}/recording.log`));
      await cuts.change('vote=\\S+ snapshot:0 snapshot:0', () => runTool(vault, 'seed-recording-log-from-snapshot'));
      cuts.watch(leader.host, ({ files }) => `${crc32(files.read(`${CLUSTER}/recording.log.bak`))}`);
      cuts.confirm(`${checksum}`);
    }),
  },
  {
    title: 'a log that was given up without a snapshot does not come back',
    needs: ['recording-log-commands.ts seedRecordingLog syncDirectory'],
    run: (cuts) =>
      onBackupHost({ seed: 1 }, async (vault, { leader }) => {
        await leader.stop();
        cuts.watch(leader.host, readMember);
        await cuts.change('vote=\\S+', () => runTool(vault, 'seed-recording-log-from-snapshot'));
      }),
  },
  {
    title: 'a snapshot that the operator has invalidated does not come back',
    needs: ['recording-log-commands.ts invalidateLatestSnapshot sync'],
    run: afterSnapshot((vault, cuts) => cuts.change(NO_SNAPSHOT, () => runTool(vault, 'invalidate-latest-snapshot'))),
  },
  {
    title: 'a snapshot that a validation has invalidated does not come back',
    needs: [],
    run: afterSnapshot(async (vault, cuts) => {
      const archive = await AeronArchive.connect({
        platform: vault.site.cluster.world.platform('node0'),
        aeronDirectoryName: '/dev/shm/aeron',
      });
      for (const recordingId of [1, 2]) {
        await vault.site.cluster.poll(async () => (await archive.getStopPosition(recordingId)) >= 0);
        await archive.purgeRecording(recordingId);
      }
      await runTool(vault, 'validate-recording-log');
      await vault.site.cluster.until(() => vault.fixture.entries('node0', CLUSTER).some(({ isValid }) => !isValid));
      cuts.confirm(NO_SNAPSHOT);
    }),
  },
  {
    title: 'a snapshot beyond the end of the log does not come back',
    needs: [],
    run: afterSnapshot(async ({ site }, cuts) => {
      const { cluster, leader } = site;
      await leader.stop();
      const { recordingLog } = openMember(cluster.world.platform('node0'), CLUSTER);
      for (const entry of recordingLog.snapshots) {
        recordingLog.appendSnapshot({ ...entry, logPosition: 64_000 });
      }
      recordingLog.sync();
      leader.start();
      await cluster.until(() => site.reports(/beyond the end of the log/).length > 0);
      cuts.confirm('vote=(?!.*snapshot:64000).*');
    }),
  },
  {
    title: 'the snapshots that a ClusterBackup has copied survive',
    needs: [],
    run: afterSnapshot(async ({ fixture, host }, cuts) => {
      await fixture.startArchive();
      fixture.turnMs = 16; // The script must see the copies before the backup's next change, which would sync them too.
      await fixture.startBackup();
      await fixture.cluster.until(() => fixture.entries(VAULT, BACKUP).length > 0);
      cuts.watch(host, (platform) => `${openMember(platform, BACKUP).recordingLog.snapshots.length}`);
      cuts.confirm('2');
    }),
  },
  {
    title: 'the snapshots of a standby survive once the member has counted them',
    needs: [],
    run: afterSnapshot(
      async (vault, cuts) => {
        const { fixture, site } = vault;
        const { cluster, leader } = site;
        const entries = () => fixture.entries('node0', CLUSTER);
        await runTool(vault, 'standby-snapshot');
        await site.append('a', 100);
        // The member's own archive stands in for that of the standby.
        const place = { logPosition: leader.counter('COMMIT_POSITION')?.get() ?? 0, archiveEndpoint: 'node0:9001' };
        const snapshots = entries().flatMap((entry) => (entry.type === 'SNAPSHOT' ? { ...entry, ...place } : []));
        await fixture.startArchive();
        const aeron = await Aeron.connect({ platform: cluster.world.platform(VAULT) });
        const responseChannel = `aeron:udp?endpoint=${VAULT}:8030`;
        await aeron.addSubscription(responseChannel, 1);
        const publication = await aeron.addExclusivePublication('aeron:udp?endpoint=node0:9003', CONSENSUS_STREAM_ID);
        const fields = {
          correlationId: 1,
          version: 0,
          responseStreamId: 1,
          responseChannel,
          encodedCredentials: new Uint8Array(),
          snapshots,
        };
        await cluster.until(() => new MessageWriter().send(publication, 'StandbySnapshot', fields));
        await cluster.until(() => entries().some(({ type }) => type === 'STANDBY_SNAPSHOT'));
        cuts.confirm(`.* standby_snapshot:${place.logPosition}.*`);
        cuts.allowed = undefined;
        const replication = runTool(vault, 'replicate-standby-snapshot');
        await cluster.until(() => leader.counter('SNAPSHOT_COUNT')?.get() === 2);
        cuts.confirm(`.* snapshot:${place.logPosition}.*`);
        await replication;
      },
      { 'aeron.cluster.accept.standby.snapshots': 'true' },
    ),
  },
  {
    title: 'a restore point is whole from the moment that it is listed',
    needs: [
      'backup-directory.ts lockToWrite syncParentDirectories',
      'backup-directory.ts add syncDirectories',
      'backup-directory.ts add replaceFile',
      'part-store.ts add startSync',
      'part-store.ts syncDirectories syncDirectory',
      'part-store.ts syncDirectories syncDirectory 2',
    ],
    run: afterSnapshot((vault, cuts) => {
      vault.host.disk.faults.extraSyncMs = (path) => (path.includes('.part') ? 1000 : 0);
      cuts.watch(vault.host, readPoints, '');
      return cuts.change('1', () => vault.backUp());
    }),
  },
  {
    title: 'a pruned restore point does not come back',
    needs: ['backup-directory.ts sweep syncDirectory'],
    run: afterSnapshot(async (vault, cuts) => {
      await vault.backUp();
      await vault.site.cluster.snapshot();
      await vault.backUp();
      cuts.watch(vault.host, readPoints, '1,2');
      await cuts.change('2', () => vault.run('prune-points', { keepLast: 1 }));
    }),
  },
  {
    title: 'a restored member survives',
    needs: ['write-point.ts writeFiles startSync', 'write-point.ts writeFiles syncDirectory'],
    run: afterSnapshot(async (vault, cuts) => {
      await vault.backUp();
      expect(await vault.run(`restore ${CLUSTER} ${ARCHIVE}`)).toMatch(/^0 /);
      cuts.watch(
        vault.host,
        (platform) => `${readSnapshots(platform)} fileLength=${platform.files.length(pathOf('a'))}`,
      );
      cuts.confirm('sets=1 fileLength=1000');
    }),
  },
  {
    title: 'retention deletes a snapshot only when the record no longer lists it',
    needs: [],
    run: afterSnapshot(
      async ({ site }, cuts) => {
        const { cluster, leader } = site;
        await site.append('a', 100);
        await cluster.snapshot();
        cuts.watch(leader.host, readSnapshots);
        cuts.confirm('sets=2');
        await cuts.change('sets=1', () => cluster.until(() => !leader.disk.files().includes(`${ARCHIVE}/1-0.rec`)));
      },
      {
        'aeron.cluster.retention.snapshots': '1',
        'aeron.cluster.retention.interval': '2s',
        'aeron.archive.catalog.capacity': '4k',
      },
    ),
  },
];
