// SPDX-License-Identifier: Apache-2.0
/**
 * RemovePublication, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file.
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

export const REMOVE_PUBLICATION_CLIENT_ID_OFFSET = 0;
export const REMOVE_PUBLICATION_CORRELATION_ID_OFFSET = 8;
export const REMOVE_PUBLICATION_REGISTRATION_ID_OFFSET = 16;
export const REMOVE_PUBLICATION_FLAGS_OFFSET = 24;
export const REMOVE_PUBLICATION_REVOKE_FLAG = 0x01;

/** Bytes of the fixed block, optional fields included. */
export const REMOVE_PUBLICATION_BLOCK_LENGTH = 32;
/** Bytes of the shortest valid message. */
export const REMOVE_PUBLICATION_MIN_LENGTH = 24;

/**
 * Removes a publication, or revokes it.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                        registrationId                         |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                       flags (optional)                        |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/RemovePublicationFlyweight
 */
export class RemovePublicationFlyweight implements Flyweight {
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
  get registrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set registrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Whether a message of `length` bytes, as received, carries `flags`. */
  hasFlags(length: number): boolean {
    return length >= 32;
  }

  /** Missing in commands of clients before 1.48. */
  get flags(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set flags(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Bit 0x01 of `flags`. */
  get revokeFlag(): boolean {
    return (this.buffer.getInt32(this.offset + 24) & 0x01) !== 0;
  }

  set revokeFlag(value: boolean) {
    const others = this.buffer.getInt32(this.offset + 24) & ~0x01;
    this.buffer.putInt32(this.offset + 24, value ? others | 0x01 : others);
  }

  get encodedLength(): number {
    return 32;
  }

  validate(length: number): string | undefined {
    if (length < 24 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectRemovePublication(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RemovePublication', fields);
  }
}

/** The fields of the RemovePublication in `length` bytes, or the problem that keeps them from being read. */
export function dissectRemovePublication(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RemovePublicationFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  const fields = {
    clientId: message.clientId,
    correlationId: message.correlationId,
    registrationId: message.registrationId,
  };
  return message.hasFlags(length) ? { ...fields, flags: message.flags, revokeFlag: message.revokeFlag } : fields;
}

export const REMOVE_PUBLICATION_LAYOUT: MessageLayout<RemovePublicationFlyweight> = {
  name: 'RemovePublication',
  minLength: REMOVE_PUBLICATION_MIN_LENGTH,
  Flyweight: RemovePublicationFlyweight,
  dissect: dissectRemovePublication,
};
