// SPDX-License-Identifier: Apache-2.0
/**
 * CorrelatedCommand, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file.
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

export const CORRELATED_COMMAND_CLIENT_ID_OFFSET = 0;
export const CORRELATED_COMMAND_CORRELATION_ID_OFFSET = 8;

/** Bytes of the fixed block, optional fields included. */
export const CORRELATED_COMMAND_BLOCK_LENGTH = 16;
/** Bytes of the shortest valid message. */
export const CORRELATED_COMMAND_MIN_LENGTH = 16;

/**
 * Start of every command. CLIENT_KEEPALIVE and CLIENT_CLOSE have no other fields.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/CorrelatedMessageFlyweight
 */
export class CorrelatedMessageFlyweight implements Flyweight {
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

  get encodedLength(): number {
    return 16;
  }

  validate(length: number): string | undefined {
    if (length < 16 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectCorrelatedCommand(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('CorrelatedCommand', fields);
  }
}

/** The fields of the CorrelatedCommand in `length` bytes, or the problem that keeps them from being read. */
export function dissectCorrelatedCommand(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new CorrelatedMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
  };
}

export const CORRELATED_COMMAND_LAYOUT: MessageLayout<CorrelatedMessageFlyweight> = {
  name: 'CorrelatedCommand',
  minLength: CORRELATED_COMMAND_MIN_LENGTH,
  Flyweight: CorrelatedMessageFlyweight,
  dissect: dissectCorrelatedCommand,
};
