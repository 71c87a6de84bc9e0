// SPDX-License-Identifier: Apache-2.0
import type { Platform } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { segmentFileName } from '../common/segment-files.ts';
import { SegmentStore } from './segment-store.ts';
import { positionAtTime, TimeIndexWriter, timeIndexFileName } from './time-index.ts';

const DIRECTORY = '/var/archive';
const RECORDING = { recordingId: 7, startPosition: 100, segmentFileLength: 1000 };
const PATH = `${DIRECTORY}/${timeIndexFileName(RECORDING.recordingId)}`;

describe('the time index of a recording', () => {
  let platform: Platform;
  let world: SimulatedWorld;

  beforeEach(() => {
    world = new SimulatedWorld(1);
    platform = world.platform('archive');
    platform.files.createDirectories(DIRECTORY);
  });

  /** Records [ms since 1970, position]. */
  const recordPosition = (
    joinPosition: number,
    entries: readonly (readonly [epochMs: number, position: number])[],
  ): void => {
    const index = new TimeIndexWriter(platform.files, PATH, joinPosition);
    for (const [epochMs, position] of entries) {
      index.recordPosition(position, epochMs);
    }
    index.close();
  };

  const positionAt = (epochMs: number, endPosition = 100_000): number => {
    return positionAtTime(new SegmentStore(platform.files, DIRECTORY), RECORDING, endPosition, epochMs);
  };

  it('returns the last position that was reached before that millisecond', () => {
    const entries = Array.from({ length: 100 }, (_, i) => [1000 * (i + 1), 200 * (i + 1)] as const);
    recordPosition(100, entries);
    expect(positionAt(1000)).toBe(100);
    for (const [epochMs, position] of entries) {
      expect([epochMs + 1, epochMs + 1000].map((time) => positionAt(time))).toEqual([position, position]);
    }
    expect(positionAt(5000, 300)).toBe(300);
  });

  it('has no entries if nothing was recorded', () => {
    recordPosition(100, [
      [1000, 100],
      [2000, 200],
      [3000, 200],
    ]);
    expect(positionAt(2500)).toBe(200);
    expect(platform.files.length(PATH)).toBe(32 + 16);
  });

  it('continues with an extended recording, without what was truncated', () => {
    recordPosition(100, [
      [1000, 200],
      [2000, 300],
      [3000, 400],
    ]);
    recordPosition(250, [[9000, 260]]);
    expect([1001, 2001, 9000, 9001].map((time) => positionAt(time))).toEqual([200, 200, 200, 260]);
  });

  it('falls back to the start if there are no entries, unless whole segments are older', () => {
    expect(positionAt(Number.MAX_SAFE_INTEGER)).toBe(100);
    for (const basePosition of [0, 1000]) {
      platform.files.write(`${DIRECTORY}/${segmentFileName(RECORDING.recordingId, basePosition)}`, new Uint8Array(1));
      world.step(60_000_000_000);
    }
    const nowMs = platform.clock.epochMs();
    expect(positionAt(nowMs)).toBe(2000);
    expect(positionAt(nowMs, 1500)).toBe(1500);
    expect(positionAt(nowMs - 70_000)).toBe(1000);
    expect(positionAt(nowMs - 130_000)).toBe(100);
  });
});
