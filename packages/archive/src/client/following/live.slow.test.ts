// SPDX-License-Identifier: Apache-2.0

import type { ExclusivePublication } from '@aeron/client';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../../tests/support/seed.ts';
import { variants } from '../../../../../tests/support/variants.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import { FROM_START } from '../control/replay-params.ts';
import { FROM_LIVE } from './follow-recording.ts';
import { PersistentSubscription } from './persistent-subscription.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
/** The driver drops a subscriber that blocks the publisher. */
const LOSABLE_CHANNEL = `${CHANNEL}|tether=false`;
const STREAM_ID = 1001;
const MESSAGE_COUNT = 1500;
const MAX_MESSAGE_LENGTH = 4000;
/** The driver waits 5 s for a subscriber. */
const MAX_PAUSE_MS = 15_000;
const SEEDS = variants([2, 3], (seed) => seed === 2);

describe('a recording with its live stream', () => {
  let fixture: ArchiveFixture;
  let publication: ExclusivePublication;
  let recordingId: number;
  let liveLeftCount = 0;

  const open = async (seed: number): Promise<ArchiveClient> => {
    fixture = await ArchiveFixture.open({}, seed);
    liveLeftCount = 0;
    const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    const recorded = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    ({ publication } = recorded);
    ({ recordingId } = recorded.recording);
    return archive;
  };

  const subscribe = (replayChannel: string, startPosition: number): PersistentSubscription =>
    PersistentSubscription.create({
      archive: { aeron: fixture.connect() },
      recordingId,
      startPosition,
      liveChannel: LOSABLE_CHANNEL,
      liveStreamId: STREAM_ID,
      replayChannel,
      replayStreamId: STREAM_ID + 1,
      listener: {
        onLiveLeft: () => {
          liveLeftCount++;
        },
      },
    });

  it('warns if the live channel is wrong, and keeps reading from the archive', async () => {
    await open(1);
    const errors: Error[] = [];
    const liveChannel = 'aeron:udp?endpoint=localhost:20999';
    const subscription = PersistentSubscription.create({
      archive: { aeron: fixture.connect(), messageTimeoutNs: '1s' },
      recordingId,
      startPosition: FROM_START,
      liveChannel,
      liveStreamId: STREAM_ID,
      replayChannel: 'aeron:ipc',
      replayStreamId: STREAM_ID + 1,
      listener: { onError: (error) => void errors.push(error) },
    });
    let countAfterWarning = 0;
    await fixture.until(() => {
      publication.offer('tick');
      subscription.poll(() => {
        countAfterWarning += errors.length;
      }, 10);
      return countAfterWarning > 100;
    });
    expect(errors).toMatchObject([{ code: 'LIVE_NOT_JOINED', message: expect.stringContaining(liveChannel) }]);
    subscription.close();
  });

  it.each(SEEDS)('is read without a gap, however often it switches between them: seed %i', async (seed) => {
    const random = new SeededRandom(seedOf(seed));
    await open(seed);
    const subscription = subscribe(random.pick(['aeron:ipc', 'aeron:udp?endpoint=localhost:0']), FROM_START);
    let publishedCount = 0;
    let readCount = 0;
    let readerPauseMs = 0;
    while (readCount < MESSAGE_COUNT) {
      readerPauseMs--;
      if (readerPauseMs < 0 && subscription.isLive && random.chance(0.005)) {
        readerPauseMs = random.nextInt(MAX_PAUSE_MS);
      }
      while (publishedCount < MESSAGE_COUNT && random.chance(0.2)) {
        const length = random.nextInt(MAX_MESSAGE_LENGTH);
        publishedCount += publication.offer(`${publishedCount} `.padEnd(length, '.')) > 0 ? 1 : 0;
      }
      if (readerPauseMs < 0) {
        subscription.poll(
          (buffer, offset, length) => {
            expect(Number.parseInt(buffer.getUtf8(offset, length), 10)).toBe(readCount);
            readCount++;
          },
          random.nextBetween(1, 20),
        );
        expect(subscription.failureReason).toBeUndefined();
      }
      await fixture.tick();
    }
    subscription.close();
    expect(liveLeftCount).toBeGreaterThan(0);
  });

  it('can be joined at what is published next', async () => {
    await open(1);
    publication.offer('missed');
    const subscription = subscribe('aeron:ipc', FROM_LIVE);
    const read: string[] = [];
    const poll = (): number =>
      subscription.poll((buffer, offset, length) => read.push(buffer.getUtf8(offset, length)), 10);
    await fixture.until(() => poll() >= 0 && subscription.isLive);
    publication.offer('read');
    await fixture.until(() => poll() > 0);
    expect(read).toEqual(['read']);
    subscription.close();
  });
});
