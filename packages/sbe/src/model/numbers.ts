// SPDX-License-Identifier: Apache-2.0
/** Generates the expressions that read and write a number in a given encoding and byte order. */
import type { Encoding, HeaderField, Schema } from './model.ts';

/** The suffixes of AtomicBuffer's get and put methods, by encoding. These methods are little-endian. */
const BUFFER_METHODS: Readonly<Partial<Record<Encoding, string>>> = {
  i8: 'Int8',
  u8: 'Uint8',
  i16: 'Int16',
  u16: 'Uint16',
  i32: 'Int32',
  i64: 'Int64Unaligned',
};

/** The suffixes of the names of DataView's methods, by encoding. */
const VIEW_METHODS: Readonly<Record<Encoding, string>> = {
  i8: 'Int8',
  u8: 'Uint8',
  i16: 'Int16',
  u16: 'Uint16',
  i32: 'Int32',
  u32: 'Uint32',
  i64: 'BigInt64',
  u64: 'BigUint64',
  f32: 'Float32',
  f64: 'Float64',
};

const ONE_BYTE_ENCODINGS: readonly Encoding[] = ['i8', 'u8'];

/** Whether this is a 64-bit integer encoding, whose values may not fit a JavaScript number exactly. */
export function is64Bit(encoding: Encoding | 'char'): encoding is 'i64' | 'u64' {
  return encoding === 'i64' || encoding === 'u64';
}

/** Returns an expression that reads a length, a count or a field of up to 32 bits. It rounds beyond 2^53. */
export function readNumber(encoding: Encoding, isLittleEndian: boolean, at: string, buffer = 'this.buffer'): string {
  if (is64Bit(encoding)) {
    return `Number(${emitDataViewRead(encoding, isLittleEndian, at, buffer)})`;
  }
  const method = BUFFER_METHODS[encoding];
  if (method !== undefined && (isLittleEndian || ONE_BYTE_ENCODINGS.includes(encoding))) {
    return `${buffer}.get${method}(${at})`;
  }
  return emitDataViewRead(encoding, isLittleEndian, at, buffer);
}

/**
 * Returns an expression that reads a field as a number. In a user's schema, it throws instead of rounding.
 *
 * @param bigintName the property that has the field as a bigint, if there is one.
 */
export function readNumberField(
  encoding: Encoding,
  { isLittleEndian, isUserSchema }: Schema,
  at: string,
  nullValue: string | undefined,
  bigintName?: string,
): string {
  if (!is64Bit(encoding)) {
    return readNumber(encoding, isLittleEndian, at);
  }
  if (!isUserSchema && encoding === 'i64' && isLittleEndian) {
    return `this.buffer.getRoundedInt64Unaligned(${at})`;
  }
  const alternative = bigintName === undefined ? 'codecs generated with --int64 bigint' : `the property ${bigintName}`;
  const nullArgument = nullValue === undefined ? '' : `, ${nullValue}n`;
  const read = encoding === 'i64' ? 'getInt64Data' : 'getUint64Data';
  return `${read}(this.buffer, ${at}, ${isLittleEndian}, '${alternative}'${nullArgument})`;
}

function emitDataViewRead(encoding: Encoding, isLittleEndian: boolean, at: string, buffer: string): string {
  const littleEndianArgument = isLittleEndian && !ONE_BYTE_ENCODINGS.includes(encoding) ? ', true' : '';
  return `${buffer}.view.get${VIEW_METHODS[encoding]}(${at}${littleEndianArgument})`;
}

/** Emits an expression that reads all 64 bits as a bigint. */
export function readBigint(encoding: 'i64' | 'u64', isLittleEndian: boolean, at: string): string {
  return encoding === 'i64' && isLittleEndian
    ? `this.buffer.getBigInt64(${at})`
    : `this.buffer.view.get${VIEW_METHODS[encoding]}(${at}${isLittleEndian ? ', true' : ''})`;
}

/** Emits a statement that writes a number. */
export function writeNumber(
  encoding: Encoding,
  isLittleEndian: boolean,
  at: string,
  value: string,
  buffer = 'this.buffer',
): string {
  const method = BUFFER_METHODS[encoding];
  if (method !== undefined && (isLittleEndian || ONE_BYTE_ENCODINGS.includes(encoding))) {
    return `${buffer}.put${method}(${at}, ${value});`;
  }
  return is64Bit(encoding)
    ? writeInt64(isLittleEndian, at, value, buffer)
    : `${buffer}.view.set${VIEW_METHODS[encoding]}(${at}, ${value}${isLittleEndian ? ', true' : ''});`;
}

/** Emits a statement that writes a number or a bigint as a 64-bit integer, signed or not. */
export function writeInt64(isLittleEndian: boolean, at: string, value: string, buffer = 'this.buffer'): string {
  return `putInt64Data(${buffer}, ${at}, ${value}${isLittleEndian ? '' : ', false'});`;
}

/** Encodes a small non-negative number as `length` bytes. */
export function numberToBytes(value: number, length: number, isLittleEndian: boolean): number[] {
  const bytes = Array.from({ length }, (_, index) => Math.floor(value / 256 ** index) % 256);
  return isLittleEndian ? bytes : bytes.reverse();
}

/** Returns the expression `at + offset`, or only `at` if `offset` is 0. */
export function emitOffset(at: string, offset: number): string {
  return offset === 0 ? at : `${at} + ${offset}`;
}

/** Returns an expression that reads one header field from the variable `buffer`. The header begins at `start`. */
export function emitHeaderFieldRead(
  { encoding, offset, constant }: HeaderField,
  schema: Schema,
  start = 'start',
): string {
  // Read from the DataView directly to save a method call, because each message's header is read several times.
  const read = is64Bit(encoding) ? readNumber : emitDataViewRead;
  return constant?.toString() ?? read(encoding, schema.isLittleEndian, emitOffset(start, offset), 'buffer');
}
