// SPDX-License-Identifier: Apache-2.0
/** Every request gets one response, and the response is accurate when it arrives. */

import { ControlResponseCode, RecordingSignal } from '@aeron/codecs/internal-archive';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../../tests/support/seed.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { RECORDED_CHANNEL, recordStream } from '../../testing/recorded-streams.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const STREAM = { streamId: 1000, channel: RECORDED_CHANNEL };
const REPLAY = { position: -1, length: -1, replayStreamId: 2000, replayToken: -1n, replayChannel: 'aeron:ipc' };

async function recording(options: ArchiveOptions = {}) {
  const fixture = await ArchiveFixture.open(options);
  const client = await RawArchiveClient.connect(fixture);
  const publication = await fixture.settle(client.aeron.addExclusivePublication(STREAM.channel, STREAM.streamId));
  const startId = client.send('StartRecordingRequest', STREAM);
  await client.responseTo(startId);
  await client.messageFor('RecordingSignalEvent', startId);
  return { fixture, client, publication, startId };
}

it('a recording has stopped for the next request, and its signal follows the response', async () => {
  const { client } = await recording();
  const correlationId = client.send('StopRecordingRequest', STREAM);
  expect(await client.requestOk('StopPositionRequest', { recordingId: 0 })).toBe(0);
  const received = client.received.filter(({ name }) => name !== 'Ping').slice(-2);
  expect(received).toMatchObject([{ fields: { correlationId } }, { fields: { signal: RecordingSignal.STOP } }]);
});

it('a subscription counts towards the limit only until its first recording has ended', async () => {
  const { client, publication, startId } = await recording({ maxConcurrentRecordings: 1 });
  publication.close();
  await client.messageFor('RecordingSignalEvent', startId);
  await client.requestOk('StartRecordingRequest', { ...STREAM, streamId: 1001 });
  await expect(client.requestOk('StartRecordingRequest', { ...STREAM, streamId: 1002 })).rejects.toThrow(
    'max concurrent',
  );
});

it('stopping one recording leaves the others of its subscription active, and blocks no new publisher', async () => {
  const { fixture, client, startId } = await recording();
  const addPublisher = () => fixture.settle(client.aeron.addExclusivePublication(STREAM.channel, STREAM.streamId));
  const nextSignal = () => client.messageFor('RecordingSignalEvent', startId);
  await addPublisher();
  await nextSignal();
  await client.requestOk('StopRecordingByIdentityRequest', { recordingId: 0 });
  await addPublisher();
  expect(await nextSignal()).toMatchObject({ recordingId: 0, signal: RecordingSignal.STOP });
  expect(await nextSignal()).toMatchObject({ recordingId: 2, signal: RecordingSignal.START });
});

it('a stop request is served although its client has closed the response channel', async () => {
  const { fixture, client } = await recording();
  client.closeResponses();
  await fixture.advance(3000, 100);
  client.send('StopRecordingRequest', STREAM);
  const other = await RawArchiveClient.connect(fixture);
  expect(await other.requestOk('StopPositionRequest', { recordingId: 0 })).toBe(0);
  expect(fixture.errors).toEqual([]);
});

it('truncating to the start deletes detached segments, too', async () => {
  const fixture = await ArchiveFixture.open({ segmentFileLength: '64k' });
  const client = await RawArchiveClient.connect(fixture);
  await recordStream(fixture, client, { messageCount: 200 });
  await client.requestOk('DetachSegmentsRequest', { newStartPosition: 65_536 });
  await client.messageFor('RecordingSignalEvent', client.send('TruncateRecordingRequest', { position: 65_536 }));
  expect(
    fixture
      .platform()
      .files.list(ARCHIVE_DIRECTORY)
      .filter((name) => name.endsWith('.rec')),
  ).toEqual([]);
});

it('a source channel may have the session id of another client', async () => {
  const fixture = await ArchiveFixture.open();
  const client = await RawArchiveClient.connect(fixture);
  await recordStream(fixture, client, { messageCount: 1 });
  const srcControlChannel = 'aeron:ipc?term-length=64k|session-id=4711';
  await fixture.settle(client.aeron.addExclusivePublication(srcControlChannel, 10));
  const id = await client.requestOk('ReplicateRequest', {
    dstRecordingId: -1,
    srcControlStreamId: 10,
    srcControlChannel,
  });
  expect(await client.messageFor('RecordingSignalEvent', id)).toMatchObject({ signal: RecordingSignal.REPLICATE });
});

it('a replay with an unknown token is rejected', async () => {
  const { client } = await recording();
  const replay = { ...REPLAY, replayToken: 5n, replayChannel: 'aeron:ipc?control-mode=response' };
  await expect(client.requestOk('ReplayRequest', replay)).rejects.toThrow('Unknown session or token timeout');
});

it.each([1, 2, 3])('requests of clients that interrupt each other get exactly one response: seed %i', async (seed) => {
  const { fixture, client } = await recording();
  const clients = [client, await RawArchiveClient.connect(fixture), await RawArchiveClient.connect(fixture)];
  const random = new SeededRandom(seedOf(seed));
  const pick = <T>(values: readonly T[]): T => values[random.nextInt(values.length)] as T;
  const sent: number[] = [];
  for (let i = 0; i < 300; i++) {
    const name = pick([
      'StartRecordingRequest',
      'ExtendRecordingRequest',
      'StopRecordingRequest',
      'StopRecordingByIdentityRequest',
      'ReplayRequest',
      'StopAllReplaysRequest',
      'TruncateRecordingRequest',
      'PurgeRecordingRequest',
    ] as const);
    sent.push(
      pick(clients).send(name, { ...STREAM, ...REPLAY, position: 0, recordingId: random.nextInt(2 + (i >> 5)) }),
    );
    await fixture.advance(random.nextInt(2));
  }
  for (const each of clients) {
    await each.requestOk('StopAllReplaysRequest', { recordingId: -1 });
  }
  const responses = clients
    .flatMap(({ received }) => received)
    .flatMap(({ fields }) => ('relevantId' in fields && 'code' in fields ? [fields] : []));
  const codesOf = (id: number) =>
    responses
      .filter((each) => each.correlationId === id)
      .map(({ code }) => code)
      .join();
  // An error after OK reports a later failure, such as an image that can't extend its recording.
  const { OK, ERROR } = ControlResponseCode;
  expect(sent.map(codesOf).filter((codes) => ![`${OK}`, `${ERROR}`, `${OK},${ERROR}`].includes(codes))).toEqual([]);
});
