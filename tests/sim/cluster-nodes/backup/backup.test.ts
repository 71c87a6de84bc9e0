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
      withFixture({ nodes: 1 }, async (fixture) => {
        const { cluster } = fixture;
        const { server } = await fixture.startArchive();
        const options = { catchupEndpoint: `${VAULT}:8020` };
        for (const state of [...STATES].reverse()) {
          await fixture.send(20);
          await cluster.snapshot();
          const { backup, platform } = await fixture.startBackup(options);
          await cluster.until(() => backup.state === state);
          platform.crash();
        }
        const { backup } = await fixture.startBackup(options);
        await fixture.send(5);
        await fixture.disconnect();
        await fixture.untilCaughtUp(backup);
        await backup.close();
        await server.close();
        await fixture.restoreAll();
        expect(await fixture.send(1)).toBe(106);
      }),
    LIMIT_MS,
  );

  it(
    'deletes the copies of snapshots that it was killed in',
    () =>
      withFixture({ nodes: 1 }, async (fixture) => {
        const { cluster } = fixture;
        await fixture.startArchive();
        await fixture.send(1);
        await cluster.snapshot();
        await fixture.disconnect();
        const { files } = cluster.world.platform(VAULT);
        const segments = (): string[] => files.list(`${BACKUP}/archive`).filter((name) => name.endsWith('.rec'));
        const { platform } = await fixture.startBackup();
        await cluster.until(() => segments().length === 2);
        platform.crash();
        expect(fixture.entries(VAULT, BACKUP)).toEqual([]);
        await fixture.untilCaughtUp((await fixture.startBackup()).backup);
        expect(segments()).toHaveLength(3);
        expect(readCopies(files, BACKUP).flatMap((record) => record?.pendingCopies)).toEqual([]);
      }),
    LIMIT_MS,
  );

  it(
    'changes its source in each state, between members whose recording ids differ',
    () =>
      withFixture({}, async (fixture) => {
        const { cluster } = fixture;
        const { server } = await fixture.startArchive();
        await fixture.send(5);
        await cluster.snapshot();
        await fixture.disconnect();
        // Member 1 takes the snapshot again while it replays the log, into new recordings.
        await cluster.nodes[1]?.stop();
        await fixture.tool('node1', '/data/cluster', ['invalidate-latest-snapshot']);
        await cluster.recover();
        for (const state of STATES.slice(1)) {
          await fixture.send(5);
          await cluster.snapshot();
          const { backup } = await fixture.startBackup();
          const sources: number[] = [];
          backup.on('response', (memberId) => sources.push(memberId));
          await cluster.until(() => backup.state === state);
          cluster.world.network.partition(cluster.world.host(VAULT).addresses, cluster.world.host('node0').addresses);
          await once(backup, 'possibleFailure');
          await fixture.disconnect();
          await fixture.untilCaughtUp(backup);
          expect(sources).toEqual([0, 1]);
          cluster.heal();
          await backup.close();
        }
        await server.close();
        expect(fixture.entries('node1', '/data/cluster').at(-1)?.recordingId).not.toBe(
          fixture.entries('node0', '/data/cluster').at(-1)?.recordingId,
        );
        await fixture.restoreAll();
        expect(await fixture.send(1)).toBe(26);
      }),
    LIMIT_MS,
  );

  it(
    'starts at the latest snapshot, follows the leader through an election, and asks again when told',
    () =>
      withFixture({}, async (fixture) => {
        const { cluster } = fixture;
        const { server } = await fixture.startArchive();
        await fixture.send(5);
        await fixture.disconnect();
        await cluster.snapshot();
        const { backup } = await fixture.startBackup({ sourceType: 'LEADER', initialReplayStart: 'LATEST_SNAPSHOT' });
        expect((await once(backup, 'response'))[0]).toBe(cluster.leader?.id);
        await fixture.untilCaughtUp(backup);
        cluster.leader?.kill();
        await fixture.send(5);
        await fixture.disconnect();
        await fixture.untilCaughtUp(backup);
        await cluster.snapshot();
        const updated = once(backup, 'recordingLogUpdated');
        expect(await fixture.tool(VAULT, BACKUP, ['backup-query', '0'])).toMatch(/^0 .* setting next: /);
        await updated;
        expect(fixture.entries(VAULT, BACKUP).filter(({ type }) => type === 'SNAPSHOT')).toHaveLength(4);
        expect(await fixture.tool(VAULT, BACKUP, ['verify-backup'])).toMatch(/^1 .*stop it first/);
        await backup.close();
        await server.close();
        await fixture.restoreAll();
        expect(await fixture.send(1)).toBe(11);
      }),
    LIMIT_MS,
  );

  it(
    'stops when its archive is gone',
    () =>
      withFixture({ nodes: 1 }, async (fixture) => {
        const { server } = await fixture.startArchive();
        const { backup } = await fixture.startBackup();
        await fixture.untilCaughtUp(backup);
        await server.archive.close();
        await expect(backup.closed).rejects.toThrow('the backup lost the connection to its');
      }),
    LIMIT_MS,
  );
});
