// SPDX-License-Identifier: Apache-2.0
/**
 * TerminateDriver, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file.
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

export const TERMINATE_DRIVER_CLIENT_ID_OFFSET = 0;
export const TERMINATE_DRIVER_CORRELATION_ID_OFFSET = 8;
export const TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const TERMINATE_DRIVER_BLOCK_LENGTH = 16;
/** Bytes of the shortest valid message. */
export const TERMINATE_DRIVER_MIN_LENGTH = 20;

/**
 * Asks the driver to shut down.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                     tokenLength (4 bytes)                     |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                       token (bytes) ...                       |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/TerminateDriverFlyweight
 */
export class TerminateDriverFlyweight implements Flyweight {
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

  /** Where the bytes of `token` start in the buffer. */
  get tokenOffset(): number {
    return this.offset + 20;
  }

  /** Bytes of `token`. */
  get tokenLength(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  /** Passed to the termination validator of the driver. */
  get token(): Uint8Array {
    return this.buffer.subarray(this.tokenOffset, this.tokenLength);
  }

  set token(value: Uint8Array) {
    const lengthOffset = this.offset + 16;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putUint8Array(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(tokenLength: number): number {
    return 20 + tokenLength;
  }

  get encodedLength(): number {
    return this.tokenOffset - this.offset + this.tokenLength;
  }

  validate(length: number): string | undefined {
    if (length < 20 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 16, 4, length) < 0) {
      return fieldTooShortError('token', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectTerminateDriver(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('TerminateDriver', fields);
  }
}

/** The fields of the TerminateDriver in `length` bytes, or the problem that keeps them from being read. */
export function dissectTerminateDriver(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new TerminateDriverFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    token: message.token,
  };
}

export const TERMINATE_DRIVER_LAYOUT: MessageLayout<TerminateDriverFlyweight> = {
  name: 'TerminateDriver',
  minLength: TERMINATE_DRIVER_MIN_LENGTH,
  Flyweight: TerminateDriverFlyweight,
  dissect: dissectTerminateDriver,
};
