// SPDX-License-Identifier: Apache-2.0
/** RejectImage, generated from tools/codegen/tables/command/commands.layout.ts: change the table, never this file. */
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

export const REJECT_IMAGE_CLIENT_ID_OFFSET = 0;
export const REJECT_IMAGE_CORRELATION_ID_OFFSET = 8;
export const REJECT_IMAGE_IMAGE_CORRELATION_ID_OFFSET = 16;
export const REJECT_IMAGE_POSITION_OFFSET = 24;
export const REJECT_IMAGE_REASON_LENGTH_OFFSET = 32;

/** Bytes of the fixed block, optional fields included. */
export const REJECT_IMAGE_BLOCK_LENGTH = 32;
/** Bytes of the shortest valid message. */
export const REJECT_IMAGE_MIN_LENGTH = 36;

/**
 * Rejects an image.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                           clientId                            |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                         correlationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                      imageCorrelationId                       |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                           position                            |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                    reasonLength (4 bytes)                     |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                      reason (ASCII) ...                       |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/RejectImageFlyweight
 */
export class RejectImageFlyweight implements Flyweight {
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
  get imageCorrelationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set imageCorrelationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Stream position at which the client stopped. */
  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Where the bytes of `reason` start in the buffer. */
  get reasonOffset(): number {
    return this.offset + 36;
  }

  /** Bytes of `reason`. */
  get reasonLength(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  /** Sent to the publisher. At most ERROR_FRAME_MAX_MESSAGE_LENGTH bytes. */
  get reason(): string {
    return this.buffer.getAscii(this.reasonOffset, this.reasonLength);
  }

  set reason(value: string) {
    const lengthOffset = this.offset + 32;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(reasonLength: number): number {
    return 36 + reasonLength;
  }

  get encodedLength(): number {
    return this.reasonOffset - this.offset + this.reasonLength;
  }

  validate(length: number): string | undefined {
    if (length < 36 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 32, 4, length) < 0) {
      return fieldTooShortError('reason', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectRejectImage(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RejectImage', fields);
  }
}

/** The fields of the RejectImage in `length` bytes, or the problem that keeps them from being read. */
export function dissectRejectImage(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RejectImageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    clientId: message.clientId,
    correlationId: message.correlationId,
    imageCorrelationId: message.imageCorrelationId,
    position: message.position,
    reason: message.reason,
  };
}

export const REJECT_IMAGE_LAYOUT: MessageLayout<RejectImageFlyweight> = {
  name: 'RejectImage',
  minLength: REJECT_IMAGE_MIN_LENGTH,
  Flyweight: RejectImageFlyweight,
  dissect: dissectRejectImage,
};
