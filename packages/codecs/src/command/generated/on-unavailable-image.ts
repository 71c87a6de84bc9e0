// SPDX-License-Identifier: Apache-2.0
/**
 * OnUnavailableImage, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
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

export const ON_UNAVAILABLE_IMAGE_CORRELATION_ID_OFFSET = 0;
export const ON_UNAVAILABLE_IMAGE_SUBSCRIPTION_REGISTRATION_ID_OFFSET = 8;
export const ON_UNAVAILABLE_IMAGE_STREAM_ID_OFFSET = 16;
export const ON_UNAVAILABLE_IMAGE_CHANNEL_LENGTH_OFFSET = 20;

/** Bytes of the fixed block, optional fields included. */
export const ON_UNAVAILABLE_IMAGE_BLOCK_LENGTH = 20;
/** Bytes of the shortest valid message. */
export const ON_UNAVAILABLE_IMAGE_MIN_LENGTH = 24;

/**
 * An image of a subscription became unavailable.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                  subscriptionRegistrationId                   |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ImageMessageFlyweight
 */
export class ImageMessageFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Id of the image. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get subscriptionRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set subscriptionRegistrationId(value: number) {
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

  /** Channel URI of the subscription. */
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
    const fields = dissectOnUnavailableImage(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnUnavailableImage', fields);
  }
}

/** The fields of the OnUnavailableImage in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnUnavailableImage(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ImageMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    subscriptionRegistrationId: message.subscriptionRegistrationId,
    streamId: message.streamId,
    channel: message.channel,
  };
}

export const ON_UNAVAILABLE_IMAGE_LAYOUT: MessageLayout<ImageMessageFlyweight> = {
  name: 'OnUnavailableImage',
  minLength: ON_UNAVAILABLE_IMAGE_MIN_LENGTH,
  Flyweight: ImageMessageFlyweight,
  dissect: dissectOnUnavailableImage,
};
