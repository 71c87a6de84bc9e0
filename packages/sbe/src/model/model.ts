// SPDX-License-Identifier: Apache-2.0
/**
 * The model of an SBE schema, with every type and offset resolved. It is built either from an XML schema file or from
 * this repository's schema tables, and it is the only input of the code generator. An SBE message is a header, a block
 * of fixed fields, repeating groups, and variable-length data, in that order.
 */

/** Encodings of numbers. */
export type Encoding = 'i8' | 'u8' | 'i16' | 'u16' | 'i32' | 'u32' | 'i64' | 'u64' | 'f32' | 'f64';

/** The length in bytes of a value in each encoding. */
export const ENCODING_LENGTH: Readonly<Record<Encoding, number>> = {
  i8: 1,
  u8: 1,
  i16: 2,
  u16: 2,
  i32: 4,
  u32: 4,
  i64: 8,
  u64: 8,
  f32: 4,
  f64: 8,
};

/** Encodings of text. */
export type TextEncoding = 'ascii' | 'latin1' | 'utf8';

/** The TypeScript type that a fixed field has in the generated class. */
export type FieldType =
  /**
   * A `number`, which is exact up to 2^53. If `withExact` is set, the field also has a bigint getter, and its setter
   * also takes bigints. If `isWide` is set (only for a little-endian i64), a value beyond 2^53 is returned as a bigint
   * instead of being rounded.
   */
  | { readonly kind: 'number'; readonly encoding: Encoding; readonly withExact: boolean; readonly isWide?: boolean }
  /** A 64-bit `bigint`. With `withNumber`, the field also has a number getter, and its setter also takes numbers. */
  | { readonly kind: 'bigint'; readonly encoding: 'i64' | 'u64'; readonly withNumber: boolean }
  /** A `boolean`. The encoded value 1 means true. */
  | { readonly kind: 'boolean'; readonly encoding: Encoding }
  /** A string of one character. */
  | { readonly kind: 'char' }
  /**
   * A value of an enumeration. If `isOpen` is set, its TypeScript type is `number`, because a peer may send a value
   * that the enumeration does not list.
   */
  | { readonly kind: 'enum'; readonly encoding: Encoding | 'char'; readonly name: string; readonly isOpen: boolean }
  /** Text of a fixed length, padded with zeros. */
  | { readonly kind: 'text'; readonly encoding: TextEncoding }
  /** A fixed number of bytes. */
  | { readonly kind: 'bytes' }
  /** An array of fixed length. Its elements are numbers, or bigints if `isBigint` is set for a 64-bit encoding. */
  | { readonly kind: 'array'; readonly encoding: Encoding; readonly count: number; readonly isBigint: boolean }
  /** An SBE composite: a named type that groups several fields. */
  | { readonly kind: 'composite'; readonly name: string };

/**
 * The range of values that a field, or each of its elements, may have. The limits are decimal strings. For a character
 * field, they are character codes.
 */
export interface Range {
  readonly min: string;
  readonly max: string;
  /**
   * The value that means "no value". A required member of a composite also has a null value, which is written when the
   * whole composite is omitted.
   */
  readonly nullValue: string;
}

/** A field at a fixed offset in a block. */
export interface Field {
  readonly name: string;
  readonly type: FieldType;
  /** Bytes from the start of the block. */
  readonly offset: number;
  /** Length in bytes. */
  readonly length: number;
  readonly doc: string;
  /** First schema version that has the field. */
  readonly sinceVersion: number;
  /**
   * The expression that the generated getter returns for a missing value. A value is missing if the sender's schema
   * version does not have the field, or if the field holds `nullValue`.
   */
  readonly absent: string;
  /** The encoding of "no value", as source text: a number, a bigint or NaN. Undefined if there is always a value. */
  readonly nullValue: string | undefined;
  /** The range that setters accept. Without a range, setters check nothing. */
  readonly range?: Range | undefined;
  /** The name of the SBE set, if the field is a bit set of flags. */
  readonly flags?: string | undefined;
  /** This field's enumeration values or set flags that were added after the first schema version. */
  readonly newerValues?: readonly NewerValue[] | undefined;
}

/** A value of an enumeration, or a flag of a set, that a later version added. */
export interface NewerValue {
  readonly name: string;
  /** The value, or the mask of the flag, as source text. */
  readonly value: string;
  readonly sinceVersion: number;
}

/** A field that is not on the wire, because it always has the same value. */
export interface Constant {
  readonly name: string;
  /** The value as source text. */
  readonly value: string;
  /** Type as source text. */
  readonly type: string;
  /** The value as it appears in JSON output. */
  readonly json: string | number | boolean;
  readonly doc: string;
}

/** Length-prefixed data after the block and its groups. */
export interface Data {
  readonly name: string;
  readonly encoding: TextEncoding | 'bytes';
  readonly lengthEncoding: 'u8' | 'u16' | 'u32' | 'u64';
  /** The most bytes that the setter accepts. If undefined, the setter checks neither the length nor the characters. */
  readonly maxLength?: number;
  readonly doc: string;
  readonly sinceVersion: number;
}

/** How the fixed fields of a block were laid out in earlier versions. */
export interface BlockHistory {
  /** The earlier block lengths, in ascending version order. Each applies to the versions below its `beforeVersion`. */
  readonly earlierLengths: readonly { readonly beforeVersion: number; readonly blockLength: number }[];
  /** Incompatible layout changes. Messages can't be encoded for a schema version below `beforeVersion`. */
  readonly breakingChanges: readonly { readonly beforeVersion: number; readonly reason: string }[];
}

/** Fixed fields, groups and data: a message without its header, or one element of a group. */
export interface Block {
  /** The total length of the fixed fields, in bytes. */
  readonly blockLength: number;
  readonly fields: readonly Field[];
  readonly constants: readonly Constant[];
  readonly groups: readonly Group[];
  readonly data: readonly Data[];
  /** The layouts in earlier versions. Undefined for internal schemas, which only write their current version. */
  readonly history?: BlockHistory;
}

/** A numeric field in the header of a message or group, such as the block length. */
export interface HeaderField {
  readonly offset: number;
  readonly encoding: Encoding;
  /** The value of the number, if it is a constant and therefore not encoded. */
  readonly constant?: number;
}

/** A repeating group. */
export interface Group extends Block {
  readonly name: string;
  readonly doc: string;
  readonly sinceVersion: number;
  /** The generated class's name. Default: the name of the enclosing message or group, followed by this group's name. */
  readonly className?: string;
  /** The minimum and maximum number of elements. */
  readonly counts?: readonly [min: number, max: number];
  /** The layout of the group's header, which precedes the elements. */
  readonly header: { readonly length: number; readonly blockLength: HeaderField; readonly count: HeaderField };
}

/** The layout of the header that precedes each message. */
export interface MessageHeader {
  readonly length: number;
  readonly blockLength: HeaderField;
  readonly templateId: HeaderField;
  readonly schemaId: HeaderField;
  readonly version: HeaderField;
}

/** The properties that all messages of a schema share. */
export interface Schema {
  /** The schema's name in PascalCase. Generated names that belong to the whole schema start with this name. */
  readonly name: string;
  readonly id: number;
  readonly version: number;
  readonly doc: string;
  /** Where the schema is defined. The generated docstrings cite this text. */
  readonly source: string;
  readonly isLittleEndian: boolean;
  /**
   * Whether the generated messages have `toJSON`, `encode` and `decode`, can write earlier versions, and clear their
   * unused bytes. This is false for this repository's internal schemas. The code of those schemas must stay small,
   * because every server loads it. Their unused bytes must not be cleared, because some files store other data there.
   */
  readonly isUserSchema: boolean;
  readonly header: MessageHeader;
}

/** The type name and file name of a generated definition. */
export interface Named {
  readonly name: string;
  /** Name of the file without its extension. Default: `name` in kebab case. */
  readonly module?: string;
}

/** An enumeration. */
export interface Enumeration extends Named {
  readonly kind: 'sbe-enum';
  readonly doc: string;
  readonly encoding: Encoding | 'char';
  /** The members of the enumeration. Each `value` is a TypeScript literal. */
  readonly values: readonly { readonly name: string; readonly value: string; readonly doc: string }[];
}

/** An SBE set: flags that are stored as the bits of one number. */
export interface FlagSet extends Named {
  readonly kind: 'sbe-set';
  readonly doc: string;
  readonly encoding: Encoding;
  readonly bits: readonly { readonly name: string; readonly bit: number; readonly doc: string }[];
}

/** An SBE composite: a type that groups several fields. */
export interface Composite extends Named {
  readonly kind: 'sbe-composite';
  readonly schema: Schema;
  readonly doc: string;
  /** Length in bytes. */
  readonly length: number;
  readonly fields: readonly Field[];
  readonly constants: readonly Constant[];
}

/** A message. */
export interface Message extends Block, Named {
  readonly kind: 'sbe-message';
  readonly schema: Schema;
  readonly templateId: number;
  readonly sinceVersion: number;
  readonly doc: string;
  /**
   * Whether to emit constants for the offsets of the fields. The constants are needed by code that also accesses the
   * fields with atomic or ordered operations.
   */
  readonly withOffsets: boolean;
}

/** A definition that is generated into its own file. */
export type Definition = Enumeration | FlagSet | Composite | Message;

const u16At = (offset: number): HeaderField => ({ offset, encoding: 'u16' });

/** The standard SBE message header, which most schemas use. */
export const STANDARD_HEADER: MessageHeader = {
  length: 8,
  blockLength: u16At(0),
  templateId: u16At(2),
  schemaId: u16At(4),
  version: u16At(6),
};

/** The group header that most schemas use. */
export const STANDARD_GROUP_HEADER: Group['header'] = { length: 4, blockLength: u16At(0), count: u16At(2) };
