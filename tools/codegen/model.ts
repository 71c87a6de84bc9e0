// SPDX-License-Identifier: Apache-2.0
/**
 * The description of a message layout. The front ends (layout tables and SBE schemas) create it, and the emitter reads
 * it. It is plain data with all offsets resolved.
 */

/** Fixed-size integers. In the API, `i64` is a number (exact to 2^53) and `opaque64` a bigint. */
export type Primitive = 'i8' | 'u8' | 'i16' | 'u16' | 'i32' | 'i64' | 'opaque64';

export const PRIMITIVE_LENGTH: Readonly<Record<Primitive, number>> = {
  i8: 1,
  u8: 1,
  i16: 2,
  u16: 2,
  i32: 4,
  i64: 8,
  opaque64: 8,
};

/** One bit of a flags field. `mask` is within the lowest 32 bits. */
export interface FlagBit {
  readonly name: string;
  readonly mask: number;
}

/** A field at a fixed offset. */
export interface FixedField {
  readonly name: string;
  /** `bytes` are raw bytes. `reserved` bytes are not read. */
  readonly type: Primitive | 'bytes' | 'reserved';
  /** Bytes from the start of the message. */
  readonly offset: number;
  /** Bytes. */
  readonly length: number;
  readonly doc: string;
  readonly flags: readonly FlagBit[];
  /**
   * How to detect an optional field at the end of the block: by the received length of the message, or from another
   * field that holds the length.
   */
  readonly presence: 'always' | 'receivedLength' | { readonly lengthField: string };
}

/** A length-prefixed field after the fixed block. */
export interface TailField {
  readonly name: string;
  readonly encoding: 'ascii' | 'bytes';
  readonly prefix: 'i16' | 'i32';
  readonly doc: string;
}

export interface MessageLayout {
  /** PascalCase. */
  readonly name: string;
  /** UPPER_SNAKE start of each constant. */
  readonly prefix: string;
  readonly doc: string;
  /** The class or struct of Java Aeron with the same layout. */
  readonly source: string;
  /** `offsets`: emits only constants, because the fields need ordered or atomic accesses. */
  readonly kind: 'message' | 'offsets';
  readonly fields: readonly FixedField[];
  /** Variable-length fields in order; each starts at a multiple of 4 from the start of the message. */
  readonly tail: readonly TailField[];
  /** Bytes of the fixed block, optional fields included. */
  readonly blockLength: number;
  /** Consecutive messages of this kind start at multiples of it. 1 if the protocol does not specify it. */
  readonly alignment: number;
}

/** Bytes of the fixed block without its optional fields. */
export function requiredBlockLength(layout: MessageLayout): number {
  const optional = layout.fields.find((field) => field.presence !== 'always');
  return optional === undefined ? layout.blockLength : optional.offset;
}

/** Bytes of the shortest valid message: no optional fields, each variable-length field empty. */
export function minimumLength(layout: MessageLayout): number {
  return layout.tail.reduce((length, field) => length + PRIMITIVE_LENGTH[field.prefix], requiredBlockLength(layout));
}

/** A flyweight has the name of Java's class, unless we have one layout for each version of IP. */
export function className({ name, source }: MessageLayout): string {
  const javaName = /(\w+)Flyweight$/.exec(source)?.[1];
  return `${javaName === undefined || /Ipv[46]$/.test(name) ? name : javaName}Flyweight`;
}
