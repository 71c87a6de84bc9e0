// SPDX-License-Identifier: Apache-2.0
/** What applications of Java's PersistentSubscription rely on. */
import { ARCHIVE_COUNTERS, ChannelUri, DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import type { MediaDriverOptions } from '@aeron/driver';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import { FROM_LIVE } from './follow-recording.ts';
import { PersistentSubscription, type PersistentSubscriptionOptions } from './persistent-subscription.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const REPLAY_STREAM_ID = 1002;
const OLD = Array.from({ length: 100 }, (_, index) => String(index));
const END = 64 * OLD.length;

/** An active recording with the messages OLD. Its publication can outlive it. */
async function open(options: Partial<PersistentSubscriptionOptions> = {}, driverOptions: MediaDriverOptions = {}) {
  const fixture = new ArchiveFixture(new SimulatedWorld(1), driverOptions);
  await fixture.startDriver();
  await fixture.startArchive();
  const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
  const publication = await fixture.settle(archive.aeron.addExclusivePublication(CHANNEL, STREAM_ID));
  const { subscriptionId } = await fixture.settle(archive.startRecording(CHANNEL, STREAM_ID));
  await fixture.settle(
    Promise.all([...OLD.map((text) => publication.offerAsync(text)), archive.awaitRecorded(0, END)]),
  );
  const aeron = fixture.connect();
  const errors: Error[] = [];
  const events: string[] = [];
  const texts: string[] = [];
  const subscription: PersistentSubscription = PersistentSubscription.create({
    archive: { aeron, messageTimeoutNs: '3s' },
    recordingId: 0,
    startPosition: 0,
    liveChannel: CHANNEL,
    liveStreamId: STREAM_ID,
    replayChannel: 'aeron:udp?endpoint=localhost:0',
    replayStreamId: REPLAY_STREAM_ID,
    listener: {
      onLiveJoined: () => events.push(`joined isLive=${subscription.isLive}`),
      onLiveLeft: () => events.push(`left isLive=${subscription.isLive}`),
      onError: (error) => errors.push(error),
    },
    ...options,
  });
  const poll = () => subscription.poll((buffer, offset, length) => texts.push(buffer.getUtf8(offset, length)), 1);
  const until = (condition: () => boolean) => fixture.until(() => poll() >= 0 && condition(), 5000);
  const stopRecording = async (): Promise<void> => {
    await fixture.settle(archive.stopRecording(subscriptionId));
    await fixture.poll(async () => (await archive.getStopPosition(0)) >= 0);
  };
  const expectFailure = async (reason: string, text: string): Promise<void> => {
    await until(() => subscription.hasFailed);
    await fixture.throughout(50, poll);
    expect(errors).toMatchObject([{ reason, message: expect.stringContaining(text) }]);
    expect(subscription.failureReason).toBe(errors[0]);
  };
  const counters = ({ typeId }: { readonly typeId: number }) => {
    const found: { label: string; value: number }[] = [];
    const reader = aeron.countersReader;
    reader.forEachMetadata((id, type) => {
      if (type === typeId) {
        found.push({ label: reader.getCounterLabel(id), value: reader.getCounterValue(id) });
      }
    });
    return found;
  };
  const seen = { errors, events, texts, counters };
  return { fixture, archive, aeron, publication, subscription, poll, until, stopRecording, expectFailure, ...seen };
}

describe('a PersistentSubscription', () => {
  it.each([
    [{ recordingId: 13 }, 'RECORDING_NOT_FOUND', 'unknown recording id: 13'],
    [{ liveStreamId: 7 }, 'STREAM_ID_MISMATCH', 'liveStreamId=7'],
    [{ startPosition: 2 * END }, 'INVALID_START_POSITION', `endPosition=${END}`],
    [{ startPosition: 32 }, expect.any(String), 'does not point to a valid frame'],
    [{ liveChannel: 'aeron:udp?control=localhost:0' }, 'GENERIC', 'port=0'],
  ])('with %j fails, and notifies its listener once', async (options, reason, text) => {
    await (await open(options)).expectFailure(reason, text);
  });

  it.each([{ liveChannel: '' }, { replayStreamId: -1 }, { recordingId: -2 }, { startPosition: -3 }])(
    'rejects %j',
    (options) => expect(open(options)).rejects.toThrow(Object.keys(options)[0]),
  );

  it('fails when its Aeron client is closed', async () => {
    const { fixture, aeron, subscription, until, expectFailure } = await open();
    await until(() => subscription.isLive);
    await fixture.settle(aeron.close());
    await expectFailure('GENERIC', 'the Aeron client is closed');
    subscription.close();
  });

  it('stays in replay up to the last recorded message, and joins the stream of a stopped recording', async () => {
    const { subscription, texts, until, stopRecording } = await open();
    await stopRecording();
    await until(() => subscription.isReplaying);
    await until(() => {
      expect(subscription.isReplaying).toBe(true);
      return texts.length === OLD.length;
    });
    await until(() => subscription.isLive);
    expect(texts).toEqual(OLD);
  });

  it('shows the join difference from the arrival of the live image to its end', async () => {
    const { publication, subscription, events, counters, until } = await open();
    const difference = () => counters(ARCHIVE_COUNTERS.PERSISTENT_SUBSCRIPTION_JOIN_DIFFERENCE)[0]?.value;
    await until(() => subscription.state === 'ATTEMPT_SWITCH');
    expect(difference()).toBe(END - subscription.position);
    await until(() => subscription.isLive);
    publication.close();
    await until(() => !subscription.isLive);
    expect(difference()).toBe(-(2 ** 63));
    expect(events).toEqual(['joined isLive=true', 'left isLive=false']);
  });

  it.each([true, false])('changes its replay channel only if it must: reliableStream=%s', async (reliableStream) => {
    const { texts, counters, until } = await open({}, { reliableStream });
    await until(() => texts.length > 0);
    const replays = counters(DRIVER_COUNTERS.SUBSCRIBER_POSITION).filter(({ label }) =>
      label.includes(` ${REPLAY_STREAM_ID} `),
    );
    expect(replays.map(({ label }) => /reliable|tether/.test(label))).toEqual([!reliableStream]);
  });

  it.each([FROM_LIVE, END])(
    'from %i warns once of a missing publisher, and joins its successor',
    async (startPosition) => {
      const { fixture, archive, publication, subscription, errors, poll, until, stopRecording } = await open({
        startPosition,
      });
      await stopRecording();
      publication.close();
      await fixture.throughout(7000, poll, 10);
      expect(subscription.state).toBe('AWAIT_LIVE');
      await fixture.settle(archive.extendRecording(0));
      await until(() => subscription.isLive);
      expect(errors).toMatchObject([
        { message: expect.stringContaining('No image became available on the live subscription') },
      ]);
    },
  );

  it('fails if it has read live messages that were never recorded', async () => {
    const { publication, subscription, until, stopRecording, expectFailure } = await open();
    await until(() => subscription.isLive);
    await stopRecording();
    await until(() => publication.offer('unrecorded') > 0);
    publication.close();
    await expectFailure('INVALID_START_POSITION', 'is ahead of the end of the recording');
  });

  it('fails at a gap between the recording and the live stream', async () => {
    const { fixture, archive, publication, texts, stopRecording, expectFailure } = await open();
    await stopRecording();
    const other = await fixture.settle(archive.aeron.addSubscription(CHANNEL, STREAM_ID));
    await fixture.settle(publication.offerAsync('unrecorded'));
    await fixture.until(() => other.poll(() => undefined, 1) > 0);
    await expectFailure('INVALID_START_POSITION', `livePosition=${END + 64}`);
    expect(texts).toEqual(OLD);
  });

  it('fails if a new publisher starts the stream again', async () => {
    const { fixture, archive, publication, subscription, until, stopRecording, expectFailure } = await open();
    await until(() => subscription.isLive);
    await stopRecording();
    publication.close();
    await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await expectFailure('GENERIC', `live stream joined at position 0 which is earlier than last seen position ${END}`);
  });

  it.each([END, 4 * END])('fails if a new publisher replaces the recorded one at position %i', async (position) => {
    const { fixture, archive, publication, subscription, until, stopRecording, expectFailure } = await open();
    await until(() => subscription.isLive);
    await stopRecording();
    const uri = ChannelUri.parse(CHANNEL);
    uri.initialPosition(position, publication.initialTermId + 1, publication.termBufferLength);
    publication.close();
    await fixture.settle(archive.aeron.addExclusivePublication(uri.toString(), STREAM_ID));
    await expectFailure('GENERIC', 'another publisher replaced the recorded publisher');
  });
});
