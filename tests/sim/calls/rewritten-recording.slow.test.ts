// SPDX-License-Identifier: Apache-2.0
/** The column `resumes` of the table of calls: each reader faces each accident after which positions are used again. */
import { ArchiveClient, type Checkpoint, FROM_START, type RecordedPublication } from '@aeron/archive';
import { PersistentSubscription } from '@aeron/archive/low-level';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { simulateService } from '@aeron/typed/testing';
import { BACKUP, BackupFixture, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { bankV1, pay } from '../typed/bank.ts';
import { IPC } from './call-fixture.ts';
import { rowsFor } from './call-table.ts';

const STREAM_ID = 1001;
const SOURCE_CHANNEL = 'aeron:udp?endpoint=localhost:8010';
const CHANGED = { reason: 'RECORDING_REWRITTEN' };
const OLD = ['a1', 'a2', 'a3'];
/** The last message is the same in both versions of the recording, as a heartbeat is. */
const LOST = ['a4', 'a5', 'beat'];
const GROWTHS = {
  'is shorter': ['b1'],
  'has the same length': ['b1', 'b2', 'beat'],
  'is longer': ['b1', 'b2', 'beat', 'b4', 'b5'],
  'has other frames': ['b'.repeat(3000)],
};

jest.setTimeout(120_000);

/** A recording with the messages OLD and LOST, and a copy of the archive from the time between them. */
async function openFixture() {
  const fixture = await ArchiveFixture.open();
  const connect = () =>
    fixture.settle(
      ArchiveClient.connect({
        aeronDirectoryName: AERON_DIRECTORY,
        platform: fixture.platform(),
        messageTimeoutNs: '1s',
        reconnectTimeoutNs: '5s',
        errorHandler: () => undefined,
      }),
    );
  let archive = await connect();
  let recorded: RecordedPublication;
  const record = async (texts: readonly string[], onStarted = (): void => undefined): Promise<number> => {
    const isKnown = (await fixture.settle(archive.listRecording(0))) !== undefined;
    recorded = await fixture.settle(
      isKnown ? archive.extendRecording(0) : archive.addRecordedPublication(IPC, STREAM_ID),
    );
    onStarted();
    for (const text of texts) {
      await fixture.settle(archive.awaitRecorded(0, await fixture.settle(recorded.publication.offerAsync(text))));
    }
    return recorded.publication.position;
  };
  const stop = async (): Promise<void> => {
    recorded.publication.close();
    await fixture.poll(async () => (await archive.getStopPosition(0)) >= 0);
  };
  const { disk } = fixture.host;
  const withoutArchive = async (change: () => void): Promise<void> => {
    await fixture.stopArchive();
    change();
    await fixture.startArchive();
    archive = await connect();
  };
  const wipe = (): void => disk.filesBelow(ARCHIVE_DIRECTORY).forEach((path) => void disk.loseFile(path));
  const middle = await record(OLD);
  await stop();
  let copy: [string, Uint8Array, number][] = [];
  await withoutArchive(() => {
    copy = disk.filesBelow(ARCHIVE_DIRECTORY).map((path) => {
      const file = disk.file('read', path);
      return [path, file.readData().slice(), file.length];
    });
  });
  // A recording starts only after a sync.
  await record(LOST, () => {
    disk.faults.syncMs = Number.POSITIVE_INFINITY;
  });
  const stopSynced = (): Promise<void> => {
    disk.faults.syncMs = 0;
    return stop();
  };
  const accidents = {
    'a truncation': async () => {
      await stopSynced();
      await fixture.settle(archive.truncateRecording(0, middle));
    },
    'a restore': async () => {
      await stopSynced();
      await withoutArchive(() => {
        wipe();
        copy.forEach((file) => void disk.putDurableFile(...file));
      });
    },
    'a new archive': async () => {
      await stopSynced();
      await withoutArchive(wipe);
    },
    'a power failure': async () => {
      fixture.losePower('lost');
      disk.faults.syncMs = 0;
      await fixture.startDriver();
      await fixture.startArchive();
      archive = await connect();
    },
    'a restart': async () => {
      await stopSynced();
      await withoutArchive(() => undefined);
    },
  };
  return { archiveFixture: fixture, client: () => archive, record, stop, accidents };
}

type Fixture = Awaited<ReturnType<typeof openFixture>>;
/** Takes the next messages. Between two calls the reader does nothing. */
type Take = (count: number) => Promise<string[]>;

function taking({ archiveFixture: fixture }: Fixture, messages: AsyncIterable<{ text(): string }>): Take {
  const iterator = messages[Symbol.asyncIterator]();
  return async (count) => {
    const texts: string[] = [];
    while (texts.length < count) {
      texts.push((await fixture.settle(iterator.next(), 10_000)).value.text());
    }
    return texts;
  };
}

/** A consumer that restarts for each call, from a checkpoint that has been through JSON. */
function restarting(fixture: Fixture, stored: { text?: string | undefined } = {}): Take {
  const load = async (): Promise<Checkpoint | undefined> => stored.text && JSON.parse(stored.text);
  return (count) => {
    const texts: string[] = [];
    const consumer = fixture.client().consume(0, { name: 'a', checkpoints: '/checkpoints', loadCheckpoint: load });
    const run = async (): Promise<string[]> => {
      for await (const message of consumer) {
        stored.text = JSON.stringify(consumer.checkpoint);
        if (texts.push(message.text()) === count) {
          break;
        }
      }
      return texts;
    };
    return fixture.archiveFixture.settle(run(), 10_000);
  };
}

function persistent({ archiveFixture: fixture }: Fixture): Take {
  const subscription = PersistentSubscription.create({
    archive: { aeron: fixture.connect(), messageTimeoutNs: '1s' },
    recordingId: 0,
    startPosition: FROM_START,
    liveChannel: 'aeron:udp?endpoint=localhost:7000',
    liveStreamId: STREAM_ID,
    replayChannel: 'aeron:ipc',
    replayStreamId: STREAM_ID + 1,
    listener: { onError: () => undefined },
  });
  return async (count) => {
    const texts: string[] = [];
    await fixture.until(() => {
      subscription.poll((buffer, offset, length) => texts.push(buffer.getUtf8(offset, length)), 1);
      return texts.length === count || subscription.hasFailed;
    }, 10_000);
    return subscription.hasFailed ? Promise.reject(subscription.failureReason) : texts;
  };
}

/** The readers that stay open during an accident, and reconnect automatically. */
const RUNNING: Record<string, (fixture: Fixture) => Take> = {
  'ArchiveClient.replay': (fixture) => taking(fixture, fixture.client().replay(0, { end: 'never' })),
  'Consumer.[Symbol.asyncIterator]': (fixture) =>
    taking(fixture, fixture.client().consume(0, { name: 'b', checkpoints: '/checkpoints' })),
  PersistentSubscription: persistent,
};

it('exercises each call that resumes from a position', () => {
  const exercised = [
    ...Object.keys(RUNNING),
    'ArchiveClient.consume',
    'ArchiveClient.replicate',
    'ReadableTopic.read',
    'ConsumableTopic.consume',
    'ConsumableTopic.work',
  ];
  expect(exercised).toEqual(expect.arrayContaining(rowsFor('resumes').map(([name]) => name)));
});

describe('a reader of a recording', () => {
  const cases = [
    ...Object.keys(GROWTHS).map((growth) => ['a truncation', growth]),
    ['a restore', 'is longer'],
    ['a new archive', 'is longer'],
    ['a power failure', 'is longer'],
  ] as [keyof Fixture['accidents'], keyof typeof GROWTHS][];

  it.each(cases)('fails after %s if the new recording %s, and can start again', async (accident, growth) => {
    const fixture = await openFixture();
    const stored: { text?: string | undefined } = {};
    const running = accident === 'a power failure' ? [] : Object.values(RUNNING).map((open) => open(fixture));
    const readers = [restarting(fixture, stored), ...running];
    for (const take of readers) {
      expect(await take(6)).toEqual([...OLD, ...LOST]);
    }
    await fixture.accidents[accident]();
    await fixture.record(GROWTHS[growth]);
    if (growth === 'has the same length') {
      await fixture.stop();
    }
    for (const take of readers) {
      await expect(take(1)).rejects.toMatchObject(CHANGED);
    }
    await expect(readers[0]?.(1)).rejects.toThrow('To continue, make loadCheckpoint return undefined');
    stored.text = undefined;
    const all = [...(accident === 'a new archive' ? [] : OLD), ...GROWTHS[growth]];
    expect(await readers[0]?.(all.length)).toEqual(all);
  });

  it('continues after a restart, and after a restore that has kept all that it has read', async () => {
    for (const [accident, count] of [
      ['a restart', 6],
      ['a restore', 3],
    ] as const) {
      const fixture = await openFixture();
      const running = accident === 'a restart' ? Object.values(RUNNING).map((open) => open(fixture)) : [];
      const readers = [restarting(fixture), ...running];
      for (const take of readers) {
        await take(count);
      }
      await fixture.accidents[accident]();
      await fixture.record(['b1', 'b2']);
      for (const take of readers) {
        expect(await take(2)).toEqual(['b1', 'b2']);
      }
    }
  });

  it('fails also if it started at `now`, and has not got a message yet', async () => {
    const fixture = await openFixture();
    fixture.archiveFixture.host.disk.faults.syncMs = 0;
    const options = { name: 'a', checkpoints: '/checkpoints', from: 'now' } as const;
    const abort = new AbortController();
    const first = taking(
      fixture,
      fixture.client().consume(0, { ...options, signal: abort.signal }),
    )(1).catch(() => 'ended');
    await fixture.archiveFixture.advance(300);
    abort.abort();
    expect(await first).toBe('ended');
    await fixture.accidents['a truncation']();
    await fixture.record(GROWTHS['is longer']);
    await expect(taking(fixture, fixture.client().consume(0, options))(1)).rejects.toMatchObject(CHANGED);
  });

  it('fails when a new archive reuses the id of a finished recording later on', async () => {
    const fixture = await openFixture();
    const { archiveFixture: harness } = fixture;
    const options = { name: 'a', checkpoints: '/checkpoints', saveIntervalMs: 10 };
    harness.host.disk.faults.syncMs = 0;
    await fixture.stop();
    const abort = new AbortController();
    const first = taking(
      fixture,
      fixture.client().consume(0, { ...options, signal: abort.signal }),
    )(7).catch(() => 'ended');
    await harness.advance(600);
    abort.abort();
    await first;
    await fixture.accidents['a new archive']();
    await expect(taking(fixture, fixture.client().consume(0, options))(1)).rejects.toMatchObject({
      reason: 'RECORDING_NOT_FOUND',
    });
    await fixture.record(['b1']);
    const second = taking(fixture, fixture.client().consume(0, options))(1).catch((error) => error);
    expect(await second).toMatchObject({
      ...CHANGED,
      message: expect.stringContaining('delete /checkpoints/a.checkpoint'),
    });
    harness.platform().files.deleteFile('/checkpoints/a.checkpoint');
    expect(await taking(fixture, fixture.client().consume(0, options))(1)).toEqual(['b1']);
  });
});

it.each([...Object.keys(GROWTHS), 'continues the old one'])(
  'a replication compares its copy with a recording that %s',
  async (growth) => {
    const fixture = await openFixture();
    const { archiveFixture: harness } = fixture;
    const controlChannel = 'aeron:udp?endpoint=localhost:8110';
    harness.host.disk.faults.syncMs = 0;
    await harness.startOtherArchive({ controlChannel, localControlStreamId: 110 });
    const other = await harness.settle(
      ArchiveClient.connect({ aeron: harness.connect(), controlRequestStreamId: 110 }),
    );
    const outcomes: string[] = [];
    other.on('requestError', ({ message }) => outcomes.push(message));
    other.on('recordingSignal', ({ signal }) => signal === 'REPLICATE_END' && outcomes.push('ended'));
    const replicate = async (dstRecordingId?: number, params = {}): Promise<string> => {
      outcomes.length = 0;
      await harness.settle(other.replicate(0, 10, SOURCE_CHANNEL, { dstRecordingId, ...params }));
      await harness.until(() => outcomes.includes('ended'));
      await harness.advance(100);
      return outcomes.join();
    };
    await fixture.stop();
    expect(await replicate()).toBe('ended');
    const texts = GROWTHS[growth as keyof typeof GROWTHS] as string[] | undefined;
    if (texts !== undefined) {
      await fixture.accidents['a truncation']();
    }
    await fixture.record(texts ?? ['b1']);
    await fixture.stop();
    // The comparison and the replication use this port one after the other.
    const fixedPort = {
      replicationChannel: 'aeron:udp?endpoint=localhost:8200',
      channelTagId: 5n,
      subscriptionTagId: 6n,
    };
    expect(await replicate(0, fixedPort)).toMatch(
      texts === undefined ? /^ended$/ : /is not a continuation of recording 0/,
    );
    const copied = [...OLD, ...LOST, ...(texts === undefined ? ['b1'] : [])];
    expect(await taking(fixture, other.replay(0))(copied.length)).toEqual(copied);
    expect(await harness.settle(other.getStopPosition(0))).toBe(64 * copied.length);
  },
);

it('a reader of events fails after a restore unless the backup has all that it has read, and can continue', async () => {
  await simulateService({ service: bankV1, nodes: 1, timeLimitMs: 120_000 }, async ({ cluster, connect }) => {
    const fixture = new BackupFixture(cluster as never);
    const client = await connect();
    const next = async (events: ReturnType<typeof client.events.read>) => (await events.next()).value;
    await client.transfer(pay(0));
    await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
    await client.transfer(pay(1));
    await client.transfer(pay(2));
    const [plain, named] = [client.events.read(), client.events.consume('journal')];
    const checkpoints: (string | undefined)[] = [];
    for (let count = 0; count < 3; count++) {
      checkpoints.push((await next(plain))?.checkpoint);
      await next(named);
    }
    expect((await client.status()).checkpoint).toBe(checkpoints[2]);

    const worker = client.events.work('billing', () => undefined).catch((error) => error);
    await cluster.poll(async () => (await client.events.consumers())[0]?.offset === 3);

    cluster.permitLoss();
    await fixture.restoreAll();
    const other = await connect();
    const changed = { code: 'INCARNATION_CHANGED' };
    await expect(next(other.events.read({ from: checkpoints[2] }))).rejects.toMatchObject(changed);
    for (const id of [11, 12, 13]) {
      await other.transfer(pay(id));
    }
    for (const events of [plain, named, other.events.read({ from: checkpoints[2] })]) {
      await expect(next(events)).rejects.toMatchObject(changed);
    }
    expect(await worker).toMatchObject(changed);
    expect(await next(other.events.read({ from: checkpoints[0] }))).toMatchObject({ offset: 1, data: { id: 11 } });
    expect(await next(other.events.consume('journal'))).toMatchObject({ offset: 0 });
    expect(await next(other.events.read())).toMatchObject({ offset: 0 });
  });
});
