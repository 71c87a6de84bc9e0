// SPDX-License-Identifier: Apache-2.0
import { decodeLatin1, decodeUtf8, isAscii, writeAscii, writeLatin1 } from './text.ts';

const LENGTHS = [0, 1, 11, 12, 13, 15, 16, 17, 95, 96, 97, 5000];

describe.each(['a', '\u0000', 'é', '本', '😀'])('text that ends with %j', (last) => {
  const texts = LENGTHS.map((length) => 'x'.repeat(length) + last);
  const framed = (bytes: Uint8Array) => Uint8Array.of(9, 9, ...bytes, 9).subarray(1);

  it('is decoded as Buffer decodes it, on both sides of each threshold', () => {
    for (const bytes of texts.map((text) => Buffer.from(text))) {
      expect(decodeUtf8(framed(bytes), 1, bytes.length)).toBe(bytes.toString());
      expect(decodeLatin1(framed(bytes), 1, bytes.length)).toBe(bytes.toString('latin1'));
    }
  });

  it('is written without touching its neighbours', () => {
    for (const text of texts) {
      const bytes = framed(new Uint8Array(text.length));
      writeLatin1(bytes, 1, text);
      expect(bytes).toEqual(framed(Buffer.from(text, 'latin1')));
      writeAscii(bytes, 1, text);
      expect(bytes).toEqual(framed(Buffer.from(text.replace(/[\u0080-\uffff]/g, '?'))));
      expect(isAscii(text)).toBe(last < '\u0080');
    }
  });
});
