// SPDX-License-Identifier: Apache-2.0
// Uses each package in a way that needs its threads and its native modules.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { serve } from '@aeron/topics';
import { defineService, serve as serveService } from '@aeron/typed';

const LONG_TEXT = 'everything'.repeat(1000);

export async function useEverything({ directory, addresses }) {
  await useArchive(directory);
  await useTopics(() => serve({ self: addresses[0], directory: join(directory, 'topics') }));
  const service = defineService({ version: 1, topics: true });
  await useTopics(() => serveService(service, { self: addresses[1], directory: join(directory, 'typed') }));
  const hasNativeChecksums = /crc32[^/]*\.node/.test(readFileSync('/proc/self/maps', 'utf8'));
  return hasNativeChecksums ? 'everything works' : 'the native checksums are missing';
}

async function useArchive(directory) {
  // In this mode, a missing script of a thread is an error.
  const threadingMode = 'DEDICATED';
  const server = await ArchivingMediaDriver.launchEmbedded({
    driver: { threadingMode },
    archive: { threadingMode, archiveDirectoryName: join(directory, 'archive') },
  });
  const aeron = await Aeron.connect({ aeronDirectoryName: server.aeronDirectoryName });
  const archive = await ArchiveClient.connect({ aeron });
  const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', 1001);
  await archive.awaitDurable(recording.recordingId, await publication.offerAsync(LONG_TEXT));
  await archive.close();
  await aeron.close();
  await server.close();
}

async function useTopics(start) {
  const server = await start();
  const topic = await (await server.connect()).topic('texts');
  await topic.publish(LONG_TEXT);
  await server.close();
}
