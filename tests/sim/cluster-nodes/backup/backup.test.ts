// SPDX-License-Identifier: Apache-2.0
/**
 * Backups of real members in virtual time. After a restore, the simulation compares each applied entry with the earlier
 * entries of the old cluster.
 */

import { once } from 'node:events';
import { readCopies } from '@aeron/cluster/files/member-record';
import { BACKUP, VAULT, withFixture } from './backup-fixture.ts';

const LIMIT_MS = 600_000;
const STATES = ['BACKUP_QUERY', 'SNAPSHOT_RETRIEVE', 'LIVE_LOG_RECORD', 'LIVE_LOG_REPLAY', 'BACKING_UP'] as const;

describe('a backup', () => {
  it(
    'continues after it was killed in each state, and restores the cluster',
    () =>
      withFixture({ nodes: 1 }, async (stage) => {
        const { cluster } = stage;
        const { server } = await stage.startArchive();
        const options = { catchupEndpoint: `${VAULT}:8020` };
        for (const state of [...STATES].reverse()) {
          await stage.send(20);
          await cluster.snapshot();
          const { backup, platform } = await stage.startBackup(options);
          await cluster.until(() => backup.state === state);
          platform.crash();
        }
        const { backup } = await stage.startBackup(options);
        await stage.send(5);
        await stage.disconnect();
        await stage.untilCaughtUp(backup);
        await backup.close();
        await server.close();
        await stage.restoreAll();
        expect(await stage.send(1)).toBe(106);
      }),
    LIMIT_MS,
  );

  it(
    'deletes the copies of snapshots that it was killed in',
    () =>
      withFixture({ nodes: 1 }, async (stage) => {
        const { cluster } = stage;
        await stage.startArchive();
        await stage.send(1);
        await cluster.snapshot();
        await stage.disconnect();
        const { files } = cluster.world.platform(VAULT);
        const segments = (): string[] => files.list(`${BACKUP}/archive`).filter((name) => name.endsWith('.rec'));
        const { platform } = await stage.startBackup();
        await cluster.until(() => segments().length === 2);
        platform.crash();
        expect(stage.entries(VAULT, BACKUP)).toEqual([]);
        await stage.untilCaughtUp((await stage.startBackup()).backup);
        expect(segments()).toHaveLength(3);
        expect(readCopies(files, BACKUP).flatMap((record) => record?.pendingCopies)).toEqual([]);
      }),
    LIMIT_MS,
  );

  it(
    'changes its source in each state, between members whose recording ids differ',
    () =>
      withFixture({}, async (stage) => {
        const { cluster } = stage;
        const { server } = await stage.startArchive();
        await stage.send(5);
        await cluster.snapshot();
        await stage.disconnect();
        // Member 1 takes the snapshot again while it replays the log, into new recordings.
        await cluster.nodes[1]?.stop();
        await stage.tool('node1', '/data/cluster', ['invalidate-latest-snapshot']);
        await cluster.recover();
        for (const state of STATES.slice(1)) {
          await stage.send(5);
          await cluster.snapshot();
          const { backup } = await stage.startBackup();
          const sources: number[] = [];
          backup.on('response', (memberId) => sources.push(memberId));
          await cluster.until(() => backup.state === state);
          cluster.world.network.partition(cluster.world.host(VAULT).addresses, cluster.world.host('node0').addresses);
          await once(backup, 'possibleFailure');
          await stage.disconnect();
          await stage.untilCaughtUp(backup);
          expect(sources).toEqual([0, 1]);
          cluster.heal();
          await backup.close();
        }
        await server.close();
        expect(stage.entries('node1', '/data/cluster').at(-1)?.recordingId).not.toBe(
          stage.entries('node0', '/data/cluster').at(-1)?.recordingId,
        );
        await stage.restoreAll();
        expect(await stage.send(1)).toBe(26);
      }),
    LIMIT_MS,
  );

  it(
    'starts at the latest snapshot, follows the leader through an election, and asks again when told',
    () =>
      withFixture({}, async (stage) => {
        const { cluster } = stage;
        const { server } = await stage.startArchive();
        await stage.send(5);
        await stage.disconnect();
        await cluster.snapshot();
        const { backup } = await stage.startBackup({ sourceType: 'LEADER', initialReplayStart: 'LATEST_SNAPSHOT' });
        expect((await once(backup, 'response'))[0]).toBe(cluster.leader?.id);
        await stage.untilCaughtUp(backup);
        cluster.leader?.kill();
        await stage.send(5);
        await stage.disconnect();
        await stage.untilCaughtUp(backup);
        await cluster.snapshot();
        const updated = once(backup, 'recordingLogUpdated');
        expect(await stage.tool(VAULT, BACKUP, ['backup-query', '0'])).toMatch(/^0 .* setting next: /);
        await updated;
        expect(stage.entries(VAULT, BACKUP).filter(({ type }) => type === 'SNAPSHOT')).toHaveLength(4);
        expect(await stage.tool(VAULT, BACKUP, ['verify-backup'])).toMatch(/^1 .*stop it first/);
        await backup.close();
        await server.close();
        await stage.restoreAll();
        expect(await stage.send(1)).toBe(11);
      }),
    LIMIT_MS,
  );

  it(
    'stops when its archive is gone',
    () =>
      withFixture({ nodes: 1 }, async (stage) => {
        const { server } = await stage.startArchive();
        const { backup } = await stage.startBackup();
        await stage.untilCaughtUp(backup);
        await server.archive.close();
        await expect(backup.closed).rejects.toThrow('the backup lost the connection to its');
      }),
    LIMIT_MS,
  );
});
