// SPDX-License-Identifier: Apache-2.0
/** The layout of a message, as data. Generated code and `aeron-sbe print` both use it to turn bytes into JSON. */
import type { FixedTextEncoding } from './values.ts';

/** A value in JSON. */
export type SbeJsonValue = null | boolean | number | string | readonly SbeJsonValue[] | SbeJson;

/** The JSON form of a message, a group element or a composite. */
export interface SbeJson {
  readonly [field: string]: SbeJsonValue;
}

/** How a single value is encoded. */
export type SbeEncoding = 'char' | 'i8' | 'u8' | 'i16' | 'u16' | 'i32' | 'u32' | 'i64' | 'u64' | 'f32' | 'f64';

/** The layout of a numeric field in a message header or a group header. */
export interface SbeNumberLayout {
  /** The offset in bytes from the start of the header. */
  readonly offset: number;
  readonly encoding: SbeEncoding;
  /** The number's value if it is a constant, which is not encoded in the message. */
  readonly constant?: number;
}

/** The layout of a fixed-length field. It has either `composite` or `encoding`. */
export interface SbeFieldLayout {
  readonly name: string;
  /** The offset in bytes from the start of the block of fixed fields. */
  readonly offset: number;
  readonly encoding?: SbeEncoding;
  /** Number of elements of an array, or bytes of text. */
  readonly count?: number;
  /** How the values appear in JSON. By default, they appear as numbers. */
  readonly as?: FixedTextEncoding | 'bytes' | 'boolean';
  /** For an enumeration, maps each name to its encoded value. */
  readonly names?: Readonly<Record<string, number | bigint | string>>;
  /** For a bit set, maps each flag name to its mask. */
  readonly flags?: Readonly<Record<string, number | bigint>>;
  /** The flags that later schema versions added, each with the version that introduced it. */
  readonly newerFlags?: readonly { readonly mask: bigint; readonly sinceVersion: number }[];
  readonly composite?: SbeLayout;
  readonly nullValue?: number | bigint;
  /** Whether the field is optional. If so, `nullValue` appears as null in JSON. */
  readonly isOptional?: boolean;
  readonly sinceVersion?: number;
}

/** A repeating group. */
export interface SbeGroupLayout {
  readonly name: string;
  /** The length of the group header in bytes. */
  readonly headerLength: number;
  readonly blockLength: SbeNumberLayout;
  readonly count: SbeNumberLayout;
  /** The length in bytes of an element's fixed fields, in the current schema version. */
  readonly elementBytes: number;
  readonly elements: SbeLayout;
  readonly sinceVersion?: number;
}

/** Variable-length data. */
export interface SbeDataLayout {
  readonly name: string;
  readonly lengthEncoding: SbeEncoding;
  readonly as: FixedTextEncoding | 'bytes';
  readonly sinceVersion?: number;
}

/** The layout of a message, a group element or a composite. */
export interface SbeLayout {
  readonly fields?: readonly SbeFieldLayout[];
  readonly constants?: SbeJson;
  readonly groups?: readonly SbeGroupLayout[];
  readonly data?: readonly SbeDataLayout[];
  /** Whether this is a composite of `mantissa` and `exponent`. */
  readonly isDecimal?: boolean;
}
