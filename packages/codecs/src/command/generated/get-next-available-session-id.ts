// SPDX-License-Identifier: Apache-2.0
/**
 * GetNextAvailableSessionId, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never
 * this file.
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

export const GET_NEXT_AVAILABLE_SESSION_ID_CLIENT_ID_OFFSET = 0;
export const GET_NEXT_AVAILABLE_SESSION_ID_CORRELATION_ID_OFFSET = 8;
export const GET_NEXT_AVAILABLE_SESSION_ID_STREAM_ID_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const GET_NEXT_AVAILABLE_SESSION_ID_BLOCK_LENGTH = 20;
/** Bytes of the shortest valid message. */
export const GET_NEXT_AVAILABLE_SESSION_ID_MIN_LENGTH = 20;

/**
 * Requests a session id that no publication of the stream uses.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/GetNextAvailableSessionIdMessageFlyweight
 */
export class GetNextAvailableSessionIdMessageFlyweight implements Flyweight {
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

  /** The field at offset 16. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  get encodedLength(): number {
    return 20;
  }

  validate(length: number): string | undefined {
    if (length < 20 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectGetNextAvailableSessionId(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('GetNextAvailableSessionId', fields);
  }
}

/** The fields of the GetNextAvailableSessionId in `length` bytes, or the problem that keeps them from being read. */
export function dissectGetNextAvailableSessionId(
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): DissectedFields {
  const message = new GetNextAvailableSessionIdMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    streamId: message.streamId,
  };
}

export const GET_NEXT_AVAILABLE_SESSION_ID_LAYOUT: MessageLayout<GetNextAvailableSessionIdMessageFlyweight> = {
  name: 'GetNextAvailableSessionId',
  minLength: GET_NEXT_AVAILABLE_SESSION_ID_MIN_LENGTH,
  Flyweight: GetNextAvailableSessionIdMessageFlyweight,
  dissect: dissectGetNextAvailableSessionId,
};
