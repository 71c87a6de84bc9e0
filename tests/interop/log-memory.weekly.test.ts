// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by system/log-memory.
/** Our driver releases the pages of logs that Java clients write and read. */
import { heldByLogs } from '../support/held-memory.ts';
import { freePort } from '../support/ports.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { eventually } from './support/clients.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSION } from './support/java-versions.ts';

const MIB = 1024 * 1024;
/** More than the three terms of a log. */
const RUN = { first: 0, count: 4000, minLength: 3000, maxLength: 4000, seed: 5 };

itUnless(NOT_LINUX)(
  'logs of Java clients hold at most 1 MiB when they are idle, and carry messages afterwards',
  async () => {
    const setting = new InteropFixture(JAVA_AERON_VERSION);
    try {
      const driver = await setting.driver('aeronmd');
      const [publisher, subscriber] = await Promise.all([
        setting.client('java', driver),
        setting.client('java', driver),
      ]);
      const channels = { ipc: 'aeron:ipc?', udp: `aeron:udp?endpoint=127.0.0.1:${await freePort()}|` };
      for (const [name, channel] of Object.entries(channels)) {
        await subscriber.addSubscription(name, `${channel}sparse=true`, 1);
        await publisher.addPublication(name, `${channel}term-length=4m|sparse=true`, 1);
        await publisher.awaitConnected(name);
        await subscriber.awaitImages(name, 1);
      }
      const transfer = async (): Promise<void> => {
        for (const name of Object.keys(channels)) {
          await Promise.all([publisher.publish(name, RUN), subscriber.consume(name, RUN)]);
        }
      };
      await transfer();
      await eventually('small logs', async () => Math.max(...heldByLogs(driver.directory)) <= MIB);
      expect(heldByLogs(driver.directory)).toHaveLength(3);
      await transfer();
    } finally {
      await setting.close();
    }
  },
  120_000,
);
