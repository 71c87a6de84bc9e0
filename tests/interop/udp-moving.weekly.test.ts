// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by system/udp-moved and sim/udp/faults.
/** Drivers that move to another address with the same name, in both directions. */

import { freePort } from '../support/ports.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { variants } from '../support/variants.ts';
import type { InteropClient } from './support/clients.ts';
import { systemCounter } from './support/driver-counters.ts';
import type { DriverKind, InteropDriver } from './support/drivers.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';
import { eventually } from './support/wait.ts';

const SECONDS = 1000;
const SETTINGS = {
  'aeron.timer.interval': '100ms',
  ...SHORT_TIMEOUTS.sender,
  ...SHORT_TIMEOUTS.receiver,
};
const RESOLVER_CACHE_TYPE_ID = 16;

const PAIRS: readonly [DriverKind, DriverKind][] = [
  ['aeronmd', 'java'],
  ['java', 'aeronmd'],
];

const run = (seed: number) => ({ first: 0, count: 200, minLength: 0, maxLength: 2048, seed });

const [newest = ''] = JAVA_AERON_VERSIONS;

// The intervals of the resolver can be set since 1.50.
describe.each(variants(PAIRS, ([fixed]) => fixed === 'aeronmd'))(
  `against io.aeron:aeron-all:${newest}, a driver of kind %s and one of kind %s that moves`,
  (fixed, moving) => {
    const setting = new InteropFixture(newest);
    afterAll(() => setting.close(), 60 * SECONDS);

    it(
      'finds the new address behind a name: of an endpoint, of a destination, of a control address',
      async () => {
        const [fixedPort, movingPort] = [await freePort(), await freePort()];
        const [unicast, destination, control] = [await freePort(), await freePort(), await freePort()];
        const gossip = (name: string, own: string, neighbours: string) => ({
          ...SETTINGS,
          'aeron.name.resolver.supplier': 'driver',
          'aeron.driver.resolver.name': name,
          'aeron.driver.resolver.interface': own,
          'aeron.driver.resolver.bootstrap.neighbor': neighbours,
          'aeron.driver.resolver.neighbor.timeout': '2s',
          'aeron.driver.resolver.self.resolution.interval': '100ms',
          'aeron.driver.resolver.neighbor.resolution.interval': '200ms',
          'aeron.driver.reresolution.check.interval': '200ms',
        });
        const hosts = ['127.0.0.2', '127.0.0.3'];
        const start = (host: string): Promise<InteropDriver> =>
          setting.driver(moving, gossip('moving', `${host}:${movingPort}`, `127.0.0.1:${fixedPort}`));
        const neighbours = hosts.map((host) => `${host}:${movingPort}`).join();
        const still = await setting.client(
          'node',
          await setting.driver(fixed, gossip('fixed', `127.0.0.1:${fixedPort}`, neighbours)),
        );
        for (const [seed, host] of hosts.entries()) {
          const driver = await start(host);
          const mover = await setting.client('node-process', driver);
          await mover.addSubscription('unicast', `aeron:udp?endpoint=${host}:${unicast}`, 1);
          await mover.addSubscription('destination', `aeron:udp?endpoint=${host}:${destination}`, 2);
          await mover.addExclusivePublication(
            'control',
            `aeron:udp?control=${host}:${control}|control-mode=dynamic|term-length=64k`,
            3,
          );
          if (seed === 0) {
            await knowsAnother(still);
            await still.addExclusivePublication('unicast', `aeron:udp?endpoint=moving:${unicast}|term-length=64k`, 1);
            await still.addExclusivePublication('destination', 'aeron:udp?control-mode=manual|term-length=64k', 2);
            await still.addDestination('destination', `aeron:udp?endpoint=moving:${destination}`);
            await still.addSubscription(
              'control',
              `aeron:udp?endpoint=127.0.0.1:0|control=moving:${control}|control-mode=dynamic`,
              3,
            );
          }
          for (const [publisher, subscriber, name] of [
            [still, mover, 'unicast'],
            [still, mover, 'destination'],
            [mover, still, 'control'],
          ] as const) {
            await publisher.awaitConnected(name);
            await subscriber.awaitImages(name, 1);
            await Promise.all([publisher.publish(name, run(seed)), subscriber.consume(name, run(seed))]);
          }
          await mover.kill();
          await driver.kill();
          for (const name of ['unicast', 'destination']) {
            await eventually('disconnected', async () => !(await still.describe(name)).isConnected);
          }
          await still.awaitImages('control', 0);
        }
        expect(await systemCounter(still, 'RESOLUTION_CHANGES')).toBeGreaterThanOrEqual(3);
      },
      90 * SECONDS,
    );

    /** Waits until the driver knows the other one, because unknown names are rejected. */
    async function knowsAnother(client: InteropClient): Promise<void> {
      await eventually('a name known', async () =>
        [...(await client.counters()).values()].some(
          (counter) => counter.typeId === RESOLVER_CACHE_TYPE_ID && counter.value > 0,
        ),
      );
    }
  },
);
