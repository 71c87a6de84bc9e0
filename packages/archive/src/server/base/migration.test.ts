// SPDX-License-Identifier: Apache-2.0
import { archiveEvents, createEventSource } from '@aeron/codecs/internal';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { segmentFileName } from '../../common/segment-files.ts';
import { resolveArchiveConfig } from '../../config/archive-config.ts';
import type { NewRecording } from '../../storage/recording-descriptor.ts';
import { openStorage } from '../open-storage.ts';
import { applyMigration, planMigration, undoMigration } from './migration.ts';

const HOST = 'archive-host';
const DIRECTORY = '/data/archive';
const SEGMENT_LENGTH = 64 * 1024;
const NS_PER_S = 1e9;
const INFO = {
  startTimestamp: 1,
  stopTimestamp: 2,
  initialTermId: 7,
  segmentFileLength: SEGMENT_LENGTH,
  termBufferLength: SEGMENT_LENGTH,
  mtuLength: 1408,
  sessionId: 1,
  streamId: 1,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc',
  sourceIdentity: 'aeron:ipc',
} satisfies Partial<NewRecording>;

/** A process of an archive, on the same disk as the ones before. */
function start(world: SimulatedWorld) {
  world.host(HOST).disk.faults.clear();
  const platform = world.platform(HOST);
  platform.files.createDirectories(DIRECTORY);
  const notices: string[] = [];
  const config = resolveArchiveConfig({ options: { archiveDirectoryName: DIRECTORY } }, platform);
  const events = createEventSource(archiveEvents, platform);
  const storage = openStorage(platform, config, { logger: testLogger((text) => notices.push(text)), events });
  return { ...storage, files: platform.files, notices };
}

/** Two recordings: segments 0 and 1, and segment 2. */
function record({ catalog, files }: ReturnType<typeof start>) {
  const source = catalog.add({ ...INFO, startPosition: 0, stopPosition: 2 * SEGMENT_LENGTH });
  const destination = catalog.add({
    ...INFO,
    startPosition: 2 * SEGMENT_LENGTH,
    stopPosition: 3 * SEGMENT_LENGTH,
  });
  [source, source, destination].forEach(({ recordingId }, index) => {
    files.write(`${DIRECTORY}/${segmentFileName(recordingId, index * SEGMENT_LENGTH)}`, new Uint8Array([index]));
  });
  return { source, destination };
}

function finish(task: Iterator<unknown>, world: SimulatedWorld): void {
  while (task.next().done !== true) {
    world.step(NS_PER_S / 1000);
  }
}

describe('a migration of segments', () => {
  it.each(['killed', 'undone'])(
    'that is %s after any call to the file system leaves every segment where its recording says',
    (how) => {
      let isComplete = false;
      for (let calls = 0; !isComplete; calls++) {
        const world = new SimulatedWorld(calls);
        const first = start(world);
        const { source, destination } = record(first);
        const migration = planMigration(source, destination);
        const { faults } = world.host(HOST).disk;
        faults.failNext({ after: calls, count: how === 'killed' ? Number.MAX_SAFE_INTEGER : 1 }, 'EIO');
        try {
          finish(first.pendingChanges.add(migration), world);
          applyMigration(migration, first);
          isComplete = true;
        } catch {
          if (how === 'undone') {
            undoMigration(migration, first);
            finish(first.pendingChanges.remove(migration), world);
          }
        }
        world.step(NS_PER_S);
        const { catalog, files } = start(world);
        for (const { recordingId, startPosition, stopPosition } of catalog.matching()) {
          for (let base = startPosition; base < stopPosition; base += SEGMENT_LENGTH) {
            const content = files.read(`${DIRECTORY}/${segmentFileName(recordingId, base)}`);
            expect(content).toEqual(new Uint8Array([base / SEGMENT_LENGTH]));
          }
        }
        expect(files.list(DIRECTORY).filter((name) => name.endsWith('.rec'))).toHaveLength(3);
        expect([...catalog.matching()].reduce((sum, each) => sum + each.stopPosition - each.startPosition, 0)).toBe(
          3 * SEGMENT_LENGTH,
        );
      }
    },
  );

  it('is not finished if another archive has changed the recordings since', () => {
    const world = new SimulatedWorld(1);
    const first = start(world);
    const { source, destination } = record(first);
    finish(first.pendingChanges.add(planMigration(source, destination)), world);
    first.catalog.update(source.recordingId, { startPosition: SEGMENT_LENGTH });
    const { catalog, notices } = start(world);
    expect(notices).toEqual([expect.stringContaining('abandoned an interrupted segment migration')]);
    expect(catalog.find(destination.recordingId)).toMatchObject({ startPosition: 2 * SEGMENT_LENGTH });
  });
});

it('a start logs a pending deletion only if files were left', () => {
  const world = new SimulatedWorld(1);
  const first = start(world);
  const [left, gone] = [segmentFileName(5, 0), segmentFileName(6, 0)];
  first.files.write(`${DIRECTORY}/${left}`, new Uint8Array(1));
  finish(first.pendingChanges.add({ type: 'delete', fileNames: [gone] }), world);
  finish(first.pendingChanges.add({ type: 'delete', fileNames: [left] }), world);
  expect(start(world).notices).toEqual([
    expect.stringContaining('completed an interrupted segment file deletion: count=1'),
  ]);
});
