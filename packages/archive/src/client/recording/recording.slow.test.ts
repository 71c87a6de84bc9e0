// SPDX-License-Identifier: Apache-2.0
import type { ExclusivePublication } from '@aeron/client';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { RecordingFilter } from '../control/archive-access.ts';

const TERM_LENGTH = 65_536;
const CHANNEL = `aeron:ipc?term-length=${TERM_LENGTH}`;
const STREAM_ID = 1001;
const HEADER_LENGTH = 32;

describe('recording with an ArchiveClient', () => {
  let fixture: ArchiveFixture;
  let archive: ArchiveClient;

  beforeEach(async () => {
    fixture = await ArchiveFixture.open();
    archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
  });

  const readAll = async (recordingId: number): Promise<string[]> => {
    const texts: string[] = [];
    for await (const message of archive.replay(recordingId)) {
      texts.push(message.text());
    }
    return texts;
  };

  const publish = (publication: ExclusivePublication, message: string): Promise<number> =>
    fixture.settle(publication.offerAsync(message));

  it.each(['before', 'after'])('starts with a publisher that comes %s the request', async (order) => {
    const aeron = fixture.connect();
    const addPublication = () => fixture.settle(aeron.addExclusivePublication(CHANNEL, STREAM_ID));
    const early = order === 'before' ? await addPublication() : undefined;
    const starting = archive.startRecording(CHANNEL, STREAM_ID);
    const publication = early ?? (await addPublication());
    const { recordingId, position, subscriptionId } = await fixture.settle(starting);
    expect(position).toBe(0);
    const end = await publish(publication, 'recorded');
    expect(await fixture.settle(archive.awaitRecorded(recordingId, end))).toBe(end);
    await fixture.settle(archive.stopRecording(subscriptionId));
    expect(await fixture.settle(readAll(recordingId))).toEqual(['recorded']);
  });

  it('reports that there is no publisher, and leaves nothing behind', async () => {
    for (let attempt = 0; attempt < 50; attempt++) {
      await expect(
        fixture.settle(archive.startRecording(CHANNEL, STREAM_ID, { timeoutMs: 100 })),
      ).rejects.toMatchObject({
        code: 'TIMEOUT',
        message: expect.stringContaining('has no publisher'),
      });
    }
    expect(await fixture.settle(archive.listRecordingSubscriptions(0, 10, ''))).toEqual([]);
    await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
  });

  it('rejects the streams on which clients and archive communicate', async () => {
    for (const streamId of [10, 20, 40]) {
      const rejection = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('use another stream id') };
      await expect(archive.addRecordedPublication(CHANNEL, streamId)).rejects.toMatchObject(rejection);
      await expect(archive.startRecording(CHANNEL, streamId)).rejects.toMatchObject(rejection);
    }
  });

  it('with extendLatest, continues the newest recording of the same stream, or starts one', async () => {
    const append = async (channel: string, streamId: number, text: string, extend = true): Promise<number> => {
      const { publication, recording } = await fixture.settle(
        archive.addRecordedPublication(channel, streamId, { extendLatest: extend }),
      );
      await fixture.settle(archive.awaitRecorded(recording.recordingId, await publish(publication, text)));
      publication.close();
      return recording.recordingId;
    };
    const udp = (port: number): string => `aeron:udp?endpoint=localhost:${port}|term-length=${TERM_LENGTH}`;
    const streams = [
      [CHANNEL, STREAM_ID],
      [CHANNEL, STREAM_ID + 1],
      [`${CHANNEL}|alias=other`, STREAM_ID],
      [udp(20_001), STREAM_ID],
      [udp(2000), STREAM_ID],
    ] as const;
    for (const text of ['first', 'second', 'third']) {
      for (const [index, [channel, streamId]] of streams.entries()) {
        expect(await append(text === 'third' ? `${channel}|sparse=true` : channel, streamId, text)).toBe(index);
      }
    }
    expect(await fixture.settle(readAll(3))).toEqual(['first', 'second', 'third']);
    expect(await append(CHANNEL, STREAM_ID, 'apart', false)).toBe(streams.length);
    expect(await append(CHANNEL, STREAM_ID, 'newest')).toBe(streams.length);
    await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID, { extendLatest: true, autoRecover: true }));
    const second = archive.addRecordedPublication(CHANNEL, STREAM_ID, { extendLatest: true, timeoutMs: 100 });
    await expect(fixture.settle(second)).rejects.toMatchObject({ errorCode: 'ACTIVE_RECORDING' });
  });

  it('refuses to extend a recording that is active or unknown', async () => {
    const first = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    const resuming = archive.extendRecording(first.recording.recordingId, { timeoutMs: 100 });
    await expect(fixture.settle(resuming)).rejects.toMatchObject({ errorCode: 'ACTIVE_RECORDING' });
    await expect(fixture.settle(archive.extendRecording(99))).rejects.toMatchObject({ errorCode: 'UNKNOWN_RECORDING' });
  });

  it('extends a recording wherever it has stopped', async () => {
    const lengths = {
      'in the middle of a term': 100,
      'at the end of a term': TERM_LENGTH / 8 - HEADER_LENGTH,
      'behind padding': 5000,
    };
    for (const [where, length] of Object.entries(lengths)) {
      const first = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
      const { recordingId } = first.recording;
      const messages: string[] = [];
      let { publication } = first;
      for (let round = 0; round < 4; round++) {
        let end = 0;
        for (let i = 0; i < 8; i++) {
          messages.push(`${round} ${i} `.padEnd(length, where));
          end = await publish(publication, messages.at(-1) ?? '');
        }
        await fixture.settle(archive.awaitRecorded(recordingId, end));
        publication.close();
        const resumed = await fixture.settle(archive.extendRecording(recordingId));
        expect(resumed.recording).toMatchObject({ recordingId, position: end });
        publication = resumed.publication;
      }
      expect(await fixture.settle(readAll(recordingId))).toEqual(messages);
      publication.close();
    }
  });

  it('waits for a position that is recorded, and reports if it never will be', async () => {
    const { publication, recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    const { recordingId } = recording;
    const end = await publish(publication, 'last');
    await expect(fixture.settle(archive.awaitRecorded(recordingId, end + 1, { timeoutMs: 100 }))).rejects.toMatchObject(
      {
        code: 'TIMEOUT',
      },
    );
    const waiting = archive.awaitRecorded(recordingId, end + 1);
    publication.close();
    await expect(fixture.settle(waiting)).rejects.toThrow(`stopPosition=${end}`);
    expect(await fixture.settle(archive.awaitRecorded(recordingId, end))).toBe(end);
  });

  it('waits until what is recorded would survive a power failure', async () => {
    fixture = await ArchiveFixture.open({ fileSyncIntervalNs: '5s' });
    archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    const { publication, recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    const { recordingId } = recording;
    const end = await publish(publication, 'precious');
    await fixture.settle(archive.awaitRecorded(recordingId, end));
    expect(await fixture.settle(archive.getDurablePosition(recordingId))).toBe(0);
    expect(await fixture.settle(archive.awaitDurable(recordingId, end, { timeoutMs: 100 }))).toBe(end);
    const waiting = archive.awaitDurable(recordingId, end + 1);
    publication.close();
    await expect(fixture.settle(waiting)).rejects.toThrow(`stopPosition=${end}`);
  });

  it('finds recordings by channel, stream and session, however many there are', async () => {
    const count = 120;
    const sessionIds: number[] = [];
    for (let i = 0; i < count; i++) {
      const channel = `${CHANNEL}|alias=${i % 2 === 0 ? 'even' : 'odd'}`;
      const { publication } = await fixture.settle(archive.addRecordedPublication(channel, STREAM_ID + (i % 3)));
      sessionIds.push(publication.sessionId);
      publication.close();
    }
    const find = async (filter: RecordingFilter): Promise<number[]> => {
      const ids: number[] = [];
      for await (const { recordingId } of archive.recordings(filter)) {
        ids.push(recordingId);
      }
      return ids;
    };
    const all = Array.from({ length: count }, (_, id) => id);
    expect(await fixture.settle(find({}))).toEqual(all);
    expect(await fixture.settle(find({ channel: 'odd' }))).toEqual(all.filter((id) => id % 2 === 1));
    expect(await fixture.settle(find({ channel: 'odd', streamId: STREAM_ID }))).toEqual(
      all.filter((id) => id % 6 === 3),
    );
    expect(await fixture.settle(find({ sessionId: sessionIds[7], fromRecordingId: 5 }))).toEqual([7]);
  });
});
