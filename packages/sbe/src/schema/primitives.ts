// SPDX-License-Identifier: Apache-2.0
/** The primitive types of SBE. */
import type { Encoding } from '../model/model.ts';

/** A primitive type of SBE. */
export interface Primitive {
  readonly encoding: Encoding | 'char';
  /** The value that means "no value", unless the schema declares another. */
  readonly nullValue: string;
}

const PRIMITIVES: Readonly<Record<string, Primitive>> = {
  char: { encoding: 'char', nullValue: '0' },
  int8: { encoding: 'i8', nullValue: '-128' },
  uint8: { encoding: 'u8', nullValue: '255' },
  int16: { encoding: 'i16', nullValue: '-32768' },
  uint16: { encoding: 'u16', nullValue: '65535' },
  int32: { encoding: 'i32', nullValue: '-2147483648' },
  uint32: { encoding: 'u32', nullValue: '4294967295' },
  int64: { encoding: 'i64', nullValue: '-9223372036854775808' },
  uint64: { encoding: 'u64', nullValue: '18446744073709551615' },
  float: { encoding: 'f32', nullValue: 'NaN' },
  double: { encoding: 'f64', nullValue: 'NaN' },
};

/** The names of the primitive types, for the advice in error messages. */
export const PRIMITIVE_NAMES = Object.keys(PRIMITIVES).join(', ');

/** The primitive type of this name, or undefined. */
export function primitiveOf(name: string): Primitive | undefined {
  return Object.hasOwn(PRIMITIVES, name) ? PRIMITIVES[name] : undefined;
}
