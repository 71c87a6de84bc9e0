// SPDX-License-Identifier: Apache-2.0
// Sends `count` messages on each of `streamCount` streams, checks that all arrive, prints `done`, and stays. It does so
// again on SIGUSR2.
import { Aeron } from '@aeron/client';

const AT_ONCE = 50;
const [aeronDirectoryName, channel, streamCount, count] = process.argv.slice(2);
const aeron = (await Aeron.connect({ aeronDirectoryName })).ref();
const streams = [];
for (let id = 1; id <= Number(streamCount); id++) {
  streams.push([await aeron.addSubscription(channel, id), await aeron.addPublication(channel, id)]);
}

async function transfer([subscription, publication]) {
  const reading = (async () => {
    let index = 0;
    for await (const { data } of subscription) {
      if (data[0] !== index % 251 || data[1299] !== 1) {
        throw new Error(`wrong message: index=${index}`);
      }
      if (++index === Number(count)) {
        break;
      }
    }
  })();
  const message = Buffer.alloc(1300, 1);
  for (let index = 0; index < Number(count); index++) {
    message[0] = index % 251;
    await publication.offerAsync(message);
  }
  await reading;
}

async function round() {
  for (let first = 0; first < streams.length; first += AT_ONCE) {
    await Promise.all(streams.slice(first, first + AT_ONCE).map(transfer));
  }
  console.log('done');
}

process.on('SIGUSR2', round);
await round();
