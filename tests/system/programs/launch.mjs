// SPDX-License-Identifier: Apache-2.0
// Calls a launcher of the API, and prints the settings in force: launch.mjs driver|archive|serve|connect [ADDRESS]
// [DIRECTORY].
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { ArchivingMediaDriver } from '@aeron/archive';
import { MediaDriver } from '@aeron/driver';
import { connect, defineService, serve } from '@aeron/typed';

const [launcher, self, directory] = process.argv.slice(2);
const service = defineService({ version: 1 });
const timer = setInterval(() => undefined, 1000);

/** The test keeps the directories of the drivers, so this program deletes them. */
const launchers = {
  async driver() {
    const driver = await MediaDriver.launchEmbedded();
    return { parts: [driver], leftover: driver.aeronDirectoryName };
  },
  async archive() {
    const properties = {
      'aeron.archive.control.channel': `aeron:udp?endpoint=localhost:${Number(self.split(':')[1]) + 1}`,
    };
    const server = await ArchivingMediaDriver.launchEmbedded({ properties });
    return { parts: [server], leftover: server.aeronDirectoryName };
  },
  async serve() {
    return { parts: [await serve(service, { self, directory })] };
  },
  async connect() {
    // A member has a setting of the same name, which is not meant here.
    const { AERON_CLUSTER_EGRESS_CHANNEL } = process.env;
    delete process.env.AERON_CLUSTER_EGRESS_CHANNEL;
    const member = await serve(service, { self, directory, properties: { 'aeron.dir': `${directory}/driver` } });
    Object.assign(process.env, { AERON_CLUSTER_EGRESS_CHANNEL });
    const client = await connect(service, { members: [self], connectTimeoutMs: Number.POSITIVE_INFINITY });
    console.log(`aeron.cluster.egress.channel=${client.cluster.config.settings.egressChannel}`);
    return { parts: [client, member], leftover: client.cluster.aeron.aeronDirectory };
  },
};

const { parts, leftover } = await launchers[launcher]();
const stopped = once(process, 'SIGTERM');
console.log('the launcher has returned');
await stopped;
for (const part of parts) {
  await part.close();
}
if (leftover !== undefined) {
  rmSync(leftover, { recursive: true, force: true });
}
clearInterval(timer);
