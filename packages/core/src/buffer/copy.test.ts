// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from './atomic-buffer.ts';
import { joinFragments } from './copy.ts';

const GAP = 32;

describe.each([32, 1376, 32_736, 65_472])('joining fragments of %i bytes', (payloadLength) => {
  it.each([0, 1, 31, 32, 100_000])('gives their payloads, with %i spare bytes in the target', (spareLength) => {
    for (const length of [0, 1, payloadLength, payloadLength + 1, 3 * payloadLength, 32_768, 100_001]) {
      const message = Buffer.alloc(length, 'a pattern of 21 bytes');
      const parts = [Buffer.alloc(8)];
      for (let start = 0; start < length; start += payloadLength) {
        parts.push(Buffer.alloc(start === 0 ? 0 : GAP, 0xff), message.subarray(start, start + payloadLength));
      }
      const source = new AtomicBuffer(new Uint8Array(Buffer.concat(parts)));
      const target = AtomicBuffer.allocate(8 + length + spareLength);

      joinFragments(target, 8, source, 8, length, payloadLength, GAP);

      expect(Buffer.compare(target.bytes.subarray(0, 8 + length), Buffer.concat([Buffer.alloc(8), message]))).toBe(0);
    }
  });
});
