// SPDX-License-Identifier: Apache-2.0
/** MessagePack, with one extension for bigint. The only file that knows the library. */
import { Decoder, Encoder, ExtensionCodec } from '@msgpack/msgpack';
import { skipPackedValues } from '../../protocol/typed-calls.ts';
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

/**
 * Whether the bytes hold all the items that they announce. The library allocates an array before it reads the items.
 * So a short message could use up the memory of all members, again at each replay.
 */
function isComplete(bytes: Uint8Array): boolean {
  return skipPackedValues(bytes, 0, bytes.length, 1) === bytes.length;
}
