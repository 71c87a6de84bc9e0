// SPDX-License-Identifier: Apache-2.0
import { DATA_FRAME_TYPE, DATA_HEADER_TYPE_OFFSET } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { putFrameChecksums, singleEpochSpan } from './frame-checksums.ts';
import { FrameVerifier } from './frame-verifier.ts';

const LENGTH = 96;
const STREAM = { termBufferLength: 64 * 1024, initialTermId: 0, streamId: 0 };

function frameOfVersion(epoch: number, version: 1 | 2): AtomicBuffer {
  const frame = AtomicBuffer.allocate(LENGTH);
  frame.putInt32(0, LENGTH);
  frame.putUint16(DATA_HEADER_TYPE_OFFSET, DATA_FRAME_TYPE);
  putFrameChecksums(frame, LENGTH, epoch, version);
  return frame;
}

describe.each([1, 2] as const)('a frame with a frame checksum of version %i', (version) => {
  const frameOf = (epoch: number) => frameOfVersion(epoch, version);

  it('is corrupted by a change of any bit after its length', () => {
    const verifier = new FrameVerifier(STREAM, [singleEpochSpan(0, 1)]);
    const unnoticedBits: number[] = [];
    for (let bit = 32; bit < 8 * LENGTH; bit++) {
      const frame = frameOf(1);
      frame.putUint8(bit >> 3, frame.getUint8(bit >> 3) ^ (1 << (bit & 7)));
      if (verifier.isIntact(frame, 0, LENGTH, 0)) {
        unnoticedBits.push(bit);
      }
    }
    expect(unnoticedBits).toEqual([]);
  });

  it('is corrupted by a change of its length, even within the alignment', () => {
    const verifier = new FrameVerifier(STREAM, [singleEpochSpan(0, 1)]);
    expect(verifier.isIntact(frameOf(1), 0, LENGTH, 0)).toBe(true);
    expect(verifier.isIntact(frameOf(1), 0, LENGTH - 1, 0)).toBe(false);
  });

  it('is intact only with the epoch of its position, in any order of reading', () => {
    const verifier = new FrameVerifier(STREAM, [singleEpochSpan(0, 1), singleEpochSpan(LENGTH, 2)]);
    const epochsAt = (position: number) =>
      [1, 2, 3].filter((epoch) => verifier.isIntact(frameOf(epoch), 0, LENGTH, position));
    expect([0, LENGTH, 0].map(epochsAt)).toEqual([[1], [2], [1]]);
  });
});
