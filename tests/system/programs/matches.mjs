// SPDX-License-Identifier: Apache-2.0
// Records many short matches, and replays them by name, for subjects.test.ts.
// Arguments: the directories of the driver and the archive, the number of matches, and how many run at a time.
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveClient, ArchiveDirectory, ArchivingMediaDriver } from '@aeron/archive';

const TICK_COUNT = 30;
const [aeronDirectoryName, archiveDirectoryName, total, concurrent] = process.argv.slice(2);
await using _server = await ArchivingMediaDriver.launch({
  driver: { aeronDirectoryName },
  archive: { archiveDirectoryName, controlChannelEnabled: false },
});
const archive = await ArchiveClient.connect({ aeronDirectoryName });

let startedCount = 0;
async function playMatches() {
  while (startedCount < Number(total)) {
    const options = { name: `match-${startedCount++}`, waitForArchive: false };
    const { publication } = await archive.addRecordedPublication('aeron:ipc?term-length=256k', 1, options);
    for (let tick = 0; tick < TICK_COUNT; tick++) {
      await publication.offerAsync(`${options.name} ${tick}`);
      await sleep(100);
    }
    publication.close();
  }
}
await Promise.all(Array.from({ length: Number(concurrent) }, playMatches));
await archive.close();

const directory = ArchiveDirectory.open(archiveDirectoryName);
let completeCount = 0;
for (let match = 0; match < Number(total); match++) {
  const texts = await Array.fromAsync(directory.replay(`match-${match}`), (message) => message.text());
  completeCount += Number(
    texts.length === TICK_COUNT && texts.every((text, tick) => text === `match-${match} ${tick}`),
  );
}
console.log(`complete=${completeCount}`);
