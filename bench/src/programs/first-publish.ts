// SPDX-License-Identifier: Apache-2.0
/** A short-lived program: it loads a client, connects, and waits for one acknowledged publish. */
import type { Values } from '../contenders/program.ts';

// arguments.ts would load the client of the media driver.
const text = (name: string): string => new URLSearchParams(process.argv.slice(2).join('&')).get(name) ?? '';

const client = await (text('system') === 'ours' ? publishOurs() : publishNats());
const { user, system } = process.cpuUsage();
const result: Values = {
  time: performance.now(),
  cpu: (user + system) / 1000,
  memory: process.memoryUsage.rss() / 2 ** 20,
};
console.log(JSON.stringify(result));
await client.close();

async function publishOurs() {
  const { connect } = await import('@aeron/thin-client');
  const connection = await connect({ url: text('address'), token: text('token') });
  await (await connection.topic('first')).publish('hello');
  return connection;
}

async function publishNats() {
  const [{ connect }, { jetstream }] = await Promise.all([
    import('@nats-io/transport-node'),
    import('@nats-io/jetstream'),
  ]);
  const connection = await connect({ servers: text('address') });
  await jetstream(connection).publish('first', 'hello');
  return connection;
}
