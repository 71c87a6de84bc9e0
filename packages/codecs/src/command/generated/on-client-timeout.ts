// SPDX-License-Identifier: Apache-2.0
/** OnClientTimeout, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const ON_CLIENT_TIMEOUT_CLIENT_ID_OFFSET = 0;

/** Bytes of the fixed block, optional fields included. */
export const ON_CLIENT_TIMEOUT_BLOCK_LENGTH = 8;
/** Bytes of the shortest valid message. */
export const ON_CLIENT_TIMEOUT_MIN_LENGTH = 8;

/**
 * The driver removed a client that sent no heartbeat in time.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ClientTimeoutFlyweight
 */
export class ClientTimeoutFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** The field at offset 0. */
  get clientId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set clientId(value: number) {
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
    const fields = dissectOnClientTimeout(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnClientTimeout', fields);
  }
}

/** The fields of the OnClientTimeout in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnClientTimeout(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ClientTimeoutFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
  };
}

export const ON_CLIENT_TIMEOUT_LAYOUT: MessageLayout<ClientTimeoutFlyweight> = {
  name: 'OnClientTimeout',
  minLength: ON_CLIENT_TIMEOUT_MIN_LENGTH,
  Flyweight: ClientTimeoutFlyweight,
  dissect: dissectOnClientTimeout,
};
