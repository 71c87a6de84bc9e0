// SPDX-License-Identifier: Apache-2.0
import { DataHeaderFlyweight, FrameType } from '@aeron/codecs';
import { initialiseTails } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { FrameDescriptor, LogBufferDescriptor, TermReader } from './log-buffer-access.ts';

const TERM_LENGTH = 65_536;
/** The ids of later terms wrap around. */
const INITIAL_TERM_ID = 2 ** 31 - 1;
const TERM_ID = -(2 ** 31);

function termOf(...frames: [termOffset: number, type: number, frameLength: number][]): AtomicBuffer {
  const term = AtomicBuffer.allocate(TERM_LENGTH);
  for (const [termOffset, type, frameLength] of frames) {
    const fields = { termOffset, type, frameLength, termId: TERM_ID, sessionId: 7, flags: 0xc0 };
    Object.assign(new DataHeaderFlyweight().wrap(term, termOffset), fields);
  }
  return term;
}

describe('a TermReader', () => {
  const reader = new TermReader({ initialTermId: INITIAL_TERM_ID });

  it('skips padding, and stops at its limit and at a frame that is being written', () => {
    const term = termOf(
      [0, FrameType.DATA, 33],
      [64, FrameType.PAD, 64],
      [128, FrameType.DATA, 32],
      [160, FrameType.DATA, -40],
    );
    const seen: number[][] = [];
    const read = (from: number, limit: number) =>
      reader.read(
        term,
        from,
        (_, offset, length, { position }) => seen.push([offset, length, position - TERM_LENGTH]),
        limit,
      );
    expect([read(0, 1), reader.offset, read(64, 10), reader.offset, read(TERM_LENGTH, 10)]).toEqual([1, 64, 1, 160, 0]);
    expect(seen).toEqual([
      [32, 1, 64],
      [160, 0, 160],
    ]);
  });

  it.each([31, TERM_LENGTH + 1])('rejects a frame of %d bytes', (length) => {
    expect(() => reader.read(termOf([0, FrameType.DATA, length]), 0, jest.fn(), 1)).toThrow(`frameLength=${length}`);
  });
});

it('the FrameDescriptor reads what a flyweight has written', () => {
  const term = termOf([64, FrameType.DATA, 40]);
  const { frameLength, frameVersion, frameFlags, frameType, frameSessionId, frameTermId } = FrameDescriptor;
  const values = [frameLength, frameVersion, frameFlags, frameType, frameSessionId, frameTermId].map((read) =>
    read(term, 64),
  );
  expect(values).toEqual([40, 0, FrameDescriptor.UNFRAGMENTED, FrameType.DATA, 7, TERM_ID]);
});

it("the LogBufferDescriptor finds the position of a log's tail, with Java's arguments", () => {
  const log = LogBufferDescriptor;
  const metadata = AtomicBuffer.allocate(log.LOG_META_DATA_LENGTH);
  initialiseTails(metadata, INITIAL_TERM_ID, TERM_ID, 96);
  const tail = log.rawTailVolatile(metadata);
  const bits = log.positionBitsToShift(TERM_LENGTH);
  const position = log.computePosition(log.termId(tail), log.termOffset(tail, TERM_LENGTH), bits, INITIAL_TERM_ID);
  expect([position, log.indexByPosition(position, bits)]).toEqual([TERM_LENGTH + 96, 1]);
  expect(log.computeTermIdFromPosition(position, bits, INITIAL_TERM_ID)).toBe(TERM_ID);
  expect(log.computeTermBeginPosition(TERM_ID, bits, INITIAL_TERM_ID)).toBe(TERM_LENGTH);
  expect(() => log.positionBitsToShift(1000)).toThrow('termLength=1000');
});
