// SPDX-License-Identifier: Apache-2.0
import { ArchiveClient } from '../client/archive-client.ts';
import type { ArchiveOptions } from '../server/archive-options.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { exportRecordings } from '../tools/export.ts';
import { ArchiveDirectory, type RecordedMessage } from './archive-directory.ts';

const SEGMENT = 64 * 1024;

/** Records numbered messages of various lengths to two streams in turn. The recordings stay active. */
async function record(count: number, options: ArchiveOptions = {}) {
  const fixture = await ArchiveFixture.open({ segmentFileLength: SEGMENT, ...options });
  const archive = await fixture.settle(
    ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined }),
  );
  const feeds = await fixture.settle(
    Promise.all([1001, 1002].map((id) => archive.addRecordedPublication('aeron:ipc?term-length=64k', id))),
  );
  let number = 0;
  const publish = async (more: number): Promise<void> => {
    for (const end = number + more; number < end; number++) {
      const { publication, recording } = feeds[number % 2] as (typeof feeds)[0];
      const position = await fixture.settle(publication.offerAsync(`${number} `.padEnd((number * 997) % 8000, '.')));
      await fixture.settle(archive.awaitRecorded(recording.recordingId, position));
    }
  };
  await publish(count);
  const platform = fixture.platform();
  const read = (messages: AsyncIterable<RecordedMessage>) =>
    fixture.settle(
      (async () => {
        const kept: RecordedMessage[] = [];
        for await (const message of messages) {
          kept.push(message);
        }
        return kept.map((each) => {
          const { streamId, recordingId, recordingTimeMs, position, length, skippedBytes } = each;
          return {
            number: Number.parseInt(each.text(), 10),
            streamId,
            recordingId,
            recordingTimeMs,
            position,
            length,
            skippedBytes,
          };
        });
      })(),
    );
  const exportLines = async (exportOptions = {}, path = '/data/out.jsonl') => {
    const reports: Record<string, unknown>[] = [];
    const confirm = async () => true;
    const print = (_: string, info?: object) => void reports.push({ ...info });
    const context = {
      platform,
      directory: ARCHIVE_DIRECTORY,
      print,
      confirm,
      promptToContinue: confirm,
      isForced: false,
    };
    const isComplete = await fixture.settle(
      exportRecordings(context, path, [], { ...exportOptions, scheduler: platform.scheduler }),
    );
    const lines = Buffer.from(platform.files.read(path))
      .toString()
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
    const numbers = lines.map(({ data }) => Number.parseInt(Buffer.from(data, 'base64').toString(), 10));
    return { isComplete, reports, lines, numbers };
  };
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform });
  return { fixture, archive, feeds, publish, read, exportLines, directory, files: platform.files };
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe('an archive directory', () => {
  it('yields what the archive replays, while it records and after it is killed', async () => {
    const { fixture, archive, directory, read } = await record(100);
    const all = await read(archive.replay([0, 1]));
    expect(all.map(({ number }) => number)).toEqual(upTo(100));
    const range = { from: new Date(all[31]?.recordingTimeMs ?? 0), end: new Date(all[70]?.recordingTimeMs ?? 0) };
    expect(directory.recordings({ streamId: 1002 })).toMatchObject([await fixture.settle(archive.listRecording(1))]);
    expect(await read(directory.replay([0, 1]))).toEqual(all);
    fixture.killArchive();
    expect(await read(directory.replay([0, 1], range))).toEqual(all.slice(31, 70));
    expect(await read(directory.replay(0, { from: all[10]?.position, end: all[14]?.position }))).toEqual([
      all[12],
      all[14],
    ]);
    await expect(read(directory.replay(0, { from: 8 }))).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
    await expect(read(directory.replay(2))).rejects.toMatchObject({ reason: 'RECORDING_NOT_FOUND' });

    const startNs = fixture.world.nowNs;
    await read(directory.replay([0, 1], { speed: 2 }));
    const recordedMs = (all.at(-1)?.recordingTimeMs ?? 0) - (all[0]?.recordingTimeMs ?? 0);
    expect(Math.abs((fixture.world.nowNs - startNs) / 1e6 - recordedMs / 2)).toBeLessThan(5);
  });

  it('gives an error if a disk limit overtakes the reader', async () => {
    const { fixture, directory, read, publish } = await record(60, { retentionMaxBytes: 5 * SEGMENT });
    const messages = directory.replay(0);
    await fixture.settle(messages.next());
    await publish(120);
    await expect(read(messages)).rejects.toMatchObject({ reason: 'INVALID_START_POSITION' });
  });

  it('exports a range of the chosen streams, and rejects invalid options', async () => {
    const { exportLines, files } = await record(20);
    const { lines, numbers, isComplete } = await exportLines();
    expect([numbers, isComplete]).toEqual([upTo(20), true]);
    const part = await exportLines({ from: lines[5].time, to: lines[11].time, streams: ['1002:lidar'] });
    expect(part.lines).toEqual([5, 7, 9].map((index) => ({ ...lines[index], stream: 'lidar' })));
    for (const options of [
      { from: '2026-02-30' },
      { to: '2026-02-03T10:00' },
      { streams: ['7'] },
      { streams: ['a'] },
    ]) {
      await expect(exportLines(options)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    }
    await expect(exportLines({}, '/data/out.csv')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    expect(files.list('/data').sort()).toEqual(['archive', 'out.jsonl']);
  });

  it.each([
    ['a payload', 40],
    ['a header', 8],
  ])('reports a changed byte in %s, and exports all other messages', async (_, offset) => {
    const { directory, read, exportLines, files } = await record(100);
    const position = (await read(directory.replay(0)))[2]?.position ?? 0;
    files.open(`${ARCHIVE_DIRECTORY}/0-0.rec`, 'read-write').write(position + offset, Uint8Array.of(0xff), 0, 1);
    await expect(read(directory.replay(0))).rejects.toMatchObject({ code: 'FILE_ACCESS', fields: { position } });
    const { isComplete, numbers, reports, lines } = await exportLines();
    expect([isComplete, numbers]).toEqual([false, upTo(100).filter((number) => number !== 6)]);
    expect(reports).toContainEqual(expect.objectContaining({ recordingId: 0, position }));
    expect(lines[7].skippedBytes).toBeGreaterThan(0);
  });

  it('reports a missing segment, but not a torn last frame', async () => {
    const { fixture, directory, read, exportLines, files } = await record(100);
    const { position = 0, length = 0 } = (await read(directory.replay(1))).at(-1) ?? {};
    fixture.killArchive();
    const torn = files.open(`${ARCHIVE_DIRECTORY}/1-${position - (position % SEGMENT)}.rec`, 'read-write');
    torn.write((position % SEGMENT) - length, new Uint8Array(length), 0, length);
    expect(await exportLines()).toMatchObject({ isComplete: true, numbers: upTo(99) });
    files.deleteFile(`${ARCHIVE_DIRECTORY}/0-${SEGMENT}.rec`);
    const { isComplete, reports, numbers } = await exportLines();
    expect([isComplete, numbers.at(-1)]).toEqual([false, 98]);
    expect(reports).toContainEqual(expect.objectContaining({ position: SEGMENT, length: SEGMENT }));
  });

  it('exports a recording without times, but not a range of it', async () => {
    const { exportLines, files } = await record(4);
    files.deleteFile(`${ARCHIVE_DIRECTORY}/1-0.time`);
    const { numbers, reports } = await exportLines();
    expect(numbers.sort()).toEqual(upTo(4));
    expect(reports).toContainEqual({ recordingId: 1, hasTimes: false });
    await expect(exportLines({ from: '2020-01-01' })).rejects.toMatchObject({ code: 'ARCHIVE' });
  });
});
