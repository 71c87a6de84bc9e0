// SPDX-License-Identifier: Apache-2.0
/** A request to record holds until it is withdrawn. */

import { Aeron } from '@aeron/client';
import { skippedBytesOf } from '@aeron/codecs/internal';
import { SourceLocation } from '@aeron/codecs/internal-archive';
import { isAeronError } from '@aeron/core/internal';
import { ArchiveClient } from '../../client/archive-client.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const FILE = `${ARCHIVE_DIRECTORY}/archive-requests.dat`;

async function open(options: ArchiveOptions = {}) {
  const fixture = await ArchiveFixture.open(options);
  const errors: Error[] = [];
  const aeron = fixture.connect();
  (await fixture.settle(aeron.addSubscription(CHANNEL, STREAM_ID))).startPolling(() => undefined);
  const connect = () =>
    fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: (error) => errors.push(error) }));
  /** Acts with a client that then exits. */
  const once = async <T>(act: (archive: ArchiveClient) => Promise<T>): Promise<T> => {
    const archive = await connect();
    try {
      return await fixture.settle(act(archive));
    } finally {
      await fixture.settle(archive.close());
    }
  };
  const addPublisher = async () => {
    const publication = await fixture.settle(aeron.addExclusivePublication(CHANNEL, STREAM_ID));
    await fixture.advance(30);
    const send = async (text: string) => {
      await fixture.settle(publication.offerAsync(text));
      await fixture.advance(30);
    };
    const close = async () => {
      publication.close();
      await fixture.advance(3000, 20);
    };
    return { send, close };
  };
  const restart = async (whileDown: () => unknown = () => undefined) => {
    await fixture.stopArchive();
    await fixture.advance(30);
    await whileDown();
    await fixture.startArchive();
    await fixture.advance(30);
  };
  const recorded = () =>
    once(async (archive) => {
      const texts = ({ recordingId }: { recordingId: number }) =>
        Array.fromAsync(archive.replay(recordingId), (message) => message.text());
      return await Array.fromAsync(archive.recordings(), texts);
    });
  const start = (options = {}) => once((archive) => archive.startRecording(CHANNEL, STREAM_ID, options));
  const subscriptions = () => once((archive) => archive.listRecordingSubscriptions(0, 10, ''));
  return { fixture, errors, connect, once, addPublisher, restart, recorded, start, subscriptions };
}

it('outlives its client and the archive, and the new recording has the gap', async () => {
  const { fixture, once, addPublisher, restart, recorded, start } = await open();
  const { send } = await addPublisher();
  await start();
  await send('before');
  await restart(() => send('missed'));
  await send('after');
  await restart();
  await send('last');
  expect(await recorded()).toEqual([['before'], ['after'], ['last']]);
  expect((await once((archive) => archive.listRecordings(0, 9))).map(skippedBytesOf)).toEqual([0, 64, 0]);
  const resumed = { code: 'RECORDING_INTERRUPTED', fields: { streamId: STREAM_ID } };
  expect(fixture.errors).toMatchObject([resumed, resumed]);
});

it.each(['channel', 'subscription id', 'recording id'])('is withdrawn for good by its %s', async (kind) => {
  const { fixture, connect, once, addPublisher, restart, subscriptions, errors } = await open();
  await addPublisher();
  const requester = await connect();
  const { subscriptionId, recordingId } = await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID));
  const stop = {
    channel: (archive: ArchiveClient) => archive.tryStopRecording(CHANNEL, STREAM_ID),
    'subscription id': (archive: ArchiveClient) => archive.tryStopRecording(subscriptionId),
    'recording id': (archive: ArchiveClient) => archive.tryStopRecordingByIdentity(recordingId),
  }[kind] as (archive: ArchiveClient) => Promise<boolean>;
  expect(await once(stop)).toBe(true);
  await restart(() => fixture.until(() => !requester.isConnected, 30_000, 20));
  await fixture.until(() => requester.isConnected);
  await fixture.advance(300, 10);
  expect(await subscriptions()).toEqual([]);
  expect(errors.filter((error) => 'errorCode' in error)).toEqual([]);
});

it.each(['at once', 'after a timeout'])('is withdrawn by its old id while the archive is down: %s', async (kind) => {
  const { fixture, connect, addPublisher, restart, subscriptions } = await open();
  await addPublisher();
  const requester = await connect();
  const { subscriptionId } = await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID));
  let stopping = Promise.resolve();
  await restart(async () => {
    await fixture.until(() => !requester.isConnected);
    if (kind === 'at once') {
      stopping = requester.stopRecording(subscriptionId);
    } else {
      const failure = fixture.settle(requester.stopRecording(subscriptionId, { timeoutMs: 10 }));
      await expect(failure).rejects.toMatchObject({ code: 'ARCHIVE_DISCONNECTED' });
    }
  });
  await fixture.settle(kind === 'at once' ? stopping : requester.stopRecording(subscriptionId));
  expect(await subscriptions()).toEqual([]);
});

it('is renewed by its open client if the archive has forgotten it, as a Java archive does', async () => {
  const { fixture, connect, addPublisher, restart, recorded, errors } = await open();
  const { send } = await addPublisher();
  const requester = await connect();
  await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID));
  await restart(() => fixture.platform().files.deleteFile(FILE));
  await fixture.until(() => errors.some((error) => isAeronError(error, 'NOT_RECORDED')));
  await fixture.settle(requester.close());
  await send('after');
  expect(await recorded()).toEqual([[], ['after']]);
});

it('rejects a publisher beyond the limit that has no other subscriber', async () => {
  const { fixture, once, recorded } = await open({ maxConcurrentRecordings: 1 });
  const errors: Error[] = [];
  const options = { aeronDirectoryName: AERON_DIRECTORY, platform: fixture.platform() };
  const aeron = await fixture.settle(Aeron.connect({ ...options, errorHandler: (error) => errors.push(error) }));
  await fixture.settle(aeron.addExclusivePublication(CHANNEL, 7));
  await once((archive) => archive.startRecording(CHANNEL, 7));
  const second = await fixture.settle(aeron.addExclusivePublication(CHANNEL, 7));
  await fixture.advance(3000, 20);
  expect(errors).toMatchObject([{ code: 'NOT_RECORDED', fields: { streamId: 7 } }]);
  expect(second.isConnected).toBe(false);
  expect(await recorded()).toEqual([[]]);
});

it('can be repeated by a program that starts with its archive, even at the limit', async () => {
  const { addPublisher, restart, recorded, start } = await open({ maxConcurrentRecordings: 1 });
  const { send } = await addPublisher();
  await start();
  await restart();
  await send('early');
  expect(await start()).toMatchObject({ recordingId: 1, position: 0 });
  expect(await start()).toMatchObject({ recordingId: 1, position: 0 });
  expect(await recorded()).toEqual([[], ['early']]);
});

it('takes a new name, and repeats no message', async () => {
  const { once, addPublisher, recorded, start } = await open();
  const { send } = await addPublisher();
  await start({ name: 'old' });
  await send('first');
  await start({ name: 'new' });
  await send('second');
  expect(await once((archive) => archive.listRecordings(0, 9))).toMatchObject([{ name: 'old' }, { name: 'new' }]);
  expect(await recorded()).toEqual([['first'], ['second']]);
});

it('records local and remote publishers of a UDP channel, each once', async () => {
  const { fixture, connect, recorded } = await open();
  const channel = 'aeron:udp?endpoint=localhost:9000|term-length=64k';
  const other = new ArchiveFixture(fixture.world, { aeronDirectoryName: '/dev/shm/other' });
  await other.startDriver();
  fixture.invoke(other.driver.invoker);
  const options = { aeronDirectoryName: '/dev/shm/other', platform: fixture.platform() };
  const remote = await fixture.settle(Aeron.connect(options));
  const starting = (await connect()).startRecording(channel, STREAM_ID);
  for (const [text, aeron] of [
    ['remote', remote],
    ['local', fixture.connect()],
  ] as const) {
    const publication = await fixture.settle(aeron.addExclusivePublication(channel, STREAM_ID));
    await fixture.settle(publication.offerAsync(text));
    await fixture.settle(starting);
    await fixture.advance(300, 10);
  }
  expect(await recorded()).toEqual([['remote'], ['local']]);
});

it('continues after a full disk, which stalls no other subscriber', async () => {
  const { fixture, once, addPublisher, recorded, start } = await open({ lowStorageSpaceThreshold: '64k' });
  const volume = fixture.host.disk.volumeOf(ARCHIVE_DIRECTORY);
  const { capacity } = volume;
  const { send } = await addPublisher();
  await start();
  await send('before');
  volume.capacity = volume.used;
  for (let i = 0; i < 20; i++) {
    await send('x'.repeat(8000));
  }
  volume.capacity = capacity;
  await fixture.advance(3000, 20);
  await send('after');
  expect(await recorded()).toEqual([['before'], ['after']]);
  expect((await once((archive) => archive.listRecordings(0, 9))).map(skippedBytesOf)[1]).toBeGreaterThan(150_000);
});

it('is withdrawn for good on a full disk', async () => {
  const { fixture, once, addPublisher, restart, start, subscriptions } = await open();
  const volume = fixture.host.disk.volumeOf(ARCHIVE_DIRECTORY);
  const { capacity } = volume;
  await addPublisher();
  await start();
  volume.capacity = volume.used;
  await once((archive) => archive.stopRecording(CHANNEL, STREAM_ID));
  await restart(() => {
    volume.capacity = capacity;
  });
  expect(await subscriptions()).toEqual([]);
});

it('gives way to a different request for its stream, and resumes after that one', async () => {
  const { fixture, addPublisher, restart, recorded, start } = await open();
  const first = await addPublisher();
  await start();
  await restart();
  expect(await start({ autoStop: true })).toMatchObject({ recordingId: 2 });
  await first.close();
  await fixture.advance(6000, 20);
  await (await addPublisher()).send('later');
  expect(await recorded()).toEqual([[], [], [], ['later']]);
});

it('waits for a port that is in use, and can be withdrawn meanwhile', async () => {
  const { fixture, once, restart, subscriptions } = await open();
  const aeron = fixture.connect();
  const channels = [9000, 9001].map((port) => `aeron:udp?endpoint=localhost:${port}|term-length=64k`);
  for (const channel of channels) {
    await fixture.settle(aeron.addPublication(channel, 7));
    await once((archive) => archive.startRecording(channel, 7, { sourceLocation: 'REMOTE' }));
  }
  const others: { close(): unknown }[] = [];
  await restart(async () => {
    for (const channel of channels) {
      others.push(await fixture.settle(aeron.addSubscription(`${channel}|reliable=false`, 7)));
    }
  });
  expect(await subscriptions()).toEqual([]);
  expect(await once((archive) => archive.tryStopRecording(channels[0] as string, 7))).toBe(true);
  others.map((each) => each.close());
  await fixture.advance(6000, 20);
  expect(await subscriptions()).toMatchObject([{ strippedChannel: expect.stringContaining('9001') }]);
});

it("is forgotten at a restart if it has autoStop, or was made by one of Java's calls", async () => {
  const { once, addPublisher, restart, start, subscriptions } = await open();
  await addPublisher();
  await start({ autoStop: true });
  const keeping = once((archive) => archive.request('KeepRecordingRequest', { channel: CHANNEL, streamId: STREAM_ID }));
  await expect(keeping).rejects.toMatchObject({ errorCode: 'UNKNOWN_SUBSCRIPTION' });
  const fields = { channel: CHANNEL, streamId: 7, sourceLocation: SourceLocation.LOCAL, autoStop: false };
  await once((archive) => archive.request('StartRecordingRequest2', fields));
  await restart();
  expect(await subscriptions()).toEqual([]);
});

it('fails if it cannot be stored or withdrawn, and changes nothing', async () => {
  const { fixture, once, addPublisher, start, subscriptions } = await open();
  const failWrite = () => fixture.host.disk.faults.failNext({ pathIncludes: FILE, count: 1 }, 'EIO');
  await addPublisher();
  failWrite();
  await expect(start()).rejects.toMatchObject({ code: 'ARCHIVE' });
  expect(await subscriptions()).toEqual([]);
  await start();
  failWrite();
  await expect(once((archive) => archive.stopRecording(CHANNEL, STREAM_ID))).rejects.toMatchObject({ code: 'ARCHIVE' });
  expect(await subscriptions()).toHaveLength(1);
});

it.each<[string, (text: string) => string]>([
  ['empty', () => ''],
  ['cut off', (text) => text.slice(0, -20)],
  ['changed in one digit', (text) => text.replace('1001', '1002')],
])('is reported as lost if its file is %s', async (_name, change) => {
  const { fixture, addPublisher, restart, start, subscriptions } = await open();
  const { files } = fixture.platform();
  await addPublisher();
  await start();
  await restart(() => files.write(FILE, Buffer.from(change(Buffer.from(files.read(FILE)).toString()))));
  expect(fixture.errors).toMatchObject([{ code: 'FILE_CORRUPT', fields: { path: FILE } }]);
  expect(await subscriptions()).toEqual([]);
});

it('with autoStop holds until its last publisher ends', async () => {
  const { addPublisher, recorded, start, subscriptions } = await open();
  const first = await addPublisher();
  await start({ autoStop: true });
  await (await addPublisher()).close();
  await first.send('later');
  expect(await subscriptions()).toHaveLength(1);
  await first.close();
  expect([await recorded(), await subscriptions()]).toEqual([[['later'], []], []]);
});

it('with autoStop holds for a publisher that waits for the limit', async () => {
  const { addPublisher, recorded, start } = await open({ maxConcurrentRecordings: 1 });
  const first = await addPublisher();
  await start({ autoStop: true });
  await (await addPublisher()).send('second');
  await first.close();
  expect(await recorded()).toEqual([[], ['second']]);
});

it('shows no gap before another publisher with the same session id', async () => {
  const { fixture, once, restart, start } = await open();
  const add = (position: string) =>
    fixture.settle(fixture.connect().addExclusivePublication(`${CHANNEL}|session-id=5|${position}`, STREAM_ID));
  const first = await add('init-term-id=1|term-id=1|term-offset=0');
  await start();
  first.close();
  await fixture.advance(100);
  await restart(() => fixture.advance(20_000, 100));
  await add('init-term-id=2|term-id=2|term-offset=64');
  await fixture.advance(50);
  expect((await once((archive) => archive.listRecordings(0, 9))).map(skippedBytesOf)).toEqual([0, 0]);
});

it('stalls no subscriber of a publisher beyond the limit, and records it later with its gap', async () => {
  const { fixture, once, addPublisher, recorded, start } = await open({ maxConcurrentRecordings: 1 });
  const first = await addPublisher();
  await start();
  const second = await addPublisher();
  for (let i = 0; i < 20; i++) {
    await second.send('x'.repeat(8000));
  }
  expect(fixture.errors).toMatchObject([{ errorCode: 'MAX_RECORDINGS' }]);
  await first.close();
  await second.send('later');
  expect(await recorded()).toEqual([[], ['later']]);
  expect((await once((archive) => archive.listRecordings(0, 9))).map(skippedBytesOf)[1]).toBeGreaterThan(160_000);
});
