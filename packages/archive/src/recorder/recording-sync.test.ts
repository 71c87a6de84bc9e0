// SPDX-License-Identifier: Apache-2.0
import { NS_PER_MS } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { readCommitFile } from '../storage/commit-file.ts';
import { SegmentStore } from '../storage/segment-store.ts';
import { RecordingSync } from './recording-sync.ts';

const DIRECTORY = '/var';
const RECORDING = {
  recordingId: 0,
  startPosition: 0,
  segmentFileLength: 65_536,
  termBufferLength: 65_536,
  durablePosition: 0,
  revision: 0,
};

/** A protected recording whose first 64 bytes are being synced. */
function start(syncLevel = 1) {
  const world = new SimulatedWorld(1);
  const { files } = world.platform('archive');
  const store = new SegmentStore(files, DIRECTORY);
  const sync = new RecordingSync({ store, config: { fileSyncIntervalNs: 0, fileSyncBytes: undefined } }, RECORDING);
  const work = (durationMs: number): void => {
    for (let count = 0; count < durationMs; count++) {
      sync.doWork(world.nowNs);
      world.step(NS_PER_MS);
    }
  };
  const makeDurable = (position: number): void => {
    sync.writtenPosition = position;
    sync.request();
    for (let count = 0; count < 10 && sync.durablePosition < position; count++) {
      work(1);
    }
    expect(sync.durablePosition).toBe(position);
  };
  const confirmed = () => readCommitFile(world.platform('archive').files, DIRECTORY, 0).syncMarker?.position;
  for (const name of ['0-0.rec', '0-65536.rec', '0.commit']) {
    files.write(`${DIRECTORY}/${name}`, new Uint8Array());
  }
  sync.onStarted({ syncLevel, protection: { version: 2, epoch: 1, boot: 1 } }, 0);
  sync.writtenPosition = 64;
  sync.request();
  work(1);
  return { world, store, sync, work, makeDurable, confirmed };
}

it('a position is in the commit file before it counts as durable', () => {
  const { makeDurable, confirmed } = start();
  makeDurable(64);
  makeDurable(128);
  expect(confirmed()).toBe(128);
});

it.each([
  ['the first confirmation in a segment', 1, 65_600],
  ['each confirmation at sync level 0', 0, 128],
])('%s is on the disk before it counts', (_, syncLevel, position) => {
  const { world, makeDurable, confirmed } = start(syncLevel);
  makeDurable(64);
  makeDurable(position);
  world.losePower('archive', 'lost');
  expect(confirmed()).toBe(position);
});

it.each([
  ['data', 0],
  ['a confirmation', 1],
])('a sync of %s that started before a truncation acknowledges nothing after it', (_, durationMs) => {
  const { sync, work } = start(0);
  work(durationMs);
  sync.update({ ...RECORDING, revision: 1 }, 128);
  work(10);
  expect(sync.durablePosition).toBe(0);
});

it('a missing segment does not count as synced', () => {
  const { store, makeDurable } = start();
  store.remove(0, 65_536);
  expect(() => makeDurable(65_600)).toThrow('ENOENT');
});
