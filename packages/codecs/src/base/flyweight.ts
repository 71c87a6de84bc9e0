// SPDX-License-Identifier: Apache-2.0
/**
 * The interface of all generated flyweights, and the operations on variable-length fields that they share. A flyweight
 * reads and writes a message in place. It owns no memory, and is wrapped again for each message. It must not trust any
 * length in the message.
 */
import { AtomicBuffer } from '@aeron/core/internal-portable';

/** The buffer of a flyweight before it is wrapped: any access throws a RangeError. */
export const NO_BUFFER: AtomicBuffer = AtomicBuffer.allocate(0);

/** A message's fields by name, for event logging and debugging. A malformed message has only the field `problem`. */
export type DissectedFields = Readonly<Record<string, number | bigint | boolean | string | Uint8Array>>;

/** Reads and writes messages of one layout in place. */
export interface Flyweight {
  readonly buffer: AtomicBuffer;
  /** Offset of the message in the buffer, in bytes. */
  readonly offset: number;
  /** Points the flyweight at a message, without reading or validating it. @param offset in bytes. */
  wrap(buffer: AtomicBuffer, offset: number): this;
  /**
   * Checks that the received message is long enough for all of its fields, including those of variable length. Call it
   * before reading any field of a message from another process.
   *
   * @param length of the received message in bytes.
   * @returns an error message in Java Aeron's wording, or undefined if the message is valid.
   */
  validate(length: number): string | undefined;
  /** Length of the message in bytes, computed from its content. */
  readonly encodedLength: number;
  /** Name and fields of the message, or the problem if it is malformed. */
  toString(): string;
}

/** Describes the layout of one message type. The tables of message types consist of these entries. */
export interface MessageLayout<F extends Flyweight = Flyweight> {
  readonly name: string;
  /** Length of the shortest valid message in bytes. */
  readonly minLength: number;
  /** The class, for `new layout.Flyweight()`. */
  readonly Flyweight: {
    /** Creates a flyweight that is not wrapped. */
    new (): F;
  };
  /** Reads all fields of the message of `length` bytes at `offset`. Never throws for malformed messages. */
  readonly dissect: (buffer: AtomicBuffer, offset: number, length: number) => DissectedFields;
}

/** Rounds a length up to a multiple of 4, the alignment of variable-length fields. */
export function align4(length: number): number {
  return (length + 3) & ~3;
}

/**
 * Finds the end of a variable-length field inside a message.
 *
 * @param start offset of the message in the buffer.
 * @param prefixOffset offset of the field's length prefix in the message.
 * @param limit length of the message.
 * @returns the field's end offset in the message, or -1 if the field extends beyond the message.
 */
export function varDataEnd(
  buffer: AtomicBuffer,
  start: number,
  prefixOffset: number,
  prefixLength: 2 | 4,
  limit: number,
): number {
  const dataOffset = prefixOffset + prefixLength;
  if (dataOffset > limit) {
    return -1;
  }
  const length = prefixLength === 4 ? buffer.getInt32(start + prefixOffset) : buffer.getInt16(start + prefixOffset);
  return length < 0 || dataOffset + length > limit ? -1 : dataOffset + length;
}

/** Writes zeros up to the next multiple of 4, so that equal messages have equal bytes. */
export function padTo4(buffer: AtomicBuffer, offset: number, length: number): void {
  for (let i = length; (i & 3) !== 0; i++) {
    buffer.putUint8(offset + i, 0);
  }
}

/** Copies `value` into a field of fixed length, and fills the rest with zeros. */
export function putFixedBytes(buffer: AtomicBuffer, offset: number, length: number, value: Uint8Array): void {
  if (value.length > length) {
    throw new RangeError(`too many bytes: length=${value.length} max=${length}`);
  }
  buffer.putUint8Array(offset, value);
  buffer.setMemory(offset + value.length, length - value.length, 0);
}

/** The error message for a message that ends inside its fixed fields, or exceeds the buffer. */
export function tooShortError(length: number): string {
  return `too short: length=${length}`;
}

/** The error message for a message that ends inside the named field. */
export function fieldTooShortError(field: string, length: number): string {
  return `too short for ${field}: length=${length}`;
}

/** Returns `Name{field=value …}`, with bytes in hexadecimal. */
export function formatFields(name: string, fields: DissectedFields): string {
  const texts = Object.entries(fields).map(([key, value]) => {
    return `${key}=${value instanceof Uint8Array ? toHex(value) : value}`;
  });
  return `${name}{${texts.join(' ')}}`;
}

/** Two hexadecimal digits for each byte. */
export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
