// SPDX-License-Identifier: Apache-2.0
/**
 * AddPublication, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const ADD_PUBLICATION_CLIENT_ID_OFFSET = 0;
export const ADD_PUBLICATION_CORRELATION_ID_OFFSET = 8;
export const ADD_PUBLICATION_STREAM_ID_OFFSET = 16;
export const ADD_PUBLICATION_CHANNEL_LENGTH_OFFSET = 20;

/** Bytes of the fixed block, optional fields included. */
export const ADD_PUBLICATION_BLOCK_LENGTH = 20;
/** Bytes of the shortest valid message. */
export const ADD_PUBLICATION_MIN_LENGTH = 24;

/**
 * Adds a concurrent or an exclusive publication.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/PublicationMessageFlyweight
 */
export class PublicationMessageFlyweight implements Flyweight {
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
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 24;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  /** Channel URI. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset + 20;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number): number {
    return 24 + channelLength;
  }

  get encodedLength(): number {
    return this.channelOffset - this.offset + this.channelLength;
  }

  validate(length: number): string | undefined {
    if (length < 24 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 20, 4, length) < 0) {
      return fieldTooShortError('channel', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectAddPublication(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('AddPublication', fields);
  }
}

/** The fields of the AddPublication in `length` bytes, or the problem that keeps them from being read. */
export function dissectAddPublication(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new PublicationMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    streamId: message.streamId,
    channel: message.channel,
  };
}

export const ADD_PUBLICATION_LAYOUT: MessageLayout<PublicationMessageFlyweight> = {
  name: 'AddPublication',
  minLength: ADD_PUBLICATION_MIN_LENGTH,
  Flyweight: PublicationMessageFlyweight,
  dissect: dissectAddPublication,
};
