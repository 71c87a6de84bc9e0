// SPDX-License-Identifier: Apache-2.0
/**
 * An SBE schema with every type and offset resolved. Both front ends (schema files, and the tables of this repository)
 * produce it, and the emitter reads only this. An SBE message is a header, a block of fixed fields, repeating groups,
 * and variable-length data, in that order.
 */

/** Encodings of numbers. */
export type Encoding = 'i8' | 'u8' | 'i16' | 'u16' | 'i32' | 'u32' | 'i64' | 'u64' | 'f32' | 'f64';

/** Bytes of each encoding. */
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

/** How a fixed field is presented to the user of the generated class. */
export type FieldType =
  /**
   * `number`; exact to 2^53. `withExact` adds a getter with all 64 bits, and bigints can be set, too.
   * `isWide`, for a little-endian i64: a value beyond 2^53 is a bigint, so that none is rounded.
   */
  | { readonly kind: 'number'; readonly encoding: Encoding; readonly withExact: boolean; readonly isWide?: boolean }
  /** `bigint` with all 64 bits. `withNumber` adds a getter that returns a number, and numbers can be set, too. */
  | { readonly kind: 'bigint'; readonly encoding: 'i64' | 'u64'; readonly withNumber: boolean }
  /** `boolean`: true for 1. */
  | { readonly kind: 'boolean'; readonly encoding: Encoding }
  /** A string of one character. */
  | { readonly kind: 'char' }
  /**
   * One of the values of an enumeration. `isOpen`: the type in the API is `number`, because a peer may send any other
   * value.
   */
  | { readonly kind: 'enum'; readonly encoding: Encoding | 'char'; readonly name: string; readonly isOpen: boolean }
  /** Text of a fixed length, filled up with zeros. */
  | { readonly kind: 'text'; readonly encoding: TextEncoding }
  /** A fixed number of bytes. */
  | { readonly kind: 'bytes' }
  /** A fixed number of numbers, or of bigints for 64-bit encodings if `isBigint`. */
  | { readonly kind: 'array'; readonly encoding: Encoding; readonly count: number; readonly isBigint: boolean }
  /** Several fields as one. */
  | { readonly kind: 'composite'; readonly name: string };

/** The values of a field, or of each of its elements, as decimal text. Characters are given by their codes. */
export interface Range {
  readonly min: string;
  readonly max: string;
  /** Written for "no value". A required member of a composite has one too, for a composite that is left out. */
  readonly nullValue: string;
}

/** A field at a fixed place of a block. */
export interface Field {
  readonly name: string;
  readonly type: FieldType;
  /** Bytes from the start of the block. */
  readonly offset: number;
  /** Bytes. */
  readonly length: number;
  readonly doc: string;
  /** First schema version that has the field. */
  readonly sinceVersion: number;
  /** What the getter returns if the sender's version does not have the field, and for `nullValue`. Source text. */
  readonly absent: string;
  /** What stands for no value on the wire, if the field can have none: a number or bigint as source text, or NaN. */
  readonly nullValue: string | undefined;
  /** What setters accept. Without it they check nothing. */
  readonly range?: Range | undefined;
  /** Name of the set, if the number consists of flags. */
  readonly flags?: string | undefined;
}

/** A field that is not on the wire, because it always has the same value. */
export interface Constant {
  readonly name: string;
  /** Source text. */
  readonly value: string;
  /** Type as source text. */
  readonly type: string;
  /** The value in JSON. */
  readonly json: string | number | boolean;
  readonly doc: string;
}

/** Length-prefixed data behind the block and its groups. */
export interface Data {
  readonly name: string;
  readonly encoding: TextEncoding | 'bytes';
  readonly lengthEncoding: 'u8' | 'u16' | 'u32' | 'u64';
  /** Most bytes that the setter accepts. Without it the setter does not check the characters either. */
  readonly maxLength?: number;
  readonly doc: string;
  readonly sinceVersion: number;
}

/** Fixed fields, groups and data: a message without its header, or one element of a group. */
export interface Block {
  /** Bytes of the fixed fields. */
  readonly blockLength: number;
  readonly fields: readonly Field[];
  readonly constants: readonly Constant[];
  readonly groups: readonly Group[];
  readonly data: readonly Data[];
}

/** A number in the header of a message or of a group. */
export interface HeaderNumber {
  readonly offset: number;
  readonly encoding: Encoding;
  /** The value, if it is not on the wire. */
  readonly constant?: number;
}

/** A repeating group. */
export interface Group extends Block {
  readonly name: string;
  readonly doc: string;
  readonly sinceVersion: number;
  /** Default: the name of what is around the group, followed by its own. */
  readonly className?: string;
  /** Least and most elements. */
  readonly counts?: readonly [min: number, max: number];
  /** What is in front of the elements. */
  readonly header: { readonly length: number; readonly blockLength: HeaderNumber; readonly count: HeaderNumber };
}

/** What is in front of each message. */
export interface MessageHeader {
  readonly length: number;
  readonly blockLength: HeaderNumber;
  readonly templateId: HeaderNumber;
  readonly schemaId: HeaderNumber;
  readonly version: HeaderNumber;
}

/** What all messages of a schema share. */
export interface Schema {
  /** PascalCase; starts the names of what belongs to the whole schema. */
  readonly name: string;
  readonly id: number;
  readonly version: number;
  readonly doc: string;
  /** Where the schema is written down, for docstrings. */
  readonly source: string;
  readonly isLittleEndian: boolean;
  /**
   * Whether messages have `toJSON` and clear their unused bytes. Those of our own tables do not: they are loaded by
   * every server, and files keep other data between their fields.
   */
  readonly isForUsers: boolean;
  readonly header: MessageHeader;
}

/** What has a file of its own. */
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
  /** Values as source text. */
  readonly values: readonly { readonly name: string; readonly value: string; readonly doc: string }[];
}

/** Flags that share a number. */
export interface FlagSet extends Named {
  readonly kind: 'sbe-set';
  readonly doc: string;
  readonly encoding: Encoding;
  readonly bits: readonly { readonly name: string; readonly bit: number; readonly doc: string }[];
}

/** Several fields as one type. */
export interface Composite extends Named {
  readonly kind: 'sbe-composite';
  readonly schema: Schema;
  readonly doc: string;
  /** Bytes. */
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
   * Whether constants for the offsets of the fields are wanted, for fields that are also reached with ordered accesses.
   */
  readonly withOffsets: boolean;
}

/** Everything that gets a file of its own. */
export type Definition = Enumeration | FlagSet | Composite | Message;

const u16At = (offset: number): HeaderNumber => ({ offset, encoding: 'u16' });

/** The header that most schemas have. */
export const STANDARD_HEADER: MessageHeader = {
  length: 8,
  blockLength: u16At(0),
  templateId: u16At(2),
  schemaId: u16At(4),
  version: u16At(6),
};

/** The header of a group that most schemas have. */
export const STANDARD_GROUP_HEADER: Group['header'] = { length: 4, blockLength: u16At(0), count: u16At(2) };
