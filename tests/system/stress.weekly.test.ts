// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by system/burst, and interop/client-operations with two publishers and two subscribers.
/**
 * Many processes use one stream at the same time: publishers with a shared log and with their own logs, subscribers
 * that use every way to read, messages of all lengths, and hundreds of changes between terms of 64 KiB. Each subscriber
 * checks every byte and the order of each publisher.
 */
import type { RemoteClient } from '../support/remote-client.ts';
import { type SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

jest.setTimeout(300_000);

const STREAM = 1001;
const OTHER_STREAM = 1002;
const MESSAGES = 1500;
/** Minimum payload of a publisher, in term lengths. */
const TERMS_MIN = 20;
const TERM_LENGTH = 64 * 1024;
const MODES = ['poll', 'controlled', 'messages'] as const;

interface Role {
  readonly client: RemoteClient;
  readonly handle: number;
}

interface PublisherRole extends Role {
  readonly publisher: number;
  readonly streamId: number;
}

async function startPublishers(fixture: SystemFixture, directory: string): Promise<PublisherRole[]> {
  const requirements = [
    { publisher: 1, isExclusive: false, streamId: STREAM },
    { publisher: 2, isExclusive: false, streamId: STREAM },
    { publisher: 3, isExclusive: false, streamId: STREAM },
    { publisher: 4, isExclusive: true, streamId: STREAM },
    { publisher: 5, isExclusive: true, streamId: STREAM },
    { publisher: 6, isExclusive: false, streamId: OTHER_STREAM },
  ];
  return Promise.all(
    requirements.map(async ({ publisher, isExclusive, streamId }) => {
      const client = await fixture.startClient(directory, { clientName: `publisher-${publisher}` });
      return { client, publisher, streamId, handle: await client.publication(streamId, { isExclusive }) };
    }),
  );
}

async function startSubscribers(fixture: SystemFixture, directory: string, streamId: number): Promise<Role[]> {
  return Promise.all(
    MODES.map(async (way) => {
      const client = await fixture.startClient(directory, { clientName: `subscriber-${way}-${streamId}` });
      return { client, handle: await client.subscription(streamId, { way }) };
    }),
  );
}

async function expectAll({ client, handle }: Role, publishers: readonly number[]): Promise<void> {
  const expected = Object.fromEntries(publishers.map((publisher) => [publisher, MESSAGES]));
  await until(
    async () => {
      const { counts, problem } = await client.received(handle);
      expect(problem).toBeNull();
      return publishers.every((publisher) => counts[publisher] === MESSAGES);
    },
    () => `all messages of ${publishers} at subscription ${handle}`,
  );
  expect((await client.received(handle)).counts).toEqual(expected);
}

describe('several publishers and subscribers in separate processes', () => {
  it('exchange messages of all lengths over many terms, complete and in order', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const [mine, others] = [
        await startSubscribers(fixture, directory, STREAM),
        await startSubscribers(fixture, directory, OTHER_STREAM),
      ];
      const publishers = await startPublishers(fixture, directory);
      // The three publications that share a log form one image, so the first stream has three images.
      for (const { client, handle } of mine) {
        await until(async () => (await client.received(handle)).images === 3, 'three images');
      }
      const positions = await Promise.all(
        publishers.map(({ client, handle, publisher }) =>
          client.call<number>('publish', { handle, publisher, count: MESSAGES }),
        ),
      );
      await Promise.all(mine.map((role) => expectAll(role, [1, 2, 3, 4, 5])));
      await Promise.all(others.map((role) => expectAll(role, [6])));
      expect(Math.min(...positions)).toBeGreaterThan(TERMS_MIN * TERM_LENGTH);

      const view = fixture.view(directory);
      expect(view.system('ERRORS')).toBe(0);
      expect(view.system('UNBLOCKED_PUBLICATIONS')).toBe(0);
      await expectNothingLeft(fixture, directory, [...publishers, ...mine, ...others]);
      await stopDriver(driver);
      expect(fixture.leftovers()).toEqual([]);
    });
  });
});

/** Closes all clients, and checks that the driver releases their resources. */
async function expectNothingLeft(fixture: SystemFixture, directory: string, roles: readonly Role[]): Promise<void> {
  for (const { client } of roles) {
    await client.call('closeClient');
    const { code, signal, stderr } = await client.exit();
    expect({ code, signal, stderr }).toEqual({ code: 0, signal: null, stderr: '' });
  }
  const view = fixture.view(directory);
  await until(
    () => view.counters().length === 0,
    () => `counters that are left: ${JSON.stringify(view.counters())}`,
  );
}
