// SPDX-License-Identifier: Apache-2.0
/**
 * ChannelCounterKey, generated from tools/codegen/tables/status/counter-keys.layout.ts: change the table, never this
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

export const CHANNEL_COUNTER_KEY_CHANNEL_LENGTH_OFFSET = 0;

/** Bytes of the fixed block, optional fields included. */
export const CHANNEL_COUNTER_KEY_BLOCK_LENGTH = 0;
/** Bytes of the shortest valid message. */
export const CHANNEL_COUNTER_KEY_MIN_LENGTH = 4;

/**
 * Key of a channel status counter.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *     4 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-driver/ChannelEndpointStatus
 */
export class ChannelCounterKeyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 4;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset);
  }

  /** Channel URI, truncated to fit the key. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number): number {
    return 4 + channelLength;
  }

  get encodedLength(): number {
    return this.channelOffset - this.offset + this.channelLength;
  }

  validate(length: number): string | undefined {
    if (length < 4 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 0, 4, length) < 0) {
      return fieldTooShortError('channel', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectChannelCounterKey(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('ChannelCounterKey', fields);
  }
}

/** The fields of the ChannelCounterKey in `length` bytes, or the problem that keeps them from being read. */
export function dissectChannelCounterKey(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ChannelCounterKeyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    channel: message.channel,
  };
}

export const CHANNEL_COUNTER_KEY_LAYOUT: MessageLayout<ChannelCounterKeyFlyweight> = {
  name: 'ChannelCounterKey',
  minLength: CHANNEL_COUNTER_KEY_MIN_LENGTH,
  Flyweight: ChannelCounterKeyFlyweight,
  dissect: dissectChannelCounterKey,
};
