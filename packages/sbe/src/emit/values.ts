// SPDX-License-Identifier: Apache-2.0
/** How single values are read and written: what stands on the wire, what the API has, and the value that means that there is none. */
import type { Field, FieldType, Schema } from '../model.ts';
import { is64Bit, readBigint, readNumber, writeInt64, writeNumber } from './numbers.ts';

/** Expressions for one value. */
export interface Value {
  /** Type in the API. */
  readonly type: string;
  /** Reads what stands on the wire. */
  readonly wire: string;
  /** From what stands on the wire to the type of the API. */
  readonly decode: (wire: string) => string;
  /** From the type of the API to what stands on the wire. */
  readonly encode: (value: string) => string;
  /** Statement that writes it. */
  readonly write: (wire: string) => string;
  /** The value on the wire that means that there is none, when reading and when writing. */
  readonly nothing: { readonly read: string; readonly written: string };
}

type SingleType = Exclude<FieldType, { readonly kind: 'text' | 'bytes' | 'array' | 'composite' }>;

const itself = (value: string): string => value;

/** Whether a field has a single value: it is neither text, nor an array, nor a composite. */
export function isSingle(type: FieldType): type is SingleType {
  return !['text', 'bytes', 'array', 'composite'].includes(type.kind);
}

/** @param at where the value is, as an expression. */
export function singleValue(type: SingleType, nullValue: string | undefined, schema: Schema, at: string): Value {
  const { isLittleEndian } = schema;
  const nothing = nothingOf(type, nullValue ?? '');
  if (type.kind === 'bigint') {
    return {
      type: 'bigint',
      wire: readBigint(type.encoding, isLittleEndian, at),
      decode: itself,
      encode: itself,
      write: (wire) =>
        schema.isForUsers ? writeInt64(isLittleEndian, at, wire) : `this.buffer.putBigInt64(${at}, ${wire});`,
      nothing,
    };
  }
  if (type.kind === 'number' && type.isWide === true) {
    const wire = `getExactInt64(this.buffer, ${at})`;
    const write = (value: string): string => writeInt64(true, at, value);
    return { type: 'number | bigint', wire, decode: itself, encode: itself, write, nothing };
  }
  const isChar = type.kind === 'char' || type.encoding === 'char';
  const encoding = type.kind === 'char' || type.encoding === 'char' ? 'u8' : type.encoding;
  const takesBigint =
    is64Bit(encoding) && (schema.isForUsers || nullValue !== undefined || (type.kind === 'number' && type.withExact));
  const cast = type.kind === 'enum' && !type.isOpen ? ` as ${type.name}` : '';
  const decode = isChar
    ? (wire: string): string => `String.fromCharCode(${wire})${cast}`
    : (wire: string): string => (type.kind === 'boolean' ? `${wire} === 1` : `${wire}${cast}`);
  const encode = isChar
    ? (value: string): string => `${value}.charCodeAt(0)`
    : (value: string): string => (type.kind === 'boolean' ? `${value} ? 1 : 0` : value);
  return {
    type: typeName(type),
    wire:
      type.kind === 'enum' && is64Bit(encoding)
        ? readBigint(encoding, isLittleEndian, at)
        : readNumber(encoding, isLittleEndian, at),
    decode,
    encode,
    write: (wire) =>
      takesBigint ? writeInt64(isLittleEndian, at, wire) : writeNumber(encoding, isLittleEndian, at, wire),
    nothing,
  };
}

function typeName(type: Exclude<SingleType, { readonly kind: 'bigint' }>): string {
  if (type.kind === 'enum') {
    return type.isOpen ? 'number' : type.name;
  }
  return type.kind === 'char' ? 'string' : type.kind;
}

/** The same null value is a number or a bigint, depending on how it is read. */
function nothingOf(type: SingleType, nullValue: string): Value['nothing'] {
  const is64 = type.kind !== 'char' && is64Bit(type.encoding);
  const written = is64 ? `${nullValue}n` : nullValue;
  return { read: type.kind !== 'number' || !is64 ? written : numberText(nullValue), written };
}

/** A number as source text that a reader can check, and that linters accept: large ones are powers of two. */
function numberText(value: string): string {
  const number = Number(value);
  if (Number.isSafeInteger(number) || Number.isNaN(number)) {
    return value;
  }
  const exponent = Math.log2(Math.abs(number));
  const power =
    2 ** Math.round(exponent) === Math.abs(number)
      ? `2 ** ${Math.round(exponent)}`
      : `Number(${value.replace('-', '')}n)`;
  return number < 0 ? `-(${power})` : power;
}

/** The condition under which the value that was read as `name` stands for no value. */
export function isNothing(value: Value, name: string): string {
  return value.nothing.read === 'NaN' ? `Number.isNaN(${name})` : `${name} === ${value.nothing.read}`;
}

/** The getter with the other type of a 64-bit field: its name, type and expressions. */
export function otherValue(field: Field, schema: Schema, at: string): { name: string; value: Value } | undefined {
  const { name, type, nullValue } = field;
  if (type.kind === 'number' && type.withExact && is64Bit(type.encoding)) {
    const exact = { kind: 'bigint', encoding: type.encoding, withNumber: false } as const;
    return { name: `${name}Exact`, value: singleValue(exact, nullValue, schema, at) };
  }
  if (type.kind === 'bigint' && type.withNumber) {
    const number = { kind: 'number', encoding: type.encoding, withExact: false } as const;
    return { name: `${name}Number`, value: singleValue(number, nullValue, schema, at) };
  }
  return undefined;
}
