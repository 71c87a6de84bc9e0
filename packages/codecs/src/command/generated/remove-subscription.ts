// SPDX-License-Identifier: Apache-2.0
/**
 * RemoveSubscription, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this
 * file.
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

export const REMOVE_SUBSCRIPTION_CLIENT_ID_OFFSET = 0;
export const REMOVE_SUBSCRIPTION_CORRELATION_ID_OFFSET = 8;
export const REMOVE_SUBSCRIPTION_REGISTRATION_ID_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const REMOVE_SUBSCRIPTION_BLOCK_LENGTH = 24;
/** Bytes of the shortest valid message. */
export const REMOVE_SUBSCRIPTION_MIN_LENGTH = 24;

/**
 * Removes a subscription.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                        registrationId                         |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/RemoveSubscriptionFlyweight
 */
export class RemoveSubscriptionFlyweight implements Flyweight {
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

  /** Registration id of the subscription. */
  get registrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set registrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  get encodedLength(): number {
    return 24;
  }

  validate(length: number): string | undefined {
    if (length < 24 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectRemoveSubscription(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RemoveSubscription', fields);
  }
}

/** The fields of the RemoveSubscription in `length` bytes, or the problem that keeps them from being read. */
export function dissectRemoveSubscription(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RemoveSubscriptionFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    registrationId: message.registrationId,
  };
}

export const REMOVE_SUBSCRIPTION_LAYOUT: MessageLayout<RemoveSubscriptionFlyweight> = {
  name: 'RemoveSubscription',
  minLength: REMOVE_SUBSCRIPTION_MIN_LENGTH,
  Flyweight: RemoveSubscriptionFlyweight,
  dissect: dissectRemoveSubscription,
};
