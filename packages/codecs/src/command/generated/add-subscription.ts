// SPDX-License-Identifier: Apache-2.0
/**
 * AddSubscription, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file.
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

export const ADD_SUBSCRIPTION_CLIENT_ID_OFFSET = 0;
export const ADD_SUBSCRIPTION_CORRELATION_ID_OFFSET = 8;
export const ADD_SUBSCRIPTION_REGISTRATION_CORRELATION_ID_OFFSET = 16;
export const ADD_SUBSCRIPTION_STREAM_ID_OFFSET = 24;
export const ADD_SUBSCRIPTION_CHANNEL_LENGTH_OFFSET = 28;

/** Bytes of the fixed block, optional fields included. */
export const ADD_SUBSCRIPTION_BLOCK_LENGTH = 28;
/** Bytes of the shortest valid message. */
export const ADD_SUBSCRIPTION_MIN_LENGTH = 32;

/**
 * Adds a subscription.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                   registrationCorrelationId                   |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/SubscriptionMessageFlyweight
 */
export class SubscriptionMessageFlyweight implements Flyweight {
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

  /** -1. */
  get registrationCorrelationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set registrationCorrelationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** The field at offset 24. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 32;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  /** Channel URI. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset + 28;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number): number {
    return 32 + channelLength;
  }

  get encodedLength(): number {
    return this.channelOffset - this.offset + this.channelLength;
  }

  validate(length: number): string | undefined {
    if (length < 32 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 28, 4, length) < 0) {
      return fieldTooShortError('channel', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectAddSubscription(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('AddSubscription', fields);
  }
}

/** The fields of the AddSubscription in `length` bytes, or the problem that keeps them from being read. */
export function dissectAddSubscription(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new SubscriptionMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    registrationCorrelationId: message.registrationCorrelationId,
    streamId: message.streamId,
    channel: message.channel,
  };
}

export const ADD_SUBSCRIPTION_LAYOUT: MessageLayout<SubscriptionMessageFlyweight> = {
  name: 'AddSubscription',
  minLength: ADD_SUBSCRIPTION_MIN_LENGTH,
  Flyweight: SubscriptionMessageFlyweight,
  dissect: dissectAddSubscription,
};
