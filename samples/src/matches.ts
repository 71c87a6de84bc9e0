// SPDX-License-Identifier: Apache-2.0
/** Plays and records many matches, and shows one to a late viewer. See docs/guides/aeron/subjects.md. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { program } from 'commander';
import { runProgram } from './support/program.ts';

const MATCH_COUNT = 30;
const TICK_COUNT = 20;
const TICK_MS = 100;

program.name('matches').description('Plays and records many matches, and shows one to a late viewer.').parse();

await runProgram('matches', async (signal) => {
  const archiveDirectoryName = mkdtempSync(join(tmpdir(), 'aeron-matches-'));
  using _cleanup = { [Symbol.dispose]: () => rmSync(archiveDirectoryName, { recursive: true }) };
  await using server = await ArchivingMediaDriver.launchEmbedded({
    // A recording counts until the archive has seen its end, so leave room for the next matches.
    archive: { archiveDirectoryName, controlChannelEnabled: false },
  });
  await using archive = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
  await using publisher = await archive.aeron.addSubjectPublisher('aeron:ipc', 1, { keepLast: true });
  const halfTime = Promise.withResolvers<void>();

  async function play(id: number): Promise<void> {
    const options = { name: `match-${id}`, waitForArchive: false };
    const added = await archive.addRecordedPublication('aeron:ipc?term-length=256k', 2, options);
    using publication = added.publication;
    publisher.publish(`match.${id}.players`, `player-${2 * id} against player-${2 * id + 1}`);
    for (let tick = 1; tick <= TICK_COUNT; tick++) {
      publisher.publish(`match.${id}.state`, `tick ${tick}`);
      await publication.offerAsync(`tick ${tick}`, { signal });
      if (id === 12 && tick === TICK_COUNT / 2) {
        halfTime.resolve();
      }
      await sleep(TICK_MS, undefined, { signal });
    }
    if (added.recording !== undefined) {
      await archive.awaitRecorded(added.recording.recordingId, publication.position);
    }
  }

  async function watch(id: number): Promise<void> {
    using subscriber = await archive.aeron.addSubjectSubscriber('aeron:ipc', 1);
    for await (const message of await subscriber.subscribe(`match.${id}.*`, { latest: true, signal })) {
      console.log(`${message.subject}: ${message.text()}`);
      if (message.text() === `tick ${TICK_COUNT}`) {
        break;
      }
      await sleep(3 * TICK_MS); // A slow viewer skips states, but gets the final one.
    }
  }

  const matches = Array.from({ length: MATCH_COUNT }, (_, id) => play(id));
  await Promise.all([...matches, halfTime.promise.then(() => watch(12))]);

  const ticks = await Array.fromAsync(archive.replay('match-12', { signal }), (message) => message.text());
  console.log(`replayed match-12: ${ticks.length} ticks`);
});
