// SPDX-License-Identifier: Apache-2.0
/** For tests: records and replays whole streams through an archive. */
import type { Aeron, Publication } from '@aeron/client';
import { RecordingSignal, SourceLocation } from '@aeron/codecs/internal-archive';
import { FROM_START, REPLAY_ALL_AND_STOP } from '../client/control/replay-params.ts';
import type { ArchiveFixture } from './archive-fixture.ts';
import type { RawArchiveClient } from './raw-archive-client.ts';

export const RECORDED_CHANNEL = 'aeron:ipc?term-length=64k';
const REPLAY_CHANNEL = 'aeron:ipc';
const REPLAY_STREAM_ID = 2000;
const FRAGMENT_LIMIT = 100;
const NO_TOKEN = -1n;

export interface RecordedStream {
  readonly recordingId: number;
  readonly stopPosition: number;
  /** The end position of each message. */
  readonly positions: readonly number[];
}

/** Generates the test message for an index. Lengths vary. */
function messageAt(index: number): string {
  return `message ${index} ${'x'.repeat((index * 37) % 700)}`;
}

export function messagesFrom(first: number, count: number): string[] {
  return Array.from({ length: count }, (_, index) => messageAt(first + index));
}

/** Publishes messages, and waits while back pressured. @returns the end position of each message. */
export async function publish(
  fixture: ArchiveFixture,
  publication: Pick<Publication, 'offer'>,
  messages: readonly string[],
): Promise<readonly number[]> {
  const positions: number[] = [];
  for (const message of messages) {
    let position = 0;
    await fixture.until(() => {
      position = publication.offer(message);
      return position > 0;
    });
    positions.push(position);
  }
  return positions;
}

/** Records a new stream of `messageCount` test messages, and waits until the recording has stopped. */
export async function recordStream(
  fixture: ArchiveFixture,
  client: RawArchiveClient,
  { streamId = 1000, messageCount = 100, channel = RECORDED_CHANNEL } = {},
): Promise<RecordedStream> {
  const location = { streamId, sourceLocation: SourceLocation.LOCAL };
  const request = client.send('StartRecordingRequest2', { ...location, channel });
  await client.responseTo(request);
  const publication = await fixture.settle(client.aeron.addExclusivePublication(channel, streamId));
  const { recordingId } = await client.messageFor('RecordingSignalEvent', request);
  const positions = await publish(fixture, publication, messagesFrom(0, messageCount));
  publication.close();
  const stop = await client.messageFor('RecordingSignalEvent', request);
  if (stop.signal !== RecordingSignal.STOP || stop.position !== positions.at(-1)) {
    throw new Error(`stream was not recorded to its end: position=${stop.position}`);
  }
  await client.requestOk('StopRecordingRequest', { streamId, channel });
  return { recordingId, stopPosition: stop.position, positions };
}

/** Replays a recording to its end. @returns its messages. */
export async function replayMessages(
  fixture: ArchiveFixture,
  client: RawArchiveClient,
  recordingId: number,
  position: number = FROM_START,
): Promise<string[]> {
  const aeron: Aeron = client.aeron;
  const subscription = await fixture.settle(aeron.addSubscription(REPLAY_CHANNEL, REPLAY_STREAM_ID));
  await client.requestOk('ReplayRequest', {
    recordingId,
    position,
    length: REPLAY_ALL_AND_STOP,
    replayStreamId: REPLAY_STREAM_ID,
    replayToken: NO_TOKEN,
    replayChannel: REPLAY_CHANNEL,
  });
  await fixture.until(() => !subscription.hasNoImages);
  const messages: string[] = [];
  await fixture.until(() => {
    subscription.poll((buffer, offset, length) => messages.push(buffer.getUtf8(offset, length)), FRAGMENT_LIMIT);
    return subscription.hasNoImages;
  });
  subscription.close();
  return messages;
}
