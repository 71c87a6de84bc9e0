// SPDX-License-Identifier: Apache-2.0
import type { Files, Platform } from '@aeron/core/internal';
import { SeededRandom, SimulatedWorld } from '@aeron/core/testing';
import { StorageStage } from '../testing/storage-stage.ts';
import { type SentFrame, TEST_TERM_LENGTH } from '../testing/test-stream.ts';
import { Catalog } from './catalog.ts';
import type { NewRecording } from './recording-descriptor.ts';
import { type RecordingRepair, recoverRecordings } from './recovery.ts';

const DIRECTORY = '/var/archive';
const SECTOR_LENGTH = 512;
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

const endOf = (frame: SentFrame): number => frame.position + frame.length;

function crossesPage(frame: SentFrame): boolean {
  return Math.floor(frame.position / PAGE_LENGTH) < Math.floor((endOf(frame) - 1) / PAGE_LENGTH);
}

/**
 * Records at least `length` bytes up to a frame that crosses a page, and leaves the recording as a killed archive does.
 */
function recordAndDie(length: number): SentFrame[] {
  const stage = new StorageStage(platform, DIRECTORY);
  const recording = catalog.add(RECORDING);
  const stream = stage.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId });
  stage.record(stream, recording);
  const frames: SentFrame[] = [];
  const random = new SeededRandom(2);
  while (stream.position < length || !crossesPage(frames.at(-1) as SentFrame)) {
    frames.push(...stream.offerMany(1, random));
    stage.settle();
    stream.doDriverWork();
  }
  return frames;
}

function recover(bootId?: string): readonly RecordingRepair[] {
  const config = { archiveDirectoryName: DIRECTORY, recordChecksum: undefined };
  return recoverRecordings(catalog, { ...platform, config, bootId });
}

/** Leaves of a segment what an interrupted write does: the first `length` bytes, and a hole. */
function cutFile(name: string, content: Uint8Array, length: number): void {
  const path = `${DIRECTORY}/${name}`;
  platform.files.deleteFile(path);
  const file = platform.files.open(path, 'create');
  file.write(0, content, 0, length);
  file.truncate(content.length);
  file.close();
}

/** A file system that keeps no account of holes. */
function withoutHoles(files: Files): Files {
  const open: Files['open'] = (path, mode) => {
    const file = files.open(path, mode);
    file.nextHole = () => undefined;
    return file;
  };
  return new Proxy(files, { get: (target, name) => (name === 'open' ? open : Reflect.get(target, name).bind(target)) });
}

describe('after a crash of the archive', () => {
  it('a recording ends behind its last frame', () => {
    const frames = recordAndDie(SEGMENT_LENGTH + 10_000);
    const end = endOf(frames.at(-1) as SentFrame);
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

  it.each([
    ['tells', SECTOR_LENGTH, 1],
    ['does not tell', PAGE_LENGTH, 32],
  ])('a last frame that was cut off is dropped, if the file system %s what was written', (how, blockLength, step) => {
    const last = recordAndDie(30_000).at(-1) as SentFrame;
    const content = platform.files.read(`${DIRECTORY}/0-0.rec`).slice();
    platform = how === 'tells' ? platform : { ...platform, files: withoutHoles(platform.files) };
    for (let cut = last.position; cut <= endOf(last); cut += step) {
      cutFile('0-0.rec', content, cut);
      catalog.update(0, { stopPosition: -1, stopTimestamp: -1 });
      // Writes are interrupted between blocks.
      const isIncomplete = Math.ceil(cut / blockLength) * blockLength < endOf(last);
      const [repair] = recover();
      expect([last.position, endOf(last)]).toContain(repair?.stopPosition);
      if (isIncomplete) {
        expect(repair?.stopPosition).toBe(last.position);
      }
    }
    expect(catalog.find(0)?.stopPosition).toBe(endOf(last));
  });

  it('a message of zeros is kept', () => {
    const stage = new StorageStage(platform, DIRECTORY);
    const stream = stage.newStream({ logFile: '/dev/shm/log', sessionId: RECORDING.sessionId, mtuLength: 16_384 });
    stage.record(stream, catalog.add(RECORDING));
    stream.offerBytes(new Uint8Array(8192));
    stage.settle();
    recover();
    expect(catalog.find(0)?.stopPosition).toBe(stream.position);
  });

  it('an error that passes hides no recording', () => {
    recordAndDie(1000);
    world.host('archive').disk.faults.failNext({ operation: 'read', pathIncludes: '0-0.rec' }, 'EIO');
    expect(recover()).toMatchObject([{ recordingId: 0, loss: undefined }]);
  });

  it('a recording that can not be read is left out until it can', () => {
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

it('repairs a recording at the second attempt, after the first one has removed a part of its remains', () => {
  catalog.add({ ...RECORDING, stopPosition: 0 });
  for (const index of [1, 2]) {
    platform.files.write(`${DIRECTORY}/0-${index * SEGMENT_LENGTH}.rec`, new Uint8Array(1));
  }
  world.host('archive').disk.faults.failNext({ operation: 'rename', pathIncludes: `0-${2 * SEGMENT_LENGTH}` }, 'EIO');
  expect(recover()).toMatchObject([{ loss: 'data after the stop position' }]);
  expect(catalog.find(0)).toBeDefined();
});
