// SPDX-License-Identifier: Apache-2.0
/** AddCounter, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  align4,
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  padTo4,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const ADD_COUNTER_CLIENT_ID_OFFSET = 0;
export const ADD_COUNTER_CORRELATION_ID_OFFSET = 8;
export const ADD_COUNTER_TYPE_ID_OFFSET = 16;
export const ADD_COUNTER_KEY_LENGTH_OFFSET = 20;

/** Bytes of the fixed block, optional fields included. */
export const ADD_COUNTER_BLOCK_LENGTH = 20;
/** Bytes of the shortest valid message. */
export const ADD_COUNTER_MIN_LENGTH = 28;

/**
 * Adds a counter that exists until it is removed or its client closes.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                            typeId                             |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                      keyLength (4 bytes)                      |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                        key (bytes) ...                        |
 *       +---------------+---------------+---------------+---------------+
 *       |                     labelLength (4 bytes)                     |
 *       +---------------+---------------+---------------+---------------+
 *       |                       label (ASCII) ...                       |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/CounterMessageFlyweight
 */
export class CounterMessageFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Id of the client. */
  get clientId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set clientId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** Assigned by the client. The response contains it. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** The field at offset 16. */
  get typeId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set typeId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** Where the bytes of `key` start in the buffer. */
  get keyOffset(): number {
    return this.offset + 24;
  }

  /** Bytes of `key`. */
  get keyLength(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  /** At most 112 bytes. */
  get key(): Uint8Array {
    return this.buffer.subarray(this.keyOffset, this.keyLength);
  }

  set key(value: Uint8Array) {
    const lengthOffset = this.offset + 20;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putUint8Array(lengthOffset + 4, value);
    padTo4(this.buffer, lengthOffset + 4, value.length);
  }

  /** Where the bytes of `label` start in the buffer. */
  get labelOffset(): number {
    return this.keyOffset + align4(this.keyLength) + 4;
  }

  /** Bytes of `label`. */
  get labelLength(): number {
    return this.buffer.getInt32(this.keyOffset + align4(this.keyLength));
  }

  /** At most 380 bytes. Set it after the fields before it, whose lengths decide where it is. */
  get label(): string {
    return this.buffer.getAscii(this.labelOffset, this.labelLength);
  }

  set label(value: string) {
    const lengthOffset = this.keyOffset + align4(this.keyLength);
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(keyLength: number, labelLength: number): number {
    return 28 + align4(keyLength) + labelLength;
  }

  get encodedLength(): number {
    return this.labelOffset - this.offset + this.labelLength;
  }

  validate(length: number): string | undefined {
    if (length < 28 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    const keyEnd = varDataEnd(this.buffer, this.offset, 20, 4, length);
    if (keyEnd < 0) {
      return fieldTooShortError('key', length);
    }
    if (varDataEnd(this.buffer, this.offset, align4(keyEnd), 4, length) < 0) {
      return fieldTooShortError('label', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectAddCounter(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('AddCounter', fields);
  }
}

/** The fields of the AddCounter in `length` bytes, or the problem that keeps them from being read. */
export function dissectAddCounter(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new CounterMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    typeId: message.typeId,
    key: message.key,
    label: message.label,
  };
}

export const ADD_COUNTER_LAYOUT: MessageLayout<CounterMessageFlyweight> = {
  name: 'AddCounter',
  minLength: ADD_COUNTER_MIN_LENGTH,
  Flyweight: CounterMessageFlyweight,
  dissect: dissectAddCounter,
};
