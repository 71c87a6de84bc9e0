// SPDX-License-Identifier: Apache-2.0
/** OnError, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file. */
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

export const ON_ERROR_OFFENDING_COMMAND_CORRELATION_ID_OFFSET = 0;
export const ON_ERROR_ERROR_CODE_OFFSET = 8;
export const ON_ERROR_MESSAGE_LENGTH_OFFSET = 12;

/** Bytes of the fixed block, optional fields included. */
export const ON_ERROR_BLOCK_LENGTH = 12;
/** Bytes of the shortest valid message. */
export const ON_ERROR_MIN_LENGTH = 16;

/**
 * The driver rejected a command.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                 offendingCommandCorrelationId                 |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           errorCode                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                    messageLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                      message (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ErrorResponseFlyweight
 */
export class ErrorResponseFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Correlation id of the rejected command. */
  get offendingCommandCorrelationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set offendingCommandCorrelationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** One of ErrorCode. */
  get errorCode(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set errorCode(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** Where the bytes of `message` start in the buffer. */
  get messageOffset(): number {
    return this.offset + 16;
  }

  /** Bytes of `message`. */
  get messageLength(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  /** A field of variable length. */
  get message(): string {
    return this.buffer.getAscii(this.messageOffset, this.messageLength);
  }

  set message(value: string) {
    const lengthOffset = this.offset + 12;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(messageLength: number): number {
    return 16 + messageLength;
  }

  get encodedLength(): number {
    return this.messageOffset - this.offset + this.messageLength;
  }

  validate(length: number): string | undefined {
    if (length < 16 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 12, 4, length) < 0) {
      return fieldTooShortError('message', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnError(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnError', fields);
  }
}

/** The fields of the OnError in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnError(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ErrorResponseFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    offendingCommandCorrelationId: message.offendingCommandCorrelationId,
    errorCode: message.errorCode,
    message: message.message,
  };
}

export const ON_ERROR_LAYOUT: MessageLayout<ErrorResponseFlyweight> = {
  name: 'OnError',
  minLength: ON_ERROR_MIN_LENGTH,
  Flyweight: ErrorResponseFlyweight,
  dissect: dissectOnError,
};
