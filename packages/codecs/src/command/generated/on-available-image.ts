// SPDX-License-Identifier: Apache-2.0
/**
 * OnAvailableImage, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  align4,
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  padTo4,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const ON_AVAILABLE_IMAGE_CORRELATION_ID_OFFSET = 0;
export const ON_AVAILABLE_IMAGE_SESSION_ID_OFFSET = 8;
export const ON_AVAILABLE_IMAGE_STREAM_ID_OFFSET = 12;
export const ON_AVAILABLE_IMAGE_SUBSCRIPTION_REGISTRATION_ID_OFFSET = 16;
export const ON_AVAILABLE_IMAGE_SUBSCRIBER_POSITION_ID_OFFSET = 24;
export const ON_AVAILABLE_IMAGE_LOG_FILE_NAME_LENGTH_OFFSET = 28;

/** Bytes of the fixed block, optional fields included. */
export const ON_AVAILABLE_IMAGE_BLOCK_LENGTH = 28;
/** Bytes of the shortest valid message. */
export const ON_AVAILABLE_IMAGE_MIN_LENGTH = 36;

/**
 * A subscription has a new image.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                  subscriptionRegistrationId                   |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                     subscriberPositionId                      |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                  logFileNameLength (4 bytes)                  |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                    logFileName (ASCII) ...                    |
 *       +---------------+---------------+---------------+---------------+
 *       |                sourceIdentityLength (4 bytes)                 |
 *       +---------------+---------------+---------------+---------------+
 *       |                  sourceIdentity (ASCII) ...                   |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ImageBuffersReadyFlyweight
 */
export class ImageBuffersReadyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Id of the image. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** The field at offset 16. */
  get subscriptionRegistrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set subscriptionRegistrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Id of the counter with the subscriber position. */
  get subscriberPositionId(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set subscriberPositionId(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** Where the bytes of `logFileName` start in the buffer. */
  get logFileNameOffset(): number {
    return this.offset + 32;
  }

  /** Bytes of `logFileName`. */
  get logFileNameLength(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  /** Path of the log buffer file. */
  get logFileName(): string {
    return this.buffer.getAscii(this.logFileNameOffset, this.logFileNameLength);
  }

  set logFileName(value: string) {
    const lengthOffset = this.offset + 28;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
    padTo4(this.buffer, lengthOffset + 4, value.length);
  }

  /** Where the bytes of `sourceIdentity` start in the buffer. */
  get sourceIdentityOffset(): number {
    return this.logFileNameOffset + align4(this.logFileNameLength) + 4;
  }

  /** Bytes of `sourceIdentity`. */
  get sourceIdentityLength(): number {
    return this.buffer.getInt32(this.logFileNameOffset + align4(this.logFileNameLength));
  }

  /**
   * Address of the publisher as `host:port`, or `aeron:ipc`. Set it after the fields before it, whose lengths decide
   * where it is.
   */
  get sourceIdentity(): string {
    return this.buffer.getAscii(this.sourceIdentityOffset, this.sourceIdentityLength);
  }

  set sourceIdentity(value: string) {
    const lengthOffset = this.logFileNameOffset + align4(this.logFileNameLength);
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(logFileNameLength: number, sourceIdentityLength: number): number {
    return 36 + align4(logFileNameLength) + sourceIdentityLength;
  }

  get encodedLength(): number {
    return this.sourceIdentityOffset - this.offset + this.sourceIdentityLength;
  }

  validate(length: number): string | undefined {
    if (length < 36 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    const logFileNameEnd = varDataEnd(this.buffer, this.offset, 28, 4, length);
    if (logFileNameEnd < 0) {
      return fieldTooShortError('logFileName', length);
    }
    if (varDataEnd(this.buffer, this.offset, align4(logFileNameEnd), 4, length) < 0) {
      return fieldTooShortError('sourceIdentity', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnAvailableImage(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnAvailableImage', fields);
  }
}

/** The fields of the OnAvailableImage in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnAvailableImage(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ImageBuffersReadyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    sessionId: message.sessionId,
    streamId: message.streamId,
    subscriptionRegistrationId: message.subscriptionRegistrationId,
    subscriberPositionId: message.subscriberPositionId,
    logFileName: message.logFileName,
    sourceIdentity: message.sourceIdentity,
  };
}

export const ON_AVAILABLE_IMAGE_LAYOUT: MessageLayout<ImageBuffersReadyFlyweight> = {
  name: 'OnAvailableImage',
  minLength: ON_AVAILABLE_IMAGE_MIN_LENGTH,
  Flyweight: ImageBuffersReadyFlyweight,
  dissect: dissectOnAvailableImage,
};
