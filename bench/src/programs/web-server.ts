// SPDX-License-Identifier: Apache-2.0
/** An HTTP server that also waits for messages of some subscriptions. Each has a publisher that sends nothing. */
import { createServer } from 'node:http';
import { connect, integer } from './arguments.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';

if (integer('subscriptions') > 0) {
  const aeron = await connect();
  for (let streamId = 1; streamId <= integer('subscriptions'); streamId++) {
    await aeron.addPublication(CHANNEL, streamId);
    const subscription = await aeron.addSubscription(CHANNEL, streamId);
    void subscription.messages().next();
  }
}
createServer((_request, response) => response.end('ok')).listen(integer('port'), '127.0.0.1');
process.stdin.on('data', () => process.exit());
