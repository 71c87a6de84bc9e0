// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs';
import { RecordingSignal } from '@aeron/codecs/internal-archive';
import { ARCHIVE_ERROR_CODES } from '../../common/archive-error.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import {
  messagesFrom,
  publish,
  RECORDED_CHANNEL,
  recordStream,
  replayMessages,
} from '../../testing/recorded-streams.ts';

const SEGMENT_LENGTH = 256 * 1024;
const ARCHIVE_DIRECTORY = '/data/archive';

async function open(segmentFileLength = SEGMENT_LENGTH) {
  const fixture = await ArchiveFixture.open({ segmentFileLength });
  const client = await RawArchiveClient.connect(fixture);
  const { files } = fixture.platform();
  const segmentNames = (): string[] => files.list(ARCHIVE_DIRECTORY).filter((name) => name.includes('.rec'));
  return { fixture, client, segmentNames };
}

/** A recording with four segments. */
const LONG = { messageCount: 2000 };
const LONG_SEGMENTS = ['0-0.rec', '0-262144.rec', '0-524288.rec', '0-786432.rec'];

describe('truncating a recording', () => {
  it('truncates it at a frame, and deletes the segments after it', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId, positions } = await recordStream(fixture, client, LONG);
    expect(segmentNames()).toEqual(LONG_SEGMENTS);
    const position = positions[699] as number;

    const request = client.send('TruncateRecordingRequest', { recordingId, position });
    expect((await client.responseTo(request)).relevantId).toBe(2);
    expect(await client.requestOk('StopPositionRequest', { recordingId })).toBe(position);
    expect(await client.messageFor('RecordingSignalEvent', request)).toMatchObject({ signal: RecordingSignal.DELETE });
    expect(segmentNames()).toEqual(LONG_SEGMENTS.slice(0, 2));
    expect(await replayMessages(fixture, client, recordingId)).toEqual(messagesFrom(0, 700));
    expect(fixture.errors).toEqual([]);
  });

  it('to its start leaves an empty recording', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId } = await recordStream(fixture, client, LONG);
    expect(await client.requestOk('TruncateRecordingRequest', { recordingId, position: 0 })).toBe(LONG_SEGMENTS.length);
    await fixture.until(() => segmentNames().length === 0);
    expect(await client.requestOk('StopPositionRequest', { recordingId })).toBe(0);
  });

  it('is rejected where no frame starts, outside of the recording, and while it is active', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId, stopPosition, positions } = await recordStream(fixture, client, LONG);
    const inside = (positions[100] as number) + 32;
    const truncate = (position: number) => client.request('TruncateRecordingRequest', { recordingId, position });
    expect(await truncate(inside)).toMatchObject({
      errorMessage: expect.stringContaining('not aligned to a data header'),
    });
    for (const position of [stopPosition + 32, -32, 33]) {
      expect(await truncate(position)).toMatchObject({ relevantId: ARCHIVE_ERROR_CODES.INVALID_POSITION.value });
    }
    expect(await client.requestOk('StopPositionRequest', { recordingId })).toBe(stopPosition);
    expect(segmentNames()).toEqual(LONG_SEGMENTS);
  });
});

describe('the beginning of a recording', () => {
  it('can be detached, attached again, and deleted', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId, stopPosition } = await recordStream(fixture, client, LONG);
    const newStartPosition = 2 * SEGMENT_LENGTH;
    await client.requestOk('DetachSegmentsRequest', { recordingId, newStartPosition });
    expect(await client.requestOk('StartPositionRequest', { recordingId })).toBe(newStartPosition);
    expect(segmentNames()).toEqual(LONG_SEGMENTS);

    expect(await client.requestOk('AttachSegmentsRequest', { recordingId })).toBe(2);
    expect(await client.requestOk('StartPositionRequest', { recordingId })).toBe(0);
    expect(await replayMessages(fixture, client, recordingId)).toEqual(messagesFrom(0, LONG.messageCount));

    await client.requestOk('DetachSegmentsRequest', { recordingId, newStartPosition });
    expect(await client.requestOk('DeleteDetachedSegmentsRequest', { recordingId })).toBe(2);
    await fixture.until(() => segmentNames().length === 2);
    expect(await client.requestOk('AttachSegmentsRequest', { recordingId })).toBe(0);
    expect(await client.requestOk('StopPositionRequest', { recordingId })).toBe(stopPosition);
  });

  it('can be purged, but not beyond what is being replayed', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId } = await recordStream(fixture, client, LONG);
    const purge = (segments: number) =>
      client.request('PurgeSegmentsRequest', { recordingId, newStartPosition: segments * SEGMENT_LENGTH });
    const replay = await fixture.settle(client.aeron.addSubscription('aeron:ipc', 3000));
    const position = SEGMENT_LENGTH;
    const replaySessionId = await client.requestOk('ReplayRequest', {
      recordingId,
      position,
      length: -1,
      replayStreamId: 3000,
      replayToken: -1n,
      replayChannel: 'aeron:ipc',
    });
    const rejection = await purge(3);
    expect(rejection.errorMessage).toContain(`replaySessionId=${replaySessionId}`);
    expect((await purge(1)).relevantId).toBe(1);
    await fixture.until(() => segmentNames().length === 3);
    replay.close();
    await client.requestOk('StopAllReplaysRequest', { recordingId });
    expect((await purge(3)).relevantId).toBe(2);
  });

  it('can be purged up to the position at which a replay waits, and that replay continues', async () => {
    const { fixture, client } = await open();
    const publication = await fixture.settle(client.aeron.addExclusivePublication(RECORDED_CHANNEL, 1000));
    const startId = client.send('StartRecordingRequest', { streamId: 1000, channel: RECORDED_CHANNEL });
    await client.messageFor('RecordingSignalEvent', startId);
    const replay = await fixture.settle(client.aeron.addSubscription('aeron:ipc', 3000));
    const replayed = { replayStreamId: 3000, replayToken: -1n, replayChannel: 'aeron:ipc' };
    await client.requestOk('ReplayRequest', { recordingId: 0, position: 0, length: -1, ...replayed });
    const replayFrames = async (count: number): Promise<void> => {
      await publish(fixture, publication, new Array(count).fill('x'.repeat(1024 - 32)));
      await fixture.until(
        () => replay.poll(() => undefined, 100) === 0 && replay.images[0]?.position === publication.position,
      );
    };
    await replayFrames(SEGMENT_LENGTH / 1024);
    await fixture.advance(50); // longer than any lag: no counter shows when the conductor learns how far the replay is
    expect(await client.requestOk('PurgeSegmentsRequest', { recordingId: 0, newStartPosition: SEGMENT_LENGTH })).toBe(
      1,
    );
    await fixture.advance(100);
    await replayFrames(1);
    expect(fixture.errors).toEqual([]);
  });

  it('can be purged despite a stalled replay, if replays must make progress', async () => {
    const fixture = await ArchiveFixture.open({ segmentFileLength: SEGMENT_LENGTH, replayStallTimeoutNs: '10s' });
    const client = await RawArchiveClient.connect(fixture);
    const { recordingId } = await recordStream(fixture, client, LONG);
    await fixture.settle(client.aeron.addSubscription('aeron:ipc', 3000)); // never polled
    const replay = { recordingId, position: 0, length: -1, replayStreamId: 3000, replayToken: -1n };
    await client.requestOk('ReplayRequest', { ...replay, replayChannel: 'aeron:ipc' });
    const purge = { recordingId, newStartPosition: SEGMENT_LENGTH };
    await fixture.advance(5000, 10); // less than the connect timeout of the replay
    expect((await client.request('PurgeSegmentsRequest', purge)).errorMessage).toContain('replay in progress');
    await fixture.advance(6000, 10); // the rest of that timeout
    expect(await client.requestOk('PurgeSegmentsRequest', purge)).toBe(1);
  });

  it.each([
    ['inside of a segment', SEGMENT_LENGTH + 64, 'invalid segment start'],
    ['in the first segment', 0, 'lowerBound=262144'],
    ['behind the last segment', 4 * SEGMENT_LENGTH, 'upperBound=786432'],
  ])('cannot end %s', async (_name, newStartPosition, text) => {
    const { fixture, client } = await open();
    const { recordingId } = await recordStream(fixture, client, LONG);
    const { errorMessage } = await client.request('DetachSegmentsRequest', { recordingId, newStartPosition });
    expect(errorMessage).toContain(text);
  });
});

describe('purging a recording', () => {
  it('deletes it permanently', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId } = await recordStream(fixture, client, LONG);
    const request = client.send('PurgeRecordingRequest', { recordingId });
    expect((await client.responseTo(request)).relevantId).toBe(LONG_SEGMENTS.length);
    const { errorMessage } = await client.request('StartPositionRequest', { recordingId });
    expect(errorMessage).toBe(`unknown recording id: ${recordingId}`);
    await client.messageFor('RecordingSignalEvent', request);
    expect(segmentNames()).toEqual([]);
    expect(fixture.platform().files.list(ARCHIVE_DIRECTORY)).not.toContain('0.time');
    expect(await recordStream(fixture, client)).toMatchObject({ recordingId: recordingId + 1 });
  });

  it('continues after the archive was killed', async () => {
    const { fixture, client, segmentNames } = await open();
    const { recordingId } = await recordStream(fixture, client, LONG);
    await client.requestOk('PurgeRecordingRequest', { recordingId });
    fixture.killArchive();
    expect(segmentNames().length).toBeGreaterThan(0);
    await fixture.startArchive();
    expect(segmentNames()).toEqual([]);
  });
});

it('a purge waits for the disk in the background, and changes nothing before the pending change is stored', async () => {
  const { fixture, client, segmentNames } = await open();
  const { recordingId } = await recordStream(fixture, client, LONG);
  const { faults } = fixture.platform().process.host.disk;
  faults.syncMs = Number.POSITIVE_INFINITY;
  const request = client.send('PurgeRecordingRequest', { recordingId });
  const other = await RawArchiveClient.connect(fixture);
  expect(await other.requestOk('StartPositionRequest', { recordingId })).toBe(0);
  expect(segmentNames()).toEqual(LONG_SEGMENTS);
  faults.syncMs = 1;
  expect((await client.responseTo(request)).relevantId).toBe(LONG_SEGMENTS.length);
  await fixture.until(() => segmentNames().length === 0);
  expect(fixture.errors).toEqual([]);
});

it('a full disk does not prevent deletion', async () => {
  const { fixture, client, segmentNames } = await open();
  const { recordingId } = await recordStream(fixture, client, LONG);
  const volume = fixture.host.disk.volumeOf(ARCHIVE_DIRECTORY);
  volume.capacity = volume.used;
  const request = client.send('PurgeRecordingRequest', { recordingId });
  expect((await client.responseTo(request)).relevantId).toBe(LONG_SEGMENTS.length);
  await client.messageFor('RecordingSignalEvent', request);
  expect(segmentNames()).toEqual([]);
  expect(volume.free).toBeGreaterThan(0);
});

it('deleting many files of several recordings blocks no client', async () => {
  const FILES = 100;
  const { fixture, client } = await open();
  const { files } = fixture.platform();
  const countFiles = (): number => files.list(ARCHIVE_DIRECTORY).filter((name) => name.endsWith('.rec')).length;
  const recordingIds: number[] = [];
  for (const streamId of [1000, 1001, 1002]) {
    const { recordingId } = await recordStream(fixture, client, { streamId, messageCount: 1 });
    for (let index = 1; index < FILES; index++) {
      files.write(`${ARCHIVE_DIRECTORY}/${recordingId}-${index * SEGMENT_LENGTH}.rec`, new Uint8Array(0));
    }
    recordingIds.push(recordingId);
  }
  for (const recordingId of recordingIds) {
    expect(await client.requestOk('PurgeRecordingRequest', { recordingId })).toBe(FILES);
  }
  const before = countFiles();
  await fixture.advance(50); // the test is about the rate
  // One in each duty cycle, or a slow disk would block all clients.
  expect(before - countFiles()).toBeLessThanOrEqual(50);
  expect(before - countFiles()).toBeGreaterThan(25);
  await fixture.until(() => countFiles() === 0);
});

describe('migrating segments', () => {
  const SHORT_SEGMENT_LENGTH = 64 * 1024;
  const JOIN_POSITION = 2 * SHORT_SEGMENT_LENGTH;

  /** Two recordings of one stream: the first has two segments, and the second continues where it ends. */
  async function openContiguous() {
    const opened = await open(SHORT_SEGMENT_LENGTH);
    const { fixture, client } = opened;
    const { recordingId: firstId } = await recordStream(fixture, client, { messageCount: 400 });
    const listing = client.send('ListRecordingRequest', { recordingId: firstId });
    const { initialTermId, termBufferLength, mtuLength } = await client.messageFor('RecordingDescriptor', listing);
    await client.requestOk('TruncateRecordingRequest', { recordingId: firstId, position: JOIN_POSITION });
    const uri = ChannelUri.parse('aeron:ipc');
    uri.initialPosition(JOIN_POSITION, initialTermId, termBufferLength);
    uri.put('mtu', String(mtuLength));
    const { recordingId: secondId, stopPosition } = await recordStream(fixture, client, {
      messageCount: 200,
      channel: uri.toString(),
    });
    const firstMessages = await replayMessages(fixture, client, firstId);
    return { ...opened, firstId, secondId, stopPosition, messages: [...firstMessages, ...messagesFrom(0, 200)] };
  }

  it.each([true, false])('joins two recordings, also backwards: %p', async (movesFirst) => {
    const { fixture, client, firstId, secondId, stopPosition, messages } = await openContiguous();
    const [srcRecordingId, dstRecordingId] = movesFirst ? [firstId, secondId] : [secondId, firstId];
    const request = client.send('MigrateSegmentsRequest', { srcRecordingId, dstRecordingId });
    expect((await client.responseTo(request)).relevantId).toBe(2);
    expect(await client.messageFor('RecordingSignalEvent', request)).toMatchObject({ recordingId: srcRecordingId });
    expect(await client.requestOk('StartPositionRequest', { recordingId: dstRecordingId })).toBe(0);
    expect(await client.requestOk('StopPositionRequest', { recordingId: dstRecordingId })).toBe(stopPosition);
    expect(await replayMessages(fixture, client, dstRecordingId)).toEqual(messages);
  });
});
