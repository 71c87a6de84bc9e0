// SPDX-License-Identifier: Apache-2.0
/**
 * Byte arrays that work on every platform. Node's Buffer is used where it exists, because its buffer pool and its
 * string conversions are much faster.
 */
import type { Bytes } from '@aeron/base/internal';

/** The functions of `Buffer` that this package may use. */
interface BytesFactory {
  /** Unlike `allocUnsafe` and `from`, it never returns a part of a shared pool. */
  alloc(length: number): Bytes;
  allocUnsafe(length: number): Bytes;
  byteLength(text: string): number;
  /** @returns 0 if the bytes are equal. */
  compare(one: Uint8Array, other: Uint8Array): number;
  /** @param length the total length of the parts. */
  concat(parts: readonly Uint8Array[], length?: number): Bytes;
  from(copied: string | Uint8Array): Bytes;
  from(viewed: ArrayBufferLike, offset: number, length: number): Bytes;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Replaces Buffer in browsers. It has only those methods of Buffer that a client calls. */
class BrowserBytes extends Uint8Array {
  override toString(encoding = 'utf8', start?: number, end?: number): string {
    const bytes = this.subarray(start, end);
    if (encoding === 'hex') {
      return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
    }
    if (!/^utf-?8$/i.test(encoding)) {
      throw new TypeError(`in a browser, only the encodings utf8 and hex are supported: encoding=${encoding}`);
    }
    return decoder.decode(bytes);
  }

  write(text: string, offset: number): number {
    return encoder.encodeInto(text, this.subarray(offset)).written;
  }

  readUIntLE(offset: number, length: number): number {
    return this.subarray(offset, offset + length).reduceRight((value, byte) => 256 * value + byte, 0);
  }

  writeUIntLE(value: number, offset: number, length: number): number {
    for (let i = 0; i < length; i++) {
      this[offset + i] = value / 256 ** i;
    }
    return offset + length;
  }

  writeUInt16LE(value: number, offset: number): number {
    return this.writeUIntLE(value, offset, 2);
  }

  writeUInt32LE(value: number, offset: number): number {
    return this.writeUIntLE(value, offset, 4);
  }
}

export const BROWSER_BYTES: BytesFactory = {
  alloc: (length) => new BrowserBytes(length) as Uint8Array as Bytes,
  allocUnsafe: (length) => BROWSER_BYTES.alloc(length),
  byteLength: (text) => encoder.encode(text).length,
  compare: (one, other) => Number(one.length !== other.length || one.some((byte, index) => byte !== other[index])),
  concat(parts) {
    const joined = BROWSER_BYTES.allocUnsafe(parts.reduce((sum, { length }) => sum + length, 0));
    let offset = 0;
    for (const part of parts) {
      joined.set(part, offset);
      offset += part.length;
    }
    return joined;
  },
  from(source: string | Uint8Array | ArrayBufferLike, offset?: number, length?: number) {
    // The constructor copies a typed array, but creates a view of an ArrayBuffer.
    const data = typeof source === 'string' ? encoder.encode(source) : source;
    return new BrowserBytes(data as ArrayBuffer, offset, length) as Uint8Array as Bytes;
  },
};

export const BYTES: BytesFactory = globalThis.Buffer ?? BROWSER_BYTES;

/** Returns a `Bytes` view of the same memory, without copying. */
export function bufferOf(bytes: Uint8Array): Bytes {
  return BYTES.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
