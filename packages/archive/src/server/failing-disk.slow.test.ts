// SPDX-License-Identifier: Apache-2.0
/** A running archive whose disk turns read-only, fails some calls, or loses power. */
import { ARCHIVE_COUNTERS, ChannelUri } from '@aeron/codecs/internal';
import { ArchiveClient } from '../client/archive-client.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { publish, RECORDED_CHANNEL } from '../testing/recorded-streams.ts';
import type { ArchiveOptions } from './archive-options.ts';

const SEGMENT_LENGTH = 64 * 1024;
const STREAM_ID = 1001;
/** 64 of them fill a segment. */
const MESSAGE = 'x'.repeat(992);
const PER_SEGMENT = 64;
const WAIT = { timeoutMs: 1000 };

let fixture: ArchiveFixture;
let client: ArchiveClient;

async function open(options: ArchiveOptions = {}): Promise<void> {
  fixture = await ArchiveFixture.open({ segmentFileLength: SEGMENT_LENGTH, catalogCapacity: '4k', ...options });
  await connect();
}

async function connect(): Promise<void> {
  client = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined }));
}

async function restart(options: ArchiveOptions = {}): Promise<void> {
  fixture.killArchive();
  await fixture.startArchive(options);
  await connect();
}

async function losePower(): Promise<void> {
  fixture.losePower('lost');
  await fixture.startDriver();
  await fixture.startArchive();
  await connect();
}

/** Records whole segments. The recording stays active. */
async function record(segmentCount: number, firstSegment = 0) {
  const uri = ChannelUri.parse(RECORDED_CHANNEL);
  uri.initialPosition(firstSegment * SEGMENT_LENGTH, 7, SEGMENT_LENGTH);
  const { publication, recording } = await fixture.settle(client.addRecordedPublication(uri.toString(), STREAM_ID));
  await publish(fixture, publication, new Array(segmentCount * PER_SEGMENT).fill(MESSAGE));
  const { recordingId } = recording;
  const position = await fixture.settle(client.awaitRecorded(recordingId, publication.position));
  return { publication, recordingId, position };
}

async function recordAndStop(segmentCount: number, firstSegment = 0): Promise<number> {
  const { recordingId, position } = await record(segmentCount, firstSegment);
  await fixture.settle(client.tryStopRecordingByIdentity(recordingId));
  await fixture.settle(client.awaitDurable(recordingId, position));
  return recordingId;
}

function countMessages(recordingId: number): Promise<number> {
  const read = async (): Promise<number> => {
    let count = 0;
    for await (const message of client.replay(recordingId)) {
      count += Number(message.text() === MESSAGE);
    }
    return count;
  };
  return fixture.settle(read());
}

describe('a disk that turns read-only', () => {
  it('stops recordings and rejects changes, still replays, and records again once it is writable', async () => {
    await open();
    const { publication, recordingId, position } = await record(2);
    const onError = jest.fn();
    client.on('requestError', onError);
    fixture.host.disk.faults.readOnlyDirectory = ARCHIVE_DIRECTORY;
    const [lost = 0] = await publish(fixture, publication, [MESSAGE]);
    await expect(fixture.settle(client.awaitRecorded(recordingId, lost, WAIT))).rejects.toThrow(
      `stopPosition=${position}`,
    );
    expect(onError.mock.calls.join()).toContain('EROFS');
    publication.close();
    await expect(record(1)).rejects.toThrow('EROFS');
    await expect(fixture.settle(client.purgeRecording(recordingId))).rejects.toThrow('EROFS');
    expect(await countMessages(recordingId)).toBe(2 * PER_SEGMENT);

    fixture.host.disk.faults.clear();
    const resumed = await fixture.settle(client.extendRecording(recordingId));
    const [end = 0] = await publish(fixture, resumed.publication, [MESSAGE]);
    await fixture.settle(client.awaitRecorded(recordingId, end));
    await restart();
    expect(await countMessages(recordingId)).toBe(2 * PER_SEGMENT + 1);
  });

  it('does not keep the archive from releasing its directory', async () => {
    await open();
    const { recordingId } = await record(1);
    fixture.host.disk.faults.readOnlyDirectory = ARCHIVE_DIRECTORY;
    await fixture.stopArchive();
    await fixture.startArchive();
    await connect();
    expect(await countMessages(recordingId)).toBe(PER_SEGMENT);
  });

  it('never carries out a deletion later that it has rejected', async () => {
    await open();
    const [kept, other] = [await recordAndStop(2), await recordAndStop(1)];
    fixture.host.disk.faults.readOnlyDirectory = ARCHIVE_DIRECTORY;
    await expect(fixture.settle(client.purgeRecording(kept))).rejects.toThrow('EROFS');
    fixture.host.disk.faults.clear();
    await fixture.settle(client.detachSegments(kept, SEGMENT_LENGTH));
    await fixture.settle(client.purgeRecording(other));
    await restart();
    await expect(fixture.settle(client.purgeRecording(other))).rejects.toThrow(
      /^purgeRecording: unknown.*Call listRecordings/,
    );
    expect(await fixture.settle(client.attachSegments(kept))).toBe(1);
  });
});

describe('durable data survives a power failure', () => {
  it('after older segments were purged', async () => {
    await open({ fileSyncIntervalNs: '10ms' });
    const { recordingId, position } = await record(3);
    await fixture.settle(client.awaitDurable(recordingId, position));
    await fixture.settle(client.purgeSegments(recordingId, 2 * SEGMENT_LENGTH));
    await fixture.advance(10);
    fixture.platform().files.syncDirectory(ARCHIVE_DIRECTORY);
    await losePower();
    expect(await countMessages(recordingId)).toBe(PER_SEGMENT);
  });

  it('after a migration', async () => {
    await open();
    const [source, destination] = [await recordAndStop(2), await recordAndStop(1, 2)];
    await fixture.settle(client.migrateSegments(source, destination));
    await losePower();
    expect(await countMessages(destination)).toBe(3 * PER_SEGMENT);
  });

  it('if the archive was killed before it had synced the data', async () => {
    await open();
    const { recordingId, position } = await record(2);
    await restart();
    await fixture.settle(client.awaitDurable(recordingId, position, WAIT));
    await losePower();
    expect(await countMessages(recordingId)).toBe(2 * PER_SEGMENT);
  });
});

it('a migration that can be neither finished nor undone is finished by the next start', async () => {
  await open();
  const [source, destination] = [await recordAndStop(2), await recordAndStop(1, 2)];
  fixture.host.disk.faults.failNext({ operation: 'rename', pathIncludes: '.rec', after: 1, count: 2 }, 'EIO');
  await expect(fixture.settle(client.migrateSegments(source, destination))).rejects.toThrow('EIO');
  await restart();
  expect(await countMessages(destination)).toBe(3 * PER_SEGMENT);
});

it('data whose sync has failed is not reported as durable', async () => {
  await open();
  const { recordingId, position } = await record(1);
  fixture.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
  await fixture.settle(client.tryStopRecordingByIdentity(recordingId));
  await expect(fixture.settle(client.awaitDurable(recordingId, position, { timeoutMs: 200 }))).rejects.toThrow(
    'not durable',
  );
});

it('a torn frame fails a strict start, and is truncated and counted by a normal one', async () => {
  await open();
  const { recordingId } = await record(1);
  const file = fixture.platform().files.open(`${ARCHIVE_DIRECTORY}/0-0.rec`, 'read-write');
  // The next segment exists only after a complete write.
  fixture.platform().files.deleteFile(`${ARCHIVE_DIRECTORY}/0-${SEGMENT_LENGTH}.rec`);
  file.truncate(SEGMENT_LENGTH - 512);
  file.truncate(SEGMENT_LENGTH);
  await expect(restart({ strictRecovery: true })).rejects.toThrow('recording is corrupt: recordingId=0 position=64512');
  await fixture.startArchive({ strictRecovery: false });
  await connect();
  expect(await countMessages(recordingId)).toBe(PER_SEGMENT - 1);
  const { countersReader } = client.aeron;
  let repairCount = 0;
  countersReader.forEachMetadata((id, typeId) => {
    repairCount += typeId === ARCHIVE_COUNTERS.REPAIRED_RECORDINGS.typeId ? countersReader.getCounterValue(id) : 0;
  });
  expect(repairCount).toBe(1);
});

describe('a segment file', () => {
  it('that is not created yet does not fail a replay from the end of an active recording', async () => {
    await open({ connectTimeoutNs: '300ms' });
    const { publication, recordingId, position } = await record(1);
    const next = client.replay(recordingId, { from: position, end: 'stopped' })[Symbol.asyncIterator]().next();
    next.catch(() => undefined);
    await fixture.advance(500, 5);
    await publish(fixture, publication, ['later']);
    expect((await fixture.settle(next)).value?.text()).toBe('later');
  });

  it('that is about to be deleted is not written by an extension that was requested earlier', async () => {
    await open();
    const recordingId = await recordAndStop(20);
    const uri = ChannelUri.parse(`${RECORDED_CHANNEL}|session-id=5`);
    uri.initialPosition(9 * SEGMENT_LENGTH, 7, SEGMENT_LENGTH);
    const raw = await RawArchiveClient.connect(fixture);
    const request = raw.send('ExtendRecordingRequest', { recordingId, streamId: STREAM_ID, channel: uri.toString() });
    await raw.responseTo(request);
    raw.send('TruncateRecordingRequest', { recordingId, position: 9 * SEGMENT_LENGTH });
    await fixture.poll(async () => (await client.getStopPosition(recordingId)) === 9 * SEGMENT_LENGTH);
    await fixture.settle(client.aeron.addExclusivePublication(uri.toString(), STREAM_ID));
    expect((await raw.responseTo(request)).errorMessage).toContain('outstanding delete operation');
  });

  it('is gone when the truncation responds, so that an extension can follow at once', async () => {
    await open();
    const recordingId = await recordAndStop(20);
    const raw = await RawArchiveClient.connect(fixture);
    await raw.requestOk('TruncateRecordingRequest', { recordingId, position: 9 * SEGMENT_LENGTH });
    await raw.requestOk('ExtendRecordingRequest', { recordingId, streamId: STREAM_ID, channel: RECORDED_CHANNEL });
    expect(fixture.errors).toEqual([]);
  });
});
