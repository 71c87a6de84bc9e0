// SPDX-License-Identifier: Apache-2.0
/** Disk limits, clock steps and timeouts must not make data vanish without a trace. */
import { testLogger } from '@aeron/core/internal-testing';
import { ArchiveClient } from '../../../packages/archive/src/client/archive-client.ts';
import type { RecordedPublication } from '../../../packages/archive/src/client/recording/recorded-publication.ts';
import type { RecordingGap } from '../../../packages/archive/src/client/recording/unwaited-recording.ts';
import { ArchiveDirectory } from '../../../packages/archive/src/directory/archive-directory.ts';
import { SegmentStore } from '../../../packages/archive/src/storage/segment-store.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../../packages/archive/src/testing/archive-fixture.ts';
import { RawArchiveClient } from '../../../packages/archive/src/testing/raw-archive-client.ts';
import { exportRecordings } from '../../../packages/archive/src/tools/export.ts';

jest.setTimeout(60_000);

const CHANNEL = 'aeron:ipc?term-length=64k';

async function open(options = {}, clientOptions = {}) {
  const fixture = await ArchiveFixture.open({ segmentFileLength: '64k', ...options });
  const connecting = ArchiveClient.connect({
    aeron: fixture.connect(),
    errorHandler: () => undefined,
    ...clientOptions,
  });
  const archive = await fixture.settle(connecting);
  const collect = async (messages: AsyncIterable<{ text(): string }>) => {
    const texts = [];
    for await (const message of messages) {
      texts.push(message.text().trim());
    }
    return texts;
  };
  return {
    fixture,
    archive,
    add: (streamId: number, more = {}) => fixture.settle(archive.addRecordedPublication(CHANNEL, streamId, more)),
    send: async ({ publication, recording }: RecordedPublication, text: string) =>
      fixture.settle(archive.awaitRecorded(recording.recordingId, await fixture.settle(publication.offerAsync(text)))),
    read: (messages: AsyncIterable<{ text(): string }>) => fixture.settle(collect(messages)),
    directory: () => ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() }),
  };
}

it("a disk limit leaves a cluster's earlier snapshot alone", async () => {
  const { fixture, directory } = await open();
  const channel = `${CHANNEL}|alias=snapshot`;
  const member = await RawArchiveClient.connect(fixture);
  await member.requestOk('ProtectRecordingsRequest', {});
  await member.requestOk('StartRecordingRequest2', { streamId: 107, channel, sourceLocation: 0 });
  const publication = await fixture.settle(fixture.connect().addExclusivePublication(channel, 107));
  for (let i = 0; i < 40; i++) {
    await fixture.settle(publication.offerAsync(Buffer.alloc(7000, 1)));
  }
  publication.close();
  await fixture.advance(3000, 10);
  await fixture.stopArchive();

  await fixture.startArchive({ retentionStreamMaxBytes: ['107:64k'] });
  await fixture.advance(65_000, 100);

  expect(directory().recordings()).toMatchObject([{ startPosition: 0, stopPosition: publication.closedPosition }]);
});

it("a disk limit applies to an application's recording with the alias of a cluster's log", async () => {
  const { fixture, archive, send, directory } = await open({ retentionMaxBytes: '128k' });
  const feed = await fixture.settle(archive.addRecordedPublication(`${CHANNEL}|alias=log`, 1));
  for (let i = 0; i < 40; i++) {
    await send(feed, 'x'.repeat(7000));
  }
  expect(directory().recordings()[0]?.startPosition).toBeGreaterThan(0);
});

it.each(['online', 'offline'])('a merge fails if a recording loses data before its turn: %s', async (mode) => {
  const { fixture, archive, add, send, read, directory } = await open({ retentionStreamMaxBytes: ['2:192k'] });
  const [early, late] = [await add(1), await add(2)];
  await send(early, 'first');
  await fixture.advance(3000, 10);
  const fill = async (count: number) => {
    for (let i = 0; i < count; i++) {
      await send(late, 'x'.repeat(7000));
    }
  };
  await fill(24);
  const messages = (mode === 'online' ? archive : directory()).replay([0, 1], { speed: 1 });
  await fixture.settle<unknown>(messages.next());

  await fill(16);

  await expect(read(messages)).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
});

it('a backward step of the clock hides no message from a range of dates', async () => {
  const { fixture, archive, add, send, read } = await open();
  const feed = await add(1);
  const from = new Date(archive.config.platform.clock.epochMs() + 450);
  for (let i = 0; i < 25; i++) {
    fixture.host.setClockBy(i === 10 ? -1000 : 0);
    await send(feed, String(i));
    await fixture.advance(100, 10);
  }
  expect(await read(archive.replay(0, { from }))).toEqual(Array.from({ length: 20 }, (_, i) => String(i + 5)));
});

it('an end position within a message includes it, with and without an archive', async () => {
  const { archive, add, send, read, directory } = await open();
  const feed = await add(1);
  for (const text of ['a', 'b', 'c']) {
    await send(feed, text);
  }
  expect(await read(archive.replay(0, { end: 100 }))).toEqual(['a', 'b']);
  expect(await read(directory().replay(0, { end: 100 }))).toEqual(['a', 'b']);
});

it('the gaps are exact if the archive starts a recording after the request timed out', async () => {
  const { fixture, archive, add, directory } = await open({}, { messageTimeoutNs: '1s' });
  const gaps: RecordingGap[] = [];
  const { publication } = await add(1, { waitForArchive: false, onGap: (gap: RecordingGap) => gaps.push(gap) });
  const publish = async (count: number, length: number) => {
    for (let i = 0; i < count; i++) {
      publication.offer(Buffer.alloc(length));
      await fixture.tick(5);
    }
  };
  const hang = () => jest.spyOn(fixture.archive.invoker, 'invoke').mockReturnValue(0);
  let hung = hang();
  await publish(50, 4000);
  hung.mockRestore();
  const request = archive.request.bind(archive);
  jest.spyOn(archive, 'request').mockImplementationOnce((...args) => {
    hung = hang();
    return request(...args);
  });
  await publish(500, 100);
  hung.mockRestore();
  await publish(600, 100);
  publication.close();
  await fixture.advance(3000, 10);

  const recordings = directory().recordings();
  const actual = recordings.slice(1).map((each, i) => [recordings[i]?.stopPosition, each.startPosition]);
  expect(recordings.length).toBeGreaterThan(2);
  expect(recordings.at(-1)?.stopPosition).toBe(publication.closedPosition);
  expect(gaps.map((gap) => [gap.fromPosition, gap.toPosition])).toEqual(actual.filter(([from, to]) => from !== to));
});

it('the last gap starts after the acknowledged messages if the archive stays down', async () => {
  const { fixture, add, send } = await open();
  const gaps: RecordingGap[] = [];
  const feed = await add(1, { waitForArchive: false, onGap: (gap: RecordingGap) => gaps.push(gap) });
  await send(feed, 'recorded');
  fixture.killArchive();
  await fixture.settle(feed.publication.offerAsync('lost'));
  feed.publication.close();
  await fixture.until(() => gaps.length > 0, 30_000, 10);
  expect(gaps).toMatchObject([{ fromPosition: 64, toPosition: 128, recordingId: undefined }]);
});

const HOUR_MS = 3_600_000;
type Opened = Awaited<ReturnType<typeof open>>;

/** Records the texts as one run of a publisher. Nine fill a segment. */
async function recordRun({ fixture, add, send }: Opened, streamId: number, texts: readonly string[]) {
  const feed = await add(streamId);
  for (const text of texts) {
    await send(feed, text.padEnd(7000));
  }
  feed.publication.close();
  await fixture.advance(1500, 10);
}

const numbers = (count: number) => Array.from({ length: count }, (_, i) => String(i));

it('a disk limit below the segment length keeps most of what fits', async () => {
  const opened = await open({ segmentFileLength: '1m', retentionMaxBytes: '400k' });
  await recordRun(opened, 1, numbers(80));
  const kept = await opened.read(opened.archive.replay(0));
  expect(kept.length).toBeGreaterThan(35);
  expect(kept).toEqual(numbers(80).slice(-kept.length));
});

it.each([
  ['behind', -24 * HOUR_MS],
  ['behind, but after the start of the first run', -20_000],
  ['ahead', 24 * HOUR_MS],
])('retention takes runs in their order if the clock of the second is %s', async (_, stepMs) => {
  const opened = await open();
  const { fixture, archive } = opened;
  for (const eachMs of [stepMs, -stepMs, 0]) {
    const feed = await opened.add(1);
    await fixture.advance(10_000, 100);
    await opened.send(feed, 'last');
    feed.publication.close();
    await fixture.advance(2000, 10); // A start would write unsynced data again, and so make it new.
    await fixture.stopArchive();
    fixture.host.setClockBy(eachMs);
    await fixture.advance(3000, 10);
    await fixture.startArchive();
    await fixture.settle(archive.listRecordings(0, 1));
  }
  const doomed = async (limits: object) =>
    (await fixture.settle(archive.applyRetention({ ...limits, dryRun: true }))).map((each) => each.recordingId);
  expect(await doomed({ maxCount: 2 })).toEqual([0]);
  expect(await doomed({ maxCount: 1 })).toEqual([0, 1]);
  expect(await doomed({ maxBytes: 128 })).toEqual([0]);
  expect(await doomed({ maxBytes: 0 })).toEqual([0, 1]);
});

it.each([HOUR_MS, -HOUR_MS])('a clock step of %i ms neither reorders nor stalls a paced merge', async (stepMs) => {
  const { fixture, archive, add, send, read, directory } = await open();
  const feeds = [await add(1), await add(2)];
  for (let i = 0; i < 12; i++) {
    fixture.host.setClockBy(i === 5 ? stepMs : 0);
    await send(feeds[i % 2] as RecordedPublication, String(i));
    await fixture.advance(100, 10);
  }
  for (const source of [archive, directory()]) {
    const startNs = fixture.world.nowNs;
    expect(await read(source.replay([0, 1], { speed: 1 }))).toEqual(numbers(12));
    expect((fixture.world.nowNs - startNs) / 1e6).toBeGreaterThan(900);
  }
});

it('a range of dates that retention has deleted is reported', async () => {
  const opened = await open({ retentionMaxBytes: '200k' });
  const { fixture, archive, read, directory } = opened;
  const from = new Date(archive.config.platform.clock.epochMs());
  await recordRun(opened, 1, numbers(50));
  const { startPosition, startTimestamp } = directory().recordings()[0] ?? { startPosition: 0, startTimestamp: 0 };
  expect(startPosition).toBeGreaterThan(0);
  const consumer = archive.consume(0, { from, name: 'a', loadCheckpoint: () => undefined });
  for (const messages of [
    archive.replay(0, { from }),
    directory().replay(0, { from }),
    consumer[Symbol.asyncIterator](),
  ]) {
    expect((await fixture.settle(messages.next())).value?.skippedBytes).toBe(startPosition);
  }
  for (const source of [archive, directory()]) {
    const range = { from, end: new Date(startTimestamp + 5) };
    await expect(read(source.replay(0, range))).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
    expect(await read(source.replay(0, { from: new Date(0), end: from }))).toEqual([]);
  }
});

it('a listing does not count deleted data as a gap', async () => {
  const { fixture, archive, add, directory } = await open({ retentionMaxBytes: '128k' });
  const gaps: RecordingGap[] = [];
  const { publication } = await add(1, { waitForArchive: false, onGap: (gap: RecordingGap) => gaps.push(gap) });
  fixture.killArchive();
  publication.offer('lost');
  await fixture.startArchive();
  await fixture.until(() => gaps.length > 0, 30_000, 10);
  for (let i = 0; i < 50; i++) {
    await fixture.settle(publication.offerAsync(Buffer.alloc(7000)));
    await fixture.advance(20);
  }
  for (const recording of [directory().recordings().at(-1), await fixture.settle(archive.listRecording(1))]) {
    expect(recording?.startPosition).toBeGreaterThan(64);
    expect(recording?.skippedBytes).toBe(64);
  }
});

it('the gaps before empty recordings are reported, in an export also the last one', async () => {
  const { fixture, archive, add, directory } = await open();
  const gaps: RecordingGap[] = [];
  const { publication } = await add(1, { waitForArchive: false, onGap: (gap: RecordingGap) => gaps.push(gap) });
  for (let round = 1; round <= 3; round++) {
    fixture.killArchive();
    publication.offer('lost');
    await fixture.startArchive();
    await fixture.until(() => gaps.length === round, 30_000, 10);
    if (round === 2) {
      await fixture.settle(archive.awaitRecorded(2, publication.offer('recorded')));
    }
  }
  for (const source of [archive, directory()]) {
    const messages = await fixture.settle(Array.fromAsync<{ skippedBytes: number }>(source.replay([0, 1, 2, 3])));
    expect(messages.map((each) => each.skippedBytes)).toEqual([128]);
  }
  const platform = fixture.platform();
  const reports: object[] = [];
  const confirm = () => Promise.resolve(true);
  const print = (_: string, info: object = {}) => void reports.push(info);
  const context = {
    platform,
    directory: ARCHIVE_DIRECTORY,
    print,
    confirm,
    promptToContinue: confirm,
    isForced: false,
  };
  await fixture.settle(exportRecordings(context, '/data/all.jsonl', [], { scheduler: platform.scheduler }));
  expect(reports.filter((each) => 'skippedBytes' in each)).toMatchObject([
    { recordingId: 2, skippedBytes: 128 },
    { recordingId: 3, skippedBytes: 64 },
  ]);
});

it('a torn tail after a kill is not logged as corruption', async () => {
  const codes: string[] = [];
  const { fixture, add, send } = await open({ logger: testLogger((_, { code }) => codes.push(code)) });
  await send(await add(1), 'whole');
  fixture.killArchive();
  const file = fixture.platform().files.open(`${ARCHIVE_DIRECTORY}/0-0.rec`, 'read-write');
  file.write(2048, Buffer.alloc(32, 1), 0, 32);
  file.close();
  await fixture.startArchive();
  expect(codes).toContain('RECOVERED');
  expect(codes).not.toContain('FILE_CORRUPT');
});

it('a slow merge of two runs needs no more replays than one run has recordings', async () => {
  const { fixture, archive, add, send } = await open({ maxConcurrentReplays: 3 }, { reconnectTimeoutNs: '1s' });
  for (let run = 0; run < 2; run++) {
    const feeds = [await add(1), await add(2), await add(3)];
    for (let i = 0; i < 90; i++) {
      await send(feeds[i % 3] as RecordedPublication, 'x'.repeat(7000));
    }
    feeds.forEach(({ publication }) => void publication.close());
    await fixture.advance(1500, 10);
  }
  const messages = archive.replay([0, 1, 2, 3, 4, 5]);
  let count = 0;
  while (!(await fixture.settle(messages.next())).done) {
    await fixture.advance(++count < 60 ? 200 : 0, 50);
  }
  expect(count).toBe(180);
});

it('an awaited deletion is complete, including files off the grid of segments', async () => {
  const opened = await open();
  const { fixture, archive } = opened;
  const { files } = fixture.platform();
  const segmentNames = () => files.list(ARCHIVE_DIRECTORY).filter((name) => name.endsWith('.rec'));
  await recordRun(opened, 1, numbers(50));
  files.open(`${ARCHIVE_DIRECTORY}/0-300000.rec`, 'open-or-create').close();
  await fixture.settle(archive.purgeSegments(0, 2 * 65_536));
  expect(segmentNames()).not.toContain('0-65536.rec');
  await fixture.settle(archive.truncateRecording(0, 3 * 65_536));
  expect(segmentNames()).toEqual(['0-131072.rec']);
  await fixture.settle(archive.purgeRecording(0));
  expect(segmentNames()).toEqual([]);
});

it("the start of a recording does not wait for other clients' driver events", async () => {
  const { fixture, add } = await open();
  const neighbour = fixture.connect();
  const hung = jest.spyOn(fixture.archive.invoker, 'invoke').mockReturnValue(0);
  const subscriptions = Array.from({ length: 400 }, (_, i) => neighbour.addSubscription('aeron:ipc', 5000 + i));
  await fixture.settle(Promise.all(subscriptions));
  await fixture.advance(500); // for the archive's client, which reads one event in each tick
  hung.mockRestore();
  const startNs = fixture.world.nowNs;
  await add(1);
  expect((fixture.world.nowNs - startNs) / 1e6).toBeLessThan(100);
});

it('the limits of other streams cause no listings of the directory', async () => {
  const listingCount = async (limitCount: number): Promise<number> => {
    const opened = await open({ retentionStreamMaxBytes: numbers(limitCount).map((id) => `${id}:1m`) });
    const list = jest.spyOn(SegmentStore.prototype, 'list');
    await recordRun(opened, 0, numbers(30));
    const count = list.mock.calls.length;
    list.mockRestore();
    return count;
  };
  expect(await listingCount(50)).toBe(await listingCount(1));
});
