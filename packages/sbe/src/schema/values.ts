// SPDX-License-Identifier: Apache-2.0
/** Reads the values that a schema declares: constants, ranges, enumeration values, set flags and text encodings. */

import {
  type Constant,
  ENCODING_LENGTH,
  type Encoding,
  type Enumeration,
  type FlagSet,
  type Range,
  type TextEncoding,
} from '../model/model.ts';
import { is64Bit } from '../model/numbers.ts';
import type { Element, Warn } from './element.ts';
import type { Primitive } from './primitives.ts';

/** The supported character encodings, by their names in lower case and without punctuation. */
const TEXT_ENCODINGS = new Map<string, TextEncoding>([
  ['ascii', 'ascii'],
  ['usascii', 'ascii'],
  ['iso88591', 'latin1'],
  ['latin1', 'latin1'],
  ['utf8', 'utf8'],
]);

/** A constant without its name. */
export type ConstantValue = Pick<Constant, 'value' | 'type' | 'json'>;

/** Returns `bytes` for an unsupported character set. The application must then decode the text. */
export function textEncodingOf(element: Element, { encoding }: Primitive, warn: Warn): TextEncoding | 'bytes' {
  const name = element.get('characterEncoding') || (encoding === 'char' ? 'ascii' : '');
  const textEncoding = TEXT_ENCODINGS.get(name.toLowerCase().replace(/[\W_]/g, ''));
  if (textEncoding === undefined && name !== '') {
    warn(
      element.error(
        `has the characterEncoding "${name}", which is not supported, so its fields are returned as bytes`,
        'Decode those bytes with a TextDecoder.',
      ),
    );
  }
  return textEncoding ?? 'bytes';
}

/** Returns the length in bytes of one value in this encoding. */
export function encodingByteLength(encoding: Encoding | 'char'): number {
  return encoding === 'char' ? 1 : ENCODING_LENGTH[encoding];
}

/** The minimum and maximum values that fit an encoding. */
export function limitsOf(encoding: Encoding | 'char'): Pick<Range, 'min' | 'max'> {
  if (encoding.startsWith('f')) {
    return { min: '-Infinity', max: 'Infinity' };
  }
  const count = 256n ** BigInt(encodingByteLength(encoding));
  const min = encoding.startsWith('i') ? -count / 2n : 0n;
  return { min: `${min}`, max: `${min + count - 1n}` };
}

/** Converts a schema value to a decimal string, without a range check. A character becomes its character code. */
function parse(element: Element, valueName: string, text: string, encoding: Encoding | 'char'): string {
  const trimmed = text.trim() || text;
  if (encoding === 'char' && trimmed.length === 1) {
    return `${trimmed.charCodeAt(0)}`;
  }
  if (encoding.startsWith('f')) {
    const number = Number(trimmed.replace(/[fd]$/i, ''));
    if (trimmed !== '' && (!Number.isNaN(number) || trimmed === 'NaN')) {
      return `${encoding === 'f32' ? Math.fround(number) : number}`;
    }
  } else if (/^[+-]?\d+$/.test(trimmed)) {
    return `${BigInt(trimmed)}`;
  }
  throw element.error(
    `has the invalid ${valueName} "${text}"`,
    encoding === 'char' ? 'Use one character.' : 'Use a number.',
  );
}

function fitsEncoding(value: string, encoding: Encoding | 'char'): boolean {
  const { min, max } = limitsOf(encoding);
  return encoding.startsWith('f') || (BigInt(value) >= BigInt(min) && BigInt(value) <= BigInt(max));
}

/** A type's `minValue` and `maxValue`. If one is missing or does not fit the encoding, the encoding's limit is used. */
export function declaredLimits(element: Element, { encoding }: Primitive): Pick<Range, 'min' | 'max'> {
  const limit = (name: 'min' | 'max'): string => {
    const text = element.get(`${name}Value`);
    const value = text === undefined ? undefined : parse(element, `${name}Value`, text, encoding);
    return value !== undefined && fitsEncoding(value, encoding) ? value : limitsOf(encoding)[name];
  };
  return { min: limit('min'), max: limit('max') };
}

/** The `nullValue` of a type as it is on the wire, or undefined if it declares none. */
export function declaredNullValueOf(element: Element, { encoding }: Primitive, warn: Warn): string | undefined {
  const text = element.get('nullValue');
  if (text === undefined) {
    return undefined;
  }
  if (encoding === 'char' && text === '0') {
    // Schemas of the CME exchange use "0" for the byte 0, but sbe-tool reads "0" as the digit character (sbe-tool
    // issues 917 and 958).
    warn(
      element.error(
        'has nullValue="0", which is taken as the byte 0 by aeron-sbe, but as the character "0" by sbe-tool',
        'Remove the attribute, so that both generators use the byte 0.',
      ),
    );
    return text;
  }
  const value = parse(element, 'nullValue', text, encoding);
  const wrap = encoding.startsWith('i') ? BigInt.asIntN : BigInt.asUintN;
  return fitsEncoding(value, encoding) ? value : `${wrap(8 * encodingByteLength(encoding), BigInt(value))}`;
}

/** The value of a constant type. */
export function constantOf(element: Element, { encoding }: Primitive, isBigint: boolean): ConstantValue {
  const { text } = element;
  if (text === '') {
    throw element.error('is constant and has no value', 'Write the value between the tags.');
  }
  if (encoding === 'char') {
    const json = text.includes('\n') ? text.trim() : text;
    return { value: JSON.stringify(json), type: JSON.stringify(json), json };
  }
  const digits = parse(element, 'value', text, encoding === 'f32' ? 'f64' : encoding);
  const number = Number(digits);
  const value = isBigint || (is64Bit(encoding) && !Number.isSafeInteger(number)) ? `${digits}n` : digits;
  return Number.isFinite(number)
    ? { value, type: value, json: is64Bit(encoding) ? digits : number }
    : { value, type: 'number', json: digits };
}

/** One value of an enumeration. */
export function enumValueOf(element: Element, encoding: Encoding | 'char'): Enumeration['values'][number] {
  const digits = parse(element, 'value', element.text, encoding);
  if (!fitsEncoding(digits, encoding) || (encoding === 'char' && element.text.trim().length > 1)) {
    throw element.error(`has the invalid value "${element.text}"`, 'Use a value that fits the encodingType.');
  }
  const value = encoding === 'char' ? JSON.stringify(String.fromCharCode(Number(digits))) : digits;
  return { name: element.identifier, value: is64Bit(encoding) ? `${value}n` : value, doc: element.doc };
}

/** Parses the source text of an enumeration value. */
export function parseEnumValue(source: string): number | bigint | string {
  return source.endsWith('n') ? BigInt(source.slice(0, -1)) : JSON.parse(source);
}

/** Reads one flag of a set. `bits` is the number of bits in the set's encoding. */
export function flagOf(element: Element, bits: number): FlagSet['bits'][number] {
  const text = element.text.trim();
  if (!/^\+?\d+$/.test(text) || Number(text) >= bits) {
    throw element.error(`has the invalid bit "${text}"`, `Use <choice name="…"> with a number from 0 to ${bits - 1}.`);
  }
  return { name: element.identifier, bit: Number(text), doc: element.doc };
}

/** Removes rows with duplicate names. The last one wins, as in sbe-tool. */
export function lastOfEachName<T extends { readonly name: string }>(rows: readonly T[]): T[] {
  return [...new Map(rows.map((row) => [row.name, row])).values()];
}

/** Whether an enumeration has the values false (0) and true (1), so that it is a boolean. */
export function isBoolean(values: Enumeration['values']): boolean {
  const valueNamePairs = values.map(({ name, value }) => `${value}=${name.toLowerCase()}`).sort();
  return /^0=(f|false),1=(t|true)$/.test(valueNamePairs.join());
}
