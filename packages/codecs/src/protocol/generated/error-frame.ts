// SPDX-License-Identifier: Apache-2.0
/** ErrorFrame, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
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

export const ERROR_FRAME_FRAME_LENGTH_OFFSET = 0;
export const ERROR_FRAME_VERSION_OFFSET = 4;
export const ERROR_FRAME_FLAGS_OFFSET = 5;
export const ERROR_FRAME_GROUP_TAG_FLAG = 0x08;
export const ERROR_FRAME_TYPE_OFFSET = 6;
export const ERROR_FRAME_SESSION_ID_OFFSET = 8;
export const ERROR_FRAME_STREAM_ID_OFFSET = 12;
export const ERROR_FRAME_RECEIVER_ID_OFFSET = 16;
export const ERROR_FRAME_GROUP_TAG_OFFSET = 24;
export const ERROR_FRAME_ERROR_CODE_OFFSET = 32;
export const ERROR_FRAME_MESSAGE_LENGTH_OFFSET = 36;

/** Bytes of the fixed block, optional fields included. */
export const ERROR_FRAME_BLOCK_LENGTH = 36;
/** Bytes of the shortest valid message. */
export const ERROR_FRAME_MIN_LENGTH = 40;

/**
 * A receiver rejects the stream.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *     4 |    version    |     flags     |             type              |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                          receiverId                           |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                           groupTag                            |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                           errorCode                           |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                    messageLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    40 |                      message (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ErrorFlyweight
 */
export class ErrorFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /**
   * Length with this header, in bytes. In a term: 0 before the frame is written, negative while it is being written.
   */
  get frameLength(): number {
    return this.buffer.getInt32(this.offset);
  }

  set frameLength(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Protocol version, 0. */
  get version(): number {
    return this.buffer.getUint8(this.offset + 4);
  }

  set version(value: number) {
    this.buffer.putUint8(this.offset + 4, value);
  }

  /** The field at offset 5. */
  get flags(): number {
    return this.buffer.getUint8(this.offset + 5);
  }

  set flags(value: number) {
    this.buffer.putUint8(this.offset + 5, value);
  }

  /** Bit 0x08 of `flags`. */
  get groupTagFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x08) !== 0;
  }

  set groupTagFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x08;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x08 : others);
  }

  /** One of FrameType. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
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
  get receiverId(): bigint {
    return this.buffer.getBigInt64(this.offset + 16);
  }

  set receiverId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 16, value);
  }

  /** Only valid if the group tag flag is set. */
  get groupTag(): bigint {
    return this.buffer.getBigInt64(this.offset + 24);
  }

  set groupTag(value: bigint) {
    this.buffer.putBigInt64(this.offset + 24, value);
  }

  /** One of ErrorCode. */
  get errorCode(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set errorCode(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  /** Where the bytes of `message` start in the buffer. */
  get messageOffset(): number {
    return this.offset + 40;
  }

  /** Bytes of `message`. */
  get messageLength(): number {
    return this.buffer.getInt32(this.offset + 36);
  }

  /** At most ERROR_FRAME_MAX_MESSAGE_LENGTH bytes. */
  get message(): string {
    return this.buffer.getAscii(this.messageOffset, this.messageLength);
  }

  set message(value: string) {
    const lengthOffset = this.offset + 36;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(messageLength: number): number {
    return 40 + messageLength;
  }

  get encodedLength(): number {
    return this.messageOffset - this.offset + this.messageLength;
  }

  validate(length: number): string | undefined {
    if (length < 40 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 36, 4, length) < 0) {
      return fieldTooShortError('message', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectErrorFrame(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('ErrorFrame', fields);
  }
}

/** The fields of the ErrorFrame in `length` bytes, or the problem that keeps them from being read. */
export function dissectErrorFrame(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ErrorFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    groupTagFlag: message.groupTagFlag,
    type: message.type,
    sessionId: message.sessionId,
    streamId: message.streamId,
    receiverId: message.receiverId,
    groupTag: message.groupTag,
    errorCode: message.errorCode,
    message: message.message,
  };
}

export const ERROR_FRAME_LAYOUT: MessageLayout<ErrorFlyweight> = {
  name: 'ErrorFrame',
  minLength: ERROR_FRAME_MIN_LENGTH,
  Flyweight: ErrorFlyweight,
  dissect: dissectErrorFrame,
};
