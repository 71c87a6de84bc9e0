// SPDX-License-Identifier: Apache-2.0
/**
 * SystemCounterKey, generated from tools/codegen/tables/status/counter-keys.layout.ts: change the table, never this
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

export const SYSTEM_COUNTER_KEY_SYSTEM_COUNTER_ID_OFFSET = 0;

/** Bytes of the fixed block, optional fields included. */
export const SYSTEM_COUNTER_KEY_BLOCK_LENGTH = 4;
/** Bytes of the shortest valid message. */
export const SYSTEM_COUNTER_KEY_MIN_LENGTH = 4;

/**
 * Key of a system counter.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                        systemCounterId                        |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-driver/SystemCounterDescriptor
 */
export class SystemCounterKeyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** One of SYSTEM_COUNTERS. */
  get systemCounterId(): number {
    return this.buffer.getInt32(this.offset);
  }

  set systemCounterId(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  get encodedLength(): number {
    return 4;
  }

  validate(length: number): string | undefined {
    if (length < 4 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectSystemCounterKey(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('SystemCounterKey', fields);
  }
}

/** The fields of the SystemCounterKey in `length` bytes, or the problem that keeps them from being read. */
export function dissectSystemCounterKey(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new SystemCounterKeyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    systemCounterId: message.systemCounterId,
  };
}

export const SYSTEM_COUNTER_KEY_LAYOUT: MessageLayout<SystemCounterKeyFlyweight> = {
  name: 'SystemCounterKey',
  minLength: SYSTEM_COUNTER_KEY_MIN_LENGTH,
  Flyweight: SystemCounterKeyFlyweight,
  dissect: dissectSystemCounterKey,
};
