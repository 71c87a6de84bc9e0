// SPDX-License-Identifier: Apache-2.0
// The other side of the recipes: a topic server and a subscriber. It prints each message that reaches them.
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { serve } from '@aeron/topics';

const [self, channel, directory] = process.argv.slice(2);
const server = await serve({ self, directory });
const orders = await (await server.connect()).topic('orders');
const driver = await MediaDriver.launchEmbedded();
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const subscription = await aeron.addSubscription(channel, 1001);
process.once('SIGTERM', () => process.exit());
console.log('ready');
await Promise.all([printOrders(), printPrices()]);

async function printOrders() {
  for await (const { value } of orders.read()) {
    console.log(`stored ${value}`);
  }
}

async function printPrices() {
  for await (const messages of subscription.batches()) {
    console.log(messages.map((message) => `received ${message.text()}`).join('\n'));
  }
}
