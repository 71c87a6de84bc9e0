// SPDX-License-Identifier: Apache-2.0
/**
 * Event logging of an archive beside a media driver that logs nothing: what is logged, what never is, and switching it
 * from outside.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

jest.setTimeout(180_000);

const PACKAGES = join(__dirname, '..', '..', 'packages');
const AERON_ARCHIVE = join(PACKAGES, 'archive', 'dist', 'bin', 'aeron-archive.js');
const AERON_AGENT = join(PACKAGES, 'agent', 'dist', 'bin', 'aeron-agent.js');
const SECRET = 'open-sesame-4711';

it('an archive logs what it does, and can be switched while it runs', () =>
  withFixture(async (fixture) => {
    const aeronDirectoryName = fixture.newDirectory();
    const archiveDirectory = fixture.createDirectory();
    const logFile = join(fixture.directory, 'events.log');
    await fixture.startDriver(aeronDirectoryName);
    const server = fixture.start(
      AERON_ARCHIVE,
      [
        '--existing-driver',
        `-Daeron.dir=${aeronDirectoryName}`,
        `-Daeron.archive.dir=${archiveDirectory}`,
        '-Daeron.archive.control.channel.enabled=false',
        '-Daeron.event.archive.log=all',
        `-Daeron.event.log.filename=${logFile}`,
      ],
      { execArgv: ['--import', '@aeron/agent/register'] },
    );
    await until(
      () => server.stdout.includes('Archive is ready'),
      () => `the archive is ready: ${server.stderr}`,
    );
    const log = (): string => readFileSync(logFile, 'utf8');
    const untilLogged = (pattern: RegExp): Promise<unknown> =>
      until(
        () => pattern.test(log()),
        () => `${pattern} in the log:\n${log()}`,
      );

    const encodedCredentials = (): Uint8Array => new TextEncoder().encode(SECRET);
    const credentialsSupplier = { encodedCredentials, onChallenge: encodedCredentials };
    const client = await ArchiveClient.connect({ aeronDirectoryName, credentialsSupplier });
    const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
    await client.awaitRecorded(recording.recordingId, await publication.offerAsync('recorded'));
    for await (const message of client.replay(recording.recordingId)) {
      expect(message.text()).toBe('recorded');
    }
    for (const pattern of [
      /ARCHIVE: START version="/,
      /ARCHIVE: CMD_IN_AUTH_CONNECT .*encodedCredentialsLength=16/,
      /ARCHIVE: CMD_IN_START_RECORDING2 .*streamId=1001/,
      /ARCHIVE: CMD_OUT_RESPONSE .*code=OK/,
      /ARCHIVE: RECORDING_SIGNAL .*signal=START/,
      /ARCHIVE: RECORDING_SESSION_STATE_CHANGE oldState=\w+ newState=\w+ recordingId=0/,
      /ARCHIVE: CONTROL_SESSION_STATE_CHANGE oldState=\w+ newState=ACTIVE/,
      /ARCHIVE: REPLAY_SESSION_STATE_CHANGE oldState=INIT newState=REPLAY/,
    ]) {
      await untilLogged(pattern);
    }
    expect(log()).not.toContain(SECRET);

    const agent = (...args: string[]) =>
      spawnSync(process.execPath, [AERON_AGENT, '-d', archiveDirectory, '--component', 'archive', ...args], {
        encoding: 'utf8',
        timeout: 60_000,
      });
    expect(agent('set', 'CMD_IN_STOP_POSITION')).toMatchObject({ status: 0, stderr: '' });
    await client.getStartPosition(0);
    await client.getStopPosition(0);
    await untilLogged(/CMD_IN_STOP_POSITION/);
    expect(log()).not.toContain('CMD_IN_START_POSITION');
    await client.close();
    server.signal('SIGTERM');
    expect(await server.ended).toMatchObject({ code: 0, stderr: '' });
  }));
