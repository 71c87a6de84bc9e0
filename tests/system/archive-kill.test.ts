// SPDX-License-Identifier: Apache-2.0
/** Kills archives with their media drivers in the middle of a replay and of a replication. */
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { freePort } from '../support/ports.ts';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

const AERON_ARCHIVE = join(__dirname, '..', '..', 'packages', 'archive', 'dist', 'bin', 'aeron-archive.js');
const CHANNEL = 'aeron:ipc?term-length=64k';
const CONTROL_STREAM_ID = 10;
/** Many terms, so that a replay can't be complete before its subscriber has read most of it. */
const COUNT = 300;

jest.setTimeout(180_000);

/** Several fragments. */
const textOf = (index: number): string => `${index} ${'x'.repeat(3000)}`;

/** An archive in a separate process, and a client that outlives it. */
async function openArchive(fixture: SystemFixture) {
  const aeronDirectoryName = fixture.newDirectory();
  const controlChannel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
  const args = [
    'lightweight-archive.properties',
    `-Daeron.dir=${aeronDirectoryName}`,
    `-Daeron.archive.dir=${fixture.createDirectory()}`,
    `-Daeron.archive.control.channel=${controlChannel}`,
    '-Daeron.archive.segment.file.length=128k',
  ];
  const start = async () => {
    const started = fixture.start(AERON_ARCHIVE, args);
    await until(
      () => started.stdout.includes('Archive is ready'),
      () => `the archive is ready: ${started.stderr}`,
    );
    return started;
  };
  let child = await start();
  const client = await ArchiveClient.connect({
    aeronDirectoryName,
    messageTimeoutNs: '60s',
    errorHandler: () => undefined,
  });
  const killAndRestart = async (): Promise<void> => {
    await child.kill();
    await until(() => !client.isConnected, 'the client has noticed');
    child = await start();
  };
  return { client, controlChannel, killAndRestart, [Symbol.asyncDispose]: () => client.close() };
}

it('a replication and a replay continue after kill -9, with no message lost or duplicated', () =>
  withFixture(async (fixture) => {
    await using source = await openArchive(fixture);
    await using copy = await openArchive(fixture);
    const { publication, recording } = await source.client.addRecordedPublication(CHANNEL, 1001);
    const { recordingId } = recording;
    const publish = async (from: number, to: number): Promise<number> => {
      for (let index = from; index < to; index++) {
        await publication.offerAsync(textOf(index));
      }
      return publication.position;
    };
    const copied = async (position: number): Promise<void> => {
      await until(async () => (await copy.client.listRecordings(0, 1)).length > 0, 'the copy exists');
      await until(async () => (await copy.client.getMaxRecordedPosition(0)) >= position, 'the copy has caught up');
    };

    await copy.client.replicate(recordingId, CONTROL_STREAM_ID, source.controlChannel);
    const confirmed = await publish(0, COUNT / 3);
    await copied(confirmed);
    await publish(COUNT / 3, COUNT / 2);
    await copy.killAndRestart();
    expect(await copy.client.getStopPosition(0)).toBeGreaterThanOrEqual(confirmed);
    const end = await source.client.awaitRecorded(recordingId, await publish(COUNT / 2, COUNT));

    const expectAll = async (client: ArchiveClient, halfway?: () => Promise<void>): Promise<void> => {
      let count = 0;
      for await (const message of client.replay(recordingId)) {
        expect(message.text()).toBe(textOf(count));
        if (++count === COUNT / 2) {
          await halfway?.();
        }
      }
      expect(count).toBe(COUNT);
    };
    await expectAll(source.client, source.killAndRestart);

    await copy.client.replicate(recordingId, CONTROL_STREAM_ID, source.controlChannel, { dstRecordingId: 0 });
    await copied(end);
    await expectAll(copy.client);
  }));
