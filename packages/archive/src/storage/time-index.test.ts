// SPDX-License-Identifier: Apache-2.0
import { encodeFormatHeaders, FORMATS, type Platform } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { encodeTimeEntries, UNKNOWN_TIME } from '../common/time-entries.ts';
import { SegmentStore } from './segment-store.ts';
import { TimeIndex } from './time-index.ts';
import { TimeIndexWriter } from './time-index-writer.ts';

const DIRECTORY = '/var/archive';
const RECORDING = {
  recordingId: 7,
  startPosition: 100,
  termBufferLength: 1000,
  segmentFileLength: 1000,
  mtuLength: 100,
};

type Entries = readonly (readonly [timeMs: number, position: number])[];

describe('the time index of a recording', () => {
  let platform: Platform;
  let world: SimulatedWorld;
  let store: SegmentStore;

  beforeEach(() => {
    world = new SimulatedWorld(1);
    platform = world.platform('archive');
    platform.files.createDirectories(DIRECTORY);
    store = new SegmentStore(platform.files, DIRECTORY);
  });

  const record = (joinPosition: number, entries: Entries): TimeIndexWriter => {
    const writer = new TimeIndexWriter(store, RECORDING, joinPosition);
    writer.resume();
    for (const [timeMs, position] of entries) {
      writer.add(timeMs, position);
    }
    return writer;
  };
  const writeSegment = (basePosition: number) => platform.files.write(store.pathOf(7, basePosition), new Uint8Array(1));
  const indexOf = (endPosition: number, stopPosition = -1): TimeIndex =>
    new TimeIndex(store, { ...RECORDING, stopPosition, stopTimestamp: platform.clock.epochMs() }, endPosition);
  const allEntries = (index: TimeIndex): Entries => {
    const entries: [number, number][] = [];
    for (let next = index.entriesAfter(-1); next.length > 0; next = index.entriesAfter(entries.at(-1)?.[1] ?? 0)) {
      entries.push(...next.map(({ timeMs, position }): [number, number] => [timeMs, position]));
    }
    return entries;
  };

  it('finds the position that was reached before each millisecond, across segments', () => {
    const entries = Array.from({ length: 100 }, (_, i) => [1000 * (i + 1), 200 * (i + 1)] as const);
    record(100, entries).close();
    const index = indexOf(20_000);
    expect(allEntries(index)).toEqual(entries);
    expect(index.positionAt(1000)).toBe(100);
    for (const [timeMs, position] of entries) {
      expect([timeMs + 1, timeMs + 1000].map((time) => index.positionAt(time))).toEqual([position, position]);
    }
    expect(indexOf(300).positionAt(5000)).toBe(300);
  });

  it('writes once in a millisecond, and still has the time of every block at once', () => {
    const writer = record(
      100,
      [200, 300, 400].map((position) => [5, position]),
    );
    expect(platform.files.length(store.timeFilePathOf(7, 0))).toBe(32 + 16);
    expect(allEntries(indexOf(400)).join(' ')).toBe('5,200 5,400');
    writer.add(9, 500);
    expect(allEntries(indexOf(500)).join(' ')).toBe('5,200 5,400 9,500');
  });

  it('continues with an extended recording, without what was truncated', () => {
    writeSegment(0);
    record(
      100,
      [200, 300, 400].map((position) => [10 * position, position]),
    ).close();
    record(250, [[9000, 260]]).close();
    expect(allEntries(indexOf(260)).join(' ')).toBe('2000,200 3000,250 9000,260');
  });

  it('gives data whose entries were lost the time of the last write, also after an extension', () => {
    record(100, [[5, 200]]);
    writeSegment(0);
    const writtenMs = platform.clock.epochMs();
    world.step(60e9);
    platform.files.write(
      store.timeFilePathOf(7, 0),
      Buffer.concat([platform.files.read(store.timeFilePathOf(7, 0)), new Uint8Array(40)]),
    );
    expect(allEntries(indexOf(400, 400)).join(' ')).toBe(`5,200 ${writtenMs},400`);
    record(400, [[writtenMs + 60_000, 500]]).close();
    expect(allEntries(indexOf(500, 500)).join(' ')).toBe(`5,200 ${writtenMs},400 ${writtenMs + 60_000},500`);
  });

  it('keeps the entries of version 1, and continues in version 2', () => {
    const entries = [1500, 2500, 2900].map((position) => ({ timeMs: position, position }));
    const header = encodeFormatHeaders({ ...FORMATS.timeIndex, version: 1 });
    platform.files.write(`${DIRECTORY}/7.time`, Buffer.concat([header, encodeTimeEntries(entries)]));
    writeSegment(2000);
    record(2600, [
      [7000, 2700],
      [7001, 3000],
    ]).close();
    expect(allEntries(indexOf(3000)).join(' ')).toBe('1500,1500 2500,2500 2900,2600 7000,2700 7001,3000');
    expect(indexOf(3000).positionAt(2000)).toBe(1500);
  });

  it('has no times without files, but skips whole segments that are older', () => {
    for (const basePosition of [0, 1000]) {
      writeSegment(basePosition);
      world.step(60e9);
    }
    const nowMs = platform.clock.epochMs();
    expect(allEntries(indexOf(2500))).toEqual([[UNKNOWN_TIME, 2500]]);
    expect([0, 70_000, 130_000].map((ageMs) => indexOf(2500).positionAt(nowMs - ageMs))).toEqual([2000, 1000, 100]);
  });
});
