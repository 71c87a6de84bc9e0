// SPDX-License-Identifier: Apache-2.0
/** What the model of feeds and the restart table leave out. */
import type { Message } from '@aeron/client';
import { ArchiveDirectory } from '../../directory/archive-directory.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const textOf = (each: Omit<Message, 'image'>): string =>
  each.text() + (each.skippedBytes > 0 ? `+${each.skippedBytes}` : '');

async function open() {
  const fixture = await ArchiveFixture.open();
  const codes: unknown[] = [];
  const errorHandler = (error: Error) => void codes.push((error as { code?: string }).code);
  const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler }));
  const record = async (text: string, name = 'orders', streamId = 1): Promise<void> => {
    const { publication, recording } = await fixture.settle(
      archive.addRecordedPublication(CHANNEL, streamId, { name }),
    );
    publication.offer(text);
    publication.close();
    await fixture.poll(async () => (await archive.getStopPosition(recording.recordingId)) > 0);
    await fixture.advance(1000, 20);
  };
  const take = (count: number, messages: AsyncIterable<Message>): Promise<string[]> =>
    fixture.settle(
      (async () => {
        const texts: string[] = [];
        for await (const message of messages) {
          if (texts.push(textOf(message)) === count) {
            break;
          }
        }
        return texts;
      })(),
    );
  const now = () => new Date(archive.config.platform.clock.epochMs());
  return { fixture, archive, codes, record, take, now };
}

it('a name follows all its streams, and an id only its own stream and channel', async () => {
  const { archive, record, take } = await open();
  await record('a');
  await record('other name', 'refunds');
  await record('other stream', 'orders', 2);
  await record('b');
  expect(await take(2, archive.replay(0, { end: 'never' }))).toEqual(['a', 'b']);
  expect(await take(3, archive.consume('orders', { name: 'x' }))).toEqual(['a', 'other stream', 'b']);
});

it('starts at a date or now in any recording of the feed, and keeps a speed across them', async () => {
  const { fixture, archive, record, take, now } = await open();
  await record('a');
  await record('b');
  const from = now();
  await record('c');
  await record('d');
  for (const feed of ['orders', 0]) {
    expect(await take(2, archive.consume(feed, { name: `${feed}`, from }))).toEqual(['c', 'd']);
  }
  const startNs = fixture.world.nowNs;
  expect(await take(4, archive.replay('orders', { end: 'never', speed: 2 }))).toEqual(['a', 'b', 'c', 'd']);
  expect((fixture.world.nowNs - startNs) / 1e6).toBeGreaterThan(1500);
  const first = archive.replay('orders', { from: 'now' }).next();
  await fixture.advance(200, 5);
  await record('e');
  expect((await fixture.settle(first)).value?.text()).toBe('e');
});

it('says that it waits for a name, and continues a checkpoint of one recording in the next', async () => {
  const { fixture, archive, codes, record, take } = await open();
  const consumer = archive.consume('orders', { name: 'a', loadCheckpoint: () => undefined });
  const first = consumer[Symbol.asyncIterator]().next();
  await fixture.advance(12_000, 20);
  expect(codes).toEqual(['FEED_EMPTY']);
  await record('a');
  await fixture.settle(first);
  await record('b');
  const { feed, stopPosition, ...withoutFeed } = consumer.checkpoint;
  for (const source of ['orders', 0, 1]) {
    expect(await take(1, archive.consume(source, { name: 'b', loadCheckpoint: () => withoutFeed }))).toEqual(['b']);
  }
});

it('all readers report the same deleted recordings', async () => {
  const { fixture, archive, record, take, now } = await open();
  const from = now();
  for (const text of ['a', 'b', 'c', 'd', 'e']) {
    await record(text);
  }
  for (const recordingId of [0, 1, 3]) {
    await fixture.settle(archive.purgeRecording(recordingId));
  }
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() });
  for (const [options, expected] of [
    [{}, ['c', 'e+64']],
    [{ from }, ['c+128', 'e+64']],
  ] as const) {
    expect(await take(2, archive.replay('orders', options))).toEqual(expected);
    expect(await take(2, archive.replay('orders', { ...options, end: 'never' }))).toEqual(expected);
    expect(await fixture.settle(Array.fromAsync(directory.replay('orders', options), textOf))).toEqual(expected);
  }
  const deletedRange = archive.replay('orders', { from, end: new Date(from.getTime() + 500) });
  await expect(take(1, deletedRange)).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
});

it.each(['now', 'date'])('notices the extension of a recording that had stopped before its start: %s', async (kind) => {
  const { fixture, archive, record, take, now } = await open();
  await record('a');
  await record('b');
  const from = kind === 'now' ? 'now' : now();
  const consumer = archive.consume('orders', { name: 'x', from })[Symbol.asyncIterator]();
  const firsts = [consumer.next(), archive.replay('orders', { from, end: 'never' }).next()];
  await fixture.advance(200, 5);
  (await fixture.settle(archive.extendRecording(0))).publication.offer('extended');
  const results = await fixture.settle(Promise.all(firsts), 5000);
  expect(results.map(({ value }) => value?.text())).toEqual(['extended', 'extended']);
  await fixture.settle(consumer.return(undefined));
  expect(await take(1, archive.consume('orders', { name: 'x' }))).toEqual(['extended']);
});

it('goes on to the next recording if the unread end of its recording is truncated', async () => {
  const { fixture, archive, record } = await open();
  const { publication } = await fixture.settle(archive.addRecordedPublication(CHANNEL, 1, { name: 'orders' }));
  const positions: number[] = [];
  for (let i = 0; i < 100; i++) {
    positions.push(await fixture.settle(publication.offerAsync(String(i).padEnd(7000))));
  }
  publication.close();
  await record('next');
  const messages = archive.replay('orders', { end: 'never' });
  const read = async () => (await fixture.settle(messages.next(), 15_000)).value?.text().trim();
  for (let i = 0; i < 80; i++) {
    expect(await read()).toBe(String(i));
    await fixture.advance(i < 20 ? 100 : 0, 10);
    if (i === 20) {
      await fixture.settle(archive.stopAllReplays(0));
      await fixture.settle(archive.truncateRecording(0, positions[79] as number));
    }
  }
  expect(await read()).toBe('next');
});

it('warns if a feed has recorded one publisher twice', async () => {
  const { fixture, archive, codes, record, take } = await open();
  const starting = archive.startRecording(CHANNEL, 1, { name: 'orders' });
  await fixture.advance(100, 5);
  await record('a');
  await fixture.settle(starting);
  expect(await take(2, archive.consume('orders', { name: 'x' }))).toEqual(['a', 'a']);
  expect(codes).toEqual(['FEED_OVERLAP']);
});

it('a consumer from now misses nothing if it stopped before the first recording', async () => {
  const { fixture, archive, record, take } = await open();
  const stop = new AbortController();
  const consumer = archive.consume('orders', { name: 'a', from: 'now', signal: stop.signal });
  const ended = consumer[Symbol.asyncIterator]()
    .next()
    .catch((error) => error.name);
  await fixture.advance(200, 5);
  stop.abort();
  expect(await fixture.settle(ended)).toBe('AbortError');
  await record('a');
  await expect(take(1, archive.consume('refunds', { name: 'a' }))).rejects.toMatchObject({ code: 'CONFIGURATION' });
  expect(await take(1, archive.consume('orders', { name: 'a', from: 'now' }))).toEqual(['a']);
});

it('all readers report the purged segments of a later recording', async () => {
  const { fixture, archive, record, take } = await open();
  await record('a');
  const { publication, recording } = await fixture.settle(
    archive.addRecordedPublication(CHANNEL, 1, { name: 'orders' }),
  );
  const segmentFileLength = Number((await fixture.settle(archive.listRecording(1)))?.segmentFileLength);
  while (publication.position <= segmentFileLength) {
    await fixture.settle(publication.offerAsync('b'.repeat(992)));
  }
  await fixture.advance(100, 5);
  await fixture.settle(archive.purgeSegments(recording.recordingId, segmentFileLength));
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() });
  const replays = [archive.replay('orders', { end: 'never' }), archive.replay('orders'), directory.replay('orders')];
  for (const messages of replays) {
    expect(await take(2, messages as AsyncIterable<Message>)).toEqual(['a', `${'b'.repeat(992)}+${segmentFileLength}`]);
  }
});
