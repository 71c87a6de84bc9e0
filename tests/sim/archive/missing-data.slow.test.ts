// SPDX-License-Identifier: Apache-2.0
/** Disk limits, clock steps and timeouts must not make data vanish without a trace. */
import { ArchiveClient } from '../../../packages/archive/src/client/archive-client.ts';
import type { RecordedPublication } from '../../../packages/archive/src/client/recording/recorded-publication.ts';
import type { RecordingGap } from '../../../packages/archive/src/client/recording/unwaited-recording.ts';
import { ArchiveDirectory } from '../../../packages/archive/src/directory/archive-directory.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../../packages/archive/src/testing/archive-fixture.ts';
import { RawArchiveClient } from '../../../packages/archive/src/testing/raw-archive-client.ts';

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
