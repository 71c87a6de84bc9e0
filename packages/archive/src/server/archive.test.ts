// SPDX-License-Identifier: Apache-2.0
import type { ExclusivePublication, Subscription } from '@aeron/client';
import { RecordingSignal, SourceLocation } from '@aeron/codecs/internal-archive';
import { ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const REPLAY_STREAM_ID = 2002;
const FROM_START = -1;
const ALL_AND_STOP = -2;

const messageAt = (index: number): string => `message ${index} ${'x'.repeat(index % 300)}`;

async function publish(fixture: ArchiveFixture, publication: ExclusivePublication, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    await fixture.until(() => publication.offer(messageAt(index)) > 0);
  }
}

async function read(fixture: ArchiveFixture, subscription: Subscription, count: number): Promise<string[]> {
  const messages: string[] = [];
  await fixture.until(() => {
    subscription.poll((buffer, offset, length) => messages.push(buffer.getUtf8(offset, length)), 100);
    return messages.length >= count;
  });
  return messages;
}

describe('an archive', () => {
  it('records a stream, lists it and replays it', async () => {
    const MESSAGES = 1000;
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(fixture);
    const start = client.send('StartRecordingRequest2', {
      streamId: STREAM_ID,
      sourceLocation: SourceLocation.LOCAL,
      channel: CHANNEL,
    });
    const { relevantId: subscriptionId } = await client.responseTo(start);
    const publication = await fixture.settle(client.aeron.addExclusivePublication(CHANNEL, STREAM_ID));
    await publish(fixture, publication, MESSAGES);
    const signal = await client.messageFor('RecordingSignalEvent', start);
    expect(signal).toMatchObject({ recordingId: 0, subscriptionId, position: 0, signal: RecordingSignal.START });
    let position = 0;
    while (position < publication.position) {
      position = await client.requestOk('RecordingPositionRequest', { recordingId: 0 });
    }
    await client.requestOk('StopRecordingRequest', { streamId: STREAM_ID, channel: CHANNEL });
    expect(await client.messageFor('RecordingSignalEvent', start)).toMatchObject({
      signal: RecordingSignal.STOP,
      position,
    });
    const listing = client.send('ListRecordingsRequest', { fromRecordingId: 0, recordCount: 10 });
    const descriptor = await client.messageFor('RecordingDescriptor', listing);
    expect(descriptor).toMatchObject({ recordingId: 0, startPosition: 0, stopPosition: position, streamId: STREAM_ID });

    const replay = await fixture.settle(client.aeron.addSubscription(CHANNEL, REPLAY_STREAM_ID));
    await client.requestOk('ReplayRequest', {
      recordingId: 0,
      position: FROM_START,
      length: ALL_AND_STOP,
      replayStreamId: REPLAY_STREAM_ID,
      replayToken: -1n,
      replayChannel: CHANNEL,
    });
    const messages = await read(fixture, replay, MESSAGES);
    expect(messages).toEqual(Array.from({ length: MESSAGES }, (_, index) => messageAt(index)));
    await fixture.until(() => replay.hasNoImages);
    expect(fixture.errors).toEqual([]);
    await fixture.stopArchive();
  });
});
