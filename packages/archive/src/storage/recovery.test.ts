// SPDX-License-Identifier: Apache-2.0

import type { Platform } from '@aeron/core/internal';
import { SeededRandom, SimulatedWorld } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { StorageFixture } from '../testing/storage-fixture.ts';
import { type SentFrame, TEST_TERM_LENGTH } from '../testing/test-stream.ts';
import { Catalog } from './catalog.ts';
import { planProtectedRepair, planUnprotectedRepair } from './plan-repair.ts';
import type { NewRecording, RecordingDescriptor } from './recording-descriptor.ts';
import {
  inspectProtected,
  inspectUnprotected,
  type ProtectedInspection,
  type UnprotectedInspection,
} from './recording-end.ts';
import { type RecordingRepair, recoverRecordings } from './recovery.ts';
import { FAILED_SYNC_BOOT } from './recovery-mark.ts';
import { SegmentStore } from './segment-store.ts';

const DIRECTORY = '/var/archive';
const PAGE_LENGTH = 4096;
const SEGMENT_LENGTH = TEST_TERM_LENGTH;
const RECORDING: NewRecording = {
  startTimestamp: 1_700_000_000_000,
  startPosition: 0,
  initialTermId: 7,
  segmentFileLength: SEGMENT_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  mtuLength: 1408,
  sessionId: 101,
  streamId: 1001,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc',
  sourceIdentity: 'aeron:ipc',
};

let world: SimulatedWorld;
let platform: Platform;
let catalog: Catalog;

beforeEach(() => {
  world = new SimulatedWorld(1);
  platform = world.platform('archive');
  platform.files.createDirectories(DIRECTORY);
  catalog = openCatalog();
});

function openCatalog(): Catalog {
  return new Catalog({ archiveDirectoryName: DIRECTORY, catalogCapacity: 1024, catalogFileSyncLevel: 0 }, platform);
}

const endPositionOf = (frame: SentFrame): number => frame.position + frame.length;

function crossesPage(frame: SentFrame): boolean {
  return Math.floor(frame.position / PAGE_LENGTH) < Math.floor((endPositionOf(frame) - 1) / PAGE_LENGTH);
}

/**
 * Records at least `length` bytes up to a frame that crosses a page, and leaves the recording as a killed archive does.
 */
function recordAndDie(length: number): SentFrame[] {
  const fixture = new StorageFixture(platform, DIRECTORY);
  const recording = catalog.add(RECORDING);
  const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId });
  fixture.record(stream, recording);
  const frames: SentFrame[] = [];
  const random = new SeededRandom(seedOf(2));
  while (stream.position < length || !crossesPage(frames.at(-1) as SentFrame)) {
    frames.push(...stream.offerMany(1, random));
    fixture.settle();
    stream.doDriverWork();
  }
  return frames;
}

function recover(bootId?: string): readonly RecordingRepair[] {
  return recoverRecordings(catalog, { ...platform, config: { archiveDirectoryName: DIRECTORY }, bootId });
}

/** Leaves a segment as an interrupted write does: the first `length` bytes, and a hole. */
function cutFile(name: string, content: Uint8Array, length: number): void {
  const path = `${DIRECTORY}/${name}`;
  platform.files.deleteFile(path);
  const file = platform.files.open(path, 'create');
  file.write(0, content, 0, length);
  file.truncate(content.length);
  file.close();
}

describe('without checksums, after a power failure', () => {
  function record(...messages: Uint8Array[]): number[] {
    const fixture = new StorageFixture(platform, DIRECTORY);
    const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId, mtuLength: 16_384 });
    fixture.record(stream, catalog.add(RECORDING));
    const positions = messages.map((message) => {
      stream.offerBytes(message);
      return stream.position;
    });
    fixture.settle();
    catalog.setDurablePosition(0, 0);
    return positions;
  }

  it.each([
    [1, 0],
    [2, 0],
    [3, 1],
    [5, 2],
  ])('a recording is truncated before the message that lost page %i, although it is no hole', (page, keptCount) => {
    const message = new Uint8Array(8192).fill(7);
    const positions = [0, ...record(message, message, message)];
    const file = platform.files.open(`${DIRECTORY}/0-0.rec`, 'read-write');
    file.write(page * PAGE_LENGTH, new Uint8Array(PAGE_LENGTH), 0, PAGE_LENGTH);
    file.close();
    recover('the next boot');
    expect(catalog.find(0)?.stopPosition).toBe(positions[keptCount]);
  });

  it('messages with pages of zeros are kept', () => {
    const positions = record(new Uint8Array(8192), Uint8Array.of(1));
    recover('the next boot');
    expect(catalog.find(0)?.stopPosition).toBe(positions.at(-1));
  });

  it('messages of zeros are kept if a frame follows in their last page', () => {
    const positions = record(...Array.from({ length: 20 }, () => new Uint8Array(1376)), Uint8Array.of(1));
    recover('the next boot');
    expect(catalog.find(0)?.stopPosition).toBe(positions.at(-1));
  });
});

describe('after a crash of the archive', () => {
  it('a recording ends after its last frame', () => {
    const frames = recordAndDie(SEGMENT_LENGTH + 10_000);
    const end = endPositionOf(frames.at(-1) as SentFrame);
    expect(recover()).toEqual([{ recordingId: 0, oldStopPosition: -1, stopPosition: end, loss: undefined }]);
    expect(catalog.find(0)).toMatchObject({ stopPosition: end, stopTimestamp: platform.clock.epochMs() });
    expect(recover()).toEqual([]);
  });

  it('a recording without files is empty, and one whose entry is lost keeps its id', () => {
    catalog.add(RECORDING);
    platform.files.write(`${DIRECTORY}/6-0.rec`, new Uint8Array(10));
    expect(recover()).toEqual([{ recordingId: 0, oldStopPosition: -1, stopPosition: 0, loss: undefined }]);
    expect(catalog.add(RECORDING).recordingId).toBe(7);
  });

  it.each(['a hole', 'zeros'])('a last frame that was cut at a page boundary is dropped, if %s follows', (rest) => {
    const last = recordAndDie(30_000).at(-1) as SentFrame;
    const cut = Math.ceil((last.position + 1) / PAGE_LENGTH) * PAGE_LENGTH;
    const content = platform.files.read(`${DIRECTORY}/0-0.rec`).slice().fill(0, cut);
    cutFile('0-0.rec', content, rest === 'zeros' ? content.length : cut);
    expect(recover()).toMatchObject([{ stopPosition: last.position, loss: 'the last frame is incomplete' }]);
  });

  it.each([
    ['length', 3],
    ['term id', 20],
  ])('a corrupt %s erases no later frame, and is reported', (_, offset) => {
    const { position } = recordAndDie(30_000)[3] as SentFrame;
    world
      .host('archive')
      .disk.file('write', `${DIRECTORY}/0-0.rec`)
      .flip(position + offset, 1);
    const content = platform.files.read(`${DIRECTORY}/0-0.rec`).slice();
    recover(platform.host.bootId);
    expect(catalog.commitRecords.get(0)?.corruption).toMatchObject({ position, end: 'unknown' });
    recover(platform.host.bootId);
    expect(Buffer.compare(platform.files.read(`${DIRECTORY}/0-0.rec`), content)).toBe(0);
  });

  it('zeros before the durable position truncate nothing', () => {
    const frames = recordAndDie(30_000);
    const end = endPositionOf(frames.at(-1) as SentFrame);
    catalog.setDurablePosition(0, end);
    platform.files.open(`${DIRECTORY}/0-0.rec`, 'read-write').write(PAGE_LENGTH, new Uint8Array(8192), 0, 8192);
    expect(recover(platform.host.bootId)).toMatchObject([{ stopPosition: end, loss: undefined }]);
  });

  it.each([undefined, 'another machine'])('mostly empty messages survive a sparse copy: bootId=%s', (bootId) => {
    const fixture = new StorageFixture(platform, DIRECTORY);
    const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId, mtuLength: 16_384 });
    fixture.record(stream, catalog.add(RECORDING));
    for (let count = 0; count < 6; count++) {
      stream.offerBytes(new Uint8Array(8100).fill(1, 0, 10));
    }
    fixture.settle();
    const content = platform.files.read(`${DIRECTORY}/0-0.rec`).slice();
    cutFile('0-0.rec', content, 0);
    const file = platform.files.open(`${DIRECTORY}/0-0.rec`, 'read-write');
    for (let offset = 0; offset < content.length; offset += PAGE_LENGTH) {
      if (content.subarray(offset, offset + PAGE_LENGTH).some((byte) => byte !== 0)) {
        file.write(offset, content, offset, PAGE_LENGTH);
      }
    }
    expect(recover(bootId ?? platform.host.bootId)).toMatchObject([{ stopPosition: stream.position, loss: undefined }]);
  });

  it('a message of zeros is kept', () => {
    const fixture = new StorageFixture(platform, DIRECTORY);
    const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId, mtuLength: 16_384 });
    fixture.record(stream, catalog.add(RECORDING));
    stream.offerBytes(new Uint8Array(8192));
    fixture.settle();
    recover();
    expect(catalog.find(0)?.stopPosition).toBe(stream.position);
  });

  it('a transient error hides no recording', () => {
    recordAndDie(1000);
    world.host('archive').disk.faults.failNext({ operation: 'read', pathIncludes: '0-0.rec' }, 'EIO');
    expect(recover()).toMatchObject([{ recordingId: 0, loss: undefined }]);
  });

  it('a recording that cannot be read is left out until it can', () => {
    recordAndDie(1000);
    const other = catalog.add(RECORDING);
    world.host('archive').disk.faults.failNext({ operation: 'read', pathIncludes: '0-0.rec', count: 2 }, 'EIO');
    expect(recover()).toMatchObject([
      { recordingId: 0, loss: expect.stringContaining('EIO') },
      { recordingId: other.recordingId, loss: undefined },
    ]);
    expect(catalog.find(0)).toBeUndefined();
    catalog.close();
    catalog = openCatalog();
    expect(recover()).toMatchObject([{ recordingId: 0, loss: undefined }]);
    expect(catalog.find(0)?.stopPosition).toBeGreaterThan(1000);
  });
});

it('repairs a recording at the second attempt, after the first one has removed a part of its trailing data', () => {
  catalog.add({ ...RECORDING, stopPosition: 0 });
  for (const index of [1, 2]) {
    platform.files.write(`${DIRECTORY}/0-${index * SEGMENT_LENGTH}.rec`, new Uint8Array(1));
  }
  world.host('archive').disk.faults.failNext({ operation: 'rename', pathIncludes: `0-${2 * SEGMENT_LENGTH}` }, 'EIO');
  expect(recover()).toMatchObject([{ loss: 'data after the stop position' }]);
  expect(catalog.find(0)).toBeDefined();
});

describe('the tables of a repair', () => {
  const BOOT = 77;
  const stoppedAt = (stopPosition: number) => ({ ...RECORDING, recordingId: 0, stopPosition }) as RecordingDescriptor;
  const range = (position: number, problem?: string) => ({ position, problem, isUnwritten: false, lastEpoch: 3 });
  const markOf = (boot: number) => ({ durablePosition: 1024, boot, generation: 0 });
  /** Killed at 2048, of which 1024 were synced. */
  const PLAIN: UnprotectedInspection = {
    isProtected: false,
    descriptor: stoppedAt(-1),
    mark: markOf(BOOT),
    boot: BOOT,
    mayHaveMissingBlocks: false,
    lastSegmentPosition: 0,
    intactPosition: 2048,
    fault: undefined,
    isTailTorn: true,
  };
  const PROTECTED: ProtectedInspection = {
    isProtected: true,
    descriptor: stoppedAt(-1),
    generation: 3,
    durablePosition: 1024,
    isDurablePositionExact: true,
    syncMarker: 'intact',
    commitFileGeneration: 3,
    superseded: undefined,
    mayHaveMissingBlocks: false,
    intactPosition: 2048,
    lastAcked: range(1024),
    tail: range(2048, 'the data is missing'),
    isTailTorn: true,
    laterFramePosition: undefined,
    shortSegment: undefined,
  };
  const afterPowerLoss = { mark: markOf(5), mayHaveMissingBlocks: true };
  const stopped = { descriptor: stoppedAt(4096), lastAcked: undefined };

  it.each<[string, Partial<UnprotectedInspection>, object]>([
    ['ACTIVE', {}, { stopPosition: 2048, rewritePosition: 1024, isDurable: true, mayHaveTrailingData: true }],
    ['ACTIVE', { intactPosition: 2 ** 28 }, { rewritePosition: undefined, isDurable: false }],
    [
      'ACTIVE',
      { intactPosition: 2 ** 28, mark: markOf(FAILED_SYNC_BOOT), mayHaveMissingBlocks: true },
      { rewritePosition: 1024 },
    ],
    ['ACTIVE', { mark: undefined }, { rewritePosition: undefined, isDurable: false }],
    [
      'TAIL_LOST',
      { ...stopped, ...afterPowerLoss },
      { stopPosition: 2048, rewritePosition: undefined, isDurable: true },
    ],
    [
      'STOPPED',
      { ...stopped, ...afterPowerLoss, intactPosition: 8192 },
      { stopPosition: 4096, mayHaveTrailingData: true },
    ],
    ['STOPPED', { ...stopped, intactPosition: 4096 }, { stopPosition: 4096, mayHaveTrailingData: false }],
  ])('end a recording without protection by the row %s: case %#', (row, info, plan) => {
    expect(planUnprotectedRepair({ ...PLAIN, ...info })).toMatchObject({ row, ...plan });
  });

  it.each<[string, Partial<ProtectedInspection>, number]>([
    ['ACTIVE', {}, 2048],
    ['TAIL_LOST', { ...stopped, mayHaveMissingBlocks: true }, 2048],
    ['STOPPED', { ...stopped, intactPosition: 4096, tail: range(4096), isTailTorn: false }, 4096],
  ])('end a protected recording by the row %s, without corruption', (row, info, stopPosition) => {
    expect(planProtectedRepair({ ...PROTECTED, ...info })).toEqual({ row, stopPosition, corruptionRows: [] });
  });

  const flawed = { lastAcked: range(512, 'fault'), isTailTorn: false };
  it.each<[string, Partial<ProtectedInspection>, position: number, end: string, stopPosition: number]>([
    ['FILES_OUTDATED', { laterFramePosition: 2048 }, 2048, 'unknown', 2048],
    ['ACKED_DATA_CORRUPT', flawed, 512, 'corrupt', 2048],
    ['ACKED_DATA_CORRUPT', { ...flawed, isDurablePositionExact: false }, 512, 'unknown', 2048],
    ['TAIL_CORRUPT', { isTailTorn: false }, 2048, 'unknown', 2048],
    ['TAIL_CORRUPT', { ...stopped, mayHaveMissingBlocks: true, isTailTorn: false }, 2048, 'corrupt', 4096],
    ['COMMIT_FILE_LOST', { syncMarker: 'corrupt' }, 2048, 'unknown', 2048],
    ['COMMIT_FILE_LOST', { syncMarker: 'blank' }, 2048, 'unknown', 2048],
    ['COMMIT_FILE_LOST', { commitFileGeneration: 2 }, 2048, 'unknown', 2048],
    ['SEGMENT_SHORT', { shortSegment: { range: range(0, 'cut'), isLast: false } }, 0, 'intact', 2048],
    ['SEGMENT_SHORT', { shortSegment: { range: range(0, 'cut'), isLast: true } }, 0, 'corrupt', 2048],
  ])('record corruption by the row %s: case %#', (row, info, position, end, stopPosition) => {
    const plan = planProtectedRepair({ ...PROTECTED, ...info });
    expect(plan).toMatchObject({ corruptionRows: [row], corruption: { position, end }, stopPosition });
  });

  it('join the corruption of several rows to the first position and the worst end', () => {
    expect(planProtectedRepair({ ...PROTECTED, ...flawed, syncMarker: 'corrupt' })).toMatchObject({
      corruptionRows: ['ACKED_DATA_CORRUPT', 'COMMIT_FILE_LOST'],
      corruption: { position: 512, end: 'unknown', reason: 'fault' },
    });
  });

  it('refuse to truncate acknowledged data', () => {
    const problem = 'must not truncate acknowledged data';
    expect(() => planProtectedRepair({ ...PROTECTED, intactPosition: 512 })).toThrow(problem);
    expect(() => planUnprotectedRepair({ ...PLAIN, ...afterPowerLoss, intactPosition: 512 })).toThrow(problem);
  });

  it('trip no assertion, whatever the segment file, the catalog and the commit file hold', () => {
    const frames = recordAndDie(20_000);
    const content = platform.files.read(`${DIRECTORY}/0-0.rec`).slice();
    const store = new SegmentStore(platform.files, DIRECTORY);
    const random = new SeededRandom(seedOf(3));
    const anyPosition = (): number => (random.chance(0.7) ? random.pick(frames).position : 32 * random.nextInt(4000));
    const rows = new Set<string>();
    for (let round = 0; round < 400; round++) {
      const bytes = content.slice(0, random.chance(0.8) ? undefined : anyPosition());
      const flawAt = anyPosition() + random.pick([0, 4, 8, 40]);
      bytes.fill(random.pick([0, 0, 0x7f, 0xff]), flawAt, flawAt + random.pick([0, 1, 4, PAGE_LENGTH]));
      platform.files.write(`${DIRECTORY}/0-0.rec`, bytes);
      const descriptor = stoppedAt(random.chance(0.5) ? -1 : anyPosition());
      const durablePosition = anyPosition();
      const mark = { durablePosition, boot: random.pick([0, BOOT, 5]), generation: 0 };
      rows.add(
        planUnprotectedRepair(
          inspectUnprotected(store, { descriptor, mark, boot: BOOT, lastSegmentPosition: 0 }, undefined),
        ).row,
      );
      const record = { descriptor, durablePosition, generation: 3, spans: [] };
      const plan = planProtectedRepair(
        inspectProtected(store, record, { ...PROTECTED, mayHaveMissingBlocks: random.chance(0.5) }),
      );
      for (const row of [plan.row, ...plan.corruptionRows]) {
        rows.add(row);
      }
    }
    expect([...rows]).toEqual(
      expect.arrayContaining(['ACTIVE', 'TAIL_LOST', 'STOPPED', 'ACKED_DATA_CORRUPT', 'TAIL_CORRUPT', 'SEGMENT_SHORT']),
    );
  });
});
