// SPDX-License-Identifier: Apache-2.0
/** OnCounter, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const ON_COUNTER_CORRELATION_ID_OFFSET = 0;
export const ON_COUNTER_COUNTER_ID_OFFSET = 8;

/** Bytes of the fixed block, optional fields included. */
export const ON_COUNTER_BLOCK_LENGTH = 12;
/** Bytes of the shortest valid message. */
export const ON_COUNTER_MIN_LENGTH = 12;

/**
 * A counter was added or freed.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           counterId                           |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/CounterUpdateFlyweight
 */
export class CounterUpdateFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Registration id of the counter. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get counterId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set counterId(value: number) {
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
    const fields = dissectOnCounter(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnCounter', fields);
  }
}

/** The fields of the OnCounter in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnCounter(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new CounterUpdateFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    counterId: message.counterId,
  };
}

export const ON_COUNTER_LAYOUT: MessageLayout<CounterUpdateFlyweight> = {
  name: 'OnCounter',
  minLength: ON_COUNTER_MIN_LENGTH,
  Flyweight: CounterUpdateFlyweight,
  dissect: dissectOnCounter,
};
