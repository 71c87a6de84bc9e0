// SPDX-License-Identifier: Apache-2.0
import { computePosition } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { ReceiverImageSpec } from '../shared/agent-commands.ts';
import { dataFrame, INITIAL_TERM_ID, payloadOf, TERM_LENGTH, termIdOf } from '../testing/receiver-harness.ts';
import { ImageWriter } from './image-writer.ts';
import type { ReceivedDatagram } from './received-datagram.ts';

const TERM_COUNT = 4;
const TERM_ID = termIdOf(TERM_COUNT * TERM_LENGTH);
const FRAME_LENGTH = 64;

/** The stream starts at frame 1 of its term. Frames are named by their index in the term. */
function setUp(hasTerms = true) {
  const terms = hasTerms ? [0, 1, 2].map(() => AtomicBuffer.allocate(TERM_LENGTH)) : [];
  const log = { terms, metadata: AtomicBuffer.allocate(4096) } as unknown as MappedLog;
  const spec = { activeTermId: TERM_ID, termOffset: FRAME_LENGTH, termLength: TERM_LENGTH };
  const writer = new ImageWriter(log, { ...spec, initialTermId: INITIAL_TERM_ID } as ReceiverImageSpec);
  const positionOf = (index: number): number =>
    computePosition(TERM_ID, index * FRAME_LENGTH, TERM_LENGTH, INITIAL_TERM_ID);
  return {
    insert(...indexes: number[]): void {
      const frames = indexes.map((index) => dataFrame(positionOf(index), payloadOf(32, index)));
      // A frame follows the datagram in the receive buffer.
      const next = dataFrame(positionOf((indexes.at(-1) ?? 0) + 1), payloadOf(32, 0));
      const buffer = new AtomicBuffer(Uint8Array.from(Buffer.concat([new Uint8Array(32), ...frames, next])));
      const length = frames.length * FRAME_LENGTH;
      const datagram = { buffer, offset: 32, length } as ReceivedDatagram;
      writer.insert(datagram, TERM_COUNT, (indexes[0] ?? 0) * FRAME_LENGTH, length);
    },
    pad: (index: number): boolean => writer.tryPad(TERM_ID, index * FRAME_LENGTH, FRAME_LENGTH),
    raiseFloor(index: number): void {
      writer.floor.value = positionOf(index);
    },
    written: (): number[] =>
      [0, 1, 2, 3, 4, 5, 6].filter((index) => terms[TERM_COUNT % 3]?.getInt32(index * FRAME_LENGTH) === FRAME_LENGTH),
  };
}

it('writes nothing before the start of the stream, or below the floor', () => {
  const stream = setUp();
  stream.insert(0);
  stream.insert(4);
  stream.raiseFloor(2);
  stream.insert(1, 2);
  expect(stream.written()).toEqual([2, 4]);
});

it('writes the missing frames of a retransmission, and none beyond its end', () => {
  const stream = setUp();
  stream.insert(2);
  stream.insert(1, 2, 3);
  expect(stream.written()).toEqual([1, 2, 3]);
});

it('pads only what is missing, and above the floor', () => {
  const stream = setUp();
  stream.insert(3);
  stream.raiseFloor(2);
  expect([1, 2, 2, 3].map(stream.pad)).toEqual([false, true, false, false]);
  expect(stream.written()).toEqual([2, 3]);
});

it('ignores a log without terms', () => {
  const stream = setUp(false);
  stream.insert(1);
  expect(stream.pad(1)).toBe(false);
});
