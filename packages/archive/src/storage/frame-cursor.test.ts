// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { StorageFixture } from '../testing/storage-fixture.ts';
import { TEST_TERM_LENGTH } from '../testing/test-stream.ts';
import { PAGE_LENGTH } from './bad-sectors.ts';
import { FrameCursor } from './frame-cursor.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import { findIntactEnd } from './recording-end.ts';
import { copyRange, SegmentStore } from './segment-store.ts';

const RECORDING = {
  recordingId: 0,
  startPosition: 0,
  initialTermId: 7,
  segmentFileLength: TEST_TERM_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  streamId: 1001,
} as RecordingDescriptor;
const FRAME_LENGTH = 2 * PAGE_LENGTH;
/** The second frame is padding, the third holds zeros, and the last three are in a new segment. */
const FRAME_COUNT = 11;
const END_POSITION = FRAME_COUNT * FRAME_LENGTH;

let store: SegmentStore;
let append: (byte: number | 'padding') => void;

beforeEach(() => {
  const platform = new SimulatedWorld(1).platform('archive');
  const fixture = new StorageFixture(platform, '/var/archive');
  const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: 101, mtuLength: FRAME_LENGTH });
  store = new SegmentStore(platform.files, fixture.archiveDirectory);
  fixture.record(stream, RECORDING);
  append = (byte) => {
    if (byte === 'padding') {
      stream.pad(FRAME_LENGTH);
    } else {
      stream.offerBytes(new Uint8Array(FRAME_LENGTH - 32).fill(byte));
    }
    fixture.settle();
    stream.doDriverWork();
  };
  for (let index = 0; index < FRAME_COUNT; index++) {
    append(index === 1 ? 'padding' : index === 2 ? 0 : 1);
  }
});

/** Replaces a segment by a reserved file that is missing the second page of a frame, and that was never read. */
function tearFrame(position: number): void {
  const offset = position % TEST_TERM_LENGTH;
  const source = store.open(0, position - offset, 'read');
  store.remove(0, position - offset);
  const target = store.open(0, position - offset, 'create');
  target.allocate(TEST_TERM_LENGTH);
  copyRange(source, target, 0, offset + PAGE_LENGTH);
  copyRange(source, target, offset + FRAME_LENGTH, TEST_TERM_LENGTH);
}

it.each([
  ['at the start', 0],
  ['after padding and a message of zeros', 3 * FRAME_LENGTH],
  ['in the next segment', 9 * FRAME_LENGTH],
])('finds a lost page %s', (_, position) => {
  tearFrame(position);
  expect(findIntactEnd(store, RECORDING, 0, true)).toMatchObject({
    position,
    corruption: 'the last frame is incomplete',
  });
});

it('keeps a last message of zeros', () => {
  append(0);
  const position = END_POSITION + FRAME_LENGTH;
  expect(findIntactEnd(store, RECORDING, 0, true)).toMatchObject({ position, corruption: undefined });
});

it('follows a recording that grows during the walk', () => {
  const frame = new FrameCursor(store, RECORDING, END_POSITION - FRAME_LENGTH);
  frame.next();
  append(1);
  expect([frame.next(), frame.isComplete, frame.position]).toEqual([true, true, END_POSITION]);
});
