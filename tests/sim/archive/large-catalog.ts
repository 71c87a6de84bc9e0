// SPDX-License-Identifier: Apache-2.0
/**
 * Measures a catalog with 200,000 recordings, in ms of CPU on a simulated disk:
 * `npm run script -- tests/sim/archive/large-catalog.ts`.
 */
import assert from 'node:assert/strict';
import { RecordingState } from '@aeron/codecs/archive';
import { SimulatedWorld } from '@aeron/core/testing';
import { Catalog } from '../../../packages/archive/src/storage/catalog.ts';

const COUNT = 200_000;
const CONFIG = { archiveDirectoryName: '/dev/shm/archive', catalogCapacity: 48 * 2 ** 20, catalogFileSyncLevel: 0 };

function measure<Result>(what: string, work: () => Result): Result {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  console.log(`${what}: ${((user + system) / 1000).toFixed(1)} ms`);
  return result;
}

const platform = new SimulatedWorld(1).platform('archive');
platform.files.createDirectories(CONFIG.archiveDirectoryName);
const first = new Catalog(CONFIG, platform);
for (let id = 0; id < COUNT; id++) {
  first.add({
    startTimestamp: 1,
    startPosition: 0,
    initialTermId: 7,
    segmentFileLength: 2 ** 16,
    termBufferLength: 2 ** 16,
    mtuLength: 1408,
    sessionId: id,
    streamId: id === COUNT - 1 ? 2 : 1,
    strippedChannel: 'aeron:ipc',
    originalChannel: `aeron:ipc?alias=prices-${id}`,
    sourceIdentity: 'aeron:ipc',
  });
  if (id === 0) {
    first.update(id, { state: RecordingState.DELETED });
  }
}
first.close();
const catalog = measure('open', () => new Catalog(CONFIG, platform));
for (const filter of [
  { streamId: 2 },
  { streamId: 1, channelFragment: 'prices-123456' },
  { streamId: 1, sessionId: 7 },
]) {
  assert.equal(measure(JSON.stringify(filter), () => [...catalog.matching(filter)]).length, 1);
}
measure('compact', () => catalog.compact());
