// SPDX-License-Identifier: Apache-2.0
/**
 * OnNextAvailableSessionId, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this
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

export const ON_NEXT_AVAILABLE_SESSION_ID_CORRELATION_ID_OFFSET = 0;
export const ON_NEXT_AVAILABLE_SESSION_ID_NEXT_SESSION_ID_OFFSET = 8;

/** Bytes of the fixed block, optional fields included. */
export const ON_NEXT_AVAILABLE_SESSION_ID_BLOCK_LENGTH = 12;
/** Bytes of the shortest valid message. */
export const ON_NEXT_AVAILABLE_SESSION_ID_MIN_LENGTH = 12;

/**
 * A session id that no publication of the stream uses.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         nextSessionId                         |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/NextAvailableSessionIdFlyweight
 */
export class NextAvailableSessionIdFlyweight implements Flyweight {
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

  /** The field at offset 8. */
  get nextSessionId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set nextSessionId(value: number) {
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
    const fields = dissectOnNextAvailableSessionId(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnNextAvailableSessionId', fields);
  }
}

/** The fields of the OnNextAvailableSessionId in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnNextAvailableSessionId(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new NextAvailableSessionIdFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    nextSessionId: message.nextSessionId,
  };
}

export const ON_NEXT_AVAILABLE_SESSION_ID_LAYOUT: MessageLayout<NextAvailableSessionIdFlyweight> = {
  name: 'OnNextAvailableSessionId',
  minLength: ON_NEXT_AVAILABLE_SESSION_ID_MIN_LENGTH,
  Flyweight: NextAvailableSessionIdFlyweight,
  dissect: dissectOnNextAvailableSessionId,
};
