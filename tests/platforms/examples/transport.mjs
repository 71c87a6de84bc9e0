// SPDX-License-Identifier: Apache-2.0
// Messages over shared memory and UDP, without settings. They fill each log several times, so that missing space shows.
import assert from 'node:assert';
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';

const COUNT = 10_000;

const driver = await MediaDriver.launchEmbedded();
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
for (const channel of ['aeron:ipc', 'aeron:udp?endpoint=127.0.0.1:20121']) {
  const subscription = await aeron.addSubscription(channel, 1001);
  const publication = await aeron.addPublication(channel, 1001);
  await Promise.all([send(publication), receive(subscription)]);
}
await aeron.close();
await driver.close();

async function send(publication) {
  for (let index = 0; index < COUNT; index++) {
    await publication.offerAsync(String(index).padEnd(1000));
  }
}

async function receive(subscription) {
  let index = 0;
  for await (const message of subscription) {
    assert.equal(Number(message.text()), index);
    if (++index === COUNT) {
      return;
    }
  }
}
