// SPDX-License-Identifier: Apache-2.0
/**
 * The calls of the archive guide, with default options, from machines that have their own media drivers. See
 * docs/internals/archive.md#syncs and docs/internals/archive.md#readers-and-copies.
 */
import { Archive, ArchiveClient, type ArchiveOptions, type RecordedPublication } from '@aeron/archive';
import { AERON_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { delay } from '@aeron/client/internal';
import {
  type SimulatedPlatform,
  SimulatedRouter,
  SimulatedWorld,
  testLogger,
  wakeDrivenPlatform,
} from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { KEY_OPTIONS, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { SEED } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';

const ROLES = { vault: 'member', mirror: 'member', shop: 'client' } as const;
const ORDERS = 'aeron:udp?endpoint=vault:9000|term-length=64k';
const SERVED_WITHIN_NS = 3e9;
const controlOf = (host: string): string => `aeron:udp?endpoint=${host}:8010`;
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

jest.setTimeout(120_000);

async function open({ hasKeys = false, ...archiveOptions }: ArchiveOptions & { hasKeys?: boolean } = {}) {
  const world = new SimulatedWorld(SEED);
  const fixture = new ArchiveFixture(world);
  const keys = Object.entries(ROLES).map(([name, role]) => testKey(world.platform(name).cryptography, name, role));
  for (const key of keys) {
    writeKeys(world, key.name, key, keys);
  }
  /** What the clients have passed to their error handlers, and the notices of the archives. */
  const reports: string[] = [];
  const notices: string[] = [];
  const common = {
    aeronDirectoryName: AERON_DIRECTORY,
    threadingMode: 'INVOKER',
    environment: {},
    errorHandler: () => undefined,
  } as const;

  /** A process with a media driver, and perhaps an archive. */
  const start = async (host: string, hasArchive: boolean) => {
    const platforms: SimulatedPlatform[] = [];
    const newPlatform = (): SimulatedPlatform =>
      platforms[platforms.push(world.platform(host)) - 1] as SimulatedPlatform;
    const state = { isRunning: true };
    const driver = await fixture.settle(
      MediaDriver.launch({
        ...common,
        ...(hasKeys && KEY_OPTIONS),
        publicationTermBufferLength: '64k',
        ipcTermBufferLength: '64k',
        logger: testLogger(),
        platform: wakeDrivenPlatform(newPlatform(), world.seed),
      }),
    );
    fixture.invoke({ invoke: () => (state.isRunning ? driver.invoker.invoke() : 0) });
    const launchArchive = () =>
      Archive.launch({
        ...common,
        archiveDirectoryName: '/data/archive',
        segmentFileLength: '256k',
        trustNetwork: true,
        controlChannel: `${controlOf(host)}${hasKeys ? '|security=clients' : ''}`,
        logger: testLogger((text) => void notices.push(text)),
        platform: wakeDrivenPlatform(newPlatform(), world.seed),
        ...archiveOptions,
      });
    const archive = hasArchive ? await fixture.settle(launchArchive()) : undefined;
    const archiveState = { isRunning: true };
    fixture.invoke({
      invoke: () => (state.isRunning && archiveState.isRunning ? (archive?.invoker.invoke() ?? 0) : 0),
    });
    return {
      state,
      connect: (archiveHost = 'vault', options = {}) =>
        fixture.settle(
          ArchiveClient.connect({
            aeronDirectoryName: AERON_DIRECTORY,
            platform: newPlatform(),
            errorHandler: ({ message }) => void reports.push(message),
            ...(archiveHost !== host && { controlRequestChannel: controlOf(archiveHost) }),
            ...options,
          }),
        ),
      kill: async (): Promise<void> => {
        state.isRunning = false;
        platforms.forEach((platform) => void platform.crash());
      },
      stop: async (): Promise<void> => {
        archiveState.isRunning = false;
        await fixture.settle(archive?.close() ?? Promise.resolve());
        state.isRunning = false;
        await fixture.settle(driver.close());
      },
    };
  };
  const vault = await start('vault', true);
  const shop = await start('shop', false);
  const read = async (messages: AsyncIterable<{ text(): string }>, count = Number.POSITIVE_INFINITY) => {
    const texts: string[] = [];
    for await (const message of messages) {
      if (texts.push(message.text()) === count) {
        break;
      }
    }
    return texts;
  };
  const publish = async (client: ArchiveClient, { publication, recording }: RecordedPublication, text: string) =>
    fixture.settle(client.awaitDurable(recording.recordingId, await fixture.settle(publication.offerAsync(text))));
  return { world, fixture: fixture, start, vault, shop, client: await shop.connect(), read, publish, reports, notices };
}

const keyModes = variants([false, true], (hasKeys) => hasKeys);

describe.each(keyModes)('with hasKeys=%s', (hasKeys) => {
  it('a publisher records, resumes, and resumes again after it was killed', async () => {
    const { fixture, start, shop, client, read, publish } = await open({ hasKeys });
    const first = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
    await publish(client, first, 'a');
    first.publication.close();
    await publish(client, await fixture.settle(client.extendRecording(0)), 'b');
    await shop.kill();
    const next = await (await start('shop', false)).connect();
    await publish(next, await fixture.settle(next.extendRecording(0)), 'c');
    expect(await fixture.settle(read(next.consume(0, { name: 'db' }), 3))).toEqual(['a', 'b', 'c']);
    await expect(fixture.settle(next.addRecordedPublication('aeron:ipc', 1001))).rejects.toThrow(
      "cannot record this client's IPC channel",
    );
  });

  it('a client behind NAT records and reads if it has a response channel', async () => {
    const { world, fixture, shop, client: direct, read, publish } = await open({ hasKeys });
    await fixture.settle(direct.close());
    world.network.routers.push(new SimulatedRouter({ inside: [world.host('shop')], address: '198.51.100.1' }));
    await expect(shop.connect()).rejects.toThrow('AWAIT_CONNECT_RESPONSE');
    const controlResponseChannel = 'aeron:udp?control-mode=response|control=vault:8020';
    const client = await shop.connect('vault', { controlResponseChannel });
    const recorded = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
    await publish(client, recorded, 'a');
    expect(await fixture.settle(read(client.replay(0), 1))).toEqual(['a']);
    const reading = read(client.consume(0, { name: 'db' }), 2);
    await publish(client, recorded, 'b');
    expect(await fixture.settle(reading)).toEqual(['a', 'b']);
  });

  const endings = variants(['stop', 'kill'] as const, (ending) => ending === 'kill');

  it.each(endings)(
    'after a %s and a start, calls and loops continue within 3 s, and a publication with autoRecover loses nothing',
    async (end) => {
      const { world, fixture, start, vault, client, read } = await open({ hasKeys });
      const { publication } = await fixture.settle(client.addRecordedPublication(ORDERS, 1001, { autoRecover: true }));
      let sentCount = 0;
      const sending = async (): Promise<void> => {
        for (; sentCount < 60; sentCount++) {
          await client.awaitDurable(0, await publication.offerAsync(String(sentCount)));
          await delay(client.config.platform.scheduler, sentCount % 3);
        }
      };
      const ended = Promise.all([read(client.consume(0, { name: 'db' }), 60), sending()]);
      let server = vault;
      let readyNs = 0;
      for (const count of [20, 40]) {
        await fixture.until(() => sentCount >= count);
        await server[end]();
        server = await start('vault', true);
        readyNs = world.nowNs;
        await fixture.settle(client.listRecording(0));
        expect(world.nowNs - readyNs).toBeLessThan(SERVED_WITHIN_NS);
      }
      expect((await fixture.settle(ended))[0]).toEqual(range(60).map(String));
      // The loop checks a stopped recording once a second.
      expect(world.nowNs - readyNs).toBeLessThan(SERVED_WITHIN_NS + 2e9);
    },
  );
});

it('an archive that stalls or pings rarely keeps its session, and a lost one is reported', async () => {
  const { fixture, start, vault, client, reports } = await open({ sessionLivenessCheckIntervalNs: '4s' });
  const { session } = client;
  await fixture.advance(4000, 5);
  vault.state.isRunning = false;
  await fixture.advance(3500, 5);
  vault.state.isRunning = true;
  await fixture.throughout(2000, () => expect(client.session).toBe(session), 5);
  expect(reports).toEqual([]);
  await vault.kill();
  await fixture.until(() => reports.length > 0, 30_000, 20);
  await fixture.throughout(15_000, () => expect(reports).toHaveLength(1), 20);
  await start('vault', true);
  await fixture.until(() => reports.length > 1, 30_000, 20);
  expect(reports.join()).toMatch(/lost the connection to the archive.*reconnected to the archive: outageMs=\d+$/);
});

it('one request acknowledges all waiting positions, and a far position blocks no other', async () => {
  const { fixture, client } = await open();
  const { publication } = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
  await fixture.settle(client.awaitRecorded(0, 0));
  const request = jest.spyOn(client, 'request');
  for (const wait of ['awaitRecorded', 'awaitDurable'] as const) {
    const handle = async (count: number): Promise<void> => {
      for (const _ of range(count)) {
        await client[wait](0, await publication.offerAsync('order'));
      }
    };
    request.mockClear();
    await fixture.settle(handle(20));
    expect(request).toHaveBeenCalledTimes(20);
    request.mockClear();
    await fixture.settle(Promise.all(range(500).map(() => handle(4))));
    expect(request.mock.calls.length).toBeLessThan(100);

    const far = client[wait](0, 2 ** 30, { timeoutMs: 500 }).catch((error) => error.code);
    await fixture.settle(handle(3), 200);
    expect(await fixture.settle(far)).toBe('TIMEOUT');
  }
});

it('a client that closes reports if the archive has not acknowledged its last messages', async () => {
  const { fixture, vault, client, reports } = await open();
  const { publication } = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
  await fixture.settle(publication.offerAsync('last'));
  vault.state.isRunning = false;
  await fixture.settle(client.close());
  expect(reports.join()).toContain('closed with unrecorded messages: recordingId=0');
});

it('a reader that gets no replay reports it, and continues when there is one', async () => {
  const { fixture, client, read, publish, reports } = await open({ maxConcurrentReplays: 1 });
  await publish(client, await fixture.settle(client.addRecordedPublication(ORDERS, 1001)), 'a');
  const first = client.consume(0, { name: 'first' })[Symbol.asyncIterator]();
  await fixture.settle(first.next());
  const second = read(client.consume(0, { name: 'second' }), 1);
  await fixture.advance(1000);
  expect(reports).toEqual([
    expect.stringMatching(/reading was interrupted, retrying: recordingId=0: .*max concurrent replays/),
  ]);
  await fixture.settle(first.return(undefined));
  expect(await fixture.settle(second)).toEqual(['a']);
});

it('a copy keeps its times, also when it is continued, and a consumer continues in it', async () => {
  const { fixture, start, client, read, publish } = await open();
  const copy = await (await start('mirror', true)).connect('mirror');
  await fixture.settle(copy.addRecordedPublication('aeron:ipc', 1000)); // so that the copy gets another id
  const now = (): Date => new Date(client.config.platform.clock.epochMs());
  const times: Date[] = [];
  let recorded = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
  for (const texts of [
    ['a', 'b'],
    ['c', 'd'],
  ]) {
    for (const text of texts) {
      times.push(now());
      await publish(client, recorded, text);
      await fixture.advance(2500, 10);
    }
    recorded.publication.close();
    await fixture.poll(async () => (await client.getStopPosition(0)) >= 0);
    await fixture.advance(2000, 10);
    let hasEnded = false;
    copy.on('recordingSignal', ({ signal }) => (hasEnded ||= signal === 'REPLICATE_END'));
    await fixture.settle(
      copy.replicate(0, 10, controlOf('vault'), { dstRecordingId: texts[0] === 'a' ? undefined : 1 }),
    );
    await fixture.until(() => hasEnded);
    const { startTimestamp, stopTimestamp } = (await fixture.settle(client.listRecording(0))) ?? {};
    expect(await fixture.settle(copy.listRecording(1))).toMatchObject({ startTimestamp, stopTimestamp });
    recorded = await fixture.settle(client.extendRecording(0));
  }
  for (const [index, from] of times.entries()) {
    expect(await fixture.settle(read(copy.replay(1, { from })))).toEqual(['a', 'b', 'c', 'd'].slice(index));
  }
  const atSource = client.consume(0, { name: 'db' });
  expect(await fixture.settle(read(atSource, 2))).toEqual(['a', 'b']);
  const atCopy = copy.consume(1, { name: 'db', loadCheckpoint: () => atSource.checkpoint });
  expect(await fixture.settle(read(atCopy, 2))).toEqual(['c', 'd']);
});

it('a copy that follows an active recording gets the times of what is old, and of what is new', async () => {
  const { fixture, start, client, read, publish } = await open();
  const copy = await (await start('mirror', true)).connect('mirror');
  const recorded = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
  const times: Date[] = [];
  for (const text of ['a', 'b', 'c', 'd']) {
    if (text === 'c') {
      await fixture.settle(copy.replicate(0, 10, controlOf('vault')));
    }
    times.push(new Date(client.config.platform.clock.epochMs()));
    await publish(client, recorded, text);
    await fixture.advance(3500, 10);
  }
  for (const [index, from] of times.entries()) {
    expect(await fixture.settle(read(copy.replay(0, { from })))).toEqual(['a', 'b', 'c', 'd'].slice(index));
  }
});

it('an archive reports once that its age limit does not reach the last segment of a slow stream', async () => {
  const { fixture, client, publish, notices } = await open({ retentionMaxAgeNs: '180s' });
  const recorded = await fixture.settle(client.addRecordedPublication(ORDERS, 1001));
  await publish(client, recorded, 'personal data');
  await fixture.advance(480_000, 100);
  expect(notices.filter((text) => text.includes('retention'))).toEqual([
    expect.stringContaining('cannot delete expired data'),
  ]);
  recorded.publication.close();
  await fixture.advance(240_000, 100);
  await fixture.poll(async () => (await client.listRecording(0)) === undefined);
});
