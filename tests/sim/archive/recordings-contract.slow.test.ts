// SPDX-License-Identifier: Apache-2.0
/**
 * The model of recordings. Every published byte is replayed once and in order, or lies in a reported gap. Retention
 * takes the oldest data first, and never the newest. The wall clock changes none of this.
 */
import * as fc from 'fast-check';
import { ArchiveClient } from '../../../packages/archive/src/client/archive-client.ts';
import type { UnwaitedPublication } from '../../../packages/archive/src/client/recording/unwaited-recording.ts';
import { ArchiveDirectory, type RecordedMessage } from '../../../packages/archive/src/directory/archive-directory.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../../packages/archive/src/testing/archive-fixture.ts';

jest.setTimeout(120_000);

const CHANNEL = 'aeron:ipc?term-length=64k';
/** A segment holds 64 frames, without padding. */
const FRAME_LENGTH = 1024;
const BURST = 16;
const HOUR_MS = 3_600_000;

const streamIds = fc.constantFrom(1, 2);
const operation = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ type: fc.constant('publish'), streamId: streamIds, bursts: fc.integer({ min: 1, max: 6 }) }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('close'), streamId: streamIds }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('step'), ms: fc.constantFrom(-HOUR_MS, HOUR_MS, -5000) }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('restart'), isKill: fc.boolean() }) },
);
type Operation = typeof operation extends fc.Arbitrary<infer Value> ? Value : never;

/** Runs the operations. Each message holds its number. @returns what the model knows. */
async function record(operations: readonly Operation[], retentionMaxBytes: number | undefined) {
  const fixture = await ArchiveFixture.open({ segmentFileLength: '64k', retentionMaxBytes });
  const connecting = ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined });
  const archive = await fixture.settle(connecting);
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() });
  const feeds = new Map<number, UnwaitedPublication>();
  /** The messages that were published while the archive was recording. */
  const recorded: { number: number; streamId: number; timeNs: number }[] = [];
  let count = 0;
  const offer = ({ publication }: UnwaitedPublication): number => {
    const text = String(count).padEnd(FRAME_LENGTH - 32);
    expect(publication.offer(text) > 0 || publication.offer(text) > 0).toBe(true); // the first may rotate the term
    return count++;
  };
  const close = async (streamId: number): Promise<void> => {
    feeds.get(streamId)?.publication.close();
    feeds.delete(streamId);
    await fixture.until(() => directory.recordings({ streamId }).every((each) => each.stopPosition >= 0), 30_000, 20);
  };
  for (const each of operations) {
    if (each.type === 'publish') {
      const { streamId } = each;
      const options = { waitForArchive: false, onGap: () => undefined } as const;
      const feed =
        feeds.get(streamId) ?? (await fixture.settle(archive.addRecordedPublication(CHANNEL, streamId, options)));
      feeds.set(streamId, feed);
      for (let burst = 0; burst < each.bursts; burst++) {
        recorded.push(
          ...Array.from({ length: BURST }, () => ({ number: offer(feed), streamId, timeNs: fixture.world.nowNs })),
        );
        await fixture.advance(80, 2);
      }
    } else if (each.type === 'close') {
      await close(each.streamId);
    } else if (each.type === 'step') {
      fixture.host.setClockBy(each.ms);
      await fixture.advance(1500, 50); // for the heartbeat of the driver
    } else {
      await (each.isKill ? fixture.killArchive() : fixture.stopArchive());
      feeds.forEach(offer);
      await fixture.startArchive();
      const activeCount = (): number => directory.recordings().filter(({ stopPosition }) => stopPosition < 0).length;
      await fixture.until(() => activeCount() === feeds.size, 60_000, 20);
      await fixture.settle(archive.listRecordings(0, 1)); // until the client has connected again
      await fixture.advance(200, 5);
    }
  }
  await close(1);
  await close(2);
  await fixture.advance(300, 5);
  return { fixture, archive, directory, recorded };
}

const numberOf = (message: RecordedMessage): number => Number(message.text());

async function check(operations: readonly Operation[], limit: number | undefined): Promise<void> {
  const { fixture, archive, directory, recorded } = await record(operations, limit);
  const recordedMs = fixture.world.nowNs / 1e6;
  const ids = directory.recordings().map(({ recordingId }) => recordingId);
  const read = (messages: AsyncIterable<RecordedMessage>) => fixture.settle(Array.fromAsync(messages));
  const hasRestarted = operations.some(({ type }) => type === 'restart');
  for (const source of [archive, directory]) {
    const messages = await read(source.replay(ids, { from: new Date(0) }));
    const numbers = messages.map(numberOf);
    // A startup writes the last second's unsynced data again, so those writes of different streams lose their order.
    const newestNs = (recorded.at(-1)?.timeNs ?? 0) - (hasRestarted ? 2e9 : 0);
    const newest = recorded.filter(({ timeNs }) => timeNs >= newestNs).map(({ number }) => number);
    expect({ hasNewest: numbers.some((each) => newest.includes(each)) }).toEqual({ hasNewest: newest.length > 0 });
    for (const streamId of [1, 2]) {
      const kept = messages.filter((each) => each.streamId === streamId).map(numberOf);
      const all = recorded.filter((each) => each.streamId === streamId).map(({ number }) => number);
      expect({ order: kept }).toEqual({ order: limit === undefined ? all : all.slice(all.length - kept.length) });
    }
    const ends = new Map<string, number>();
    for (const { sessionId, streamId, recordingId, position, skippedBytes } of messages) {
      const key = `${streamId}:${source === archive ? directory.recordings({ fromRecordingId: recordingId })[0]?.sessionId : sessionId}`;
      const missingBytes = position - FRAME_LENGTH - (ends.get(key) ?? 0);
      // A recording that retention has deleted is not in the list, so the reader has not asked for it.
      if (ends.has(key) || limit === undefined) {
        expect({ gap: skippedBytes }).toEqual({ gap: missingBytes });
      } else {
        expect({ isDeletionReported: skippedBytes > 0 }).toEqual({ isDeletionReported: missingBytes > 0 });
      }
      ends.set(key, position);
    }
  }
  // No clock can tell a step from downtime.
  if (!hasRestarted) {
    await fixture.settle(Array.fromAsync(archive.replay(ids, { speed: 10 })), recordedMs / 10 + 2000);
  }
}

it.each([undefined, 40 * 1024, 200 * 1024])(
  'recordings agree with their model, with a disk limit of %s',
  async (limit) => {
    await fc.assert(
      fc.asyncProperty(fc.array(operation, { minLength: 1, maxLength: 10, size: 'max' }), (each) => check(each, limit)),
      { numRuns: 15 },
    );
  },
);

// Each stream fills less than a segment, so only the times of the last writes tell which recording is newer.
it.each(
  [
    [2, 1, 2],
    [1, 2, 1],
    [1, -HOUR_MS, 2, 1],
    [2, 1, -HOUR_MS, 2],
    [1, HOUR_MS, 2, -HOUR_MS, 1],
  ].map((steps) => [steps]),
)('a disk limit keeps the recording that was written last, with the streams and clock steps %j', (steps) =>
  check(
    steps.map((each) =>
      Math.abs(each) === HOUR_MS ? { type: 'step', ms: each } : { type: 'publish', streamId: each, bursts: 1 },
    ) as Operation[],
    40 * 1024,
  ),
);
