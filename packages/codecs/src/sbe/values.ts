// SPDX-License-Identifier: Apache-2.0
/** Accesses fixed fields that AtomicBuffer has no method for: 64-bit numbers of either byte order, text and arrays. */
import { AeronError, type AtomicBuffer, toExactNumber, writeLatin1 } from '@aeron/core/internal-portable';

const TWO_POW_32 = 2 ** 32;
const BIGINT_PROPERTY = 'the bigint property of the field';

/**
 * Reads a signed 64-bit integer as a number.
 *
 * @param alternative names the way to get the value as a bigint.
 * @param nullValue is returned rounded, so that the caller can recognise it.
 * @throws AeronError INVALID_MESSAGE if a number would round any other value.
 */
export function getInt64Data(
  buffer: AtomicBuffer,
  offset: number,
  isLittleEndian: boolean,
  alternative = BIGINT_PROPERTY,
  nullValue?: bigint,
): number {
  const high = buffer.view.getInt32(isLittleEndian ? offset + 4 : offset, isLittleEndian);
  const value = high * TWO_POW_32 + buffer.view.getUint32(isLittleEndian ? offset : offset + 4, isLittleEndian);
  return Number.isSafeInteger(value)
    ? value
    : exactOrNull(buffer.view.getBigInt64(offset, isLittleEndian), alternative, nullValue);
}

/** Like `getInt64Data`, for an unsigned integer. */
export function getUint64Data(
  buffer: AtomicBuffer,
  offset: number,
  isLittleEndian: boolean,
  alternative = BIGINT_PROPERTY,
  nullValue?: bigint,
): number {
  const high = buffer.view.getUint32(isLittleEndian ? offset + 4 : offset, isLittleEndian);
  const value = high * TWO_POW_32 + buffer.view.getUint32(isLittleEndian ? offset : offset + 4, isLittleEndian);
  return Number.isSafeInteger(value)
    ? value
    : exactOrNull(buffer.view.getBigUint64(offset, isLittleEndian), alternative, nullValue);
}

function exactOrNull(value: bigint, alternative: string, nullValue: bigint | undefined): number {
  try {
    return value === nullValue ? Number(value) : toExactNumber(value, alternative);
  } catch (error) {
    throw new AeronError('INVALID_MESSAGE', (error as Error).message, { cause: error });
  }
}

/** Writes a signed or unsigned 64-bit integer. Pass a bigint for values beyond 2^53. */
export function putInt64Data(
  buffer: AtomicBuffer,
  offset: number,
  value: number | bigint,
  isLittleEndian = true,
): void {
  if (typeof value === 'bigint') {
    buffer.view.setBigInt64(offset, value, isLittleEndian);
    return;
  }
  const high = Math.floor(value / TWO_POW_32);
  buffer.view.setInt32(isLittleEndian ? offset + 4 : offset, high, isLittleEndian);
  buffer.view.setUint32(isLittleEndian ? offset : offset + 4, value - high * TWO_POW_32, isLittleEndian);
}

/** Converts a bigint to a number if it is a safe integer, and otherwise returns it unchanged. */
export function exactValue(value: bigint): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** Reads a little-endian 64-bit integer as a number, or as a bigint if it is beyond 2^53. */
export function getExactInt64(buffer: AtomicBuffer, offset: number): number | bigint {
  const number = buffer.getRoundedInt64Unaligned(offset);
  return Number.isSafeInteger(number) ? number : buffer.view.getBigInt64(offset, true);
}

/** How text of a fixed length is encoded. */
export type FixedTextEncoding = 'ascii' | 'latin1' | 'utf8';

/** Reads a string that ends at the first zero byte, or at the end of the field. */
export function getFixedText(
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  encoding: FixedTextEncoding,
): string {
  let end = offset;
  while (end < offset + length && buffer.getUint8(end) !== 0) {
    end++;
  }
  return encoding === 'utf8' ? buffer.getUtf8(offset, end - offset) : buffer.getAscii(offset, end - offset);
}

/** Writes bytes, or one byte for each character of a string. */
export function putOctets(buffer: AtomicBuffer, offset: number, value: Uint8Array | string): void {
  if (typeof value !== 'string') {
    buffer.putUint8Array(offset, value);
    return;
  }
  buffer.boundsCheck(offset, value.length);
  writeLatin1(buffer.bytes, offset, value);
}

/** Writes the result of `checkText` or `checkBytes`, and pads the field with zeros. */
export function putFixedOctets(buffer: AtomicBuffer, offset: number, length: number, value: Uint8Array | string): void {
  putOctets(buffer, offset, value);
  buffer.setMemory(offset + value.length, length - value.length, 0);
}

/** Collects the elements of an array field. `Array.from` takes several times as long. */
export function readArray<Element>(count: number, elementAt: (index: number) => Element): Element[] {
  const elements: Element[] = [];
  for (let i = 0; i < count; i++) {
    elements.push(elementAt(i));
  }
  return elements;
}

/** Copies the elements of a group, with a cursor that is before the first one. */
export function readGroup<Fields>(cursor: { readonly count: number; next(): { toObject(): Fields } }): Fields[] {
  return readArray(cursor.count, () => cursor.next().toObject());
}

/** Checks an array index. @returns `index`. @throws RangeError unless it is an integer from 0 to `count - 1`. */
export function arrayIndex(index: number, count: number): number {
  if (!(Number.isInteger(index) && index >= 0 && index < count)) {
    throw new RangeError(`element index out of range: index=${index} count=${count}`);
  }
  return index;
}
