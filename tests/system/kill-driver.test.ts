// SPDX-License-Identifier: Apache-2.0
/** Kills or stops a driver that has clients. They must notice, close properly, and be able to use its successor. */

import type { RemoteClient } from '../support/remote-client.ts';
import { type SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

useTimeouts(SHORT_TIMEOUTS.driver);

jest.setTimeout(180_000);

const STREAM = 1001;
const MESSAGES = 60;
const SHORT = 200;
const OPTIONS = { driverTimeoutMs: SHORT_TIMEOUT_MS };

interface Status {
  readonly isClosed: boolean;
  readonly errors: readonly { readonly code: string; readonly message: string }[];
}

async function startPair(fixture: SystemFixture, directory: string): Promise<[RemoteClient, RemoteClient]> {
  return [await fixture.startClient(directory, OPTIONS), await fixture.startClient(directory, OPTIONS)];
}

/** Exchanges messages between two new clients, which shows that the driver works. */
async function expectServes(fixture: SystemFixture, directory: string): Promise<void> {
  const [publisher, subscriber] = await startPair(fixture, directory);
  const images = await subscriber.subscription(STREAM);
  const handle = await publisher.publication(STREAM);
  await publisher.call('publish', { handle, publisher: 1, count: 300 });
  await until(async () => (await subscriber.received(images)).counts[1] === 300, 'all messages');
  for (const client of [publisher, subscriber]) {
    await client.call('closeClient');
    expect(await client.exit()).toMatchObject({ code: 0, stderr: '' });
  }
}

async function untilEnded(client: RemoteClient): Promise<Status> {
  return until(async () => {
    const status = await client.call<Status>('status');
    return status.isClosed && status;
  }, 'the end of the client');
}

describe('a killed driver', () => {
  it('is noticed by its clients immediately, and its successor works', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [publisher, subscriber] = await startPair(fixture, directory);
      const images = await subscriber.subscription(STREAM);
      const handle = await publisher.publication(STREAM);
      const counter = await publisher.call('addCounter', { label: 'mine' });
      await publisher.call('publish', { handle, publisher: 1, count: MESSAGES, maxLength: SHORT });
      await until(async () => (await subscriber.received(images)).counts[1] === MESSAGES, 'what was committed');
      await driver.kill();

      for (const client of [publisher, subscriber]) {
        const { errors } = await untilEnded(client);
        expect(errors).toEqual([{ code: 'DRIVER_TIMEOUT', message: expect.stringContaining(directory) }]);
        expect(errors[0]?.message).toContain(`process exited: pid=${driver.pid}`);
      }
      expect(await publisher.call('offer', { handle })).toBe('CLOSED');
      expect(await publisher.call('describe', { handle: counter })).toMatchObject({ isClosed: true });
      expect(await subscriber.call('describe', { handle: images })).toMatchObject({ isClosed: true, images: 0 });
      await expect(publisher.publication(STREAM)).rejects.toMatchObject({ code: 'CLOSED' });
      expect(await publisher.exit()).toMatchObject({ code: 0, stderr: '' });
      expect(await subscriber.exit()).toMatchObject({ code: 0, stderr: '' });
      await expect(fixture.startClient(directory, { driverTimeoutMs: 200 })).rejects.toMatchObject({
        code: 'DRIVER_TIMEOUT',
        message: expect.stringMatching(new RegExp(`${directory} driverTimeoutMs=200: `)),
      });

      const successor = await fixture.startDriver(directory);
      await expectServes(fixture, directory);
      await stopDriver(successor);
      expect(fixture.leftovers()).toEqual([]);
    });
  });

  it('does not crash clients that continue until they notice @weekly', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [publisher, subscriber] = await startPair(fixture, directory);
      await subscriber.subscription(STREAM);
      const handle = await publisher.publication(STREAM);
      const publishing = publisher.call('publish', { handle, publisher: 1, count: 1e9 });
      const result = expect(publishing).rejects.toMatchObject({
        code: 'CLOSED',
        message: expect.stringContaining('DRIVER_TIMEOUT'),
      });
      await driver.kill();
      await result;
      const pending = subscriber.publication(STREAM);
      await expect(pending).rejects.toMatchObject({ code: expect.stringMatching(/^(CLOSED|DRIVER_TIMEOUT)$/) });
      await untilEnded(subscriber);
      const successor = await fixture.startDriver(directory);
      await expectServes(fixture, directory); // while the old clients still have their files mapped
      expect(await publisher.exit()).toMatchObject({ code: 0, stderr: '' });
      expect(await subscriber.exit()).toMatchObject({ code: 0, stderr: '' });
      await stopDriver(successor);
    });
  });
});

describe('a stopped driver', () => {
  it('notifies its clients immediately @weekly', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory, { 'aeron.dir.delete.on.shutdown': 'false' });
      const client = await fixture.startClient(directory); // after a crash they would wait for ten seconds
      await client.publication(STREAM);
      await stopDriver(driver);
      const stoppedMs = Date.now();
      const { errors } = await untilEnded(client);
      expect(Date.now() - stoppedMs).toBeLessThan(8000);
      expect(errors).toEqual([{ code: 'DRIVER_TIMEOUT', message: `MediaDriver (${directory}) has been shutdown` }]);
      await expect(fixture.startClient(directory, { driverTimeoutMs: 200 })).rejects.toMatchObject({
        code: 'DRIVER_TIMEOUT',
        message: expect.stringContaining('the driver was shut down'),
      });
      const successor = await fixture.startDriver(directory);
      await expectServes(fixture, directory);
      await stopDriver(successor);
      expect(fixture.leftovers()).toEqual([]);
    });
  });
});
