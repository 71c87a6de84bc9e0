// SPDX-License-Identifier: Apache-2.0
/** Archives with very many recordings. */
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { Catalog } from '../storage/catalog.ts';
import type { NewRecording } from '../storage/recording-descriptor.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';

const RECORDING: NewRecording = {
  startTimestamp: 1_700_000_000_000,
  startPosition: 2 ** 41,
  stopPosition: 2 ** 41,
  stopTimestamp: 1_700_000_000_000,
  initialTermId: 7,
  segmentFileLength: 2 ** 30,
  termBufferLength: 2 ** 30,
  mtuLength: 1408,
  sessionId: 5,
  streamId: 1001,
  strippedChannel: 'aeron:udp?endpoint=localhost:20121',
  originalChannel: 'aeron:udp?endpoint=localhost:20121|alias=prices',
  sourceIdentity: '127.0.0.1:20121',
};
/** Far more than it takes, and far less than anything that grows with the square of the number. */
const GENEROUS_MS = 10_000;

/** Of this process, since the machine may be busy with others. */
const cpuMs = (): number => process.cpuUsage().user / 1000;

function fillCatalog(fixture: ArchiveFixture, count: number): void {
  const { files } = fixture.platform();
  files.createDirectories(ARCHIVE_DIRECTORY);
  const config = { archiveDirectoryName: ARCHIVE_DIRECTORY, catalogCapacity: 2 ** 22, catalogFileSyncLevel: 0 };
  const catalog = new Catalog(config, { files });
  for (let id = 0; id < count; id++) {
    catalog.add({ ...RECORDING, streamId: id });
  }
  catalog.close();
}

it('an archive with 10,000 recordings starts and lists them, a thousand at a time', async () => {
  const COUNT = 10_000;
  const PAGE = 1000;
  const fixture = new ArchiveFixture(new SimulatedWorld(1));
  await fixture.startDriver();
  fillCatalog(fixture, COUNT);
  const startMs = cpuMs();
  await fixture.startArchive();
  const client = await RawArchiveClient.connect(fixture);
  for (let fromRecordingId = 0; fromRecordingId < COUNT; fromRecordingId += PAGE) {
    client.received.length = 0;
    client.send('ListRecordingsRequest', { fromRecordingId, recordCount: PAGE });
    await fixture.until(() => {
      client.poll();
      return client.received.filter(({ name }) => name === 'RecordingDescriptor').length === PAGE;
    });
  }
  expect(client.received.at(-1)?.fields).toMatchObject({ recordingId: COUNT - 1, startPosition: 2 ** 41 });
  expect(cpuMs() - startMs).toBeLessThan(GENEROUS_MS);
});
