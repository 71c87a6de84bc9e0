// SPDX-License-Identifier: Apache-2.0
// A recording that is replayed after a restart of the archive, without settings.
import assert from 'node:assert';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';

const recordingId = await withArchive(async (archive) => {
  const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', 1001);
  await archive.awaitDurable(recording.recordingId, await publication.offerAsync('recorded'));
  return recording.recordingId;
});
await withArchive(async (archive) => {
  const texts = [];
  for await (const message of archive.replay(recordingId)) {
    texts.push(message.text());
  }
  assert.deepEqual(texts, ['recorded']);
});

async function withArchive(use) {
  const server = await ArchivingMediaDriver.launchEmbedded({ archive: { archiveDirectoryName: 'orders' } });
  const archive = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
  const result = await use(archive);
  await archive.close();
  await server.close();
  return result;
}
