// SPDX-License-Identifier: Apache-2.0
// Many typed clients on one media driver: many-clients.mjs COUNT PEER… All connect concurrently. For each line on
// standard input, all make one call. It prints the results of each round. It fails if a client loses its session.
import { createInterface } from 'node:readline';
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';

/** On two cores that members and clients share, the last of 1,000 clients waits about a minute for a new leader. */
const WAIT = { timeoutMs: 180_000 };

const [count, ...peers] = process.argv.slice(2);
const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
const driver = await MediaDriver.launch({ dirDeleteOnShutdown: true });
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const clients = await Promise.all(
  Array.from({ length: Number(count) }, () => connect(counter, { members: peers, aeron })),
);
for (const { cluster } of clients) {
  cluster.on('sessionLost', (reason) => {
    console.error(reason);
    process.exit(1);
  });
}
console.log('[]');
for await (const _ of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await Promise.all(clients.map((client) => client.add(undefined, WAIT)))));
}
await Promise.all(clients.map((client) => client.close()));
await aeron.close();
await driver.close();
