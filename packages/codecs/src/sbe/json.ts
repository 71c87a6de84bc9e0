// SPDX-License-Identifier: Apache-2.0
/** Reads messages as lossless JSON: 64-bit integers and decimals become strings, and enum values become names. */
import type { AtomicBuffer } from '@aeron/core/internal-portable';
import { toHex } from '../base/flyweight.ts';
import type {
  SbeDataLayout,
  SbeEncoding,
  SbeFieldLayout,
  SbeGroupLayout,
  SbeJson,
  SbeJsonValue,
  SbeLayout,
  SbeNumberLayout,
} from './layout.ts';
import { getFixedText } from './values.ts';

/** For each encoding: the DataView method that reads it, and its length in bytes. */
const READERS_BY_ENCODING = {
  char: ['getUint8', 1],
  i8: ['getInt8', 1],
  u8: ['getUint8', 1],
  i16: ['getInt16', 2],
  u16: ['getUint16', 2],
  i32: ['getInt32', 4],
  u32: ['getUint32', 4],
  i64: ['getBigInt64', 8],
  u64: ['getBigUint64', 8],
  f32: ['getFloat32', 4],
  f64: ['getFloat64', 8],
} as const;
/** A decimal with a larger exponent is written in `e` notation, so a sender can't make us print a billion zeros. */
const MAX_PLAIN_EXPONENT = 128;
/**
 * A group's element count is limited to the larger of this value and the buffer's length. The message length alone does
 * not bound the count, because elements can be 0 bytes long.
 */
const MAX_ZERO_LENGTH_ELEMENTS = 0xffff;

/** Reads one message, from its fixed fields to its end. */
export class SbeJsonReader {
  /** The buffer offset of the next byte to read. */
  position: number;
  readonly #buffer: AtomicBuffer;
  readonly #isLittleEndian: boolean;
  readonly #version: number;

  /** @param version schema version of the sender. */
  constructor(buffer: AtomicBuffer, offset: number, isLittleEndian: boolean, version = 0) {
    this.position = offset;
    this.#buffer = buffer;
    this.#isLittleEndian = isLittleEndian;
    this.#version = version;
  }

  /** Reads a block with its groups and data, and advances past them. @throws RangeError if bytes are missing. */
  readBlock(layout: SbeLayout, blockLength: number): SbeJson {
    const json = this.#fields(layout, this.#advance(blockLength));
    for (const group of layout.groups ?? []) {
      json[group.name] = this.#existsInVersion(group) ? this.#group(group) : [];
    }
    for (const data of layout.data ?? []) {
      json[data.name] = this.#existsInVersion(data) ? this.#data(data) : '';
    }
    return json;
  }

  /** Reads a composite of `length` bytes, and advances past it. */
  readComposite(layout: SbeLayout, length: number): SbeJson | string | null {
    return this.#composite(layout, this.#advance(length));
  }

  /** Reads a field of the header at the current position, without advancing. */
  peek({ encoding, offset, constant }: SbeNumberLayout): number {
    return constant ?? Number(this.#read(encoding, this.position + offset));
  }

  #advance(length: number): number {
    this.#buffer.boundsCheck(this.position, length);
    this.position += length;
    return this.position - length;
  }

  #existsInVersion({ sinceVersion = 0 }: { readonly sinceVersion?: number }): boolean {
    return sinceVersion <= this.#version;
  }

  #read(encoding: SbeEncoding, at: number): number | bigint {
    const [method, length] = READERS_BY_ENCODING[encoding];
    this.#buffer.boundsCheck(at, length);
    return this.#buffer.view[method](at, this.#isLittleEndian);
  }

  #group(group: SbeGroupLayout): SbeJson[] {
    const blockLength = this.peek(group.blockLength);
    const count = this.peek(group.count);
    this.#advance(group.headerLength);
    if (count > Math.max(MAX_ZERO_LENGTH_ELEMENTS, this.#buffer.capacity)) {
      throw new RangeError(`too many elements in ${group.name}: count=${count}`);
    }
    return Array.from({ length: count }, () => this.readBlock(group.elements, blockLength));
  }

  #data({ lengthEncoding, as }: SbeDataLayout): string {
    const length = Number(this.#read(lengthEncoding, this.#advance(READERS_BY_ENCODING[lengthEncoding][1])));
    const at = this.#advance(length);
    if (as === 'bytes') {
      return toHex(this.#buffer.subarray(at, length));
    }
    return as === 'utf8' ? this.#buffer.getUtf8(at, length) : this.#buffer.getAscii(at, length);
  }

  #fields({ fields = [], constants }: SbeLayout, start: number): Record<string, SbeJsonValue> {
    const entries = fields.map((field) => {
      const isAbsent = !this.#existsInVersion(field) || (field.isOptional === true && this.#isNull(field, start));
      return [field.name, isAbsent ? null : this.#field(field, start)];
    });
    return { ...Object.fromEntries(entries), ...constants };
  }

  #composite(layout: SbeLayout, start: number): SbeJson | string | null {
    const json = this.#fields(layout, start);
    if (layout.isDecimal !== true) {
      return json;
    }
    const { mantissa, exponent } = json;
    if (mantissa === null) {
      return null;
    }
    return exponent === null ? json : decimalText(String(mantissa), Number(exponent));
  }

  #field(field: SbeFieldLayout, start: number): SbeJsonValue {
    const { composite, count, as, flags, newerFlags = [] } = field;
    const at = start + field.offset;
    if (composite !== undefined) {
      return this.#composite(composite, at);
    }
    if (flags !== undefined) {
      const [bits = 0] = this.#values(field, start);
      const absentBits = newerFlags.reduce((all, flag) => (this.#existsInVersion(flag) ? all : all | flag.mask), 0n);
      return flagNames(flags, BigInt(bits) & ~absentBits);
    }
    const values = this.#values(field, start).map((value) => scalarToJson(field, value));
    if (count === undefined || as === 'boolean') {
      return values[0] ?? null;
    }
    if (as === undefined) {
      return values;
    }
    return as === 'bytes' ? toHex(this.#buffer.subarray(at, count)) : getFixedText(this.#buffer, at, count, as);
  }

  #values({ name, offset, encoding = 'u8', count = 1 }: SbeFieldLayout, start: number): (number | bigint)[] {
    const [, length] = READERS_BY_ENCODING[encoding];
    if (start + offset + count * length > this.position) {
      throw new RangeError(
        `the fixed-length block of the message is too short for the field ${name}: offset=${offset}`,
      );
    }
    return Array.from({ length: count }, (_, index) => this.#read(encoding, start + offset + index * length));
  }

  #isNull(field: SbeFieldLayout, start: number): boolean {
    const { as, composite, nullValue } = field;
    if (composite !== undefined) {
      return (composite.fields ?? []).every(
        (member) => !this.#existsInVersion(member) || this.#isNull(member, start + field.offset),
      );
    }
    // A string ends at its first 0, so the bytes after it don't matter.
    const isString = as !== undefined && as !== 'bytes' && nullValue === 0;
    const values = this.#values(field, start).slice(0, isString ? 1 : undefined);
    return values.every((value) => value === nullValue || Object.is(value, nullValue));
  }
}

function scalarToJson({ encoding, as, names = {} }: SbeFieldLayout, encodedValue: number | bigint): SbeJsonValue {
  if (as === 'boolean' && (encodedValue === 0 || encodedValue === 1)) {
    return encodedValue === 1;
  }
  const value = encoding === 'char' ? String.fromCharCode(Number(encodedValue)) : encodedValue;
  const name = Object.keys(names).find((key) => names[key] === value);
  if (name !== undefined || typeof value !== 'number' || !Number.isFinite(value)) {
    return name ?? String(value);
  }
  return encoding === 'f32' ? shortestFloat(value) : value;
}

/** Lists the names of the bits that are set. A bit that has no name is shown as its index. */
function flagNames(flags: NonNullable<SbeFieldLayout['flags']>, bits: bigint): SbeJsonValue[] {
  const names = new Map(Object.entries(flags).map(([name, mask]) => [BigInt(mask), name]));
  const digits = [...bits.toString(2)].reverse();
  return digits.flatMap((digit, bit) => (digit === '1' ? [names.get(1n << BigInt(bit)) ?? bit] : []));
}

/** Returns the shortest decimal that rounds to the same float32, such as 0.1 for 0.10000000149011612. */
function shortestFloat(value: number, digits = 1): number {
  const rounded = Number(value.toPrecision(digits));
  return Math.fround(rounded) === value ? rounded : shortestFloat(value, digits + 1);
}

function decimalText(mantissa: string, exponent: number): string {
  if (Math.abs(exponent) > MAX_PLAIN_EXPONENT) {
    return `${mantissa}e${exponent}`;
  }
  if (exponent >= 0) {
    return mantissa === '0' ? mantissa : mantissa + '0'.repeat(exponent);
  }
  const digits = mantissa.replace('-', '').padStart(1 - exponent, '0');
  return `${mantissa.startsWith('-') ? '-' : ''}${digits.slice(0, exponent)}.${digits.slice(exponent)}`;
}
