// SPDX-License-Identifier: Apache-2.0
/**
 * RemoveDestinationById, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this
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

export const REMOVE_DESTINATION_BY_ID_CLIENT_ID_OFFSET = 0;
export const REMOVE_DESTINATION_BY_ID_CORRELATION_ID_OFFSET = 8;
export const REMOVE_DESTINATION_BY_ID_RESOURCE_REGISTRATION_ID_OFFSET = 16;
export const REMOVE_DESTINATION_BY_ID_DESTINATION_REGISTRATION_ID_OFFSET = 24;

/** Bytes of the fixed block, optional fields included. */
export const REMOVE_DESTINATION_BY_ID_BLOCK_LENGTH = 32;
/** Bytes of the shortest valid message. */
export const REMOVE_DESTINATION_BY_ID_MIN_LENGTH = 32;

/**
 * Removes a destination by its id.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                    resourceRegistrationId                     |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                   destinationRegistrationId                   |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/DestinationByIdMessageFlyweight
 */
export class DestinationByIdMessageFlyweight implements Flyweight {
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

  /** Registration id of the publication. */
  get resourceRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set resourceRegistrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Correlation id of the command that added the destination. */
  get destinationRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set destinationRegistrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  get encodedLength(): number {
    return 32;
  }

  validate(length: number): string | undefined {
    if (length < 32 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectRemoveDestinationById(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RemoveDestinationById', fields);
  }
}

/** The fields of the RemoveDestinationById in `length` bytes, or the problem that keeps them from being read. */
export function dissectRemoveDestinationById(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new DestinationByIdMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    resourceRegistrationId: message.resourceRegistrationId,
    destinationRegistrationId: message.destinationRegistrationId,
  };
}

export const REMOVE_DESTINATION_BY_ID_LAYOUT: MessageLayout<DestinationByIdMessageFlyweight> = {
  name: 'RemoveDestinationById',
  minLength: REMOVE_DESTINATION_BY_ID_MIN_LENGTH,
  Flyweight: DestinationByIdMessageFlyweight,
  dissect: dissectRemoveDestinationById,
};
