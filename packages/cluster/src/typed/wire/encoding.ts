// SPDX-License-Identifier: Apache-2.0
/** MessagePack, with one extension for bigint. The only file that knows the library. */
import { Decoder, Encoder, ExtensionCodec } from '@msgpack/msgpack';
import { MAX_BIGINT_DIGITS } from './frozen-copier.ts';

/** Decimal digits in ASCII. A native integer would come back as a number, or make each long number a bigint. */
const BIGINT_TYPE = 0;

const extensionCodec = new ExtensionCodec();
extensionCodec.register({
  type: BIGINT_TYPE,
  encode: (value) => (typeof value === 'bigint' ? Buffer.from(value.toString(), 'latin1') : null),
  decode: (digits) => {
    const text = String.fromCharCode(...digits.subarray(0, MAX_BIGINT_DIGITS + 1));
    if (text.length > MAX_BIGINT_DIGITS || !/^-?\d+$/.test(text)) {
      throw new RangeError('invalid bigint');
    }
    return BigInt(text);
  },
});
const encoder = new Encoder({ extensionCodec });
/** No cache of keys: for a key that is not valid UTF-8, it would return what this member has decoded earlier. */
const decoder = new Decoder({ extensionCodec, keyDecoder: null });
const snapshotDecoder = new Decoder({ extensionCodec });

/** @returns bytes that are valid until the next call. */
export function encode(value: unknown): Uint8Array {
  return encoder.encodeSharedRef(value);
}

/** Bytes in the result are views of `bytes`. @returns undefined unless `bytes` is exactly one value. */
export function decode(bytes: Uint8Array): unknown {
  try {
    return isComplete(bytes) ? decoder.decode(bytes) : undefined;
  } catch {
    return undefined;
  }
}

/** The values of a snapshot, which the archive has checked. */
export function decodeAll(bytes: Uint8Array): Iterable<unknown> {
  return snapshotDecoder.decodeMulti(bytes);
}

/** Bytes after the marker, for the markers from 0xc0 to 0xdf. */
const FIXED_LENGTHS = [0, 0, 0, 0, 1, 2, 4, 2, 3, 5, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 1, 2, 4, 2, 4, 2, 4];
/** The number of those bytes that hold a length or a count. */
const SIZE_LENGTHS = [0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4];

/**
 * Whether the bytes hold all the items that they announce. The library allocates an array before it reads the items.
 * So a short message could use up the memory of all members, again at each replay.
 */
function isComplete(bytes: Uint8Array): boolean {
  let position = 0;
  let missingCount = 1;
  for (; missingCount > 0 && position < bytes.length; missingCount--) {
    const marker = bytes[position++] as number;
    if (marker >= 0xc0 && marker < 0xe0) {
      let size = 0;
      for (let i = 0; i < (SIZE_LENGTHS[marker - 0xc0] as number); i++) {
        size = 256 * size + (bytes[position + i] ?? 0);
      }
      position += (FIXED_LENGTHS[marker - 0xc0] as number) + (marker < 0xdc ? size : 0);
      missingCount += marker < 0xdc ? 0 : marker < 0xde ? size : 2 * size;
    } else if (marker >= 0xa0 && marker < 0xc0) {
      position += marker & 0x1f;
    } else if (marker >= 0x80 && marker < 0xa0) {
      missingCount += (marker < 0x90 ? 2 : 1) * (marker & 0x0f);
    }
  }
  return missingCount === 0 && position === bytes.length;
}
