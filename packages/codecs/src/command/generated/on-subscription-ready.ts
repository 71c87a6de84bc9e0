// SPDX-License-Identifier: Apache-2.0
/**
 * OnSubscriptionReady, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const ON_SUBSCRIPTION_READY_CORRELATION_ID_OFFSET = 0;
export const ON_SUBSCRIPTION_READY_CHANNEL_STATUS_COUNTER_ID_OFFSET = 8;

/** Bytes of the fixed block, optional fields included. */
export const ON_SUBSCRIPTION_READY_BLOCK_LENGTH = 12;
/** Bytes of the shortest valid message. */
export const ON_SUBSCRIPTION_READY_MIN_LENGTH = 12;

/**
 * A subscription was added.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                    channelStatusCounterId                     |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/SubscriptionReadyFlyweight
 */
export class SubscriptionReadyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Correlation id of the command. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** -1 on IPC and for spies. */
  get channelStatusCounterId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set channelStatusCounterId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  get encodedLength(): number {
    return 12;
  }

  validate(length: number): string | undefined {
    if (length < 12 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnSubscriptionReady(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnSubscriptionReady', fields);
  }
}

/** The fields of the OnSubscriptionReady in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnSubscriptionReady(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new SubscriptionReadyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    channelStatusCounterId: message.channelStatusCounterId,
  };
}

export const ON_SUBSCRIPTION_READY_LAYOUT: MessageLayout<SubscriptionReadyFlyweight> = {
  name: 'OnSubscriptionReady',
  minLength: ON_SUBSCRIPTION_READY_MIN_LENGTH,
  Flyweight: SubscriptionReadyFlyweight,
  dissect: dissectOnSubscriptionReady,
};
