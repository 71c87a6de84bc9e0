// SPDX-License-Identifier: Apache-2.0

import { RecordingState } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, type Platform } from '@aeron/core/internal';
import { SeededRandom, SimulatedWorld } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { Catalog } from './catalog.ts';
import { CATALOG_FILE_NAME, CATALOG_HEADER_LENGTH, scanCatalog } from './catalog-layout.ts';
import type { NewRecording } from './recording-descriptor.ts';

const DIRECTORY = '/var/archive';
const PATH = `${DIRECTORY}/${CATALOG_FILE_NAME}`;
const CONFIG = { archiveDirectoryName: DIRECTORY, catalogCapacity: 1024, catalogFileSyncLevel: 1 };
const RECORDING: NewRecording = {
  startTimestamp: 1_700_000_000_000,
  startPosition: 0,
  initialTermId: 7,
  segmentFileLength: 128 * 1024,
  termBufferLength: 64 * 1024,
  mtuLength: 1408,
  sessionId: 5,
  streamId: 1001,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc?alias=prices',
  sourceIdentity: 'aeron:ipc',
};

let world: SimulatedWorld;
let platform: Platform;

beforeEach(() => {
  world = new SimulatedWorld(1);
  platform = world.platform('archive');
  platform.files.createDirectories(DIRECTORY);
});

function open(): Catalog {
  return new Catalog(CONFIG, platform);
}

/** Changes bytes of the file behind the catalog's back. */
function corrupt(offset: number, bytes: Uint8Array): void {
  const file = platform.files.open(PATH, 'read-write');
  file.write(offset, bytes, 0, bytes.length);
  file.close();
}

const idsOf = (catalog: Catalog) => [...catalog.matching()].map(({ recordingId }) => recordingId);

describe('a catalog', () => {
  it('keeps its entries, also when it is opened again', () => {
    const catalog = open();
    const first = catalog.add(RECORDING);
    const second = catalog.add({
      ...RECORDING,
      startPosition: 2 ** 45,
      originalChannel: `aeron:ipc?alias=${'x'.repeat(3000)}`,
    });
    expect([first.recordingId, second.recordingId]).toEqual([0, 1]);
    expect(first).toMatchObject({ ...RECORDING, stopPosition: -1, stopTimestamp: -1, state: RecordingState.VALID });
    const stopped = catalog.update(0, { stopPosition: 4096, stopTimestamp: 1_700_000_000_001 });
    catalog.close();
    const again = open();
    expect([...again.matching()]).toEqual([stopped, second]);
    expect(again.find(0)).toEqual(stopped);
    expect(again.find(2)).toBeUndefined();
    expect(again.problems).toEqual([]);
  });

  it('never reuses an id, though recordings and even their entries are gone', () => {
    const catalog = open();
    for (let count = 0; count < 3; count++) {
      catalog.add(RECORDING);
    }
    catalog.update(1, { state: RecordingState.DELETED });
    catalog.update(2, { state: RecordingState.DELETED });
    expect(catalog.find(1)).toBeUndefined();
    expect(catalog.compact()).toBe(1);
    catalog.close();
    const again = open();
    expect(idsOf(again)).toEqual([0]);
    expect(again.add(RECORDING).recordingId).toBe(3);
  });

  it('rejects impossible values, and changes nothing then', () => {
    const catalog = open();
    expect(() => catalog.add({ ...RECORDING, termBufferLength: 1000 })).toThrow('termBufferLength=1000');
    const recording = catalog.add(RECORDING);
    expect(() => catalog.update(0, { stopPosition: 100 })).toThrow('stopPosition=100');
    expect(() => catalog.update(1, { stopPosition: 64 })).toThrow('unknown recording id: 1');
    expect([...catalog.matching()]).toEqual([recording]);
  });

  it('finds the same as a search of all entries, after any changes', () => {
    const catalog = open();
    const random = new SeededRandom(seedOf(1));
    const someInfo = () => ({
      streamId: random.nextInt(3),
      sessionId: random.nextInt(2),
      originalChannel: `aeron:ipc?alias=${random.nextInt(2)}`,
    });
    for (let step = 0; step < 100; step++) {
      catalog.add({ ...RECORDING, ...someInfo() });
      catalog.update(random.pick(catalog.entries).recordingId, {
        ...someInfo(),
        state: random.pick(Object.values(RecordingState)),
      });
      if (random.chance(0.1)) {
        catalog.compact();
      }
      const { streamId, sessionId, originalChannel } = someInfo();
      const filter = {
        streamId,
        sessionId,
        channelFragment: originalChannel,
        fromRecordingId: random.nextInt(step + 1),
      };
      const expected = catalog.entries
        .flatMap(({ recordingId }) => catalog.describe(recordingId) ?? [])
        .filter((each) => each.state === RecordingState.VALID && each.recordingId >= filter.fromRecordingId)
        .filter(
          (each) =>
            each.streamId === streamId && each.sessionId === sessionId && each.originalChannel === originalChannel,
        );
      expect([...catalog.matching(filter)]).toEqual(expected);
      expect(catalog.findLast(filter)).toEqual(expected.at(-1));
    }
  });

  it('finds recordings by stream, session and a part of the channel', () => {
    const catalog = open();
    for (const [streamId, sessionId] of [
      [1, 1],
      [2, 1],
      [1, 2],
      [1, 1],
    ] as const) {
      catalog.add({ ...RECORDING, streamId, sessionId });
    }
    const ids = (filter: Parameters<Catalog['matching']>[0]) =>
      [...catalog.matching(filter)].map((each) => each.recordingId);
    expect(ids({ streamId: 1 })).toEqual([0, 2, 3]);
    expect(ids({ streamId: 1, fromRecordingId: 1, channelFragment: 'prices' })).toEqual([2, 3]);
    expect(ids({ channelFragment: 'udp' })).toEqual([]);
    expect(catalog.findLast({ streamId: 1, sessionId: 1 })?.recordingId).toBe(3);
    expect(catalog.findLast({ streamId: 2, fromRecordingId: 2 })).toBeUndefined();
  });

  it('evicts deleted recordings as soon as half of many are deleted', () => {
    const catalog = open();
    for (let id = 0; id < 1200; id++) {
      catalog.add(RECORDING);
    }
    for (let id = 0; id < 700; id++) {
      catalog.update(id, { state: RecordingState.DELETED });
      if (catalog.needsCompaction) {
        catalog.compact();
      }
    }
    expect(catalog.entries.length).toBeLessThan(700);
    expect([...catalog.matching()].map(({ recordingId }) => recordingId)).toEqual(
      Array.from({ length: 500 }, (_, index) => 700 + index),
    );
    expect(catalog.add(RECORDING).recordingId).toBe(1200);
  });

  it('keeps the deleted entries from which readers learn of a gap, and no others', () => {
    const catalog = open();
    const names = ['a', 'a', 'a', 'gone', ...new Array(300).fill('b'), 'recent'];
    for (const name of names) {
      catalog.add({ ...RECORDING, originalChannel: `aeron:ipc?alias=${name}` });
    }
    for (const id of [0, 1, 3, 304]) {
      catalog.update(id, { state: RecordingState.DELETED });
    }
    expect(catalog.compact()).toBe(2);
    const idsOf = (feed: string) =>
      [...catalog.matching({ feed, includesDeleted: true })].map((each) => each.recordingId);
    expect(['a', 'gone', 'recent'].map(idsOf)).toEqual([[1, 2], [], [304]]);
  });

  it('finds a name, the end of a feed or a publication without a look at other recordings', () => {
    const catalog = open();
    for (let id = 0; id < 200; id++) {
      catalog.add({ ...RECORDING, sessionId: id, originalChannel: `aeron:ipc?alias=${id === 150 ? 'rare' : 'usual'}` });
    }
    const isVisible = jest.fn(() => true);
    for (const filter of [
      { feed: 'rare' },
      { feed: 'usual', fromRecordingId: 199 },
      { streamId: 1001, sessionId: 7 },
    ]) {
      expect([...catalog.matching({ ...filter, isVisible })]).toEqual([catalog.findLast({ ...filter, isVisible })]);
    }
    expect(isVisible).toHaveBeenCalledTimes(6);
  });

  it('is compacted also where an open file cannot be replaced, as on Windows', () => {
    const catalog = open();
    for (let id = 0; id < 1200; id++) {
      catalog.add(RECORDING);
    }
    world.host('archive').disk.faults.failNext({ operation: 'rename' }, 'EPERM');
    for (let id = 0; id < 700; id++) {
      catalog.update(id, { state: RecordingState.DELETED });
      if (catalog.needsCompaction) {
        catalog.compact();
      }
    }
    catalog.close();
    expect(world.host('archive').disk.faults.isPending).toBe(false);
    expect(open().entries.length).toBeLessThan(700);
  });

  it('may change while it is listed', () => {
    const catalog = open();
    for (let count = 0; count < 4; count++) {
      catalog.add(RECORDING);
    }
    const listed: number[] = [];
    for (const { recordingId } of catalog.matching()) {
      listed.push(recordingId);
      if (recordingId === 1) {
        catalog.update(0, { state: RecordingState.DELETED });
        catalog.compact();
        catalog.update(2, { originalChannel: 'aeron:ipc?alias='.padEnd(2000, 'x') });
      }
    }
    expect(listed).toEqual([0, 1, 2, 3]);
  });
});

describe('corruption of a catalog', () => {
  it('of any bytes of one entry costs at most that entry, and is repaired', () => {
    const model = open();
    for (let count = 0; count < 5; count++) {
      model.add({ ...RECORDING, sessionId: count });
    }
    model.close();
    const intact = platform.files.read(PATH).slice();
    const entries = scanCatalog(new AtomicBuffer(intact)).entries;
    const random = new SeededRandom(seedOf(5));
    for (let round = 0; round < 300; round++) {
      platform.files.write(PATH, intact);
      const victim = random.pick(entries);
      const offset = victim.offset + random.nextInt(victim.length - 16);
      corrupt(offset, random.fill(new Uint8Array(random.nextBetween(1, 16))));
      const catalog = open();
      const others = [0, 1, 2, 3, 4].filter((id) => id !== victim.recordingId);
      expect(idsOf(catalog)).toEqual(expect.arrayContaining(others));
      expect(catalog.add(RECORDING).recordingId).toBeGreaterThan(4);
      catalog.close();
    }
  });

  it('by an entry that was never completed leaves the others readable by Java Aeron', () => {
    const catalog = open();
    catalog.add(RECORDING);
    catalog.close();
    corrupt(CATALOG_HEADER_LENGTH + 600, new Uint8Array(20).fill(65));
    const again = open();
    expect(again.problems).toEqual([
      { recordingId: undefined, offset: expect.any(Number), reason: expect.any(String) },
    ]);
    again.close();
    expect(open().problems).toEqual([]);
  });

  it('by a failure of the disk does not happen', () => {
    for (let call = 1; ; call++) {
      platform.files.deleteTree(DIRECTORY);
      platform.files.createDirectories(DIRECTORY);
      const catalog = open();
      catalog.add(RECORDING);
      const { faults } = world.host('archive').disk;
      faults.failNext({ after: call }, 'EIO');
      const expected = new Map([[0, RECORDING.originalChannel]]);
      const attempt = (step: () => void): void => {
        try {
          step();
        } catch (error) {
          expect(error).toMatchObject({ code: 'EIO' });
        }
      };
      attempt(() => expected.set(catalog.add(RECORDING).recordingId, RECORDING.originalChannel));
      const longer = 'aeron:ipc?alias='.padEnd(500, 'x');
      attempt(() => expected.set(0, catalog.update(0, { originalChannel: longer }).originalChannel));
      const wasReached = !faults.isPending;
      const content = new Map([...catalog.matching()].map((each) => [each.recordingId, each.originalChannel]));
      expect(content).toEqual(expected);
      attempt(() => catalog.close());
      const again = open();
      expect(new Map([...again.matching()].map((each) => [each.recordingId, each.originalChannel]))).toEqual(expected);
      if (!wasReached) {
        break;
      }
    }
  });
});
