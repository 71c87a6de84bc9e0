// SPDX-License-Identifier: Apache-2.0
/**
 * Kills (kill -9) or suspends clients at the worst moments. All other clients must continue: no committed message is
 * lost or reordered, nothing is blocked for longer than the timeouts allow, and all resources of the dead client are
 * released.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RemoteClient } from '../support/remote-client.ts';
import { type SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS, SHORT_UNBLOCK_TIMEOUT_MS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

useTimeouts(SHORT_TIMEOUTS.client);

jest.setTimeout(180_000);

const STREAM = 1001;
/** Short enough for one window to hold all messages of a step. */
const SHORT = 200;
const LONG = 8192;

async function untilReceived(client: RemoteClient, handle: number, counts: Record<number, number>): Promise<void> {
  await until(async () => {
    const received = await client.received(handle);
    expect(received.problem).toBeNull();
    return Object.entries(counts).every(([publisher, count]) => (received.counts[publisher] ?? 0) >= count);
  }, JSON.stringify(counts));
  expect((await client.received(handle)).counts).toMatchObject(counts);
}

async function publish(client: RemoteClient, handle: number, publisher: number, first: number, count: number) {
  await client.call('publish', { handle, publisher, first, count, maxLength: SHORT });
}

/**
 * Checks that all resources of the killed client are released, and that the others close without having got an error.
 */
async function expectOrderlyEnd(
  fixture: SystemFixture,
  directory: string,
  survivors: readonly RemoteClient[],
): Promise<void> {
  for (const survivor of survivors) {
    expect(await survivor.call('status')).toMatchObject({ isClosed: false, errors: [] });
    await survivor.call('closeClient');
    expect(await survivor.exit()).toMatchObject({ code: 0, stderr: '' });
  }
  const view = fixture.view(directory);
  await until(
    () => view.counters().length === 0,
    () => `counters are left: ${JSON.stringify(view.counters())}`,
  );
  await until(() => logFiles(directory).length === 0, 'log files are left');
}

function logFiles(directory: string): string[] {
  const dir = join(directory, 'publications');
  return existsSync(dir) ? readdirSync(dir) : [];
}

describe('a killed publisher', () => {
  it.concurrent.each([
    ['between claim and commit', 'claim'],
    ['between moving the tail and writing the header', 'moveTail'],
  ])('%s blocks its stream only until the driver skips the claim', async (_when, operation) => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [subscriber, doomed, survivor] = await fixture.startClients(directory, 3);
      const images = await subscriber.subscription(STREAM, { maxLength: SHORT });
      const [first, second] = [await doomed.publication(STREAM), await survivor.publication(STREAM)];
      await Promise.all([publish(doomed, first, 1, 0, 40), publish(survivor, second, 2, 0, 40)]);
      await untilReceived(subscriber, images, { 1: 40, 2: 40 });
      await doomed.call(operation, { handle: first, publisher: 1, index: 40, length: 500 });
      await publish(survivor, second, 2, 40, 40);
      await publish(doomed, first, 1, 40, 5);
      expect((await subscriber.received(images)).counts).toEqual({ 1: 40, 2: 40 });

      const killedMs = Date.now();
      await doomed.child.kill();
      await untilReceived(subscriber, images, { 1: 45, 2: 80 });
      expect(Date.now() - killedMs).toBeLessThan(10 * SHORT_UNBLOCK_TIMEOUT_MS);
      expect(fixture.view(directory).system('UNBLOCKED_PUBLICATIONS')).toBeGreaterThanOrEqual(1);
      await publish(survivor, second, 2, 80, 200);
      await untilReceived(subscriber, images, { 1: 45, 2: 280 });
      await expectOrderlyEnd(fixture, directory, [subscriber, survivor]);
      await stopDriver(driver);
      expect(fixture.leftovers()).toEqual([]);
    });
  });

  it.concurrent('with an exclusive log loses no committed message, not even behind an open claim', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [subscriber, doomed] = await fixture.startClients(directory, 2);
      const images = await subscriber.subscription(STREAM, { maxLength: SHORT });
      const handle = await doomed.publication(STREAM, { isExclusive: true });
      await publish(doomed, handle, 1, 0, 30);
      await doomed.call('claim', { handle, publisher: 1, index: 30, length: 500 });
      await publish(doomed, handle, 1, 30, 30);
      await doomed.child.kill();
      await untilReceived(subscriber, images, { 1: 60 });
      await until(async () => (await subscriber.received(images)).images === 0, 'the end of the stream');
      expect(fixture.view(directory).system('CLIENT_TIMEOUTS')).toBe(1);
      await expectOrderlyEnd(fixture, directory, [subscriber]);
      await stopDriver(driver);
    });
  });

  it.concurrent('loses no committed message, at several random moments @weekly', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [subscriber, survivor] = await fixture.startClients(directory, 2);
      const images = await subscriber.subscription(STREAM, { maxLength: LONG });
      const steady = await survivor.publication(STREAM);
      const published = survivor.call('publish', { handle: steady, publisher: 1, count: 1500, maxLength: LONG });
      const committed: Record<number, number> = {};
      for (const publisher of [2, 3, 4, 5]) {
        committed[publisher] = await publishUntilKilled(fixture, directory, publisher, 50 * publisher);
      }
      await published;
      await until(
        async () => {
          const { counts, problem } = await subscriber.received(images);
          expect(problem).toBeNull();
          return counts[1] === 1500 && [2, 3, 4, 5].every((each) => (counts[each] ?? 0) >= (committed[each] ?? 0));
        },
        `committed ${JSON.stringify(committed)}`,
      );
      const { counts } = await subscriber.received(images);
      for (const publisher of [2, 3, 4, 5]) {
        // The publisher may have been killed between committing a message and recording that.
        expect((counts[publisher] ?? 0) - (committed[publisher] ?? 0)).toBeLessThanOrEqual(1);
      }
      await expectOrderlyEnd(fixture, directory, [subscriber, survivor]);
      await stopDriver(driver);
    });
  });
});

/** @returns how many messages it had committed, from the file in which it records them. */
async function publishUntilKilled(
  fixture: SystemFixture,
  directory: string,
  publisher: number,
  messages: number,
): Promise<number> {
  const client = await fixture.startClient(directory);
  const handle = await client.publication(STREAM);
  const progressFile = join(fixture.directory, `progress-${publisher}`);
  // This call publishes until the test kills its client, so its rejection is expected.
  client.call('publish', { handle, publisher, count: 1e9, progressFile, maxLength: LONG }).catch(() => undefined);
  await until(() => existsSync(progressFile) && progressOf(progressFile) >= messages, 'the publisher in full flight');
  await client.child.kill();
  return progressOf(progressFile);
}

function progressOf(file: string): number {
  const content = readFileSync(file);
  return content.length < 8 ? 0 : Number(content.readBigInt64LE(0));
}

describe('a killed subscriber', () => {
  it.concurrent('blocks the publisher only until its timeout', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [publisher, doomed, survivor] = await fixture.startClients(directory, 3);
      const [slow, quick] = [
        await doomed.subscription(STREAM, { maxLength: SHORT }),
        await survivor.subscription(STREAM, { maxLength: SHORT }),
      ];
      const handle = await publisher.publication(STREAM);
      await doomed.call('stopReading', { handle: slow });
      const published = publish(publisher, handle, 1, 0, 2000);
      await until(
        async () => (await publisher.call<{ window: number }>('describe', { handle })).window <= 0,
        'back-pressure',
      );
      await doomed.child.kill();
      await published;
      await untilReceived(survivor, quick, { 1: 2000 });
      await expectOrderlyEnd(fixture, directory, [publisher, survivor]);
      await stopDriver(driver);
    });
  });
});

describe('a killed client with many resources', () => {
  it.concurrent('loses all of them, and other clients lose none @weekly', async () => {
    const count = 40;
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [doomed, survivor] = await fixture.startClients(directory, 2);
      const mine = await survivor.publication(STREAM);
      const images = await survivor.subscription(STREAM, { maxLength: SHORT });
      for (let i = 0; i < count; i++) {
        await doomed.publication(2000 + i, { isExclusive: i % 2 === 0 });
        await doomed.subscription(2000 + i);
        await doomed.call('addCounter', { label: `counter ${i}` });
      }
      await doomed.publication(STREAM); // another one for the log of the surviving client
      await doomed.subscription(STREAM, { maxLength: SHORT });
      const view = fixture.view(directory);
      expect(view.counters().filter(({ typeId }) => typeId === 1001)).toHaveLength(count);
      expect(logFiles(directory)).toHaveLength(count + 1);

      const mappedBefore = view.system('BYTES_CURRENTLY_MAPPED');
      await doomed.child.kill();
      await until(
        () => logFiles(directory).length === 1,
        () => `log files: ${logFiles(directory)}`,
      );
      await until(
        () => view.counters().length === 5,
        () => JSON.stringify(view.counters()),
      );
      expect(
        view
          .counters()
          .map(({ label }) => label.split(':')[0])
          .sort(),
      ).toEqual(['client-heartbeat', 'log-mem', 'pub-lmt', 'pub-pos (concurrent)', 'sub-pos']);
      expect(view.system('BYTES_CURRENTLY_MAPPED')).toBeLessThan(mappedBefore);
      expect(view.system('CLIENT_TIMEOUTS')).toBe(1);
      await publish(survivor, mine, 1, 0, 500);
      await untilReceived(survivor, images, { 1: 500 });
      await expectOrderlyEnd(fixture, directory, [survivor]);
      await stopDriver(driver);
    });
  });
});

describe('a client that was killed while it wrote a command', () => {
  it.concurrent('blocks the commands of others only until its timeout @weekly', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [doomed, survivor] = await fixture.startClients(directory, 2);
      const images = await survivor.subscription(STREAM, { maxLength: SHORT });
      await doomed.call('claimCommand', { length: 100 });
      const blockedMs = Date.now();
      await doomed.child.kill();
      const handle = await survivor.publication(STREAM); // waits behind the incomplete command
      expect(Date.now() - blockedMs).toBeGreaterThan(SHORT_TIMEOUT_MS / 2);
      expect(fixture.view(directory).system('UNBLOCKED_COMMANDS')).toBe(1);
      await publish(survivor, handle, 1, 0, 100);
      await untilReceived(survivor, images, { 1: 100 });
      await expectOrderlyEnd(fixture, directory, [survivor]);
      await stopDriver(driver);
    });
  });
});

describe('a client that was suspended for longer than its liveness timeout', () => {
  it.concurrent('gets an error when it resumes, and all its resources are closed @weekly', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [sleeper, survivor] = await fixture.startClients(directory, 2);
      const images = await survivor.subscription(STREAM, { maxLength: SHORT });
      const [shared, other] = [await sleeper.publication(STREAM), await survivor.publication(STREAM)];
      await publish(sleeper, shared, 1, 0, 20);
      sleeper.child.signal('SIGSTOP');
      const view = fixture.view(directory);
      await until(() => view.system('CLIENT_TIMEOUTS') === 1, 'the time-out of the sleeper');
      sleeper.child.signal('SIGCONT');
      const status = await until(async () => {
        const found = await sleeper.call<{ isClosed: boolean; errors: { code: string; message: string }[] }>('status');
        return found.isClosed && found;
      }, 'the end of the client');
      expect(status.errors).toHaveLength(1);
      // It may notice this by its own clock, by its missing heartbeat counter, or by a message of the driver.
      expect(status.errors[0]).toMatchObject({
        code: expect.stringMatching(/^(CONDUCTOR_SERVICE_TIMEOUT|AERON|CLIENT_TIMEOUT)$/),
        message: expect.stringMatching(
          /service interval exceeded|heartbeat timestamp counter|client timeout from driver/,
        ),
      });
      expect(await sleeper.call('offer', { handle: shared })).toBe('CLOSED');
      expect(await sleeper.exit()).toMatchObject({ code: 0, stderr: '' });
      await publish(survivor, other, 2, 0, 500);
      await untilReceived(survivor, images, { 1: 20, 2: 500 });
      await expectOrderlyEnd(fixture, directory, [survivor]);
      await stopDriver(driver);
    });
  });
});
