// SPDX-License-Identifier: Apache-2.0
// Ordinary programs with default settings, for process-exit.test.ts. Arguments: the role, a directory, and a channel.
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';

const COUNT = 2000;
const [role, aeronDirectoryName, channel] = process.argv.slice(2);

async function publish(publication) {
  for (let i = 0; i < COUNT; i++) {
    await publication.offerAsync(Buffer.alloc(1000));
  }
  return publication.position;
}

async function publishWithOwnDriver() {
  const driver = await MediaDriver.launch({ aeronDirectoryName });
  const aeron = await Aeron.connect({ aeronDirectoryName });
  await publish(await aeron.addPublication(channel, 1));
  return { driver, aeron };
}

const ROLES = {
  async 'close both'() {
    const { driver, aeron } = await publishWithOwnDriver();
    await aeron.close();
    await driver.close();
  },
  async 'close the driver'() {
    const { driver, aeron } = await publishWithOwnDriver();
    aeron.on('error', () => undefined);
    await driver.close();
  },
  async 'reach the end'() {
    (await publishWithOwnDriver()).driver.unref();
  },
  async record() {
    const options = {
      driver: { aeronDirectoryName },
      archive: { archiveDirectoryName: channel, controlChannelEnabled: false },
    };
    let server = await ArchivingMediaDriver.launch(options);
    let archive = await ArchiveClient.connect({ aeronDirectoryName, errorHandler: () => undefined });
    const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', 1);
    const position = await publish(publication);
    await server.close();
    await archive.close();
    server = await ArchivingMediaDriver.launch(options);
    archive = await ArchiveClient.connect({ aeronDirectoryName });
    console.log(`missing=${position - (await archive.getStopPosition(recording.recordingId))}`);
    await archive.close();
    await server.close();
  },
  async read() {
    const subscription = await (await Aeron.connect({ aeronDirectoryName })).addSubscription(channel, 1);
    console.log('reading');
    let count = 0;
    for await (const _ of subscription.messages({ endOnDisconnect: true })) {
      if (++count === COUNT) {
        console.log('complete');
      }
    }
  },
};
await ROLES[role]();
