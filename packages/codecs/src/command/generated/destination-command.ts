// SPDX-License-Identifier: Apache-2.0
/**
 * DestinationCommand, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this
 * file.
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

export const DESTINATION_COMMAND_CLIENT_ID_OFFSET = 0;
export const DESTINATION_COMMAND_CORRELATION_ID_OFFSET = 8;
export const DESTINATION_COMMAND_RESOURCE_REGISTRATION_ID_OFFSET = 16;
export const DESTINATION_COMMAND_CHANNEL_LENGTH_OFFSET = 24;

/** Bytes of the fixed block, optional fields included. */
export const DESTINATION_COMMAND_BLOCK_LENGTH = 24;
/** Bytes of the shortest valid message. */
export const DESTINATION_COMMAND_MIN_LENGTH = 28;

/**
 * Adds or removes a destination of a publication or of a subscription.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                    resourceRegistrationId                     |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/DestinationMessageFlyweight
 */
export class DestinationMessageFlyweight implements Flyweight {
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

  /** Registration id of the publication or subscription. */
  get resourceRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set resourceRegistrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 28;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  /** Channel URI. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset + 24;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number): number {
    return 28 + channelLength;
  }

  get encodedLength(): number {
    return this.channelOffset - this.offset + this.channelLength;
  }

  validate(length: number): string | undefined {
    if (length < 28 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 24, 4, length) < 0) {
      return fieldTooShortError('channel', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectDestinationCommand(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('DestinationCommand', fields);
  }
}

/** The fields of the DestinationCommand in `length` bytes, or the problem that keeps them from being read. */
export function dissectDestinationCommand(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new DestinationMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    resourceRegistrationId: message.resourceRegistrationId,
    channel: message.channel,
  };
}

export const DESTINATION_COMMAND_LAYOUT: MessageLayout<DestinationMessageFlyweight> = {
  name: 'DestinationCommand',
  minLength: DESTINATION_COMMAND_MIN_LENGTH,
  Flyweight: DestinationMessageFlyweight,
  dissect: dissectDestinationCommand,
};
