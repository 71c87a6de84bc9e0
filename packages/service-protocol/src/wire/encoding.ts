// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes and decodes MessagePack. Dates use its timestamp type, and bigints use one extension type. This is the only
 * file that uses the MessagePack library.
 */

import { assert, type Bytes, skipPackedValues } from '@aeron/base/internal';
import { Decoder, Encoder, type EncoderOptions, ExtensionCodec } from '@msgpack/msgpack';
import { allocateBytes } from './byte-pool.ts';
import { BYTES } from './bytes.ts';
import { MAX_BIGINT_DIGITS } from './frozen-copier.ts';

/** The extension type for bigints, as ASCII digits. A native MessagePack integer would decode just like a number. */
const BIGINT_TYPE = 0;

export const NIL = 0xc0;
const [BYTES_8, BYTES_16, BYTES_32] = [0xc4, 0xc5, 0xc6];
const FIXED_ARRAY = 0x90;
const ARRAY_16 = 0xdc;
const [UINT_8, UINT_16, UINT_32, UINT_64] = [0xcc, 0xcd, 0xce, 0xcf];
/** The maximum length of a list header that `PackedWriter` writes. */
const MAX_LIST_HEADER_LENGTH = 3;
/** The maximum length of a response header: the array marker and the id. */
export const RESPONSE_HEADER_LENGTH = 10;
const MAX_STRING_HEADER_LENGTH = 5;
/** Up to this length, a loop copies a string faster than a native call. */
const MAX_LOOP_LENGTH = 50;
const INITIAL_WRITER_CAPACITY = 64 * 1024;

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

/** The private members of the pinned library's encoder that `AsciiEncoder` uses. */
interface EncoderInternals extends Pick<Encoder, 'encodeSharedRef'> {
  pos: number;
  bytes: Uint8Array;
  ensureBufferSizeToWrite(length: number): void;
  writeStringHeader(length: number): void;
  encodeString(text: string): void;
}

/** Writes the same bytes as the library, which counts the bytes of each string in a slow loop before it copies them. */
class AsciiEncoder extends (Encoder as unknown as new (options: EncoderOptions) => EncoderInternals) {
  override encodeString(text: string): void {
    const start = this.pos;
    this.ensureBufferSizeToWrite(MAX_STRING_HEADER_LENGTH + text.length);
    this.writeStringHeader(text.length);
    const { bytes, pos } = this;
    this.pos += text.length;
    let isAscii = true;
    if (text.length > MAX_LOOP_LENGTH) {
      isAscii = textEncoder.encodeInto(text, bytes.subarray(pos, this.pos)).read === text.length;
    } else {
      for (let i = 0; i < text.length; i++) {
        bytes[pos + i] = text.charCodeAt(i);
        isAscii &&= text.charCodeAt(i) < 0x80;
      }
    }
    if (!isAscii) {
      this.pos = start;
      super.encodeString(text);
    }
  }
}

const textEncoder = new TextEncoder();
const encoder = new AsciiEncoder({ extensionCodec });
const outcomeEncoder = new AsciiEncoder({ extensionCodec });
/**
 * `keyDecoder: null` disables the cache of map keys. With the cache, the result for a key that is invalid UTF-8 depends
 * on what this member decoded earlier, so members could diverge.
 */
const decoder = new Decoder({ extensionCodec, keyDecoder: null });
const snapshotDecoder = new Decoder({ extensionCodec });

/** Encodes a value into a shared buffer, which is valid until the next call. */
export function encode(value: unknown): Uint8Array {
  return encoder.encodeSharedRef(value);
}

/**
 * Encodes a value whose last item is an empty byte array, and replaces that array with the concatenated
 * `trailingBytes`. This way they are copied only once. The result can be passed to `recycleBytes`.
 */
export function encodeWithTrailingBytes(value: unknown, trailingBytes: readonly Uint8Array[]): Bytes {
  const head = encode(value);
  const markerOffset = head.length - 2;
  assert(head[markerOffset] === BYTES_8 && head[markerOffset + 1] === 0, 'the value does not end with empty bytes');
  const length = trailingBytes.reduce((sum, part) => sum + part.length, 0);
  const count = length < 2 ** 8 ? 1 : length < 2 ** 16 ? 2 : 4;
  let offset = markerOffset + 1 + count;
  const bytes = allocateBytes(offset + length);
  bytes.set(head);
  bytes[markerOffset] = count === 1 ? BYTES_8 : count === 2 ? BYTES_16 : BYTES_32;
  putBigEndian(bytes, markerOffset + 1, count, length);
  for (const part of trailingBytes) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}

function putBigEndian(bytes: Uint8Array, offset: number, count: number, value: number): void {
  for (let i = count - 1, rest = value; i >= 0; i--, rest = Math.floor(rest / 256)) {
    bytes[offset + i] = rest;
  }
}

/**
 * Like `encode`, but uses a separate buffer. While an encoded outcome is still in use, user code may make a client
 * call, which overwrites the buffer of `encode`.
 */
export function encodeOutcome(fields: readonly unknown[]): Uint8Array {
  return outcomeEncoder.encodeSharedRef(fields);
}

/** Decodes exactly one value, or returns undefined. Byte arrays in the result are views of `bytes`. */
export function decode(bytes: Uint8Array): unknown {
  try {
    return isComplete(bytes) ? decoder.decode(bytes) : undefined;
  } catch {
    return undefined;
  }
}

/** Decodes the values of a snapshot without checking them, because the archive already verified the bytes. */
export function decodeSnapshotValues(bytes: Uint8Array): Iterable<unknown> {
  return snapshotDecoder.decodeMulti(bytes);
}

/**
 * Whether the bytes contain as many items as their MessagePack headers declare. The library allocates an array before
 * it reads the items. Without this check, a small message could exhaust the memory of all members, and do so again at
 * each log replay.
 */
function isComplete(bytes: Uint8Array): boolean {
  return skipPackedValues(bytes, 0, bytes.length, 1) === bytes.length;
}

/** Builds messages from values that are already encoded. The result is as if `encode` had encoded them together. */
export class PackedWriter {
  length = 0;
  #bytes = new Uint8Array(INITIAL_WRITER_CAPACITY);

  /** Empties the writer. Messages that it returned earlier become invalid. */
  clear(): void {
    this.length = 0;
    if (this.#bytes.length > 16 * INITIAL_WRITER_CAPACITY) {
      this.#bytes = new Uint8Array(INITIAL_WRITER_CAPACITY);
    }
  }

  /** Reserves space for a list header, and returns the position of the first item. Add at least one item afterwards. */
  beginList(): number {
    this.length += MAX_LIST_HEADER_LENGTH;
    return this.length;
  }

  add(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.length);
    this.length += value.length;
  }

  /**
   * Adds an array that consists of the id, followed by the items of `fields`.
   *
   * @param fields an encoded array of at most 14 items.
   */
  addWithId(id: number | null, fields: Uint8Array): void {
    this.#reserve(RESPONSE_HEADER_LENGTH + fields.length);
    const bytes = this.#bytes;
    const start = this.length;
    const count = id === null || id < 2 ** 7 ? 0 : id < 2 ** 8 ? 1 : id < 2 ** 16 ? 2 : id < 2 ** 32 ? 4 : 8;
    bytes.set(fields, start + 1 + count); // the id overwrites the array marker of `fields`
    bytes[start] = (fields[0] as number) + 1;
    bytes[start + 1] =
      count === 0 ? (id ?? NIL) : count === 1 ? UINT_8 : count === 2 ? UINT_16 : count === 4 ? UINT_32 : UINT_64;
    putBigEndian(bytes, start + 2, count, id ?? 0);
    this.length += 1 + count + fields.length;
  }

  /**
   * Returns the bytes from `start` to `end` as a message, with a list header in front if they are a list.
   *
   * @param count the number of items in the list that `beginList` started at `start`. Undefined for a single value.
   */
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
    return bytes.subarray(start - MAX_LIST_HEADER_LENGTH, end);
  }

  #reserve(length: number): void {
    if (this.length + length > this.#bytes.length) {
      const bytes = new Uint8Array(2 * (this.length + length));
      bytes.set(this.#bytes.subarray(0, this.length));
      this.#bytes = bytes;
    }
  }
}
