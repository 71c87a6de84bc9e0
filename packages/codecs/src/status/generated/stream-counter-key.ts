// SPDX-License-Identifier: Apache-2.0
/**
 * StreamCounterKey, generated from tools/codegen/tables/status/counter-keys.layout.ts: change the table, never this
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

export const STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET = 0;
export const STREAM_COUNTER_KEY_SESSION_ID_OFFSET = 8;
export const STREAM_COUNTER_KEY_STREAM_ID_OFFSET = 12;
export const STREAM_COUNTER_KEY_CHANNEL_LENGTH_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const STREAM_COUNTER_KEY_BLOCK_LENGTH = 16;
/** Bytes of the shortest valid message. */
export const STREAM_COUNTER_KEY_MIN_LENGTH = 20;

/**
 * Key of a counter of a publication, an image or a subscriber.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                        registrationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-driver/StreamCounter
 */
export class StreamCounterKeyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** The field at offset 0. */
  get registrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set registrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 20;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  /** Channel URI, truncated to fit the key. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset + 16;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number): number {
    return 20 + channelLength;
  }

  get encodedLength(): number {
    return this.channelOffset - this.offset + this.channelLength;
  }

  validate(length: number): string | undefined {
    if (length < 20 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 16, 4, length) < 0) {
      return fieldTooShortError('channel', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectStreamCounterKey(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('StreamCounterKey', fields);
  }
}

/** The fields of the StreamCounterKey in `length` bytes, or the problem that keeps them from being read. */
export function dissectStreamCounterKey(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new StreamCounterKeyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    registrationId: message.registrationId,
    sessionId: message.sessionId,
    streamId: message.streamId,
    channel: message.channel,
  };
}

export const STREAM_COUNTER_KEY_LAYOUT: MessageLayout<StreamCounterKeyFlyweight> = {
  name: 'StreamCounterKey',
  minLength: STREAM_COUNTER_KEY_MIN_LENGTH,
  Flyweight: StreamCounterKeyFlyweight,
  dissect: dissectStreamCounterKey,
};
