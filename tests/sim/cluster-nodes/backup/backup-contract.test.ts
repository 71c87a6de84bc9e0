// SPDX-License-Identifier: Apache-2.0
/** What Java's documentation and tests expect of a `ClusterBackup`. */
import { once } from 'node:events';
import { SimpleAuthenticator } from '@aeron/client/low-level';
import { BACKUP, VAULT, withFixture } from './backup-fixture.ts';

it("a backup goes through Java's states, and reports which snapshots it retrieves", () =>
  withFixture({ nodes: 1 }, async (fixture) => {
    await fixture.startArchive();
    await fixture.send(1);
    await fixture.cluster.snapshot();
    const { backup } = await fixture.startBackup();
    const events: string[] = [];
    backup.on('state', (state) => events.push(state));
    backup.on('response', (_member, _leader, _members, snapshots) => events.push(`to retrieve: ${snapshots.length}`));
    backup.on('recordingLogUpdated', (_entries, snapshots) => events.push(`retrieved: ${snapshots.length}`));
    const [, recordingId] = await once(backup, 'liveLogProgress');
    await fixture.untilCaughtUp(backup);
    expect(fixture.entries(VAULT, BACKUP)).toContainEqual(expect.objectContaining({ type: 'TERM', recordingId }));
    await Promise.all([once(backup, 'response'), fixture.tool(VAULT, BACKUP, ['backup-query', '0'])]);
    await fixture.untilCaughtUp(backup);
    await backup.close();
    expect(events.slice(events.indexOf('to retrieve: 2'))).toEqual([
      ...['to retrieve: 2', 'SNAPSHOT_RETRIEVE', 'LIVE_LOG_RECORD', 'LIVE_LOG_REPLAY', 'UPDATE_RECORDING_LOG'],
      ...['retrieved: 2', 'BACKING_UP', 'BACKUP_QUERY', 'to retrieve: 0', 'UPDATE_RECORDING_LOG', 'BACKING_UP'],
      'CLOSED',
    ]);
  }));

it('a backup reports rejected credentials, resets, and asks again', () =>
  withFixture({ nodes: 1, module: () => ({ authenticator: new SimpleAuthenticator([]) }) }, async (fixture) => {
    await fixture.startArchive();
    await fixture.cluster.settle();
    const { backup } = await fixture.startBackup();
    const events: string[] = [];
    backup.once('possibleFailure', ({ message }) => {
      events.push(message);
      backup.on('state', (state) => events.push(state));
    });
    await fixture.cluster.until(() => events.length === 3);
    expect(events).toEqual([expect.stringContaining('AUTHENTICATION_REJECTED'), 'RESET_BACKUP', 'BACKUP_QUERY']);
  }));
