// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core/internal';
import { FRAME_DIGESTS } from './frame-digest.ts';

/** A data frame of 90 bytes, in which each other byte is its own offset. */
function frame(): AtomicBuffer {
  const buffer = AtomicBuffer.allocate(96);
  buffer.bytes.set(Array.from(buffer.bytes.keys()));
  buffer.putInt32(0, 90);
  return buffer;
}

// Stored recordings depend on these values. The second is that of the reference implementation of XXH32.
it.each([
  [1, 0xef3f428b],
  [2, 0x48145490],
] as const)('the digest of version %i has a fixed value, and covers every bit but the session id', (version, value) => {
  const buffer = frame();
  const digest = () => FRAME_DIGESTS[version](buffer, 0, buffer.getInt32(0)) >>> 0;
  expect(digest()).toBe(value);
  const unnoticed = new Set<number>();
  for (let bit = 32; bit < 8 * buffer.capacity; bit++) {
    buffer.putUint8(bit >> 3, (bit >> 3) ^ (1 << (bit & 7)));
    if (digest() === value) {
      unnoticed.add(bit >> 3);
    }
    buffer.putUint8(bit >> 3, bit >> 3);
  }
  expect([...unnoticed]).toEqual([12, 13, 14, 15]);
  expect(FRAME_DIGESTS[version](buffer, 0, 91) >>> 0).not.toBe(value);
});
