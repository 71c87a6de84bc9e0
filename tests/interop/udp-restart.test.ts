// SPDX-License-Identifier: Apache-2.0
/** Drivers that restart with the same session, in both directions. */

import { freePort } from '../support/ports.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import type { InteropClient } from './support/clients.ts';
import type { DriverKind } from './support/drivers.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';
import { eventually } from './support/wait.ts';

const SECONDS = 1000;
const SETTINGS = {
  'aeron.timer.interval': '100ms',
  ...SHORT_TIMEOUTS.sender,
  ...SHORT_TIMEOUTS.receiver,
};
const SESSION_ID = 501;

const PAIRS: readonly [DriverKind, DriverKind][] = [
  ['aeronmd', 'java'],
  ['java', 'aeronmd'],
];

const run = (seed: number, first = 0) => ({ first, count: 200, minLength: 0, maxLength: 2048, seed });

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  describe.each(PAIRS)('from a driver of kind %s to one of kind %s', (publisherDriver, subscriberDriver) => {
    const setting = new InteropFixture(version);
    afterEach(() => setting.close(), 60 * SECONDS);

    async function exchange(
      publisher: InteropClient,
      subscriber: InteropClient,
      seed: number,
      first = 0,
    ): Promise<void> {
      await publisher.awaitConnected('p');
      await subscriber.awaitImages('s', 1);
      await Promise.all([publisher.publish('p', run(seed, first)), subscriber.consume('s', run(seed, first))]);
    }

    it('accepts the session of a killed publisher again, from another driver and position', async () => {
      const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
      const subscriber = await setting.client('node', await setting.driver(subscriberDriver, SETTINGS));
      await subscriber.addSubscription('s', channel, 1);
      for (const termId of [7, -300_000]) {
        const driver = await setting.driver(publisherDriver, SETTINGS);
        const publisher = await setting.client('node-process', driver);
        const position = `init-term-id=${termId}|term-id=${termId + 2}|term-offset=128`;
        await publisher.addExclusivePublication(
          'p',
          `${channel}|term-length=64k|session-id=${SESSION_ID}|${position}`,
          1,
        );
        await exchange(publisher, subscriber, termId);
        await publisher.kill();
        await driver.kill();
      }
      await subscriber.awaitImages('s', 0);
      const events = (await subscriber.events()).filter((event) => event.endsWith(` ${SESSION_ID}`));
      expect(events).toEqual([
        `available ${SESSION_ID}`,
        `unavailable ${SESSION_ID}`,
        `available ${SESSION_ID}`,
        `unavailable ${SESSION_ID}`,
      ]);
    });

    it('lets a killed receiver of one session join again at the position of the publisher @weekly', async () => {
      const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|session-id=${SESSION_ID}`;
      const publisher = await setting.client('node', await setting.driver(publisherDriver, SETTINGS));
      await publisher.addExclusivePublication('p', `${channel}|term-length=64k`, 1);
      for (const first of [0, 200]) {
        const driver = await setting.driver(subscriberDriver, SETTINGS);
        const subscriber = await setting.client('node-process', driver);
        await subscriber.addSubscription('s', channel, 1);
        await publisher.awaitConnected('p');
        await subscriber.awaitImages('s', 1);
        const { position } = await publisher.describe('p');
        expect((await subscriber.images('s'))[0]?.joinPosition).toBe(position);
        await exchange(publisher, subscriber, 1, first);
        await subscriber.kill();
        await driver.kill();
        await eventually('disconnected', async () => !(await publisher.describe('p')).isConnected);
      }
    });
  });
});
