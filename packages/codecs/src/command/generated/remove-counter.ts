// SPDX-License-Identifier: Apache-2.0
/** RemoveCounter, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const REMOVE_COUNTER_CLIENT_ID_OFFSET = 0;
export const REMOVE_COUNTER_CORRELATION_ID_OFFSET = 8;
export const REMOVE_COUNTER_REGISTRATION_ID_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const REMOVE_COUNTER_BLOCK_LENGTH = 24;
/** Bytes of the shortest valid message. */
export const REMOVE_COUNTER_MIN_LENGTH = 24;

/**
 * Removes a counter.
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
 * @source aeron-client/RemoveCounterFlyweight
 */
export class RemoveCounterFlyweight implements Flyweight {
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

  /** Registration id of the counter. */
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
    const fields = dissectRemoveCounter(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RemoveCounter', fields);
  }
}

/** The fields of the RemoveCounter in `length` bytes, or the problem that keeps them from being read. */
export function dissectRemoveCounter(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RemoveCounterFlyweight().wrap(buffer, offset);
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

export const REMOVE_COUNTER_LAYOUT: MessageLayout<RemoveCounterFlyweight> = {
  name: 'RemoveCounter',
  minLength: REMOVE_COUNTER_MIN_LENGTH,
  Flyweight: RemoveCounterFlyweight,
  dissect: dissectRemoveCounter,
};
