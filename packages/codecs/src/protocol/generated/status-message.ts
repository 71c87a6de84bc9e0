// SPDX-License-Identifier: Apache-2.0
/** StatusMessage, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const STATUS_MESSAGE_FRAME_LENGTH_OFFSET = 0;
export const STATUS_MESSAGE_VERSION_OFFSET = 4;
export const STATUS_MESSAGE_FLAGS_OFFSET = 5;
export const STATUS_MESSAGE_SEND_SETUP_FLAG = 0x80;
export const STATUS_MESSAGE_END_OF_STREAM_FLAG = 0x40;
export const STATUS_MESSAGE_TYPE_OFFSET = 6;
export const STATUS_MESSAGE_SESSION_ID_OFFSET = 8;
export const STATUS_MESSAGE_STREAM_ID_OFFSET = 12;
export const STATUS_MESSAGE_CONSUMPTION_TERM_ID_OFFSET = 16;
export const STATUS_MESSAGE_CONSUMPTION_TERM_OFFSET_OFFSET = 20;
export const STATUS_MESSAGE_RECEIVER_WINDOW_LENGTH_OFFSET = 24;
export const STATUS_MESSAGE_RECEIVER_ID_OFFSET = 28;
export const STATUS_MESSAGE_GROUP_TAG_OFFSET = 36;

/** Bytes of the fixed block, optional fields included. */
export const STATUS_MESSAGE_BLOCK_LENGTH = 44;
/** Bytes of the shortest valid message. */
export const STATUS_MESSAGE_MIN_LENGTH = 36;

/**
 * A receiver reports its position and window.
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
 *    16 |                       consumptionTermId                       |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                     consumptionTermOffset                     |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                     receiverWindowLength                      |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                          receiverId                           |
 *    32 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                      groupTag (optional)                      |
 *    40 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/StatusMessageFlyweight
 */
export class StatusMessageFlyweight implements Flyweight {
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

  /** Bit 0x80 of `flags`. */
  get sendSetupFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x80) !== 0;
  }

  set sendSetupFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x80;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x80 : others);
  }

  /** Bit 0x40 of `flags`. */
  get endOfStreamFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x40) !== 0;
  }

  set endOfStreamFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x40;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x40 : others);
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
  get consumptionTermId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set consumptionTermId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** End of what the receiver has consumed, as an offset in the term. */
  get consumptionTermOffset(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set consumptionTermOffset(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** Bytes that the receiver accepts after the consumption position. */
  get receiverWindowLength(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set receiverWindowLength(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** Chosen by the receiver. Unique among the receivers of a stream. */
  get receiverId(): bigint {
    return this.buffer.getBigInt64(this.offset + 28);
  }

  set receiverId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 28, value);
  }

  /** Whether the message carries `groupTag`. */
  get hasGroupTag(): boolean {
    return this.frameLength >= 44;
  }

  /** Group tag of the receiver, for tagged flow control. */
  get groupTag(): bigint {
    return this.buffer.getBigInt64(this.offset + 36);
  }

  set groupTag(value: bigint) {
    this.buffer.putBigInt64(this.offset + 36, value);
  }

  get encodedLength(): number {
    return this.hasGroupTag ? 44 : 36;
  }

  validate(length: number): string | undefined {
    if (length < 36 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (this.hasGroupTag && length < 44) {
      return fieldTooShortError('groupTag', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectStatusMessage(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('StatusMessage', fields);
  }
}

/** The fields of the StatusMessage in `length` bytes, or the problem that keeps them from being read. */
export function dissectStatusMessage(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new StatusMessageFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  const fields = {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    sendSetupFlag: message.sendSetupFlag,
    endOfStreamFlag: message.endOfStreamFlag,
    type: message.type,
    sessionId: message.sessionId,
    streamId: message.streamId,
    consumptionTermId: message.consumptionTermId,
    consumptionTermOffset: message.consumptionTermOffset,
    receiverWindowLength: message.receiverWindowLength,
    receiverId: message.receiverId,
  };
  return message.hasGroupTag ? { ...fields, groupTag: message.groupTag } : fields;
}

export const STATUS_MESSAGE_LAYOUT: MessageLayout<StatusMessageFlyweight> = {
  name: 'StatusMessage',
  minLength: STATUS_MESSAGE_MIN_LENGTH,
  Flyweight: StatusMessageFlyweight,
  dissect: dissectStatusMessage,
};
