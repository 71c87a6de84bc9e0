// SPDX-License-Identifier: Apache-2.0
import { ArchiveClient } from '../../client/archive-client.ts';
import type { RecordedPublication } from '../../client/recording/recorded-publication.ts';
import { SegmentStore } from '../../storage/segment-store.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const SEGMENT = 64 * 1024;
const CHANNEL = 'aeron:ipc?term-length=64k';
/** Sixteen fill a segment. */
const MESSAGE = Buffer.alloc(4000, 1);

async function open(options: ArchiveOptions) {
  const fixture = await ArchiveFixture.open({ segmentFileLength: SEGMENT, ...options });
  const archive = await fixture.settle(
    ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined }),
  );
  const { files } = fixture.platform();
  /** The bytes that the files of a recording, or of all, hold: segments without their unwritten end, and time files. */
  const usedBytes = (prefix = ''): number =>
    files
      .list(ARCHIVE_DIRECTORY)
      .filter((name) => name.startsWith(prefix) && /\.(rec|time)$/.test(name))
      .reduce(
        (sum, name) => sum + files.read(`${ARCHIVE_DIRECTORY}/${name}`).findLastIndex((byte) => byte !== 0) + 1,
        0,
      );
  const add = (streamId: number) => fixture.settle(archive.addRecordedPublication(CHANNEL, streamId));
  /** Publishes as fast as the archive allows. */
  const publish = async (feeds: RecordedPublication[], segments: number, check = (): void => undefined) => {
    const ends = feeds.map(({ publication }) => publication.position + segments * SEGMENT);
    await fixture.until(() => {
      check();
      return feeds
        .map(({ publication }, i) => {
          while (publication.position < (ends[i] ?? 0) && publication.offer(MESSAGE) > 0) {
            // until it is back pressured
          }
          return publication.position >= (ends[i] ?? 0);
        })
        .every(Boolean);
    });
    for (const { publication, recording } of feeds) {
      await fixture.settle(archive.awaitRecorded(recording.recordingId, publication.position));
    }
  };
  return { fixture, archive, usedBytes, add, publish };
}

describe('a disk limit', () => {
  it.each([
    [0, 0],
    [0.5, 1],
    [2, 0],
    [5, 1],
  ])(
    'of %d segments is exceeded by at most one for each recording, at sync level %d',
    async (segments, fileSyncLevel) => {
      const limit = segments * SEGMENT;
      const { fixture, usedBytes, add, publish } = await open({ retentionMaxBytes: limit, fileSyncLevel });
      const feeds = [await add(1001), await add(1002)];
      let peak = 0;
      await publish(feeds, 8.5, () => {
        peak = Math.max(peak, usedBytes());
      });
      // Without a complete segment, there is no estimate for the growth of the time files.
      const keptBytes = segments < 1 ? SEGMENT + 1024 : limit; // the newest segment always stays
      expect(peak).toBeLessThanOrEqual(keptBytes + 2 * SEGMENT + (segments < 1 ? 1024 : 0));
      expect(usedBytes()).toBeGreaterThan(limit - 2 * SEGMENT);
      for (const { publication } of feeds) {
        publication.close();
      }
      await fixture.until(() => usedBytes() <= keptBytes, 5000, 10);
      expect(usedBytes()).toBeGreaterThan(0);
      expect(fixture.errors).toEqual([]);
    },
  );

  it('holds for many recordings that never fill a segment', async () => {
    const { fixture, archive, usedBytes, add, publish } = await open({ retentionMaxBytes: SEGMENT });
    for (let i = 0; i < 8; i++) {
      const feed = await add(1001);
      await publish([feed], 0.6, () => expect(usedBytes()).toBeLessThanOrEqual(2 * SEGMENT));
      feed.publication.close();
      await fixture.poll(async () => (await archive.getStopPosition(feed.recording.recordingId)) >= 0);
    }
  });

  it('of one stream protects it from the others', async () => {
    const options = { retentionMaxBytes: '192k', retentionStreamMaxBytes: ['1002:320k', '1003:128k'] };
    const { fixture, archive, usedBytes, add, publish } = await open(options);
    const [camera, lidar, radar] = [await add(1001), await add(1002), await add(1003)] as const;
    await publish([lidar], 4);
    await publish([camera, radar], 8, () => {
      expect(usedBytes('0-')).toBeLessThanOrEqual(4 * SEGMENT);
      expect(usedBytes('2-')).toBeLessThanOrEqual(3 * SEGMENT);
    });
    expect(await fixture.settle(archive.getStartPosition(lidar.recording.recordingId))).toBe(0);
  });

  it('gives a lagging reader an error, and does not disturb one that keeps up', async () => {
    const { fixture, archive, usedBytes, add, publish } = await open({ retentionMaxBytes: 4 * SEGMENT });
    const feed = await add(1001);
    await publish([feed], 3);
    const read = async (messages: AsyncIterable<{ position: number }>, end: number) => {
      for await (const { position } of messages) {
        if (position >= end) {
          return position;
        }
      }
      return -1;
    };
    const lagging = archive.replay(0, { end: 'never' });
    await fixture.settle(lagging.next());
    const following = read(archive.replay(0, { from: 'now' }), 11 * SEGMENT);
    await fixture.advance(100);
    for (let i = 0; i < 8; i++) {
      await publish([feed], 1, () => expect(usedBytes()).toBeLessThanOrEqual(5 * SEGMENT));
    }
    expect(await fixture.settle(following)).toBeGreaterThanOrEqual(11 * SEGMENT);
    await expect(fixture.settle(read(lagging, Infinity))).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
  });

  it('deletes nothing in a dry run', async () => {
    const { usedBytes, add, publish } = await open({ retentionMaxBytes: SEGMENT, retentionDryRun: true });
    await publish([await add(1001)], 4);
    expect(usedBytes()).toBeGreaterThan(3 * SEGMENT);
  });

  it("rejects a cluster's recording of a limited stream", async () => {
    const { fixture } = await open({ retentionStreamMaxBytes: ['100:1m'] });
    const member = await RawArchiveClient.connect(fixture);
    await member.requestOk('ProtectRecordingsRequest', {});
    const record = (streamId: number) =>
      member.requestOk('StartRecordingRequest2', { streamId, channel: CHANNEL, sourceLocation: 0 });
    await expect(record(100)).rejects.toThrow('aeron.archive.retention.stream.max.bytes=100:1m');
    await record(101);
  });

  it.each(['1001', '1001:big', 'camera:1m', '1:1m,1:2m'])('cannot be %s', async (text) => {
    await expect(open({ retentionStreamMaxBytes: text.split(',') })).rejects.toMatchObject({ code: 'CONFIGURATION' });
  });
});

it('a limit over a long history deletes exactly the oldest recordings, and seldom reads them all', async () => {
  const { fixture, archive, add } = await open({ fileSyncLevel: 0, catalogFileSyncLevel: 0 });
  const { files } = fixture.platform();
  const storedIds = (): number[] =>
    files
      .list(ARCHIVE_DIRECTORY)
      .flatMap((name) => (name.endsWith('.rec') ? [Number.parseInt(name, 10)] : []))
      .sort((a, b) => a - b);
  const record = async (): Promise<void> => {
    const { publication, recording } = await add(1001);
    const position = await fixture.settle(publication.offerAsync(MESSAGE));
    await fixture.settle(archive.awaitRecorded(recording.recordingId, position));
    publication.close();
    await fixture.poll(async () => (await archive.getStopPosition(recording.recordingId)) > 0);
  };
  for (let i = 0; i < 300; i++) {
    await record();
  }
  const eachBytes = (await fixture.settle(archive.getStopPosition(9))) + files.length(`${ARCHIVE_DIRECTORY}/9-0.time`);
  await fixture.stopArchive();
  await fixture.until(() => !archive.isConnected);
  await fixture.startArchive({ retentionMaxBytes: Math.round(300.5 * eachBytes) });
  await fixture.until(() => archive.isConnected);
  const listings = jest.spyOn(SegmentStore.prototype, 'list');
  for (let count = 301; count <= 600; count++) {
    await record();
    await fixture.until(() => storedIds().length <= 300, 1000);
    expect(storedIds()).toEqual(Array.from({ length: 300 }, (_, index) => count - 300 + index));
  }
  expect(listings.mock.calls.length).toBeLessThan(5);
  listings.mockRestore();
  expect(fixture.errors).toEqual([]);
});
