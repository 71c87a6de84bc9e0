// SPDX-License-Identifier: Apache-2.0
import type { OpenFile } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { clearTail, SegmentStore } from './segment-store.ts';

const SEGMENT_LENGTH = 1024 * 1024;
const READ_AHEAD_LENGTH = 128 * 1024;
const TAIL_OFFSET = 96;

function newSegment(): OpenFile {
  const file = new SimulatedWorld(1).platform('archive').files.open('/0-0.rec', 'create');
  file.truncate(SEGMENT_LENGTH);
  file.write(0, new Uint8Array(TAIL_OFFSET).fill(1), 0, TAIL_OFFSET);
  return file;
}

it('does not follow its own read-ahead through the reserved space of a segment', () => {
  const file = newSegment();
  const read = file.read.bind(file);
  // As on ext4, reserved space counts as data once it is in the page cache.
  let cachedEnd = READ_AHEAD_LENGTH;
  let readEnd = 0;
  file.nextData = (position) => (position < cachedEnd ? position : SEGMENT_LENGTH);
  file.nextHole = (position) => Math.max(position, cachedEnd);
  file.read = (position, target, offset, length) => {
    readEnd = position + length;
    cachedEnd = Math.min(readEnd + READ_AHEAD_LENGTH, SEGMENT_LENGTH);
    return read(position, target, offset, length);
  };
  expect(clearTail(file, TAIL_OFFSET, SEGMENT_LENGTH)).toBe(false);
  expect(readEnd).toBe(READ_AHEAD_LENGTH);
});

describe.each([true, false])('a file system that reports holes: %s', (reportsHoles) => {
  it.each([TAIL_OFFSET, 300_001, SEGMENT_LENGTH - 1])('clears a single byte at offset %d', (offset) => {
    const file = newSegment();
    if (!reportsHoles) {
      file.nextData = file.nextHole = () => undefined;
    }
    file.write(offset, Uint8Array.of(0x80), 0, 1);
    expect(clearTail(file, TAIL_OFFSET, SEGMENT_LENGTH)).toBe(true);
    expect(clearTail(file, TAIL_OFFSET, SEGMENT_LENGTH)).toBe(false);
  });
});

it('finds data in a file that was truncated in the middle of a word', () => {
  const file = newSegment();
  file.truncate(TAIL_OFFSET);
  file.write(TAIL_OFFSET + 5, Uint8Array.of(1), 0, 1);
  expect(clearTail(file, TAIL_OFFSET, SEGMENT_LENGTH)).toBe(true);
});

describe.each([
  ['by their names', 0, 0],
  ['by a listing, after thousands of segments', 5000, 1],
])('the files of a recording are found %s', (_, firstIndex, listingCount) => {
  const baseOf = (index: number): number => (firstIndex + index) * SEGMENT_LENGTH;
  const nameOf = (index: number): string => `7-${baseOf(index)}.rec`;
  const geometry = { recordingId: 7, termBufferLength: SEGMENT_LENGTH, segmentFileLength: SEGMENT_LENGTH };
  const recording = { ...geometry, startPosition: baseOf(3) + 64, stopPosition: baseOf(5) + 64 };

  it('also if they are detached, half deleted, or beyond a gap or the stop position', () => {
    const { files } = new SimulatedWorld(1).platform('archive');
    const names = [nameOf(0), `${nameOf(1)}.del`, nameOf(3), nameOf(5), nameOf(6), nameOf(7)];
    files.createDirectories('/archive');
    for (const name of [...names, `77-${baseOf(3)}.rec`, `7-${baseOf(3)}.time`]) {
      files.write(`/archive/${name}`, new Uint8Array(1));
    }
    const list = jest.spyOn(files, 'list');
    const store = new SegmentStore(files, '/archive');
    expect(store.fileNamesOf(recording, 0)).toEqual(names);
    expect(store.fileNamesOf(recording, baseOf(3) + 64)).toEqual(names.slice(3));
    expect(store.fileNamesOf(recording, baseOf(1), baseOf(5))).toEqual(names.slice(1, 3));
    expect(list).toHaveBeenCalledTimes(listingCount);
  });
});
