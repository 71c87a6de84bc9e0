// SPDX-License-Identifier: Apache-2.0
/** MessagePack, with its timestamps for dates, and one extension for bigint. The only file that knows the library. */

import { skipPackedValues } from '@aeron/base/internal';
import { Decoder, Encoder, ExtensionCodec } from '@msgpack/msgpack';
import { BYTES } from './bytes.ts';
import { MAX_BIGINT_DIGITS } from './frozen-copier.ts';

/** Decimal digits in ASCII. A native integer would come back as a number, or make each long number a bigint. */
const BIGINT_TYPE = 0;

export const NIL = 0xc0;
const FIXED_ARRAY = 0x90;
const ARRAY_16 = 0xdc;
const [UINT_8, UINT_16, UINT_32, UINT_64] = [0xcc, 0xcd, 0xce, 0xcf];
/** The longest header of a list that `PackedWriter` writes. */
const LIST_HEADER_LENGTH = 3;
/** The marker of an answer's array, and the longest id. */
export const ANSWER_HEADER_LENGTH = 10;
const WRITER_LENGTH = 64 * 1024;

const extensionCodec = new ExtensionCodec();
extensionCodec.register({
  type: BIGINT_TYPE,
  encode: (value) => (typeof value === 'bigint' ? BYTES.from(value.toString()) : null),
  decode: (digits) => {
    const text = String.fromCharCode(...digits.subarray(0, MAX_BIGINT_DIGITS + 1));
    if (text.length > MAX_BIGINT_DIGITS || !/^-?\d+$/.test(text)) {
      throw new RangeError('invalid bigint');
    }
    return BigInt(text);
  },
});
const encoder = new Encoder({ extensionCodec });
const outcomeEncoder = new Encoder({ extensionCodec });
/** No cache of keys: for a key that is not valid UTF-8, it would return what this member has decoded earlier. */
const decoder = new Decoder({ extensionCodec, keyDecoder: null });
const snapshotDecoder = new Decoder({ extensionCodec });

/** @returns bytes that are valid until the next call. */
export function encode(value: unknown): Uint8Array {
  return encoder.encodeSharedRef(value);
}

/**
 * The same with a buffer of its own. Code of the user can run while an outcome is in it, and that may call a client.
 */
export function encodeOutcome(fields: readonly unknown[]): Uint8Array {
  return outcomeEncoder.encodeSharedRef(fields);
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

/** Joins values that are encoded already into messages. The result is what `encode` would make of the same values. */
export class PackedWriter {
  length = 0;
  #bytes = new Uint8Array(WRITER_LENGTH);

  /** Earlier messages become invalid. */
  clear(): void {
    this.length = 0;
    if (this.#bytes.length > 16 * WRITER_LENGTH) {
      this.#bytes = new Uint8Array(WRITER_LENGTH);
    }
  }

  /** Leaves room for the header of a list, which must get an item. @returns where its items begin. */
  beginList(): number {
    this.length += LIST_HEADER_LENGTH;
    return this.length;
  }

  add(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.length);
    this.length += value.length;
  }

  /** Adds an array that has an id in front of the fields of another. @param fields an array of at most 14 items. */
  addWithId(id: number | null, fields: Uint8Array): void {
    this.#reserve(ANSWER_HEADER_LENGTH + fields.length);
    const bytes = this.#bytes;
    const start = this.length;
    const count = id === null || id < 2 ** 7 ? 0 : id < 2 ** 8 ? 1 : id < 2 ** 16 ? 2 : id < 2 ** 32 ? 4 : 8;
    bytes.set(fields, start + 1 + count); // the id replaces their marker
    bytes[start] = (fields[0] as number) + 1;
    bytes[start + 1] =
      count === 0 ? (id ?? NIL) : count === 1 ? UINT_8 : count === 2 ? UINT_16 : count === 4 ? UINT_32 : UINT_64;
    for (let i = count, rest = id ?? 0; i > 0; i--, rest = Math.floor(rest / 256)) {
      bytes[start + 1 + i] = rest;
    }
    this.length += 1 + count + fields.length;
  }

  /** @param count of the items of a list that `beginList` has begun at `start`; undefined for a single value. */
  message(start: number, end: number, count?: number): Uint8Array {
    const bytes = this.#bytes;
    if (count === undefined) {
      return bytes.subarray(start, end);
    }
    if (count < 16) {
      bytes[start - 1] = FIXED_ARRAY + count;
      return bytes.subarray(start - 1, end);
    }
    bytes[start - 3] = ARRAY_16;
    bytes[start - 2] = count >> 8;
    bytes[start - 1] = count;
    return bytes.subarray(start - LIST_HEADER_LENGTH, end);
  }

  #reserve(length: number): void {
    if (this.length + length > this.#bytes.length) {
      const bytes = new Uint8Array(2 * (this.length + length));
      bytes.set(this.#bytes.subarray(0, this.length));
      this.#bytes = bytes;
    }
  }
}
