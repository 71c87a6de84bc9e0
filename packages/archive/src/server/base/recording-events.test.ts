// SPDX-License-Identifier: Apache-2.0
import { SourceLocation } from '@aeron/codecs/internal-archive';
import { RecordingEventsAdapter } from '../../client/recording/recording-events-adapter.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { messagesFrom, publish, RECORDED_CHANNEL, recordStream } from '../../testing/recorded-streams.ts';

const EVENTS_CHANNEL = 'aeron:ipc?term-length=64k';
const EVENTS_STREAM_ID = 30;
const STREAM_ID = 1000;

type Event = readonly [kind: 'start' | 'progress' | 'stop', recordingId: number, position: number];

/** Keeps every event that it is polled for. */
async function subscribe(fixture: ArchiveFixture): Promise<{ readonly events: Event[]; poll(): number }> {
  const subscription = await fixture.settle(fixture.connect().addSubscription(EVENTS_CHANNEL, EVENTS_STREAM_ID));
  const events: Event[] = [];
  const adapter = new RecordingEventsAdapter(
    {
      onStart: ({ recordingId, startPosition }) => events.push(['start', Number(recordingId), Number(startPosition)]),
      onProgress: ({ recordingId, position }) => events.push(['progress', Number(recordingId), Number(position)]),
      onStop: ({ recordingId, stopPosition }) => events.push(['stop', Number(recordingId), Number(stopPosition)]),
    },
    subscription,
  );
  await fixture.until(() => !subscription.hasNoImages);
  return { events, poll: () => adapter.poll() };
}

describe('recording events', () => {
  const options = { recordingEventsEnabled: true, recordingEventsChannel: EVENTS_CHANNEL };

  it('notify subscribers of each recording from start to stop', async () => {
    const fixture = await ArchiveFixture.open(options);
    const client = await RawArchiveClient.connect(fixture);
    const subscriber = await subscribe(fixture);
    const { recordingId, stopPosition } = await recordStream(fixture, client);
    await fixture.until(() => subscriber.poll() === 0);
    const { events } = subscriber;
    expect(events.at(0)).toEqual(['start', recordingId, 0]);
    expect(events.at(-1)).toEqual(['stop', recordingId, stopPosition]);
    const progress = events.slice(1, -1).map(([kind, , position]) => [kind, position] as const);
    expect(progress.length).toBeGreaterThan(0);
    expect(progress).toEqual([...progress].sort(([, a], [, b]) => a - b));
    expect(new Set(progress.map(([kind]) => kind))).toEqual(new Set(['progress']));
  });

  it('keep starts and stops for a subscriber that is slow, and block no recording', async () => {
    const fixture = await ArchiveFixture.open(options);
    const client = await RawArchiveClient.connect(fixture);
    const subscriber = await subscribe(fixture);
    // The events of a few recordings fill the log.
    const channel = `${RECORDED_CHANNEL}|alias=${'x'.repeat(2000)}`;
    const RECORDINGS = 40;
    await client.requestOk('StartRecordingRequest2', {
      streamId: STREAM_ID,
      sourceLocation: SourceLocation.LOCAL,
      channel,
    });
    for (let index = 0; index < RECORDINGS; index++) {
      const publication = await fixture.settle(client.aeron.addExclusivePublication(channel, STREAM_ID));
      await publish(fixture, publication, messagesFrom(index, 1));
      publication.close();
      client.poll();
    }
    while (subscriber.events.filter(([kind]) => kind === 'stop').length < RECORDINGS) {
      await fixture.until(() => subscriber.poll() > 0);
    }
    const ids = Array.from({ length: RECORDINGS }, (_, recordingId) => recordingId);
    const idsOf = (wanted: Event[0]): number[] =>
      subscriber.events
        .filter(([kind]) => kind === wanted)
        .map(([, recordingId]) => recordingId)
        .sort((a, b) => a - b);
    expect(idsOf('start')).toEqual(ids);
    expect(idsOf('stop')).toEqual(ids);
  });
});
