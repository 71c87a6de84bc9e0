// SPDX-License-Identifier: Apache-2.0
/**
 * The ways to get the bytes of a string of 32 characters. `offer(string)` needs one of them in addition to an offer of
 * bytes.
 *
 *     npx --no-install tsx bench/micro/text-encoding.ts
 */
import { measure } from './micro.ts';

const CALLS = 500_000;
const texts = ['a', 'b'].map((letter) => Buffer.alloc(32, letter).toString());
const bytes = Buffer.alloc(256);
const encoder = new TextEncoder();

measure('TextEncoder.encodeInto', CALLS, (count) => {
  for (let i = 0; i < count; i++) {
    encoder.encodeInto(texts[i & 1] as string, bytes);
  }
});

measure('Buffer.write', CALLS, (count) => {
  for (let i = 0; i < count; i++) {
    bytes.write(texts[i & 1] as string, 0);
  }
});

measure('charCodeAt', CALLS, (count) => {
  for (let i = 0; i < count; i++) {
    const text = texts[i & 1] as string;
    for (let k = 0; k < text.length; k++) {
      bytes[k] = text.charCodeAt(k);
    }
  }
});
