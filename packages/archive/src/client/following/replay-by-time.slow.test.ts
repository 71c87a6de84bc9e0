// SPDX-License-Identifier: Apache-2.0
import type { Message } from '@aeron/client';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { RecordedPublication } from '../recording/recorded-publication.ts';
import { RecordingPos } from '../recording/recording-pos.ts';
import type { RecordingMessagesOptions } from './recording-messages.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';

describe('replay by time', () => {
  let fixture: ArchiveFixture;
  let archive: ArchiveClient;
  /** By the time at which a message was sent: the end of the millisecond in which it was recorded. */
  const recordedMs = new Map<number, number>();
  const nowMs = (): number => archive.config.platform.clock.epochMs();
  const sentMs = (message: Message): number => Number.parseInt(message.text(), 10);

  beforeEach(async () => {
    // The recorder writes one block in each millisecond, so a long message takes several.
    fixture = await ArchiveFixture.open({ maxConcurrentReplays: 4, fileIoMaxLength: '64k' });
    archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), reconnectTimeoutNs: '2s' }));
  });

  /** Records a message that starts with the time at which it was sent. @returns that time. */
  async function send({ publication, recording }: RecordedPublication, length = 20): Promise<number> {
    const timeMs = nowMs();
    const position = await fixture.settle(publication.offerAsync(`${timeMs} `.padEnd(length)));
    const counters = archive.aeron.countersReader;
    const counterId = RecordingPos.findCounterIdByRecording(counters, recording.recordingId, archive.archiveId);
    await fixture.until(() => counters.getRoundedCounterValue(counterId) >= position);
    recordedMs.set(timeMs, nowMs());
    return timeMs;
  }

  /** Publishes to each stream in turn. */
  async function record(streamIds: number[], count: number, intervalMs: number, length = 20, channel = CHANNEL) {
    const feeds = await fixture.settle(Promise.all(streamIds.map((id) => archive.addRecordedPublication(channel, id))));
    const times: number[] = [];
    for (let i = 0; i < count; i++) {
      times.push(await send(feeds[i % feeds.length] as RecordedPublication, length));
      await fixture.advance(intervalMs);
    }
    const close = () => feeds.forEach(({ publication }) => void publication.close());
    return { ids: feeds.map(({ recording }) => recording.recordingId), feeds, times, close };
  }

  async function collect(messages: AsyncIterable<Message>, count = Infinity): Promise<Message[]> {
    const kept: Message[] = [];
    for await (const message of messages) {
      if (kept.push(message) === count) {
        break;
      }
    }
    return kept;
  }
  const read = (ids: number | number[], options?: RecordingMessagesOptions) =>
    fixture.settle(collect(archive.replay(ids, options)));
  const lateOrEarly = (messages: Message[]) =>
    messages.map((each) => (recordedMs.get(sentMs(each)) ?? 0) - each.recordingTimeMs).filter((ms) => ms < 0 || ms > 1);

  it('gives each message its time, across segments and a killed archive', async () => {
    const { ids, times } = await record([1001], 100, 1, 6000);
    const [id = 0] = ids;
    for (const isRestarted of [false, true]) {
      const messages = await read(id);
      expect(messages.map(sentMs)).toEqual(times);
      expect(lateOrEarly(messages)).toEqual([]);
      expect(messages[0]?.recordingId).toBe(id);
      if (!isRestarted) {
        await fixture.settle(archive.close());
        fixture.killArchive();
        await fixture.startArchive();
        archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
      }
    }
  });

  it.each(['replay', 'consume'])('has times while %s follows a recording from now on', async (method) => {
    const { ids, feeds } = await record([1001], 3, 1);
    const [id = 0] = ids;
    const reading = collect(
      method === 'replay'
        ? archive.replay(id, { from: 'now' })
        : archive.consume(id, { from: 'now', times: true, name: 'a', loadCheckpoint: () => undefined }),
      20,
    );
    await fixture.advance(300);
    const firstMs = nowMs();
    for (let i = 0; i < 20; i++) {
      await send(feeds[0] as RecordedPublication);
      await fixture.advance(1 + i);
    }
    const messages = await fixture.settle(reading, 20);
    expect(messages.map(sentMs)[0]).toBe(firstMs);
    expect(lateOrEarly(messages)).toEqual([]);
  });

  it('merges recordings within a range of dates', async () => {
    const { ids, times } = await record([1001, 1002, 1003], 90, 1);
    expect((await read(ids)).map(sentMs)).toEqual(times);
    const messages = await read(ids, { from: new Date(times[30] ?? 0), end: new Date(times[60] ?? 0) });
    expect(messages.map((each) => [sentMs(each), each.streamId])).toEqual(
      times.map((time, i) => [time, 1001 + (i % 3)]).slice(30, 60),
    );
    expect(await read([])).toEqual([]);
  });

  it('starts with a fragmented message that was only partly recorded at that time', async () => {
    await fixture.stopArchive();
    await fixture.startArchive({ segmentFileLength: '2m' });
    archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    const { ids } = await record([1001], 3, 10, 200_000, 'aeron:ipc?term-length=2m');
    const [, second, third] = await read(ids);
    const messages = await read(ids, { from: new Date(second?.recordingTimeMs ?? 0) });
    expect(messages.map(sentMs)).toEqual([second, third].map((each) => sentMs(each as Message)));
  });

  it('merges more recordings than the archive replays at once, unless they overlap', async () => {
    const ids: number[] = [];
    const times: number[] = [];
    for (let i = 0; i < 8; i++) {
      const part = await record([1001], 3, 2);
      part.close();
      ids.unshift(...part.ids);
      times.push(...part.times);
    }
    expect((await read(ids)).map(sentMs)).toEqual(times);
    const overlapping = await record([1, 2, 3, 4, 5], 60, 0, 8000);
    await expect(read(overlapping.ids, { onError: () => undefined })).rejects.toMatchObject({
      cause: { errorCode: 'MAX_REPLAYS' },
    });
  });

  it('replays more recordings one after the other than the archive replays at once, also if each is left early', async () => {
    const { ids } = await record([1001], 20, 0, 8000);
    const readFirstMessages = async (): Promise<number> => {
      let count = 0;
      for (let i = 0; i < 12; i++) {
        count += (await collect(archive.replay(ids[0] as number), 1)).length;
      }
      return count;
    };
    expect(await fixture.settle(readFirstMessages())).toBe(12);
  });

  it.each([1, 4])('keeps the intervals at speed %d', async (speed) => {
    const { ids } = await record([1001, 1002], 50, 20);
    const errorsMs: number[] = [];
    const reading = async (): Promise<void> => {
      let offsetMs: number | undefined;
      for await (const message of archive.replay(ids, { speed })) {
        offsetMs ??= nowMs() - message.recordingTimeMs / speed;
        errorsMs.push(nowMs() - message.recordingTimeMs / speed - offsetMs);
      }
    };
    await fixture.settle(reading());
    expect(errorsMs).toHaveLength(50);
    expect(errorsMs.filter((each) => Math.abs(each) > 2)).toEqual([]);
  });

  it('reports a recording without times, and still replays it by position', async () => {
    const { ids, times } = await record([1001], 3, 1);
    fixture.platform().files.deleteFile(`${ARCHIVE_DIRECTORY}/0-0.time`);
    const messages = await read(0);
    expect(messages.map(sentMs)).toEqual(times);
    expect(() => messages[0]?.recordingTimeMs).toThrow(expect.objectContaining({ code: 'ARCHIVE' }));
    await expect(read(ids)).rejects.toMatchObject({ code: 'ARCHIVE', fields: { recordingId: 0 } });
  });

  it('rejects options that do not fit together', () => {
    const live = { channel: CHANNEL, streamId: 1 };
    const calls: [number | number[], object][] = [
      [0, { from: 'live' }],
      [0, { speed: 0 }],
      [0, { speed: 1, times: false }],
      [0, { live, times: true }],
      [0, { from: 'now', end: new Date() }],
      [[0, 0], {}],
      [[0, 1], { from: 32 }],
      [[0, 1], { end: 'never' }],
      [[0, 1], { live }],
    ];
    for (const [ids, options] of calls) {
      expect(() => archive.replay(ids, options)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
    }
  });
});
