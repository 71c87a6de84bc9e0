// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/client-operations, system/kill-client and system/kill-driver.
/** Clients and drivers of both implementations that stop: how the other side reacts, and what it reports. */
import { LONG_TIMEOUT_MS, SHORT_TIMEOUT_MS, SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { variants } from '../support/variants.ts';
import { type ClientKind, eventually, type InteropClient } from './support/clients.ts';
import type { DriverKind } from './support/drivers.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';

const SECONDS = 1000;
const CHANNEL = 'aeron:ipc?term-length=64k';
const TIMER = { 'aeron.timer.interval': '100ms' };
const QUICK = { ...TIMER, ...SHORT_TIMEOUTS.client };
const DRIVER_TIMEOUT_MS = 1500;
const CLIENT_TIMEOUTS_COUNTER = 24;

/** Kinds of driver and client. */
const SIDES: readonly [DriverKind, ClientKind][] = [
  ['aeronmd', 'java'],
  ['aeronmd', 'node-process'],
  ['java', 'node-process'],
];

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  describe.each(variants(SIDES, (sides) => sides.includes('java')))(
    'a driver of kind %s and a client of kind %s',
    (driverKind, clientKind) => {
      const setting = new InteropFixture(version);
      afterEach(() => setting.close(), 60 * SECONDS);

      const awaitEvent = (client: InteropClient, pattern: RegExp) =>
        eventually(`${pattern}`, async () => (await client.events()).some((event) => pattern.test(event)));

      const expectClosed = async (client: InteropClient) => {
        await awaitEvent(client, /^closed$/);
        await expect(client.addPublication('late', CHANNEL, 1)).rejects.toThrow(/closed|terminat/i);
      };

      it('a suspended client times out, and notices when it resumes', async () => {
        const driver = await setting.driver(driverKind, QUICK);
        const [client, observer] = [await setting.client(clientKind, driver), await setting.client('node', driver)];
        await observer.addSubscription('s', CHANNEL, 1);
        await client.addPublication('p', CHANNEL, 1);
        const counterId = await client.addCounter('c', 1001, 'of the client');
        await observer.awaitImages('s', 1);
        await client.suspend();
        const suspendedMs = Date.now();
        await observer.awaitImages('s', 0);
        await eventually('counter gone', async () => !(await observer.counters()).has(counterId));
        expect((await observer.counters()).get(CLIENT_TIMEOUTS_COUNTER)?.value).toBe(1);
        // The driver counts from the last heartbeat, and the client from its last duty cycle, which is later.
        await eventually('the timeout of the client', () => Date.now() - suspendedMs > SHORT_TIMEOUT_MS + 100);
        await client.resume();
        await awaitEvent(client, /^error (ClientTimeout|ConductorServiceTimeout)(Exception|Error)$/);
        await expectClosed(client);
      });

      it('a client that closes is removed immediately, and no timeout is counted', async () => {
        const driver = await setting.driver(driverKind, TIMER);
        const [client, observer] = [await setting.client(clientKind, driver), await setting.client('node', driver)];
        await observer.addSubscription('s', CHANNEL, 1);
        await client.addExclusivePublication('p', CHANNEL, 1);
        const counterId = await client.addCounter('c', 1001, 'of the client');
        await observer.awaitImages('s', 1);
        await client.close();
        await observer.awaitImages('s', 0);
        await eventually('counter gone', async () => !(await observer.counters()).has(counterId));
        expect((await observer.counters()).get(CLIENT_TIMEOUTS_COUNTER)?.value).toBe(0);
      });

      it('a killed driver is noticed after the timeout', async () => {
        const driver = await setting.driver(driverKind, TIMER);
        const client = await setting.client(clientKind, driver, DRIVER_TIMEOUT_MS);
        await client.addPublication('p', CHANNEL, 1);
        await driver.kill();
        await awaitEvent(client, /^error DriverTimeout(Exception|Error)$/);
        await expectClosed(client);
      });

      it('a driver that shuts down is noticed immediately', async () => {
        const driver = await setting.driver(driverKind, TIMER);
        const client = await setting.client(clientKind, driver);
        await client.addPublication('p', CHANNEL, 1);
        const endedMs = Date.now();
        await driver.close();
        await awaitEvent(client, /^error DriverTimeout(Exception|Error)$/);
        expect(Date.now() - endedMs).toBeLessThan(LONG_TIMEOUT_MS / 2); // not by the driver timeout
        await expectClosed(client);
      });
    },
  );
});
