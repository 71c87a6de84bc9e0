// SPDX-License-Identifier: Apache-2.0

import type { ExclusivePublication, Subscription } from '@aeron/client';
import { FragmentAssembler } from '@aeron/client';
import { ARCHIVE_COUNTERS } from '@aeron/codecs/internal';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { FROM_START, replayFields } from '../control/replay-params.ts';
import { ReplayMerge, type ReplayMergeOptions } from './replay-merge.ts';

const CONTROL = 'control=localhost:20200';
const CHANNEL = `aeron:udp?${CONTROL}|control-mode=dynamic|term-length=64k|fc=min`;
const STREAM_ID = 1001;
const MERGE_COUNT = 3;
const MESSAGE_LENGTH = 2000;
const REPLAY_STREAM_ID = 2000;

describe('a ReplayMerge', () => {
  let fixture: ArchiveFixture;
  let archive: ArchiveClient;
  let publication: ExclusivePublication;
  let recordingId: number;
  let published = 0;

  beforeEach(async () => {
    fixture = await ArchiveFixture.open({ maxConcurrentReplays: MERGE_COUNT });
    archive = await fixture.settle(
      ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: (error) => fixture.errors.push(error) }),
    );
    const recorded = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    ({ publication } = recorded);
    ({ recordingId } = recorded.recording);
    published = 0;
  });

  const subscribe = (): Promise<Subscription> =>
    fixture.settle(archive.aeron.addSubscription('aeron:udp?control-mode=manual', STREAM_ID));

  const merge = (subscription: Subscription, more: Partial<ReplayMergeOptions> = {}): ReplayMerge =>
    new ReplayMerge({
      subscription,
      session: archive.session as ArchiveSession,
      replayChannel: `aeron:udp?session-id=${publication.sessionId}`,
      replayDestination: 'aeron:udp?endpoint=localhost:0',
      liveDestination: `aeron:udp?endpoint=localhost:0|${CONTROL}`,
      recordingId,
      startPosition: 0,
      ...more,
    });

  /** Replays that the archive has open. */
  const replayCount = (): number => {
    const { countersReader } = archive.aeron;
    let count = -1;
    countersReader.forEachMetadata((counterId, typeId) => {
      if (typeId === ARCHIVE_COUNTERS.REPLAY_SESSIONS.typeId) {
        count = countersReader.getCounterValue(counterId);
      }
    });
    return count;
  };

  const publish = (): void => {
    published += publication.offer(`${published} `.padEnd(MESSAGE_LENGTH, '.')) > 0 ? 1 : 0;
  };

  it('gets from the recording to the live stream without a gap, however many run concurrently', async () => {
    fixture.world.network.setLoopback({ lossRate: 0.01, jitterNs: 50_000 });
    await fixture.until(() => {
      publish();
      return published === 100;
    });
    const subscriptions: Subscription[] = [];
    for (let i = 0; i < MERGE_COUNT; i++) {
      subscriptions.push(await subscribe());
    }
    const readers = subscriptions.map((subscription) => {
      const reader = { merge: merge(subscription), count: 0, poll: (): void => undefined };
      const assembler = new FragmentAssembler((buffer, offset, length) => {
        expect(Number.parseInt(buffer.getUtf8(offset, length), 10)).toBe(reader.count);
        reader.count++;
      });
      reader.poll = () => void reader.merge.poll(assembler.onFragment, 10);
      return reader;
    });
    await fixture.until(() => {
      publish();
      for (const reader of readers) {
        reader.poll();
      }
      return readers.every(({ merge: { isMerged } }) => isMerged);
    });
    const end = published;
    await fixture.until(() => {
      for (const reader of readers) {
        reader.poll();
      }
      return readers.every(({ count }) => count === end);
    });
    for (const { merge: merged } of readers) {
      merged.close();
      expect(merged.subscription.isClosed).toBe(false);
    }
  });

  it('merges from the start of the recording, and replays to the host that the replay channel names', async () => {
    await fixture.settle(publication.offerAsync('old'));
    const request = jest.spyOn(archive.session as ArchiveSession, 'request');
    using merging = merge(await subscribe(), {
      startPosition: FROM_START,
      replayChannel: `aeron:udp?endpoint=localhost:0|session-id=${publication.sessionId}`,
      replayDestination: 'aeron:udp?endpoint=0.0.0.0:0',
    });
    await fixture.until(() => merging.poll(() => undefined, 1) >= 0 && merging.isMerged);
    expect(request.mock.calls.find(([name]) => name === 'ReplayRequest')?.[1]).toMatchObject({
      replayChannel: expect.stringMatching(/localhost:[1-9]/),
    });
  });

  it('fails immediately if it loses the archive while it catches up', async () => {
    await fixture.settle(archive.awaitRecorded(recordingId, await fixture.settle(publication.offerAsync('unread'))));
    using merging = merge(await subscribe());
    await fixture.until(() => merging.doWork() >= 0 && merging.image !== undefined);
    archive.session?.close();
    expect(() => merging.doWork()).toThrow('the archive is not connected');
    expect([merging.hasFailed, merging.doWork()]).toEqual([true, 0]);
  });

  it('fails if the archive rejects the replay, and can be closed then', async () => {
    const rejected = merge(await subscribe(), { startPosition: 31 });
    await expect(
      fixture.until(() => {
        rejected.doWork();
        return false;
      }),
    ).rejects.toMatchObject({ code: 'ARCHIVE' });
    expect(rejected.hasFailed).toBe(true);
    rejected.close();
    rejected.close();
    expect(rejected.doWork()).toBe(0);
  });

  it('fails if the archive is at its replay limit, and can be closed then', async () => {
    await fixture.settle(archive.aeron.addSubscription('aeron:ipc', REPLAY_STREAM_ID));
    const { limitCounterId, ...fields } = replayFields(recordingId, 'aeron:ipc', REPLAY_STREAM_ID, {});
    for (let i = 0; i < MERGE_COUNT; i++) {
      await fixture.settle(archive.request('ReplayRequest', fields));
    }
    const rejected = merge(await subscribe());
    await expect(
      fixture.until(() => {
        rejected.doWork();
        return false;
      }),
    ).rejects.toMatchObject({ errorCode: 'MAX_REPLAYS' });
    rejected.close();
    expect(rejected.state).toBe('CLOSED');
  });

  it('can be closed at any time, and leaves no replay behind', async () => {
    await fixture.until(() => {
      publish();
      return published === 20;
    });
    let lastState = '';
    for (let steps = 0; lastState !== 'MERGED'; steps += 1 + (steps >> 1)) {
      const subscription = await subscribe();
      const abandoned = merge(subscription);
      for (let i = 0; i < steps; i++) {
        abandoned.poll(() => undefined, 10);
        await fixture.tick();
      }
      lastState = abandoned.state;
      abandoned.close();
      subscription.close();
    }
    await fixture.until(() => replayCount() === 0);
  });

  it('fails if it makes no progress', async () => {
    const stuck = merge(await subscribe(), { replayDestination: 'aeron:udp?endpoint=localhost:20201' });
    fixture.killArchive();
    await expect(
      fixture.until(() => {
        stuck.doWork();
        return false;
      }),
    ).rejects.toMatchObject({ code: expect.stringMatching(/TIMEOUT|ARCHIVE_DISCONNECTED/) });
    stuck.close();
  });

  it.each([
    [
      { liveDestination: 'aeron:udp?endpoint=localhost:20999' },
      'arrived at liveDestination=aeron:udp?endpoint=localhost:20999',
    ],
    [{ replayChannel: 'aeron:udp?session-id=5' }, 'Data arrived only for the other sessions'],
  ])('fails if the live stream does not arrive while the replay continues: %j', async (mistake, text) => {
    const wrong = merge(await subscribe(), { ...mistake, mergeProgressTimeoutMs: 500 });
    const reading = fixture.until(() => {
      publication.offer('tick');
      wrong.poll(() => undefined, 10);
      return wrong.isMerged;
    });
    await expect(reading).rejects.toThrow(text);
    wrong.close();
  });

  it('rejects channels with which it could not work', async () => {
    const subscription = await subscribe();
    expect(() => merge(subscription, { replayChannel: 'aeron:ipc' })).toThrow('requires UDP');
    expect(() => merge(subscription, { replayChannel: 'aeron:udp' })).toThrow('must have the session-id');
    const automatic = await fixture.settle(archive.aeron.addSubscription('aeron:udp?endpoint=localhost:0', 1));
    expect(() => merge(automatic)).toThrow('control-mode=manual');
  });
});
