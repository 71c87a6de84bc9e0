// SPDX-License-Identifier: Apache-2.0
/**
 * OnOperationSuccess, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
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

export const ON_OPERATION_SUCCESS_CORRELATION_ID_OFFSET = 0;

/** Bytes of the fixed block, optional fields included. */
export const ON_OPERATION_SUCCESS_BLOCK_LENGTH = 8;
/** Bytes of the shortest valid message. */
export const ON_OPERATION_SUCCESS_MIN_LENGTH = 8;

/**
 * A command succeeded, and has no other result.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/OperationSucceededFlyweight
 */
export class OperationSucceededFlyweight implements Flyweight {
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

  get encodedLength(): number {
    return 8;
  }

  validate(length: number): string | undefined {
    if (length < 8 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnOperationSuccess(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnOperationSuccess', fields);
  }
}

/** The fields of the OnOperationSuccess in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnOperationSuccess(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new OperationSucceededFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
  };
}

export const ON_OPERATION_SUCCESS_LAYOUT: MessageLayout<OperationSucceededFlyweight> = {
  name: 'OnOperationSuccess',
  minLength: ON_OPERATION_SUCCESS_MIN_LENGTH,
  Flyweight: OperationSucceededFlyweight,
  dissect: dissectOnOperationSuccess,
};
