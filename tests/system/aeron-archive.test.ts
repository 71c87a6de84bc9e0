// SPDX-License-Identifier: Apache-2.0
/** Runs the program aeron-archive, as operators do, from the built packages. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import type { Child } from '../support/child.ts';
import { freePort } from '../support/ports.ts';
import { type DriverSettings, type SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

const ARCHIVE_PACKAGE = join(__dirname, '..', '..', 'packages', 'archive');
const AERON_ARCHIVE = join(ARCHIVE_PACKAGE, 'dist', 'bin', 'aeron-archive.js');
/** Node refuses to pass this option on to a worker thread. */
const PROCESS_OPTIONS = ['--max-old-space-size=1024'];

jest.setTimeout(120_000);

interface Place {
  readonly aeronDirectory: string;
  readonly archiveDirectory: string;
}

function newPlace(fixture: SystemFixture): Place {
  return { aeronDirectory: fixture.newDirectory(), archiveDirectory: fixture.createDirectory() };
}

async function startArchive(
  fixture: SystemFixture,
  { aeronDirectory, archiveDirectory }: Place,
  { settings = {}, args = [] }: { readonly settings?: DriverSettings; readonly args?: readonly string[] } = {},
): Promise<Child> {
  const all = {
    'aeron.dir': aeronDirectory,
    'aeron.archive.dir': archiveDirectory,
    'aeron.archive.control.channel.enabled': 'false',
    ...settings,
  };
  const defines = Object.entries(all).map(([name, value]) => `-D${name}=${value}`);
  const archive = fixture.start(AERON_ARCHIVE, [...defines, ...args], { execArgv: PROCESS_OPTIONS });
  await until(
    () => archive.stdout.includes('Archive is ready') || !archive.isRunning,
    () => `the archive is ready: ${archive.stderr}`,
  );
  expect(archive.stderr).toBe('');
  return archive;
}

/** Records a message. @returns the id of the recording. */
async function record(archive: ArchiveClient, channel: string, text: string): Promise<number> {
  const { publication, recording } = await archive.addRecordedPublication(channel, 1001);
  await archive.awaitRecorded(recording.recordingId, await publication.offerAsync(text));
  return recording.recordingId;
}

async function textsOf(archive: ArchiveClient, recordingId: number): Promise<string[]> {
  const texts: string[] = [];
  for await (const message of archive.replay(recordingId)) {
    texts.push(message.text());
  }
  return texts;
}

describe('aeron-archive', () => {
  it('keeps all recordings after kill -9, and shuts down on SIGTERM @weekly', () =>
    withFixture(async (fixture) => {
      const place = newPlace(fixture);
      const first = await startArchive(fixture, place);
      const { aeronDirectory: aeronDirectoryName } = place;
      await using client = await ArchiveClient.connect({
        aeronDirectoryName,
        messageTimeoutNs: '60s',
        errorHandler: () => undefined,
      });
      // Over UDP, without a subscriber.
      const recordingId = await record(client, `aeron:udp?endpoint=localhost:${await freePort()}`, 'before the crash');
      await first.kill();
      await until(() => !client.isConnected, 'the client has noticed');
      const after = record(client, 'aeron:ipc', 'after the crash'); // waits

      const second = fixture.start(AERON_ARCHIVE, [
        `-Daeron.dir=${aeronDirectoryName}`,
        `-Daeron.archive.dir=${place.archiveDirectory}`,
        '-Daeron.archive.control.channel.enabled=false',
      ]);
      await until(
        () => second.stdout.includes('Archive is ready'),
        () => `the archive is ready again: ${second.stderr}`,
      );
      expect(second.stdout).toMatch(
        /archive: recording repaired: recordingId=0 .*the recording now ends at its last complete frame \[RECOVERED\]$/m,
      );
      expect(await textsOf(client, await after)).toEqual(['after the crash']);
      expect(await textsOf(client, recordingId)).toEqual(['before the crash']);
      await client.close();
      second.signal('SIGTERM');
      expect(await second.ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/the archive stopped/) });
    }));

  it('works with a media driver that is already running', () =>
    withFixture(async (fixture) => {
      const place = newPlace(fixture);
      const { aeronDirectory: aeronDirectoryName } = place;
      const driver = await fixture.startDriver(aeronDirectoryName);
      const archive = await startArchive(fixture, place, { args: ['--existing-driver'] });
      const client = await ArchiveClient.connect({ aeronDirectoryName });
      expect(await textsOf(client, await record(client, 'aeron:ipc', 'beside'))).toEqual(['beside']);
      await client.close();
      archive.signal('SIGINT');
      expect(await archive.ended).toMatchObject({ code: 0, stderr: '' });
      expect(driver.isRunning).toBe(true);
      await stopDriver(driver);
    }));

  it.each(['SHARED', 'DEDICATED'])('outlives that driver, and keeps its id: %s', (mode) =>
    withFixture(async (fixture) => {
      const place = newPlace(fixture);
      const { aeronDirectory: aeronDirectoryName } = place;
      const first = await fixture.startDriver(aeronDirectoryName);
      const args = ['--existing-driver', `-Daeron.archive.threading.mode=${mode}`];
      const archive = await startArchive(fixture, place, { args });
      const before = await ArchiveClient.connect({ aeronDirectoryName });
      const recordingId = await record(before, 'aeron:ipc', 'before');
      await before.close();
      await stopDriver(first);
      const second = await fixture.startDriver(aeronDirectoryName);
      const after = await ArchiveClient.connect({ aeronDirectoryName, messageTimeoutNs: '60s' });
      expect([after.archiveId, await textsOf(after, recordingId)]).toEqual([before.archiveId, ['before']]);
      await after.close();
      await stopDriver(second);
      archive.signal('SIGTERM');
      expect(await archive.ended).toMatchObject({ code: 0 });
    }),
  );

  it('shuts down when a permitted client terminates the media driver @weekly', () =>
    withFixture(async (fixture) => {
      const place = newPlace(fixture);
      const settings = { 'aeron.driver.termination.validator': 'allow', 'aeron.dir.delete.on.shutdown': 'true' };
      const archive = await startArchive(fixture, place, { settings });
      const tool = join(ARCHIVE_PACKAGE, '..', 'driver', 'dist', 'bin', 'driver-tool.js');
      await fixture.start(tool, [`-Daeron.dir=${place.aeronDirectory}`, 'terminate']).ended;
      expect(await archive.ended).toMatchObject({ code: 0, stderr: '' });
      expect(existsSync(place.aeronDirectory)).toBe(false);
    }));

  it.each(readdirSync(join(ARCHIVE_PACKAGE, 'presets')))('starts with the preset %s @weekly', (preset) =>
    withFixture(async (fixture) => {
      const archive = await startArchive(fixture, newPlace(fixture), { args: [preset] });
      await stopDriver(archive);
      expect(await archive.ended).toMatchObject({ code: 0, stderr: '' });
    }),
  );

  it.each([
    [['--help-all'], 0, /--existing-driver[\s\S]*aeron\.archive\.segment\.file\.length=128m/],
    [['-Daeron.archive.dri=/x', '-Daeron.archive.threading.mode=FAST'], 2, /aeron\.archive\.dir\?[\s\S]*mode=FAST/],
    [['-Daeron.theading.mode=SHARED', '-Daeron.mtu.length=soon'], 2, /aeron\.threading\.mode\?[\s\S]*length=soon/],
    [['-Daeron.archive.threading.mode=INVOKER'], 2, /requires an embedding application that polls the archive/],
    [['-Daeron.threading.mode=INVOKER'], 2, /aeron\.threading\.mode=INVOKER requires an embedding application/],
    [['--existing-driver', '-Daeron.dir=/nonexistent', '-Daeron.driver.timeout=100'], 1, /DRIVER_TIMEOUT/],
  ] as const)('responds to %j @weekly', (args, code, response) =>
    withFixture(async (fixture) => {
      const archiveDirectory = `-Daeron.archive.dir=${fixture.createDirectory()}`;
      const ended = await fixture.start(AERON_ARCHIVE, [archiveDirectory, ...args]).ended;
      expect(ended.code).toBe(code);
      expect(ended.stdout + ended.stderr).toMatch(response);
    }),
  );
});

it('archive-tool rejects --dry-run for a command that would ignore it', () =>
  withFixture(async (fixture) => {
    const tool = join(ARCHIVE_PACKAGE, 'dist', 'bin', 'archive-tool.js');
    const ended = await fixture.start(tool, [fixture.createDirectory(), 'compact', '--dry-run', '--yes']).ended;
    expect(ended).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('unknown option for command compact: option=--dry-run'),
    });
  }));

// To ignore it would silently stop the syncs that it asked for.
it('aeron-archive does not start with the removed setting aeron.archive.protect.recordings', () =>
  withFixture(async (fixture) => {
    const { aeronDirectory, archiveDirectory } = newPlace(fixture);
    const ended = await fixture.start(AERON_ARCHIVE, [
      `-Daeron.dir=${aeronDirectory}`,
      `-Daeron.archive.dir=${archiveDirectory}`,
      '-Daeron.archive.control.channel.enabled=false',
      '-Daeron.archive.protect.recordings=true',
    ]).ended;
    expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining('aeron.archive.protect.recordings') });
    expect(readdirSync(archiveDirectory)).toEqual([]);
  }));
