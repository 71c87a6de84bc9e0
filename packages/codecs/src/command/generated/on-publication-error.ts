// SPDX-License-Identifier: Apache-2.0
/**
 * OnPublicationError, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  putFixedBytes,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const ON_PUBLICATION_ERROR_REGISTRATION_ID_OFFSET = 0;
export const ON_PUBLICATION_ERROR_DESTINATION_REGISTRATION_ID_OFFSET = 8;
export const ON_PUBLICATION_ERROR_SESSION_ID_OFFSET = 16;
export const ON_PUBLICATION_ERROR_STREAM_ID_OFFSET = 20;
export const ON_PUBLICATION_ERROR_RECEIVER_ID_OFFSET = 24;
export const ON_PUBLICATION_ERROR_GROUP_TAG_OFFSET = 32;
export const ON_PUBLICATION_ERROR_ADDRESS_TYPE_OFFSET = 40;
export const ON_PUBLICATION_ERROR_SOURCE_PORT_OFFSET = 42;
export const ON_PUBLICATION_ERROR_SOURCE_ADDRESS_OFFSET = 44;
export const ON_PUBLICATION_ERROR_ERROR_CODE_OFFSET = 60;
export const ON_PUBLICATION_ERROR_MESSAGE_LENGTH_OFFSET = 64;

/** Bytes of the fixed block, optional fields included. */
export const ON_PUBLICATION_ERROR_BLOCK_LENGTH = 64;
/** Bytes of the shortest valid message. */
export const ON_PUBLICATION_ERROR_MIN_LENGTH = 68;

/**
 * A receiver sent an error frame to a publication.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                        registrationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                   destinationRegistrationId                   |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                          receiverId                           |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                           groupTag                            |
 *    36 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    40 |          addressType          |          sourcePort           |
 *       +---------------+---------------+---------------+---------------+
 *    44 |                   sourceAddress (16 bytes)                    |
 *       |                              ...                              |
 *       +---------------+---------------+---------------+---------------+
 *    60 |                           errorCode                           |
 *       +---------------+---------------+---------------+---------------+
 *    64 |                    messageLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    68 |                      message (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/PublicationErrorFrameFlyweight
 */
export class PublicationErrorFrameFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Registration id of the publication. */
  get registrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set registrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** -1 unless the publication has manual destinations. */
  get destinationRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set destinationRegistrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** The field at offset 16. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** The field at offset 20. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** The field at offset 24. */
  get receiverId(): bigint {
    return this.buffer.getBigInt64(this.offset + 24);
  }

  set receiverId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 24, value);
  }

  /** -1 if the receiver has none. */
  get groupTag(): bigint {
    return this.buffer.getBigInt64(this.offset + 32);
  }

  set groupTag(value: bigint) {
    this.buffer.putBigInt64(this.offset + 32, value);
  }

  /** 1 for IPv4, 2 for IPv6. */
  get addressType(): number {
    return this.buffer.getInt16(this.offset + 40);
  }

  set addressType(value: number) {
    this.buffer.putInt16(this.offset + 40, value);
  }

  /** The field at offset 42. */
  get sourcePort(): number {
    return this.buffer.getUint16(this.offset + 42);
  }

  set sourcePort(value: number) {
    this.buffer.putUint16(this.offset + 42, value);
  }

  /** An IPv4 address is padded with zeros. */
  get sourceAddress(): Uint8Array {
    return this.buffer.subarray(this.offset + 44, 16);
  }

  set sourceAddress(value: Uint8Array) {
    putFixedBytes(this.buffer, this.offset + 44, 16, value);
  }

  /** The field at offset 60. */
  get errorCode(): number {
    return this.buffer.getInt32(this.offset + 60);
  }

  set errorCode(value: number) {
    this.buffer.putInt32(this.offset + 60, value);
  }

  /** Where the bytes of `message` start in the buffer. */
  get messageOffset(): number {
    return this.offset + 68;
  }

  /** Bytes of `message`. */
  get messageLength(): number {
    return this.buffer.getInt32(this.offset + 64);
  }

  /** A field of variable length. */
  get message(): string {
    return this.buffer.getAscii(this.messageOffset, this.messageLength);
  }

  set message(value: string) {
    const lengthOffset = this.offset + 64;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(messageLength: number): number {
    return 68 + messageLength;
  }

  get encodedLength(): number {
    return this.messageOffset - this.offset + this.messageLength;
  }

  validate(length: number): string | undefined {
    if (length < 68 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 64, 4, length) < 0) {
      return fieldTooShortError('message', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnPublicationError(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnPublicationError', fields);
  }
}

/** The fields of the OnPublicationError in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnPublicationError(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new PublicationErrorFrameFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    registrationId: message.registrationId,
    destinationRegistrationId: message.destinationRegistrationId,
    sessionId: message.sessionId,
    streamId: message.streamId,
    receiverId: message.receiverId,
    groupTag: message.groupTag,
    addressType: message.addressType,
    sourcePort: message.sourcePort,
    sourceAddress: message.sourceAddress,
    errorCode: message.errorCode,
    message: message.message,
  };
}

export const ON_PUBLICATION_ERROR_LAYOUT: MessageLayout<PublicationErrorFrameFlyweight> = {
  name: 'OnPublicationError',
  minLength: ON_PUBLICATION_ERROR_MIN_LENGTH,
  Flyweight: PublicationErrorFrameFlyweight,
  dissect: dissectOnPublicationError,
};
