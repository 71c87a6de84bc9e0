// SPDX-License-Identifier: Apache-2.0
/** Reading and writing of variable-length data: a length, followed by that many bytes. */
import type { AtomicBuffer } from '@aeron/core/internal-portable';
import { putInt64Data, putOctets } from './values.ts';

/** The encoding of the length prefix of variable-length data; `be` means big-endian. */
export type DataLength = 'u8' | 'u16' | 'u32' | 'u64' | 'u16be' | 'u32be' | 'u64be';

const PREFIX_LENGTH_BY_ENCODING: Readonly<Record<DataLength, number>> = {
  u8: 1,
  u16: 2,
  u32: 4,
  u64: 8,
  u16be: 2,
  u32be: 4,
  u64be: 8,
};
/**
 * The maximum length of data for each encoding. SBE reserves the largest value for "no value". Lengths of 32 or 64 bits
 * are limited to the largest buffer offset, 2^31 - 1.
 */
const MAX_LENGTH_BY_ENCODING: Readonly<Record<DataLength, number>> = {
  u8: 0xfe,
  u16: 0xfffe,
  u32: 0x7fffffff,
  u16be: 0xfffe,
  u32be: 0x7fffffff,
  u64: 0x7fffffff,
  u64be: 0x7fffffff,
};

/**
 * Finds the end of length-prefixed data.
 *
 * @param offset of the length prefix in the buffer.
 * @param limit end of the message in the buffer.
 * @returns the data's end offset in the buffer, or -1 if the data extends beyond `limit`.
 */
export function dataEnd(buffer: AtomicBuffer, offset: number, limit: number, encoding: DataLength = 'u32'): number {
  const start = offset + PREFIX_LENGTH_BY_ENCODING[encoding];
  if (start > limit) {
    return -1;
  }
  const length = readLength(buffer, offset, encoding);
  return length < 0 || start + length > limit ? -1 : start + length;
}

/** Reads a length prefix. A 32-bit length of 2^31 or more is read as a negative number, which the caller rejects. */
function readLength(buffer: AtomicBuffer, offset: number, encoding: DataLength): number {
  switch (encoding) {
    case 'u32':
      return buffer.getInt32(offset);
    case 'u16':
      return buffer.getUint16(offset);
    case 'u8':
      return buffer.getUint8(offset);
    case 'u16be':
      return buffer.view.getUint16(offset);
    case 'u32be':
      return buffer.view.getInt32(offset);
    default:
      return Number(buffer.view.getBigUint64(offset, encoding === 'u64'));
  }
}

function writeLength(buffer: AtomicBuffer, dataOffset: number, length: number, encoding: DataLength): void {
  if (length > MAX_LENGTH_BY_ENCODING[encoding]) {
    throw new RangeError(`data is too large: length=${length} max=${MAX_LENGTH_BY_ENCODING[encoding]}`);
  }
  const offset = dataOffset - PREFIX_LENGTH_BY_ENCODING[encoding];
  switch (encoding) {
    case 'u32':
      buffer.putInt32(offset, length);
      break;
    case 'u16':
      buffer.putUint16(offset, length);
      break;
    case 'u8':
      buffer.putUint8(offset, length);
      break;
    case 'u16be':
      buffer.view.setUint16(offset, length);
      break;
    case 'u32be':
      buffer.view.setInt32(offset, length);
      break;
    default:
      putInt64Data(buffer, offset, length, encoding === 'u64');
  }
}

/**
 * Writes a length prefix and ASCII text. Characters outside ASCII become `?`.
 *
 * @param offset where the text starts, just after its length prefix.
 * @returns where the text ends.
 */
export function putAsciiData(
  buffer: AtomicBuffer,
  offset: number,
  value: string,
  encoding: DataLength = 'u32',
): number {
  writeLength(buffer, offset, value.length, encoding);
  buffer.putAscii(offset, value);
  return offset + value.length;
}

/**
 * Writes a length prefix and bytes, or one byte for each character of a string. `offset` and the result have the same
 * meaning as in {@link putAsciiData}.
 */
export function putByteData(
  buffer: AtomicBuffer,
  offset: number,
  value: Uint8Array | string,
  encoding: DataLength = 'u32',
): number {
  writeLength(buffer, offset, value.length, encoding);
  putOctets(buffer, offset, value);
  return offset + value.length;
}
