// SPDX-License-Identifier: Apache-2.0
/** A tool whose output has no bound writes only as fast as its reader reads. */
import { join } from 'node:path';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { withFixture } from '../support/system-fixture.ts';

const ARCHIVE_TOOL = join(__dirname, '../../packages/archive/dist/bin/archive-tool.js');

jest.setTimeout(120_000);

async function record(archiveDirectoryName: string, megabytes: number): Promise<void> {
  await using server = await ArchivingMediaDriver.launchEmbedded({
    archive: { archiveDirectoryName, controlChannelEnabled: false },
  });
  await using archive = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
  const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', 1);
  for (let i = 0; i < megabytes; i++) {
    await publication.offerAsync(Buffer.alloc(1_000_000));
  }
  await archive.awaitDurable(recording.recordingId, publication.position);
}

it('archive-tool dump stops when its reader has gone, and does not keep the rest of its output in memory', () =>
  withFixture(async (fixture) => {
    const directory = fixture.createDirectory();
    await record(directory, 50);
    const tool = fixture.start(ARCHIVE_TOOL, [directory, 'dump'], { execArgv: ['--max-old-space-size=64'] });
    tool.process.stdout?.once('data', () => tool.process.stdout?.destroy());
    expect(await tool.ended).toMatchObject({ code: 0, stderr: '' });
  }));
