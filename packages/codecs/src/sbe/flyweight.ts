// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that generated SBE messages share. A message is a window on a buffer. It owns nothing, and it is moved to
 * the next message by wrapping again.
 */
import type { AtomicBuffer } from '@aeron/core/portable';
import { toHex } from '../base/flyweight.ts';

export { NO_BUFFER, tooShort, tooShortFor } from '../base/flyweight.ts';
export * from './data.ts';
export * from './values.ts';

/** A window on one SBE message. */
export interface SbeFlyweight {
  readonly buffer: AtomicBuffer;
  /** Where the message starts, with its header if it has one. */
  readonly messageStart: number;
  /** Where the fixed fields start. */
  readonly offset: number;
  /** Bytes of the fixed fields as the sender has them. A newer sender has more of them, an older one fewer. */
  readonly actingBlockLength: number;
  /** Schema version of the sender. */
  readonly actingVersion: number;
  /**
   * Starts a new message at `offset` and writes its header. Then set all fixed fields, and the groups and
   * variable-length fields in the order of the schema. A variable-length field that is not set is empty.
   */
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this;
  /**
   * Moves to a message that begins with a header at `offset`. Call `validate` before reading a message from outside.
   */
  wrap(buffer: AtomicBuffer, offset: number): this;
  /**
   * Moves to a message without a header, as files have it. The sender's block length and version are ours by default.
   */
  wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength?: number, version?: number): this;
  /**
   * Checks that all fields lie inside the message.
   *
   * @param length bytes of the message as received, from where it was wrapped.
   * @returns what is wrong, or undefined.
   */
  validate(length: number): string | undefined;
  /** Bytes of the message from where it was wrapped, so with its header if it has one. */
  readonly encodedLength: number;
  /** A copy of all fields, which stays valid when the buffer is used again. */
  toObject(): object;
  /** Name and fields as text, or what is wrong with the message. */
  toString(): string;
}

/** `Name{field=value …}` for a message that is wrapped; what is wrong with it in place of the fields. */
export function describeMessage(name: string, message: SbeFlyweight): string {
  const problem = message.validate(message.buffer.capacity - message.messageStart);
  return `${name}${problem === undefined ? formatValue(message.toObject()) : `{problem=${problem}}`}`;
}

function formatValue(value: unknown): string {
  if (value instanceof Uint8Array) {
    return toHex(value);
  }
  if (Array.isArray(value)) {
    return `[${value.map(formatValue).join(' ')}]`;
  }
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([name, field]) => `${name}=${formatValue(field)}`);
    return `{${fields.join(' ')}}`;
  }
  return String(value);
}
