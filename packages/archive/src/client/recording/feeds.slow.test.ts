// SPDX-License-Identifier: Apache-2.0
/** A recorded feed stays one feed: under racing publishers, across restarts, and with the channel that was given. */
import type { AeronError } from '@aeron/core';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import { ArchiveRequest } from '../control/archive-request.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;

let fixture: ArchiveFixture;
let archive: ArchiveClient;
let errors: AeronError[];

const connect = (): Promise<ArchiveClient> =>
  fixture.settle(
    ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: (error) => errors.push(error as AeronError) }),
  );

/** The messages of each recording of a stream. */
async function recorded(streamId = STREAM_ID): Promise<string[][]> {
  const recordings: string[][] = [];
  for await (const { recordingId } of archive.recordings({ streamId })) {
    const texts: string[] = [];
    for await (const message of archive.replay(recordingId)) {
      texts.push(message.text());
    }
    recordings.push(texts);
  }
  return recordings;
}

beforeEach(async () => {
  errors = [];
  fixture = await ArchiveFixture.open();
  archive = await connect();
});

describe('extendLatest', () => {
  const append = async (client: ArchiveClient, text: string, channel = CHANNEL): Promise<void> => {
    const { publication, recording } = await client.addRecordedPublication(channel, STREAM_ID, { extendLatest: true });
    await client.awaitDurable(recording.recordingId, await publication.offerAsync(text));
    publication.close();
  };

  it.each([0, 1, 2, 3, 5])('creates one recording if a second client starts %d ms later', async (delayMs) => {
    const other = await connect();
    const first = append(archive, 'ada');
    await fixture.advance(delayMs);
    await fixture.settle(Promise.all([first, append(other, 'bob')]));
    await fixture.settle(append(archive, 'cy'));
    expect((await fixture.settle(recorded())).map((texts) => texts.toSorted())).toEqual([['ada', 'bob', 'cy']]);
    expect((await fixture.settle(archive.listRecording(0)))?.originalChannel).not.toContain('first-recording');
    // The loser did not even create a temporary recording.
    expect((await fixture.settle(archive.addRecordedPublication(CHANNEL, 7))).recording.recordingId).toBe(1);
  });

  it.each([
    ['mtu', `${CHANNEL}|mtu=4k`],
    ['term-length', 'aeron:ipc?term-length=128k'],
    ['session-id', `${CHANNEL}|session-id=5`],
  ])('rejects a channel whose %s it cannot honour', async (parameter, channel) => {
    await fixture.settle(append(archive, 'ada'));
    const rejection = { code: 'INVALID_ARGUMENT', fields: { parameter } };
    await expect(fixture.settle(append(archive, 'bob', channel))).rejects.toMatchObject(rejection);
    await expect(fixture.settle(archive.extendRecording(0, { channel }))).rejects.toMatchObject(rejection);
  });
});

describe('a recording request', () => {
  const gaps = (): unknown[] => errors.filter(({ code }) => code === 'NOT_RECORDED').map(({ fields }) => fields);
  const subscriptions = () => fixture.settle(archive.listRecordingSubscriptions(0, 10, ''));

  async function record(streamId = STREAM_ID, autoStop = false) {
    (await fixture.settle(archive.aeron.addSubscription(CHANNEL, streamId))).startPolling(() => undefined);
    const publication = await fixture.settle(archive.aeron.addPublication(CHANNEL, streamId));
    const recording = await fixture.settle(archive.startRecording(CHANNEL, streamId, { autoStop }));
    await fixture.settle(
      archive.awaitDurable(recording.recordingId, await fixture.settle(publication.offerAsync('before'))),
    );
    return { publication, ...recording };
  }

  async function restart(stop: () => unknown = () => fixture.killArchive()): Promise<void> {
    await stop();
    await fixture.until(() => !archive.isConnected);
    await fixture.advance(11_000, 100);
    await fixture.startArchive();
    await fixture.until(() => archive.isConnected);
    await fixture.advance(200);
  }

  it.each(['killArchive', 'stopArchive'] as const)('survives %s, and the gap is reported once', async (stop) => {
    const streams = [await record(), await record(STREAM_ID + 1)];
    await restart(() => fixture[stop]());
    for (const { publication } of streams) {
      await fixture.settle(publication.offerAsync('after'));
      await fixture.advance(50);
      expect(await fixture.settle(recorded(publication.streamId))).toEqual([['before'], ['after']]);
    }
    expect(gaps()).toMatchObject([
      { streamId: STREAM_ID, recordingId: 0 },
      { streamId: STREAM_ID + 1, recordingId: 1 },
    ]);
  });

  it('is not renewed or reported if only the connection was lost', async () => {
    await record();
    archive.session?.markLost();
    await fixture.until(() => archive.isConnected);
    await fixture.advance(200);
    expect([gaps(), await fixture.settle(recorded())]).toEqual([[], [['before']]]);
  });

  it.each(['subscription id', 'channel', 'recording id'])('ends for good when stopped by %s', async (kind) => {
    const { subscriptionId } = await record();
    await restart();
    const stop = {
      'subscription id': () => archive.tryStopRecording(subscriptionId),
      channel: () => archive.tryStopRecording(CHANNEL, STREAM_ID),
      'recording id': () => archive.tryStopRecordingByIdentity(1),
    }[kind] as () => Promise<boolean>;
    expect(await fixture.settle(stop())).toBe(true);
    await restart();
    expect([await subscriptions(), gaps().length]).toEqual([[], 1]);
  });

  it('can be repeated by the application on each connection', async () => {
    await record();
    const repeated: Promise<unknown>[] = [];
    archive.on('connected', () => repeated.push(archive.startRecording(CHANNEL, STREAM_ID)));
    await restart();
    await restart();
    expect(await fixture.settle(Promise.all(repeated))).toMatchObject([{ recordingId: 1 }, { recordingId: 2 }]);
    expect(await fixture.settle(archive.startRecording(CHANNEL, STREAM_ID))).toMatchObject({ recordingId: 2 });
  });

  it('with autoStop ends at a crash, which is reported', async () => {
    await record(STREAM_ID, true);
    await restart();
    expect([await subscriptions(), gaps().length]).toEqual([[], 1]);
  });

  it('keeps its untethered timeouts, so a hung archive blocks the publisher only briefly', async () => {
    const timeouts = 'untethered-window-limit-timeout=100ms|untethered-linger-timeout=100ms';
    (await fixture.settle(archive.aeron.addSubscription(CHANNEL, STREAM_ID))).startPolling(() => undefined);
    const publication = await fixture.settle(archive.aeron.addPublication(CHANNEL, STREAM_ID));
    await fixture.settle(archive.startRecording(`aeron:ipc?tether=false|${timeouts}`, STREAM_ID));
    jest.spyOn(fixture.archive.invoker, 'invoke').mockReturnValue(0);
    const { clock } = archive.config.platform;
    const startMs = clock.epochMs();
    for (let count = 0; count < 100; count++) {
      await fixture.settle(publication.offerAsync(new Uint8Array(1000)));
    }
    expect(clock.epochMs() - startMs).toBeLessThan(2500);
  });
});

it.each(['mtu=4k', 'term-length=128k', 'rejoin=true'])(
  'a replay rejects the channel parameter %s',
  async (parameter) => {
    const { publication } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await fixture.settle(archive.awaitRecorded(0, await fixture.settle(publication.offerAsync('ada'))));
    await expect(
      fixture.settle(archive.replay(0, { replayChannel: `aeron:ipc?${parameter}` }).next(), 1000),
    ).rejects.toMatchObject({
      cause: { code: 'INVALID_ARGUMENT', fields: { parameter: parameter.split('=')[0] } },
    });
  },
);

it('a response does not round its id', () => {
  const request = new ArchiveRequest('ReplayTokenRequest', 1);
  request.succeed(2n ** 53n + 1n);
  expect(() => request.relevantId).toThrow('relevantIdExact');
});
